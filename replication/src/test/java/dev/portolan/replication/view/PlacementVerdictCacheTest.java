package dev.portolan.replication.view;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Ticker;

import dev.portolan.model.placement.PlacementPreview;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import org.junit.jupiter.api.Test;

import java.time.Duration;

class PlacementVerdictCacheTest {
    private static final ResourceKey WORKLOAD =
            new ResourceKey(ResourceType.DEPLOYMENTS, new Namespace("shop"), "db");

    private long nowNanos;
    private int previews;
    private final PlacementVerdictCache cache =
            new PlacementVerdictCache(
                    _ -> {
                        previews++;
                        return new PlacementPreview.NotSelected("no policy");
                    },
                    new Ticker() {
                        @Override
                        public long read() {
                            return nowNanos;
                        }
                    });

    @Test
    void asksTheSchedulerAgainAfterTenSeconds() {
        assertThat(previewsAfterReadAt(0, false)).isEqualTo(1);
        assertThat(previewsAfterReadAt(9, false)).isEqualTo(1);
        assertThat(previewsAfterReadAt(10, false)).isEqualTo(2);
    }

    @Test
    void aFreshReadReplacesTheEntry() {
        assertThat(previewsAfterReadAt(0, false)).isEqualTo(1);
        assertThat(previewsAfterReadAt(9, true)).isEqualTo(2);
        assertThat(previewsAfterReadAt(18, false)).isEqualTo(2);
    }

    private int previewsAfterReadAt(int seconds, boolean fresh) {
        nowNanos = Duration.ofSeconds(seconds).toNanos();
        assertThat(cache.get(WORKLOAD, Document.empty(), fresh)).isEmpty();
        return previews;
    }
}
