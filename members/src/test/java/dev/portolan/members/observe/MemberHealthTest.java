package dev.portolan.members.observe;

import static dev.portolan.model.fixture.ClusterFixture.aCluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.members.MembersOptions;
import dev.portolan.model.cluster.MemberCluster;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

class MemberHealthTest {
    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
    private static final MembersOptions OPTIONS =
            MembersOptions.DEFAULTS.watching(Duration.ofSeconds(30), Duration.ofSeconds(10));

    private MemberHealth health = new MemberHealth(OPTIONS, Optional.empty(), START);

    @Test
    void aMemberThatWasNeverReadyIsNotDamped() {
        assertThat(fail(0).ready()).contains(false);
        assertThat(health.succeeded(false, START).acceptsWrites()).isTrue();
    }

    @Test
    void isUnreachableOnlyAfterTheTimeout() {
        answer(0);
        assertThat(fail(29).ready()).contains(true);
        MemberView.Health lost = fail(30);
        assertThat(lost.reason()).isEqualTo("Unreachable");
        assertThat(lost.message()).startsWith("error at 30; check that");
        assertThat(fail(40)).as("the status is stable during one outage").isEqualTo(lost);
    }

    @Test
    void oneFailureAfterALongPauseIsNoLoss() {
        answer(0);
        assertThat(fail(500).ready()).contains(true);
    }

    @Test
    void aFailureRestartsTheRecovery() {
        lose(0);
        answer(31);
        fail(39);
        answer(40);
        assertThat(answer(49).reason()).isEqualTo("Recovering");
        assertThat(answer(50).ready()).contains(true);
    }

    @Test
    void returnsWithFreshObjectsAndLetsTheSchedulerGoFirst() {
        lose(0);
        answer(31);
        assertThat(health.succeeded(false, START.plusSeconds(60)).ready()).contains(false);
        MemberView.Health returned = answer(61);
        assertThat(returned.ready()).contains(true);
        assertThat(returned.acceptsWrites()).isFalse();
        assertThat(answer(63).acceptsWrites()).isTrue();
    }

    @Test
    void eachFlapDoublesTheRecoveryUntilTheMemberHasBeenStable() {
        List<Integer> periods = new ArrayList<>();
        for (int start : List.of(0, 400, 800, 1200, 1600, 2000, 2400, 4000)) {
            lose(start);
            int seconds = 0;
            while (!answer(start + 31 + seconds).ready().orElseThrow()) {
                seconds++;
            }
            periods.add(seconds);
        }
        assertThat(periods).containsExactly(10, 20, 40, 80, 160, 320, 320, 10);
    }

    @Test
    void refusedCredentialsCountAtOnceAndSoDoesTheirRepair() {
        answer(0);
        assertThat(health.failed(ProbeFailure.of(401, true, "Unauthorized"), START).ready())
                .contains(false);
        assertThat(answer(1).ready()).contains(true);
    }

    @Test
    void aNewLeaderLeavesTheStoredConditionUntilTheTimeout() {
        health =
                new MemberHealth(
                        OPTIONS,
                        Optional.of(MemberCluster.read(aCluster("fra").document())),
                        START);
        assertThat(fail(1).ready()).isEmpty();
        assertThat(fail(30).ready()).contains(false);
    }

    private void lose(int second) {
        answer(second);
        fail(second + 10);
        fail(second + 30);
    }

    private MemberView.Health answer(int second) {
        return health.succeeded(true, START.plusSeconds(second));
    }

    private MemberView.Health fail(int second) {
        return health.failed(
                new ProbeFailure(ProbeFailure.Reason.Unreachable, "error at " + second),
                START.plusSeconds(second));
    }
}
