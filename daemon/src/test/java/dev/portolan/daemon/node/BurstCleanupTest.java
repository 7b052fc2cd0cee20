package dev.portolan.daemon.node;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.Optional;

final class BurstCleanupTest {
    private final BurstCleanup cleanup = new BurstCleanup();

    @Test
    void collectsAfterABurstUntilThatFreesNothing() {
        assertThat(after(false, 100)).isEmpty();
        assertThat(after(false, 600)).contains(BurstCleanup.QUIET);
        for (int used : new int[] {600, 400, 202, 200}) {
            assertThat(after(true, used)).contains(BurstCleanup.STEP);
            cleanup.onMarking(); // Remark
            cleanup.onMarking(); // Cleanup
        }
        assertThat(cleanup.interval()).isEmpty();
        assertThat(after(false, 290)).as("live data is no new burst").isEmpty();
    }

    private Optional<Duration> after(boolean isPeriodic, long usedMebibytes) {
        cleanup.onYoungCollection(isPeriodic, usedMebibytes << 20);
        return cleanup.interval();
    }
}
