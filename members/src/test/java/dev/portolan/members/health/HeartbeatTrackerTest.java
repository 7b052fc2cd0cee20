package dev.portolan.members.health;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Tests that a member's agent counts as alive while its Lease keeps changing, even if the member's
 * clock differs from the leader's.
 */
class HeartbeatTrackerTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private HeartbeatTracker tracker = new HeartbeatTracker(TIMEOUT, false, Instant.EPOCH);

    @Test
    void losesTheHeartbeatWhenTheLeaseStopsChanging() {
        assertThat(readLease(0, 0).isReady()).isTrue();
        assertThat(readLease(29, 0).isReady()).isTrue();
        assertThat(readLease(30, 0).reason()).isEqualTo(AgentHealth.Reason.HeartbeatLost);
    }

    @Test
    void aLostMemberKeepsItsLastHeartbeat() {
        readLease(0, 0);
        readLease(20, 18);
        tracker.reset();

        assertThat(tracker.health().heartbeat()).contains(Instant.ofEpochSecond(18));
    }

    @Test
    void ordinaryHeartbeatsChangeNothing() {
        AgentHealth first = readLease(0, 0);
        assertThat(readLease(1000, 1000)).isEqualTo(first);
    }

    @Test
    void leaseWithOldTimestampIsFreshOnceItChanges() {
        assertThat(readLease(0, -9000).isReady()).isFalse();
        assertThat(readLease(5, -8995).isReady()).isTrue();
    }

    @Test
    void aNewLeaderTrustsTheStoredConditionDespiteClockSkew() {
        tracker = new HeartbeatTracker(TIMEOUT, true, Instant.EPOCH);
        assertThat(readLease(0, -9000).isReady()).isTrue();
    }

    @Test
    void aDeletedLeaseMeansNoAgent() {
        readLease(0, 0);
        tracker.recordLease(Optional.empty(), Instant.EPOCH);
        assertThat(tracker.health().reason()).isEqualTo(AgentHealth.Reason.NoAgent);
    }

    private AgentHealth readLease(int second, int renewedSecond) {
        tracker.recordLease(
                Optional.of(Instant.ofEpochSecond(renewedSecond)), Instant.ofEpochSecond(second));
        return tracker.health();
    }
}
