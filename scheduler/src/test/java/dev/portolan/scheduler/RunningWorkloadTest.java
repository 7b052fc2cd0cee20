package dev.portolan.scheduler;

import static dev.portolan.model.fixture.FleetFixture.aFleet;
import static dev.portolan.model.fixture.MemberClusterFixture.TRANSITION_TIME;
import static dev.portolan.model.fixture.MemberClusterFixture.aCluster;
import static dev.portolan.model.fixture.PolicyFixture.aPolicy;
import static dev.portolan.model.fixture.WorkloadFixture.aDeployment;
import static dev.portolan.model.fixture.WorkloadFixture.aStatefulSet;
import static dev.portolan.scheduler.SchedulerFixture.NOW;
import static dev.portolan.scheduler.SchedulerFixture.decide;
import static dev.portolan.scheduler.SchedulerFixture.shares;
import static dev.portolan.scheduler.SchedulerFixture.verdict;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.cluster.Taint;
import dev.portolan.model.fixture.FleetFixture;
import dev.portolan.model.placement.PlacementRequest;
import dev.portolan.model.placement.Plan;
import dev.portolan.model.policy.ReplicaRule.Division;
import dev.portolan.model.quantity.ResourceVector;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Map;

/** Tests of when the replicas of a running workload stay and when they move. */
final class RunningWorkloadTest {
    @Test
    void antiAffinityEvictsOnlyReplicasThatFitElsewhere() {
        FleetFixture fleet =
                aFleet(aCluster("fra").withCores(8), aCluster("lon").withCores(1))
                        .withWorkload("batch", "fra");
        PlacementRequest request =
                aDeployment("web")
                        .withReplicas(3)
                        .requesting("1", "1Gi")
                        .placedOn("fra", 3)
                        .requestWith(
                                aPolicy("p")
                                        .dividing(Division.Even)
                                        .withAntiAffinity("batch", "cluster"));

        Plan plan = decide(fleet, request);

        assertThat(shares(plan)).isEqualTo(Map.of("fra", 2, "lon", 1));
        assertThat(plan.capacityLimited()).isTrue();
        assertThat(verdict(plan, "fra").reason())
                .isEqualTo(
                        "keeps 2 of 3 replicas for lack of another place, although deployment/batch"
                            + " runs on fra, which violates the anti-affinity of PlacementPolicy"
                            + " shop/p");
    }

    @Test
    void movesOnlyIfTheLatencyGainOutweighsStability() {
        PlacementRequest request =
                aDeployment("web")
                        .placedOn("fra", 2)
                        .withReplicas(2)
                        .requestWith(
                                aPolicy("p")
                                        .dividing(Division.Pack)
                                        .withMaxClusters(1)
                                        .withClientsAt("dub", 1));
        FleetFixture fleet =
                aFleet(
                                aCluster("dub").withTaint("full", "", Taint.Effect.NoSchedule),
                                aCluster("fra"),
                                aCluster("lon"))
                        .withRtt("dub", "fra", 20)
                        .withRtt("dub", "lon", 10);

        assertThat(shares(decide(fleet, request))).isEqualTo(Map.of("fra", 2));
        fleet.withRtt("dub", "fra", 90);
        assertThat(shares(decide(fleet, request))).isEqualTo(Map.of("lon", 2));
    }

    @Test
    void keepsReplicasOnAnUnreadyClusterUntilTheTolerationExpires() {
        FleetFixture fleet = aFleet(aCluster("fra").notReadySince(NOW), aCluster("lon"));
        PlacementRequest request =
                aDeployment("web")
                        .withReplicas(2)
                        .placedOn("fra", 2)
                        .requestWith(aPolicy("p").dividing(Division.Pack));

        Plan early = decide(fleet, request, NOW.plusSeconds(299));
        assertThat(shares(early)).isEqualTo(Map.of("fra", 2));
        Plan late = decide(fleet, request, NOW.plusSeconds(300));
        assertThat(shares(late)).isEqualTo(Map.of("lon", 2));
    }

    @Test
    void addsNoReplicasToAnUnreadyCluster() {
        Plan plan =
                decide(
                        aFleet(aCluster("fra").notReadySince(NOW), aCluster("lon").withCores(1)),
                        aDeployment("web")
                                .withReplicas(4)
                                .requesting("1", "1Gi")
                                .placedOn("fra", 2)
                                .requestWith(aPolicy("p").dividing(Division.Even)));

        assertThat(shares(plan)).isEqualTo(Map.of("fra", 2, "lon", 1));
        assertThat(plan.unplaced()).isOne();
    }

    @Test
    void neverDropsTheLastCopiesWhenNothingElseFits() {
        Plan plan =
                decide(
                        aFleet(
                                aCluster("fra")
                                        .withTaint("maintenance", "", Taint.Effect.NoExecute),
                                aCluster("lon").withCores(1)),
                        aDeployment("web")
                                .withReplicas(3)
                                .requesting("1", "1Gi")
                                .placedOn("fra", 3)
                                .requestWith(aPolicy("p").dividing(Division.Pack)));

        assertThat(shares(plan)).isEqualTo(Map.of("fra", 2, "lon", 1));
        assertThat(verdict(plan, "fra").reason())
                .startsWith(
                        "keeps 2 of 3 replicas for lack of another place, although fra has the"
                                + " taint maintenance:NoExecute");
    }

    @Test
    void countsReplicasLeftOnALostClusterAsUnplaced() {
        Plan plan =
                decide(
                        aFleet(aCluster("fra").notReadySince(TRANSITION_TIME)),
                        aDeployment("web")
                                .withReplicas(3)
                                .placedOn("fra", 3)
                                .requestWith(aPolicy("p").dividing(Division.Pack)));

        assertThat(shares(plan)).isEqualTo(Map.of("fra", 3));
        assertThat(plan.unplaced()).isEqualTo(3);
    }

    @Test
    void runsAWriterOnlyAtItsPrimaryVolume() {
        FleetFixture fleet =
                aFleet(
                        aCluster("fra").withStorageClass("fast", "gp3"),
                        aCluster("lon").withStorageClass("fast", "pd"));
        PlacementRequest moved =
                aStatefulSet("orders")
                        .mounting("data-orders-0", "fast", "10Gi")
                        .placedOn("fra", 1)
                        .withPrimaryOn("lon")
                        .requestWith(aPolicy("p").dividing(Division.Pack));

        assertThat(shares(decide(fleet, moved))).isEqualTo(Map.of("lon", 1));
        fleet.cluster("lon").notReadySince(TRANSITION_TIME);
        Plan plan = decide(fleet, moved);
        assertThat(plan.clusters()).isEmpty();
        assertThat(verdict(plan, "fra").refusedBy()).isEqualTo("primary");
    }

    @Test
    void aClusterThatThePolicyLeavesOutCouldNotRunAWriterEvenWithItsData() {
        for (var policy :
                List.of(
                        aPolicy("p").dividing(Division.Pack).withClusterGroup("first", "fra"),
                        aPolicy("p").dividing(Division.Pack).onClusters("fra"))) {
            Plan plan =
                    decide(
                            aFleet(
                                    aCluster("fra").withStorageClass("fast", "gp3"),
                                    aCluster("lon").withStorageClass("fast", "gp3")),
                            aStatefulSet("orders")
                                    .mounting("data-orders-0", "fast", "10Gi")
                                    .placedOn("fra", 1)
                                    .withPrimaryOn("fra")
                                    .requestWith(policy));

            assertThat(verdict(plan, "lon").allowsWithData()).isFalse();
            assertThat(verdict(plan, "lon").isBarred()).isTrue();
        }
    }

    @Test
    void showsWhetherAWriterCouldRunAwayFromItsPrimaryVolume() {
        Plan plan =
                decide(
                        aFleet(
                                aCluster("fra").withStorageClass("fast", "gp3"),
                                aCluster("lon"),
                                aCluster("vir").withoutNodes()),
                        aStatefulSet("orders")
                                .mounting("data-orders-0", "fast", "10Gi")
                                .placedOn("fra", 1)
                                .withPrimaryOn("fra")
                                .requestWith(
                                        aPolicy("p")
                                                .dividing(Division.Pack)
                                                .withoutVolumeAffinity()));

        assertThat(verdict(plan, "lon").allowsWithData()).isTrue();
        assertThat(verdict(plan, "lon").fits().orElseThrow()).isPositive();
        assertThat(verdict(plan, "vir").lacksRoom()).isTrue();
    }

    @Test
    void keepsAWorkloadThatIsScaledToZeroWhereItIs() {
        Plan plan =
                decide(
                        aFleet(aCluster("fra"), aCluster("lon")),
                        aDeployment("web")
                                .withReplicas(0)
                                .placedOn("lon", 3)
                                .requestWith(aPolicy("p").dividing(Division.Even)));

        assertThat(shares(plan)).isEqualTo(Map.of("lon", 0));
    }

    @Test
    void keepsRunningReplicasWhenNoNodeOffersTheirResource() {
        ResourceVector pod =
                ResourceVector.parse(Map.of("cpu", "1", "pods", "1", "example.com/gpu", "1"));
        Plan plan =
                decide(
                        aFleet(aCluster("fra"), aCluster("lon")),
                        aDeployment("web")
                                .requesting(pod)
                                .placedOn("fra", 1)
                                .requestWith(aPolicy("p").dividing(Division.Pack)));

        assertThat(shares(plan)).isEqualTo(Map.of("fra", 1));
    }

    @Test
    void countsTheWorkloadsOwnUsageAsAvailable() {
        ResourceVector pod = ResourceVector.parse(Map.of("cpu", "4", "memory", "1Gi", "pods", "1"));
        Plan plan =
                decide(
                        aFleet(aCluster("fra").withFreeCpu(1, 16, 0)),
                        aDeployment("web")
                                .withReplicas(4)
                                .requesting("4", "1Gi")
                                .placedOn("fra", 4)
                                .withObservedUsage("fra", pod.times(4))
                                .requestWith(aPolicy("p")));

        assertThat(verdict(plan, "fra").fits()).contains(4);
        assertThat(shares(plan)).isEqualTo(Map.of("fra", 4));
    }

    /**
     * A cluster that is not Ready may still serve traffic. Its Serving condition says whether it
     * does, and replicas stay while that is True or Unknown.
     */
    @ParameterizedTest
    @CsvSource({"True, fra", "Unknown, fra", "False, lon"})
    void leavesAnUnreachableClusterOnlyIfItHasStoppedServing(String serving, String cluster) {
        FleetFixture fleet =
                aFleet(
                        aCluster("fra")
                                .notReadySince(TRANSITION_TIME)
                                .withServingCondition(serving, TRANSITION_TIME),
                        aCluster("lon"));
        PlacementRequest request =
                aDeployment("web")
                        .withReplicas(2)
                        .placedOn("fra", 2)
                        .requestWith(aPolicy("p").dividing(Division.Pack));
        assertThat(shares(decide(fleet, request))).isEqualTo(Map.of(cluster, 2));
    }
}
