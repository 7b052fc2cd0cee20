package dev.portolan.chaos.simulation;

import static dev.portolan.chaos.simulation.Told.deployment;
import static dev.portolan.model.fixture.PolicyFixture.aPolicy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.control.placement.ProposedMoves;
import dev.portolan.model.policy.ReplicaRule.Division;
import dev.portolan.model.rebalance.Budget;
import dev.portolan.model.rebalance.Move;
import dev.portolan.model.rebalance.Proposal;
import dev.portolan.scheduler.rebalance.Rebalancer;

import org.junit.jupiter.api.Test;

import java.util.Map;

/**
 * Tests the moves that the rebalancer proposes for placements made by the real scheduling loop.
 */
final class ProposedMovesTest {
    @Test
    void movesSomebodyAsideForOneThatWasTornApart() {
        Told.story(told -> {
            told.put(aPolicy("all").dividing(Division.Pack).document());
            told.join("fra", 4);
            told.join("lon", 4);
            told.put(deployment("first", 2, "900m", ""));
            told.passAWhile();
            told.put(deployment("second", 2, "900m", ""));
            told.passAWhile();
            told.put(deployment("split", 3, "900m", ""));
            told.passAWhile();
            assertThat(told.shares("split")).hasSize(2);

            Proposal proposal = propose(told);
            assertThat(proposal.before().broken()).isPositive();
            assertThat(proposal.after().broken()).isZero();
            assertThat(proposal.waves())
                    .isNotEmpty()
                    .allSatisfy(wave ->
                            assertThat(wave.stream().mapToInt(Move::replicas).sum())
                                    .isLessThanOrEqualTo(2));
        });
    }

    @Test
    void leavesAloneWhatIsNotToBeDisturbed() {
        Told.story(told -> {
            told.put(aPolicy("all").dividing(Division.Pack).avoidingDisruption().document());
            told.join("fra", 4);
            told.join("lon", 4);
            for (String name : new String[] {"first", "second"}) {
                told.put(deployment(name, 2, "900m", ""));
                told.passAWhile();
            }
            told.put(deployment("split", 3, "900m", ""));
            told.passAWhile();
            assertThat(told.shares("split")).isEqualTo(Map.of("fra", 2, "lon", 1));
            assertThat(propose(told).waves()).isEmpty();
        });
    }

    private static Proposal propose(Told told) {
        return new ProposedMoves(Rebalancer.standard(), told::state, told::now)
                .propose(new Budget(2, 10));
    }
}
