package dev.portolan.members.health;

import static dev.portolan.model.fixture.MemberClusterFixture.aCluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.members.MembersOptions;
import dev.portolan.members.connect.ProbeFailure;
import dev.portolan.model.cluster.MemberCluster;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Tests how probes determine a member's Ready condition. Here a member is not Ready after 30 s of
 * failures, and must then respond for 10 s, doubled for each flap. An empty readiness means that
 * the stored condition still holds.
 */
class MemberReadinessTrackerTest {
    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
    private static final MembersOptions OPTIONS =
            MembersOptions.DEFAULTS.withFailureDetection(
                    Duration.ofSeconds(30), Duration.ofSeconds(10));

    private MemberReadinessTracker tracker =
            new MemberReadinessTracker(OPTIONS, Optional.empty(), START);

    @Test
    void firstReadinessNeedsNoRecoveryPeriod() {
        assertThat(failAt(0).ready()).contains(false);
        assertThat(tracker.recordSuccess(true, START).acceptsWrites()).isTrue();
    }

    @Test
    void aNewMemberIsNeitherReadyNorLostUntilItIsListed() {
        MemberHealth health = tracker.recordSuccess(false, START.plusSeconds(600));
        assertThat(health.ready()).isEmpty();
        assertThat(health.isListing()).isTrue();
    }

    @Test
    void isUnreachableOnlyAfterTheTimeout() {
        succeedAt(0);
        assertThat(failAt(29).ready()).contains(true);
        MemberHealth lost = failAt(30);
        assertThat(lost.reason()).isEqualTo("Unreachable");
        assertThat(lost.message()).startsWith("error at 30; check that");
        assertThat(failAt(40)).as("the status is stable during one outage").isEqualTo(lost);
    }

    @Test
    void staysReadyAfterSingleFailureFollowingLongPause() {
        succeedAt(0);
        assertThat(failAt(500).ready()).contains(true);
    }

    @Test
    void aFailureRestartsTheRecovery() {
        simulateOutage(0);
        succeedAt(31);
        failAt(39);
        succeedAt(40);
        assertThat(succeedAt(49).reason()).isEqualTo("Recovering");
        assertThat(succeedAt(50).ready()).contains(true);
    }

    @Test
    void recoveryRequiresFreshObservationAndDelaysWrites() {
        simulateOutage(0);
        succeedAt(31);
        assertThat(tracker.recordSuccess(false, START.plusSeconds(60)).ready()).contains(false);
        MemberHealth recovered = succeedAt(61);
        assertThat(recovered.ready()).contains(true);
        assertThat(recovered.acceptsWrites()).isFalse();
        assertThat(succeedAt(63).acceptsWrites()).isTrue();
    }

    @Test
    void eachFlapDoublesTheRecoveryUntilTheMemberHasBeenStable() {
        List<Integer> periods = new ArrayList<>();
        for (int start : List.of(0, 400, 800, 1200, 1600, 2000, 2400, 4000)) {
            simulateOutage(start);
            int seconds = 0;
            while (!succeedAt(start + 31 + seconds).ready().orElseThrow()) {
                seconds++;
            }
            periods.add(seconds);
        }
        assertThat(periods).containsExactly(10, 20, 40, 80, 160, 320, 320, 10);
    }

    @Test
    void credentialFailureAndRepairTakeEffectImmediately() {
        succeedAt(0);
        assertThat(tracker.recordFailure(ProbeFailure.of(401, true, "Unauthorized"), START).ready())
                .contains(false);
        assertThat(succeedAt(1).ready()).contains(true);
    }

    @Test
    void newLeaderKeepsStoredConditionUntilTimeout() {
        tracker =
                new MemberReadinessTracker(
                        OPTIONS,
                        Optional.of(MemberCluster.read(aCluster("fra").document())),
                        START);
        assertThat(failAt(1).ready()).isEmpty();
        assertThat(failAt(30).ready()).contains(false);
    }

    private void simulateOutage(int second) {
        succeedAt(second);
        failAt(second + 10);
        failAt(second + 30);
    }

    private MemberHealth succeedAt(int second) {
        return tracker.recordSuccess(true, START.plusSeconds(second));
    }

    private MemberHealth failAt(int second) {
        return tracker.recordFailure(
                new ProbeFailure(ProbeFailure.Reason.Unreachable, "error at " + second),
                START.plusSeconds(second));
    }
}
