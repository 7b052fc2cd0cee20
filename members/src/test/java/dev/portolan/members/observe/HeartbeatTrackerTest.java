package dev.portolan.members.observe;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

class HeartbeatTrackerTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private HeartbeatTracker tracker = new HeartbeatTracker(TIMEOUT, false, Instant.EPOCH);

    @Test
    void losesTheHeartbeatWhenTheLeaseStopsChanging() {
        assertThat(read(0, 0).isReady()).isTrue();
        assertThat(read(29, 0).isReady()).isTrue();
        assertThat(read(30, 0).reason()).isEqualTo(AgentHealth.Reason.HeartbeatLost);
    }

    @Test
    void ordinaryHeartbeatsChangeNothing() {
        AgentHealth first = read(0, 0);
        assertThat(read(1000, 1000)).isEqualTo(first);
    }

    @Test
    void anOldLeaseCountsOnceItChanges() {
        assertThat(read(0, -9000).isReady()).isFalse();
        assertThat(read(5, -8995).isReady()).isTrue();
    }

    @Test
    void aNewLeaderTrustsTheStoredConditionDespiteClockSkew() {
        tracker = new HeartbeatTracker(TIMEOUT, true, Instant.EPOCH);
        assertThat(read(0, -9000).isReady()).isTrue();
    }

    @Test
    void aDeletedLeaseMeansNoAgent() {
        read(0, 0);
        tracker.read(Optional.empty(), Instant.EPOCH);
        assertThat(tracker.health().reason()).isEqualTo(AgentHealth.Reason.NoAgent);
    }

    private AgentHealth read(int second, int renewed) {
        tracker.read(Optional.of(Instant.ofEpochSecond(renewed)), Instant.ofEpochSecond(second));
        return tracker.health();
    }
}
