package dev.portolan.control.placement;

import static dev.portolan.model.fixture.ClusterFixture.aCluster;
import static dev.portolan.model.fixture.PolicyFixture.aPolicy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Document;

import org.junit.jupiter.api.Test;

import java.util.Map;

class RetainedVolumesTest {
    private final Nearest decider = new Nearest();
    private final Document orders = Manifests.statefulSet("orders", "fast");
    private final Story story =
            new Story(decider)
                    .with(aCluster("fra"), aCluster("lon"))
                    .with(aPolicy("all").selecting("apps/v1", "StatefulSet"))
                    .apply(orders);

    @Test
    void remembersTheVolumesOfAWorkloadThatWasScaledToZero() {
        story.apply(orders.edit(root -> root.withObject("/spec").put("replicas", 0)));
        story.preview(orders);
        assertThat(decider.asked.getLast().pinnedByVolumes())
                .isEqualTo(Map.of(new ClusterName("fra"), 1));
    }

    @Test
    void aPreferredMemberDoesNotPullAWorkloadAwayFromItsData() {
        story.apply(Manifests.protectedApplication("orders", "lon", ""));
        assertThat(story.shares("orders-statefulset")).isEqualTo(Map.of("fra", 1));
    }
}
