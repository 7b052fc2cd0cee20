package dev.portolan.scheduler.rebalance;

import static dev.portolan.model.fixture.FleetFixture.aFleet;
import static dev.portolan.model.fixture.MemberClusterFixture.aCluster;
import static dev.portolan.model.fixture.PolicyFixture.aPolicy;
import static dev.portolan.model.fixture.WorkloadFixture.aDeployment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.fixture.FleetFixture;
import dev.portolan.model.fixture.PolicyFixture;
import dev.portolan.model.fixture.WorkloadFixture;
import dev.portolan.model.placement.PlacementRequest;
import dev.portolan.model.policy.ReplicaRule.Division;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.rebalance.RebalanceBudget;
import dev.portolan.model.rebalance.RebalanceProposal;
import dev.portolan.model.rebalance.ReplicaMove;
import dev.portolan.scheduler.SchedulerProfile;

import org.junit.jupiter.api.Test;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * Tests that the rebalancer proposes only moves that fit and gain more than they cost. Gain and
 * cost are in score points; by default, moving a replica costs 50. Moves run in batches called
 * waves, and a budget limits the replicas per wave and the number of waves.
 */
class RebalancerTest {
    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");
    private static final long STEPS = 20_000;

    @Test
    void movesAWorkloadTowardsItsClientsAndReportsGainAndCost() {
        RebalanceProposal proposal =
                propose(
                        twoClustersApart(200),
                        RebalanceBudget.UNLIMITED,
                        aDeployment("web")
                                .withReplicas(3)
                                .placedOn("b", 3)
                                .requestWith(clientsAtA()));

        assertThat(proposal.moves()).hasSize(1);
        ReplicaMove move = proposal.moves().getFirst();
        assertThat(move.from()).contains(new ClusterName("b"));
        assertThat(move.to()).isEqualTo(new ClusterName("a"));
        assertThat(move.replicas()).isEqualTo(3);
        assertThat(move.cost()).isEqualTo(3 * 50);
        assertThat(move.gain().cost()).isGreaterThan(move.cost());
        assertThat(proposal.after().cost())
                .isEqualTo(proposal.before().cost() - move.gain().cost());
    }

    @Test
    void proposesNoMoveThatCostsMoreThanItGains() {
        RebalanceProposal proposal =
                propose(
                        twoClustersApart(10),
                        RebalanceBudget.UNLIMITED,
                        aDeployment("web")
                                .withReplicas(3)
                                .placedOn("b", 3)
                                .requestWith(clientsAtA()));

        assertThat(proposal.moves()).isEmpty();
        assertThat(proposal.after()).isEqualTo(proposal.before());
    }

    @Test
    void volumesStayWithTheirPrimary() {
        RebalanceProposal proposal =
                propose(
                        twoClustersApart(200),
                        RebalanceBudget.UNLIMITED,
                        aDeployment("db")
                                .withPrimaryOn("b")
                                .placedOn("b", 1)
                                .requestWith(clientsAtA()));

        assertThat(proposal.moves()).isEmpty();
    }

    @Test
    void freesCapacityForAnUnplacedWorkload() {
        // 12 cores fit nowhere while each cluster has 8 of 16 taken.
        RebalanceProposal proposal =
                propose(
                        twoClustersApart(20),
                        RebalanceBudget.UNLIMITED,
                        aDeployment("one")
                                .requesting("8", "1Gi")
                                .placedOn("a", 1)
                                .requestWith(packed()),
                        aDeployment("two")
                                .requesting("8", "1Gi")
                                .placedOn("b", 1)
                                .requestWith(packed()),
                        aDeployment("large").requesting("12", "1Gi").requestWith(packed()));

        assertThat(proposal.before().unplaced()).isEqualTo(1);
        assertThat(proposal.after().unplaced()).isZero();
        assertThat(proposal.waves()).hasSize(2);
        assertThat(proposal.waves().getLast().getFirst().from()).isEmpty();
        assertThat(proposal.waves().getLast().getFirst().gain().unplaced()).isEqualTo(1);
    }

    @Test
    void staysWithinAPartlyUsedQuota() {
        var onCluster =
                aDeployment("web")
                        .requesting("1", "1Gi")
                        .withReplicas(3)
                        .placedOn("b", 3)
                        .withQuota("4", "cpu", "2", "a");
        var inTotal =
                aDeployment("api")
                        .requesting("1", "1Gi")
                        .withReplicas(3)
                        .withQuota("4", "cpu", "2");

        for (WorkloadFixture workload : List.of(onCluster, inTotal)) {
            var proposal =
                    propose(
                            twoClustersApart(200),
                            RebalanceBudget.UNLIMITED,
                            workload.requestWith(clientsAtA()));
            assertThat(proposal.moves().stream().mapToInt(ReplicaMove::replicas).sum())
                    .isLessThanOrEqualTo(2);
        }
    }

    /**
     * Each move to the full cluster tries to eject each workload there, which takes quadratic time.
     */
    @Test
    void theDescentStaysWithinItsSteps() {
        int count = 200;
        List<PlacementRequest> requests =
                IntStream.range(0, count)
                        .mapToObj(w ->
                                aDeployment("w" + w)
                                        .requesting("160m", "1Mi")
                                        .placedOn(w % 2 == 0 ? "a" : "b", 1)
                                        .requestWith(clientsAtA()))
                        .toList();
        var objective =
                PlacementObjective.of(
                        SchedulerProfile.standard(), twoClustersApart(200).build(), requests, NOW);
        var search = new LocalSearch(new ReplicaLayout(objective), count, 2, 1, 4_000);

        search.run();

        assertThat(search.steps()).isBetween(4_000L, 8_100L);
    }

    @Test
    void wavesStayWithinTheBudget() {
        RebalanceProposal proposal =
                propose(
                        twoClustersApart(200),
                        new RebalanceBudget(2, 3),
                        aDeployment("web")
                                .withReplicas(9)
                                .placedOn("b", 9)
                                .requestWith(clientsAtA()));

        assertThat(proposal.waves())
                .allSatisfy(wave ->
                        assertThat(wave.stream().mapToInt(ReplicaMove::replicas).sum())
                                .isLessThanOrEqualTo(2));
        assertThat(proposal.waves()).hasSizeLessThanOrEqualTo(3);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new RebalanceBudget(0, 1))
                .withMessage(
                        "a budget of 0 replicas in 1 waves allows no move; both must be 1 or more");
    }

    @Test
    void proposalsAreDeterministicNeverWorseAndWithinCapacity() {
        for (long seed = 1; seed <= 40; seed++) {
            Random random = new Random(seed * 7919);
            FleetFixture fleet = aFleet(aCluster("a"), aCluster("b"), aCluster("c"), aCluster("d"));
            fleet.withRtt("a", "b", 20)
                    .withRtt("a", "c", 90)
                    .withRtt("b", "c", 60)
                    .withRtt("a", "d", 150);
            List<PlacementRequest> requests = new ArrayList<>();
            for (int w = 0; w < 8; w++) {
                String currentCluster = "" + (char) ('a' + random.nextInt(4));
                WorkloadFixture workload =
                        aDeployment("w" + w)
                                .withReplicas(2)
                                .requesting((1 + random.nextInt(8)) * 250 + "m", "1Gi")
                                .placedOn(currentCluster, 2);
                requests.add(
                        workload.requestWith(
                                (w % 2 == 0
                                                ? packed()
                                                : aPolicy("even")
                                                        .dividing(Division.Even)
                                                        .withMinClusters(2)
                                                        .withMaxClusters(2))
                                        .withClientsAt("" + (char) ('a' + random.nextInt(4)), 1)));
            }
            PlacementRequest[] all = requests.toArray(PlacementRequest[]::new);

            RebalanceProposal proposal = propose(fleet, new RebalanceBudget(4, 5), all);

            assertThat(proposal)
                    .as("seed " + seed)
                    .isEqualTo(propose(fleet, new RebalanceBudget(4, 5), all));
            assertThat(proposal.before().isBetterThan(proposal.after()))
                    .as("seed " + seed)
                    .isFalse();
            assertWithinCapacity(seed, requests, proposal);
        }
    }

    /** During a wave, a moving replica occupies both its source and its target. */
    private static void assertWithinCapacity(
            long seed, List<PlacementRequest> requests, RebalanceProposal proposal) {
        Map<String, ResourceVector> used = new HashMap<>();
        Map<String, ResourceVector> podRequests = new HashMap<>();
        for (PlacementRequest request : requests) {
            ResourceVector pod = request.workload().request();
            podRequests.put(request.workload().ref().name(), pod);
            request.current()
                    .orElseThrow()
                    .spec()
                    .clusters()
                    .forEach(share ->
                            used.merge(
                                    share.cluster().value(),
                                    pod.times(share.replicas()),
                                    ResourceVector::plus));
        }
        for (List<ReplicaMove> wave : proposal.waves()) {
            for (ReplicaMove move : wave) {
                ResourceVector moved =
                        podRequests.get(move.workload().name()).times(move.replicas());
                used.merge(move.to().value(), moved, ResourceVector::plus);
            }
            used.forEach((cluster, sum) ->
                    assertThat(sum.cpu().value())
                            .as("seed %d, cluster %s", seed, cluster)
                            .isLessThanOrEqualTo(16_000));
            for (ReplicaMove move : wave) {
                ResourceVector moved =
                        podRequests.get(move.workload().name()).times(move.replicas());
                move.from()
                        .ifPresent(from ->
                                used.computeIfPresent(
                                        from.value(), (name, sum) -> sum.minus(moved)));
            }
        }
    }

    private static FleetFixture twoClustersApart(double millis) {
        return aFleet(aCluster("a"), aCluster("b")).withRtt("a", "b", millis);
    }

    private static PolicyFixture packed() {
        return aPolicy("packed").dividing(Division.Pack);
    }

    private static PolicyFixture clientsAtA() {
        return packed().withClientsAt("a", 1);
    }

    private static RebalanceProposal propose(
            FleetFixture fleet, RebalanceBudget budget, PlacementRequest... requests) {
        return new Rebalancer(SchedulerProfile.standard(), 1, STEPS)
                .propose(fleet.build(), List.of(requests), budget, NOW);
    }
}
