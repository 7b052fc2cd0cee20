package dev.portolan.daemon.node;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.stream.LongStream;

class IdleCollectionsTest {
    private final IdleCollections collections = new IdleCollections();

    @Test
    void waitsLongerOnlyWhileTheHeapKeepsItsSize() {
        assertThat(
                        LongStream.of(800, 400, 400, 400, 400, 400)
                                .mapToObj(bytes -> collections.intervalFactorAfter(true, bytes, 0)))
                .containsExactly(1, 1, 4, 16, 16, 16);
        assertThat(collections.intervalFactorAfter(false, 400, 0)).isEqualTo(16);

        assertThat(collections.intervalFactorAfter(false, 500, 0)).isEqualTo(1);
        assertThat(collections.intervalFactorAfter(true, 500, 0)).isEqualTo(1);
    }

    @Test
    void marksALargeHeapLessOftenUntilItGrows() {
        assertThat(collections.intervalFactorAfter(true, 1024L << 20, 512L << 20)).isEqualTo(4);
        assertThat(collections.intervalFactorAfter(false, 800L << 20, 512L << 20)).isEqualTo(4);
        assertThat(collections.intervalFactorAfter(false, 808L << 20, 512L << 20)).isEqualTo(4);
        assertThat(collections.intervalFactorAfter(false, 1600L << 20, 512L << 20)).isEqualTo(1);
    }

    @Test
    void theCleanupAfterABurstDoesNotSpaceOutLaterCollections() {
        var afterBurst = new IdleCollections();
        var _ = afterBurst.onYoungCollection(false, 500L << 20, 300L << 20);

        for (int step = 0; step < 5; step++) {
            assertThat(afterBurst.onYoungCollection(true, 500L << 20, 100L << 20)).isEqualTo(1);
        }
    }
}
