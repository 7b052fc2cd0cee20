package dev.portolan.scheduler;

import static dev.portolan.model.fixture.FleetFixture.aFleet;
import static dev.portolan.model.fixture.MemberClusterFixture.aCluster;
import static dev.portolan.model.fixture.PolicyFixture.aPolicy;
import static dev.portolan.model.fixture.WorkloadFixture.aConfigMap;
import static dev.portolan.model.fixture.WorkloadFixture.aDeployment;
import static dev.portolan.model.fixture.WorkloadFixture.aStatefulSet;
import static dev.portolan.scheduler.SchedulerFixture.decide;
import static dev.portolan.scheduler.SchedulerFixture.shares;
import static dev.portolan.scheduler.SchedulerFixture.verdict;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.cluster.AlertActions;
import dev.portolan.model.cluster.Taint;
import dev.portolan.model.fixture.FleetFixture;
import dev.portolan.model.fixture.MemberClusterFixture;
import dev.portolan.model.placement.PlacementRequest;
import dev.portolan.model.placement.PlacementVerdict;
import dev.portolan.model.placement.Plan;
import dev.portolan.model.policy.ReplicaRule.Division;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Tests of the whole algorithm on workloads that are not placed yet. */
final class SchedulerTest {
    @Test
    void duplicatesToEveryClusterThatIsAllowed() {
        Plan plan =
                decide(
                        aFleet(
                                aCluster("dub"),
                                aCluster("fra").withTaint("gpu", "", Taint.Effect.NoSchedule),
                                aCluster("lon")),
                        aDeployment("web").withReplicas(2).requestWith(aPolicy("all")));

        assertThat(shares(plan)).isEqualTo(Map.of("dub", 2, "lon", 2));
        assertThat(verdict(plan, "fra").refusedBy()).isEqualTo("taint");
        assertThat(verdict(plan, "fra").reason())
                .isEqualTo(
                        "fra has the taint gpu:NoSchedule, which PlacementPolicy shop/all does not"
                                + " tolerate");
    }

    @Test
    void avoidsClustersWithAlertsAndNamesTheAlerts() {
        Plan plan =
                decide(
                        aFleet(
                                aCluster("dub")
                                        .withCores(64)
                                        .withAlert(
                                                "PacketDrops",
                                                new AlertActions(
                                                        50, Optional.empty(), false, false)),
                                aCluster("fra")
                                        .withCores(64)
                                        .withAlert(
                                                "HighErrorRate",
                                                new AlertActions(
                                                        0,
                                                        Optional.of(Taint.Effect.NoSchedule),
                                                        false,
                                                        false)),
                                aCluster("lon").withCores(4)),
                        aDeployment("web")
                                .withReplicas(2)
                                .requesting("1", "1Gi")
                                .requestWith(aPolicy("p").dividing(Division.Pack)));

        assertThat(shares(plan)).isEqualTo(Map.of("lon", 2));
        assertThat(verdict(plan, "dub").scores())
                .contains(
                        new PlacementVerdict.Score(
                                "alerts",
                                50,
                                4,
                                "alert PacketDrops (AlertPolicy policy) costs 50 points"));
        assertThat(verdict(plan, "fra").reason())
                .contains("portolan.dev/alert=policy:NoSchedule from the alert HighErrorRate");
    }

    @Test
    void packFillsOneClusterBeforeTheNext() {
        Plan plan =
                decide(
                        aFleet(aCluster("big").withCores(10), aCluster("small").withCores(8)),
                        aDeployment("web")
                                .withReplicas(12)
                                .requesting("1", "1Gi")
                                .requestWith(aPolicy("p").dividing(Division.Pack)));

        assertThat(shares(plan)).isEqualTo(Map.of("big", 10, "small", 2));
    }

    @Test
    void summaryListsChosenClustersAndRunnersUp() {
        List<MemberClusterFixture> clusters =
                new ArrayList<>(
                        List.of(aCluster("tiny").withCores(1), aCluster("big").withCores(8)));
        clusters.add(aCluster("gone").withTaint("gpu", "", Taint.Effect.NoSchedule));
        for (int i = 1; i <= 5; i++) {
            clusters.add(aCluster("spare" + i).withCores(3).withLatency(60 - 10 * i, "big"));
        }
        Plan plan =
                decide(
                        aFleet(clusters),
                        aDeployment("web")
                                .withReplicas(8)
                                .requesting("1", "1Gi")
                                .requestWith(
                                        aPolicy("p")
                                                .dividing(Division.Pack)
                                                .withClientsAt("big", 1)));

        assertThat(shares(plan)).isEqualTo(Map.of("big", 8));
        assertThat(plan.verdicts()).hasSize(8);
        assertThat(plan.topVerdicts())
                .extracting(verdict -> verdict.cluster().value())
                .containsExactly("big", "spare5", "spare4", "spare3");
        assertThat(plan.refusals()).isEqualTo(Map.of("taint", 1));
    }

    @Test
    void placesPartiallyAndReportsUnplacedReplicas() {
        Plan plan =
                decide(
                        aFleet(aCluster("fra").withCores(3), aCluster("lon").withCores(2)),
                        aDeployment("web")
                                .withReplicas(9)
                                .requesting("1", "1Gi")
                                .requestWith(aPolicy("p").dividing(Division.Even)));

        assertThat(shares(plan)).isEqualTo(Map.of("fra", 3, "lon", 2));
        assertThat(plan.unplaced()).isEqualTo(4);
        assertThat(plan.reason())
                .isEqualTo(
                        "9 replicas, divided evenly: 3 on fra and 2 on lon; 4 replicas are"
                                + " unplaced");
    }

    @Test
    void explainsTheShortageOfEachCluster() {
        Plan plan =
                decide(
                        aFleet(
                                aCluster("fra").withFreeCpu(4, 16, 2500),
                                aCluster("lon").withCores(1)),
                        aDeployment("db")
                                .requesting("4", "1Gi")
                                .requestWith(aPolicy("p").dividing(Division.Pack)));

        assertThat(plan.clusters()).isEmpty();
        assertThat(plan.unplaced()).isOne();
        assertThat(verdict(plan, "fra").reason())
                .isEqualTo("a pod needs 4 cpu, but the largest free node of fra has 2500m cpu");
        assertThat(verdict(plan, "lon").reason())
                .isEqualTo("a pod needs 4 cpu, but lon has 1 cpu free after reservations");
        assertThat(plan.reason())
                .isEqualTo("fits nowhere; 2 clusters are excluded for lack of capacity");
    }

    @Test
    void waitsForARequiredWorkloadAndThenJoinsIt() {
        PlacementRequest request =
                aDeployment("web")
                        .withReplicas(2)
                        .requestWith(
                                aPolicy("p").dividing(Division.Even).withAffinity("db", "cluster"));

        Plan waiting = decide(aFleet(aCluster("fra"), aCluster("lon")), request);
        assertThat(waiting.clusters()).isEmpty();
        assertThat(waiting.unplaced()).isEqualTo(2);
        assertThat(waiting.reason())
                .isEqualTo(
                        "waits for a workload with app=db, but none is running; 2 clusters are"
                                + " excluded by the policy's workloadAffinity");

        Plan placed =
                decide(aFleet(aCluster("fra"), aCluster("lon")).withWorkload("db", "lon"), request);
        assertThat(shares(placed)).isEqualTo(Map.of("lon", 2));
    }

    @Test
    void choosesTheClusterNearestToTheClients() {
        Plan plan =
                decide(
                        aFleet(aCluster("dub"), aCluster("fra"), aCluster("tyo"))
                                .withRtt("dub", "fra", 25)
                                .withRtt("dub", "tyo", 210)
                                .withRtt("fra", "tyo", 230),
                        aDeployment("web")
                                .requestWith(
                                        aPolicy("p")
                                                .dividing(Division.Pack)
                                                .withMaxClusters(1)
                                                .withClientsAt("fra", 80)
                                                .withClientsAt("tyo", 20)));

        assertThat(shares(plan)).isEqualTo(Map.of("fra", 1));
        assertThat(verdict(plan, "fra").scores())
                .extracting(PlacementVerdict.Score::name, PlacementVerdict.Score::detail)
                .contains(
                        org.assertj.core.groups.Tuple.tuple(
                                "latency-to-clients",
                                "46.0 ms to 2 declared clients (weighted mean)"));
    }

    @Test
    void choosesTheClusterNearestToTheServicesThatItCalls() {
        Plan plan =
                decide(
                        aFleet(aCluster("dub"), aCluster("fra"), aCluster("tyo"))
                                .withRtt("dub", "fra", 25)
                                .withRtt("dub", "tyo", 210)
                                .withRtt("fra", "tyo", 230)
                                .withService("shop", "orders", "tyo", 1),
                        aDeployment("cart")
                                .calling("orders")
                                .requestWith(
                                        aPolicy("p").dividing(Division.Pack).withMaxClusters(1)));

        assertThat(shares(plan)).isEqualTo(Map.of("tyo", 1));
    }

    @Test
    void startsNearTheFreshestCopyOfItsVolumes() {
        Plan plan =
                decide(
                        aFleet(aCluster("dub"), aCluster("fra"), aCluster("lon")),
                        aStatefulSet("orders")
                                .withReplicaOn(
                                        "dub", Duration.ofSeconds(30), true, Duration.ofSeconds(30))
                                .withReplicaOn(
                                        "lon", Duration.ofSeconds(5), true, Duration.ofSeconds(30))
                                .requestWith(aPolicy("p").dividing(Division.Pack)));

        assertThat(shares(plan)).isEqualTo(Map.of("lon", 1));
    }

    @Test
    void propagatesAnObjectWithoutPodsToEveryAllowedCluster() {
        Plan plan =
                decide(
                        aFleet(aCluster("fra").withoutNodes(), aCluster("lon"), aCluster("tyo")),
                        aConfigMap("settings").requestWith(aPolicy("p").excludingClusters("tyo")));

        assertThat(shares(plan)).isEqualTo(Map.of("fra", 0, "lon", 0));
        assertThat(plan.unplaced()).isZero();
    }

    @Test
    void respectsMinAndMaxClusters() {
        FleetFixture fleet = aFleet(aCluster("a"), aCluster("b"), aCluster("c"), aCluster("d"));

        assertThat(
                        shares(
                                decide(
                                        fleet,
                                        aDeployment("web")
                                                .withReplicas(6)
                                                .requestWith(
                                                        aPolicy("p")
                                                                .dividing(Division.Pack)
                                                                .withMinClusters(3)))))
                .isEqualTo(Map.of("a", 4, "b", 1, "c", 1));
        assertThat(
                        shares(
                                decide(
                                        fleet,
                                        aDeployment("web")
                                                .withReplicas(6)
                                                .requestWith(
                                                        aPolicy("p")
                                                                .dividing(Division.Even)
                                                                .withMaxClusters(2)))))
                .isEqualTo(Map.of("a", 3, "b", 3));
    }

    @Test
    void assignsNothingToClustersWithoutAWeight() {
        Plan plan =
                decide(
                        aFleet(aCluster("a"), aCluster("b"), aCluster("c")),
                        aDeployment("web")
                                .withReplicas(6)
                                .requestWith(
                                        aPolicy("p")
                                                .dividing(Division.Weighted)
                                                .withClusterWeight(2, "a")
                                                .withClusterWeight(1, "b")));

        assertThat(shares(plan)).isEqualTo(Map.of("a", 4, "b", 2));
        assertThat(verdict(plan, "c").reason())
                .isEqualTo("PlacementPolicy shop/p gives c no weight");
    }
}
