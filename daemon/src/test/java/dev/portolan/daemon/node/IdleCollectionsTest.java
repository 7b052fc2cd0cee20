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
                                .mapToObj(bytes -> collections.intervalFactorAfter(true, bytes)))
                .containsExactly(1, 1, 4, 16, 16, 16);
        assertThat(collections.intervalFactorAfter(false, 400)).isEqualTo(16);

        assertThat(collections.intervalFactorAfter(false, 500)).isEqualTo(1);
        assertThat(collections.intervalFactorAfter(true, 500)).isEqualTo(1);
    }
}
