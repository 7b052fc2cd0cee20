package dev.portolan.scheduler.loop;

import static dev.portolan.model.fixture.PolicyFixture.aPolicy;
import static dev.portolan.scheduler.loop.ScenarioObjects.deployment;
import static dev.portolan.scheduler.loop.ScenarioObjects.member;
import static dev.portolan.scheduler.loop.ScenarioObjects.newLoop;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.policy.ReplicaRule.Division;
import dev.portolan.model.rebalance.RebalanceBudget;
import dev.portolan.model.rebalance.RebalanceProposal;
import dev.portolan.model.rebalance.ReplicaMove;
import dev.portolan.scheduler.loop.rebalancing.RebalancePlanner;
import dev.portolan.scheduler.rebalance.Rebalancer;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.Map;

/**
 * Tests the moves that the rebalancer proposes for placements made by the real scheduling loop. The
 * division {@code Pack} asks for as few members as possible, so a split workload counts as a
 * violation. Moves are grouped in waves that run one after another, here of at most two replicas
 * each.
 */
final class RebalancingScenarioTest {
    @Test
    void movesAnotherWorkloadToConsolidateASplitOne() {
        SchedulingLoopHarness harness = newLoop();
        harness.apply(aPolicy("all").dividing(Division.Pack).document());
        harness.with(member("fra", 4));
        harness.with(member("lon", 4));
        harness.apply(deployment("first", 2, "900m", ""));
        harness.advanceTime(Duration.ofMinutes(2));
        harness.apply(deployment("second", 2, "900m", ""));
        harness.advanceTime(Duration.ofMinutes(2));
        harness.apply(deployment("split", 3, "900m", ""));
        harness.advanceTime(Duration.ofMinutes(2));
        assertThat(harness.replicasByCluster("split-deployment")).hasSize(2);

        RebalanceProposal proposal = propose(harness);
        assertThat(proposal.before().violations()).isPositive();
        assertThat(proposal.after().violations()).isZero();
        assertThat(proposal.waves())
                .isNotEmpty()
                .allSatisfy(wave ->
                        assertThat(wave.stream().mapToInt(ReplicaMove::replicas).sum())
                                .isLessThanOrEqualTo(2));
    }

    @Test
    void proposesNoMovesWhenPolicyAvoidsDisruption() {
        SchedulingLoopHarness harness = newLoop();
        harness.apply(aPolicy("all").dividing(Division.Pack).avoidingDisruption().document());
        harness.with(member("fra", 4));
        harness.with(member("lon", 4));
        for (String name : new String[] {"first", "second"}) {
            harness.apply(deployment(name, 2, "900m", ""));
            harness.advanceTime(Duration.ofMinutes(2));
        }
        harness.apply(deployment("split", 3, "900m", ""));
        harness.advanceTime(Duration.ofMinutes(2));
        assertThat(harness.replicasByCluster("split-deployment"))
                .isEqualTo(Map.of("fra", 2, "lon", 1));
        assertThat(propose(harness).waves()).isEmpty();
    }

    private static RebalanceProposal propose(SchedulingLoopHarness harness) {
        return new RebalancePlanner(Rebalancer.standard(), harness::state, harness::now)
                .propose(new RebalanceBudget(2, 10));
    }
}
