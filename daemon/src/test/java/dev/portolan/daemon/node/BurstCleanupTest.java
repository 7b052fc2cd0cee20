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
        for (int used : new int[] {600, 600, 400, 200, 200, 200}) {
            assertThat(after(true, used)).contains(BurstCleanup.STEP);
        }
        assertThat(after(true, 200)).isEmpty();
        assertThat(after(false, 290)).as("live data is no new burst").isEmpty();
    }

    private Optional<Duration> after(boolean isPeriodic, long usedMebibytes) {
        return cleanup.intervalAfter(isPeriodic, usedMebibytes << 20);
    }
}
