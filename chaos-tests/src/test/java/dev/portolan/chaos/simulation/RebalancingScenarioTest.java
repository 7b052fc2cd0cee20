package dev.portolan.chaos.simulation;

import static dev.portolan.chaos.simulation.ScenarioHarness.deployment;
import static dev.portolan.model.fixture.PolicyFixture.aPolicy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.policy.ReplicaRule.Division;
import dev.portolan.model.rebalance.RebalanceBudget;
import dev.portolan.model.rebalance.RebalanceProposal;
import dev.portolan.model.rebalance.ReplicaMove;
import dev.portolan.scheduler.loop.rebalancing.RebalancePlanner;
import dev.portolan.scheduler.rebalance.Rebalancer;

import org.junit.jupiter.api.Test;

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
        ScenarioHarness.run(harness -> {
            harness.put(aPolicy("all").dividing(Division.Pack).document());
            harness.join("fra", 4);
            harness.join("lon", 4);
            harness.put(deployment("first", 2, "900m", ""));
            harness.settle();
            harness.put(deployment("second", 2, "900m", ""));
            harness.settle();
            harness.put(deployment("split", 3, "900m", ""));
            harness.settle();
            assertThat(harness.replicasByCluster("split")).hasSize(2);

            RebalanceProposal proposal = propose(harness);
            assertThat(proposal.before().violations()).isPositive();
            assertThat(proposal.after().violations()).isZero();
            assertThat(proposal.waves())
                    .isNotEmpty()
                    .allSatisfy(wave ->
                            assertThat(wave.stream().mapToInt(ReplicaMove::replicas).sum())
                                    .isLessThanOrEqualTo(2));
        });
    }

    @Test
    void proposesNoMovesWhenPolicyAvoidsDisruption() {
        ScenarioHarness.run(harness -> {
            harness.put(aPolicy("all").dividing(Division.Pack).avoidingDisruption().document());
            harness.join("fra", 4);
            harness.join("lon", 4);
            for (String name : new String[] {"first", "second"}) {
                harness.put(deployment(name, 2, "900m", ""));
                harness.settle();
            }
            harness.put(deployment("split", 3, "900m", ""));
            harness.settle();
            assertThat(harness.replicasByCluster("split")).isEqualTo(Map.of("fra", 2, "lon", 1));
            assertThat(propose(harness).waves()).isEmpty();
        });
    }

    private static RebalanceProposal propose(ScenarioHarness harness) {
        return new RebalancePlanner(Rebalancer.standard(), harness::state, harness::now)
                .propose(new RebalanceBudget(2, 10));
    }
}
