package dev.portolan.scheduler;

import static dev.portolan.model.fixture.FleetFixture.aFleet;
import static dev.portolan.model.fixture.MemberClusterFixture.TRANSITION_TIME;
import static dev.portolan.model.fixture.MemberClusterFixture.aCluster;
import static dev.portolan.model.fixture.PolicyFixture.aPolicy;
import static dev.portolan.model.fixture.WorkloadFixture.aDeployment;
import static dev.portolan.scheduler.SpreadFixture.clusterFitting;
import static dev.portolan.scheduler.SpreadFixture.decide;
import static dev.portolan.scheduler.SpreadFixture.reason;
import static dev.portolan.scheduler.SpreadFixture.shares;
import static dev.portolan.scheduler.SpreadFixture.threeRegions;
import static dev.portolan.scheduler.SpreadFixture.web;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.Taint;
import dev.portolan.model.fixture.FleetFixture;
import dev.portolan.model.fixture.PolicyFixture;
import dev.portolan.model.placement.PlacementRequest;
import dev.portolan.model.placement.PlacementVerdict;
import dev.portolan.model.placement.Plan;
import dev.portolan.model.policy.ReplicaRule.Division;

import org.junit.jupiter.api.Test;

import java.util.Map;
import java.util.Set;

/**
 * Tests spread rules, cluster groups (sets of clusters that fill in order) and per-cluster replica
 * limits.
 *
 * <p>{@code withSpread} takes a topology key, the minimum and maximum number of groups, and the
 * maximum skew; each rule applies within the groups of the previous one. {@code withReplicaLimits}
 * takes a minimum and a maximum. A value of 0 means no limit.
 */
final class SpreadTest {
    @Test
    void spreadsOverRegionsThenOverTheClustersOfEach() {
        assertThat(
                        shares(
                                threeRegions(),
                                web(12),
                                aPolicy("p")
                                        .dividing(Division.Even)
                                        .withSpread("region", 3, 0, 1)
                                        .withSpread("cluster", 0, 1, 0)))
                .isEqualTo(Map.of("a1", 4, "b1", 4, "c1", 4));
        assertThat(
                        shares(
                                threeRegions(),
                                web(12),
                                aPolicy("p").dividing(Division.Even).withSpread("region", 0, 2, 0)))
                .isEqualTo(Map.of("a1", 3, "a2", 3, "b1", 3, "b2", 3));
    }

    @Test
    void choosesRegionsThatFitTheReplicasUnderTheInnerRules() {
        FleetFixture fleet =
                aFleet(
                        clusterFitting(3, "a1", "a"),
                        clusterFitting(3, "a2", "a"),
                        clusterFitting(4, "b1", "b"),
                        clusterFitting(9, "c1", "c"));
        assertThat(
                        shares(
                                fleet,
                                web(12),
                                aPolicy("p")
                                        .dividing(Division.Pack)
                                        .withSpread("region", 0, 2, 0)
                                        .withSpread("cluster", 0, 1, 0)))
                .as(
                        "one cluster of a region holds 3, 4 or 9: the best two that hold 12 are a"
                                + " and c")
                .isEqualTo(Map.of("a1", 3, "c1", 9));
    }

    @Test
    void countsClustersThatShareAZoneAsOneGroup() {
        FleetFixture fleet =
                aFleet(
                        clusterFitting(8, "a", "r", "z1", "z2"),
                        clusterFitting(8, "b", "r", "z2"),
                        clusterFitting(8, "c", "r", "z3"));
        assertThat(
                        shares(
                                fleet,
                                web(8),
                                aPolicy("p")
                                        .dividing(Division.Even)
                                        .withSpread("zone", 2, 0, 1)
                                        .withSpread("cluster", 0, 1, 0)))
                .isEqualTo(Map.of("a", 4, "c", 4));
    }

    @Test
    void spreadsOverAnyLabel() {
        FleetFixture fleet =
                aFleet(
                        clusterFitting(8, "a", "r").withLabel("rack", "1"),
                        clusterFitting(8, "b", "r").withLabel("rack", "1"),
                        clusterFitting(8, "c", "r").withLabel("rack", "2"));
        assertThat(
                        shares(
                                fleet,
                                web(4),
                                aPolicy("p").dividing(Division.Pack).withSpread("rack", 2, 0, 1)))
                .isEqualTo(Map.of("a", 2, "c", 2));
    }

    @Test
    void placesAllReplicasEvenIfThatViolatesASpreadRule() {
        Plan plan =
                decide(
                        aFleet(clusterFitting(2, "a", "a"), clusterFitting(9, "b", "b")),
                        web(10),
                        aPolicy("p").dividing(Division.Even).withSpread("region", 3, 0, 1));
        assertThat(plan.unplaced()).isZero();
        assertThat(plan.reason()).contains("2 on a and 8 on b");
    }

    @Test
    void fillsTheFirstGroupBeforeTheNextAndEmptiesTheLastOneFirst() {
        FleetFixture fleet =
                aFleet(
                        clusterFitting(4, "cellar", "home"),
                        clusterFitting(4, "attic", "home"),
                        clusterFitting(50, "cloud", "away"),
                        clusterFitting(50, "other", "away"));
        PolicyFixture policy =
                aPolicy("p")
                        .dividing(Division.Even)
                        .withClusterGroup("on-premises", "cellar", "attic")
                        .withClusterGroup("cloud", "cloud");

        assertThat(shares(fleet, web(6), policy)).isEqualTo(Map.of("attic", 3, "cellar", 3));
        assertThat(shares(fleet, web(11), policy))
                .isEqualTo(Map.of("attic", 4, "cellar", 4, "cloud", 3));
        assertThat(
                        shares(
                                fleet,
                                web(7).placedOn("attic", 4)
                                        .placedOn("cellar", 4)
                                        .placedOn("cloud", 3),
                                policy))
                .isEqualTo(Map.of("attic", 4, "cellar", 3));
    }

    @Test
    void duplicatesToTheFirstGroupThatCanHoldIt() {
        FleetFixture fleet = aFleet(aCluster("a").withCores(1), aCluster("b"), aCluster("c"));
        assertThat(
                        shares(
                                fleet,
                                aDeployment("web").requesting("2", "1Gi"),
                                aPolicy("p")
                                        .withClusterGroup("first", "a")
                                        .withClusterGroup("second", "b", "c")))
                .isEqualTo(Map.of("b", 1, "c", 1));
    }

    @Test
    void saysWhereAMaximumHoldsReplicasBackOrIsExceeded() {
        FleetFixture fleet = aFleet(clusterFitting(20, "a", "a"), clusterFitting(20, "b", "b"));
        PolicyFixture policy = aPolicy("p").dividing(Division.Even).withReplicaLimits(0, 2);

        assertThat(decide(fleet, web(2), policy).reason()).doesNotContain("max");
        assertThat(decide(fleet, web(6), policy).reason())
                .endsWith("2 replicas are unplaced; the policy's max allows no more on a and b");
        assertThat(decide(fleet, web(6).placedOn("a", 6), policy).reason())
                .endsWith(
                        "4 on a and 2 on b; running replicas exceed the policy's max on a, because"
                                + " they cannot move");
    }

    @Test
    void saysWhereAShareDoesNotExceedItsMinimum() {
        FleetFixture fleet =
                aFleet(
                        clusterFitting(20, "a", "a"),
                        clusterFitting(2, "b", "b"),
                        clusterFitting(20, "c", "c"));
        PolicyFixture policy = aPolicy("p").dividing(Division.Pack).withReplicaLimits(3, 0);

        assertThat(decide(fleet, web(10), policy).verdicts())
                .extracting(PlacementVerdict::reason)
                .satisfiesExactlyInAnyOrder(
                        reason ->
                                assertThat(reason)
                                        .startsWith("gets 5 of")
                                        .doesNotContain("policy's min"),
                        reason ->
                                assertThat(reason)
                                        .startsWith("gets 3 of")
                                        .contains("which is the policy's min"),
                        reason -> assertThat(reason).contains("fewer than the policy's min of 3"));
    }

    @Test
    void weightsDoNotKeepADuplicateWhereNobodyCanCallIt() {
        FleetFixture fleet = aFleet(clusterFitting(20, "a", "a"), clusterFitting(20, "b", "b"));
        PolicyFixture policy =
                aPolicy("p")
                        .dividing(Division.Weighted)
                        .withClusterWeight(2, "a")
                        .duplicating()
                        .withMaxClusters(1);
        PlacementRequest request =
                web(2).requestWith(policy).withUncallable(Set.of(new ClusterName("a")));

        assertThat(Scheduler.standard().decide(fleet.build(), request, TRANSITION_TIME).reason())
                .startsWith("2 replicas on b");
    }

    @Test
    void respectsPerClusterMinimumsAndMaximums() {
        FleetFixture fleet =
                aFleet(
                        clusterFitting(20, "a", "a"),
                        clusterFitting(20, "b", "b"),
                        clusterFitting(20, "c", "c"));
        assertThat(
                        shares(
                                fleet,
                                web(12),
                                aPolicy("p")
                                        .dividing(Division.Pack)
                                        .withReplicaLimits(2, 0, "c")
                                        .withReplicaLimits(1, 7)))
                .as("packed into c, except for the other clusters' minimums")
                .isEqualTo(Map.of("a", 1, "b", 1, "c", 10));
        assertThat(
                        shares(
                                fleet,
                                web(12),
                                aPolicy("p").dividing(Division.Even).withReplicaLimits(0, 2, "a")))
                .isEqualTo(Map.of("a", 2, "b", 5, "c", 5));
        assertThat(
                        shares(
                                fleet,
                                web(2),
                                aPolicy("p").dividing(Division.Even).withReplicaLimits(2, 0)))
                .as("with too few replicas, the best cluster gets its minimum first")
                .isEqualTo(Map.of("a", 2));
    }

    @Test
    void choosesTheRegionWithTheBestMeanScorePerReplica() {
        FleetFixture fleet =
                aFleet(
                                clusterFitting(1, "a1", "a"),
                                clusterFitting(9, "a2", "a"),
                                clusterFitting(5, "b1", "b"),
                                clusterFitting(5, "b2", "b"),
                                aCluster("users").withoutNodes())
                        .withRtt("users", "a1", 1)
                        .withRtt("users", "a2", 200)
                        .withRtt("users", "b1", 20)
                        .withRtt("users", "b2", 20);
        assertThat(
                        shares(
                                fleet,
                                web(8),
                                aPolicy("p")
                                        .dividing(Division.Even)
                                        .withSpread("region", 0, 1, 0)
                                        .withClientsAt("users", 1)))
                .as("region a has the nearest cluster, but that fits only one replica")
                .isEqualTo(Map.of("b1", 4, "b2", 4));
    }

    @Test
    void packsIntoTheBestGroupsWhenSeveralAreRequired() {
        FleetFixture fleet =
                aFleet(
                                clusterFitting(1, "a", "a"),
                                clusterFitting(4, "b", "b"),
                                clusterFitting(5, "c", "c"),
                                aCluster("users").withoutNodes())
                        .withRtt("users", "a", 1)
                        .withRtt("users", "b", 10)
                        .withRtt("users", "c", 200);
        assertThat(
                        shares(
                                fleet,
                                web(5),
                                aPolicy("p")
                                        .dividing(Division.Pack)
                                        .withSpread("region", 2, 0, 0)
                                        .withClientsAt("users", 1)))
                .isEqualTo(Map.of("a", 1, "b", 4));
    }

    @Test
    void givesAClusterWithoutWeightItsMinimumAndNoMore() {
        FleetFixture fleet = aFleet(clusterFitting(20, "a", "a"), clusterFitting(20, "b", "b"));
        PolicyFixture policy =
                aPolicy("p")
                        .dividing(Division.Weighted)
                        .withClusterWeight(1, "a")
                        .withReplicaLimits(2, 0, "b");

        assertThat(shares(fleet, web(12), policy)).isEqualTo(Map.of("a", 10, "b", 2));
        assertThat(
                        shares(
                                fleet,
                                web(12),
                                aPolicy("p")
                                        .dividing(Division.Weighted)
                                        .withClusterWeight(0)
                                        .withReplicaLimits(5, 0)))
                .isEqualTo(Map.of("a", 5, "b", 5));
    }

    @Test
    void clusterMinimumsOverrideTheRegionsShare() {
        FleetFixture fleet =
                aFleet(
                        clusterFitting(20, "a1", "a"),
                        clusterFitting(20, "a2", "a"),
                        clusterFitting(20, "b", "b"));
        assertThat(
                        shares(
                                fleet,
                                web(8),
                                aPolicy("p")
                                        .dividing(Division.Weighted)
                                        .withClusterWeight(8, "b")
                                        .withClusterWeight(1)
                                        .withReplicaLimits(2, 0)
                                        .withSpread("region", 0, 0, 0)))
                .isEqualTo(Map.of("a1", 2, "a2", 2, "b", 4));
    }

    @Test
    void avoidDisruptionKeepsAnUnevenDivision() {
        FleetFixture fleet = aFleet(clusterFitting(40, "a", "a"), clusterFitting(40, "b", "b"));
        PolicyFixture policy = aPolicy("p").dividing(Division.Even).avoidingDisruption();

        assertThat(shares(fleet, web(20).placedOn("a", 15).placedOn("b", 5), policy))
                .isEqualTo(Map.of("a", 15, "b", 5));
        assertThat(shares(fleet, web(24).placedOn("a", 15).placedOn("b", 5), policy))
                .as("a scale-up adds to the emptiest cluster")
                .isEqualTo(Map.of("a", 15, "b", 9));
        assertThat(shares(fleet, web(12).placedOn("a", 15).placedOn("b", 5), policy))
                .as("a scale-down removes from the fullest cluster")
                .isEqualTo(Map.of("a", 7, "b", 5));
        fleet.cluster("a").withTaint("old", "", Taint.Effect.NoExecute);
        assertThat(shares(fleet, web(20).placedOn("a", 15).placedOn("b", 5), policy))
                .as("a NoExecute taint still evicts")
                .isEqualTo(Map.of("b", 20));
    }

    @Test
    void avoidDisruptionIgnoresBetterClusters() {
        FleetFixture fleet =
                aFleet(clusterFitting(9, "far", "a"), clusterFitting(9, "near", "b"))
                        .withRtt("near", "far", 200);
        PolicyFixture policy =
                aPolicy("p").dividing(Division.Pack).withMaxClusters(1).withClientsAt("near", 1);

        assertThat(shares(fleet, web(4).placedOn("far", 4), policy)).isEqualTo(Map.of("near", 4));
        assertThat(shares(fleet, web(4).placedOn("far", 4), policy.avoidingDisruption()))
                .isEqualTo(Map.of("far", 4));
    }

    @Test
    void allOrNothingAlsoAppliesOnRetry() {
        FleetFixture fleet = aFleet(clusterFitting(3, "a", "a"), clusterFitting(2, "b", "b"));
        PolicyFixture policy = aPolicy("p").dividing(Division.Pack).allOrNothing();

        assertThat(shares(fleet, web(9), policy)).isEmpty();
        assertThat(shares(fleet, web(9).placedNowhere(), policy)).isEmpty();
        assertThat(shares(fleet, web(5).placedNowhere(), policy)).isEqualTo(Map.of("a", 3, "b", 2));
        assertThat(shares(fleet, web(9).placedOn("b", 2), policy))
                .as("a running workload is not stopped")
                .isEqualTo(Map.of("a", 3, "b", 2));
    }

    @Test
    void explainsUnusedClustersWhenReplicasAreUnplaced() {
        FleetFixture fleet =
                aFleet(
                        clusterFitting(3, "a", "a"),
                        clusterFitting(2, "b", "b"),
                        clusterFitting(2, "c", "c"));

        assertThat(
                        reason(
                                "b",
                                fleet,
                                web(5),
                                aPolicy("p").dividing(Division.Even).withMaxClusters(1)))
                .startsWith(
                        "PlacementPolicy shop/p limits the number of clusters or groups, and others"
                                + " have more capacity; has room for 2 replicas");
        assertThat(reason("b", fleet, web(9), aPolicy("p").dividing(Division.Even).allOrNothing()))
                .startsWith("all 9 replicas are required (allOrNothing); has room for 2 replicas");
        assertThat(
                        reason(
                                "c",
                                fleet,
                                web(9),
                                aPolicy("p").dividing(Division.Even).withClusterGroup("x", "a")))
                .startsWith("c is in none of the clusterGroups of PlacementPolicy shop/p");
    }

    @Test
    void allOrNothingNeverRemovesRunningReplicas() {
        FleetFixture fleet = aFleet(clusterFitting(3, "a", "a"));
        PolicyFixture policy = aPolicy("p").dividing(Division.Pack).allOrNothing();

        Plan plan = decide(fleet, web(5), policy);
        assertThat(plan.clusters()).isEmpty();
        assertThat(plan.unplaced()).isEqualTo(5);
        assertThat(plan.reason())
                .isEqualTo("all 5 replicas are required (allOrNothing), but only 3 can be placed");
        assertThat(shares(fleet, web(5).placedOn("a", 3), policy)).isEqualTo(Map.of("a", 3));
        assertThat(shares(fleet, web(3), policy)).isEqualTo(Map.of("a", 3));
    }
}
