package dev.portolan.scheduler;

import static dev.portolan.model.fixture.FleetFixture.aFleet;
import static dev.portolan.model.fixture.MemberClusterFixture.aCluster;
import static dev.portolan.model.fixture.PolicyFixture.aPolicy;
import static dev.portolan.model.fixture.WorkloadFixture.aDeployment;
import static dev.portolan.model.fixture.WorkloadFixture.aStatefulSet;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.fixture.FleetFixture;
import dev.portolan.model.fixture.MemberClusterFixture;
import dev.portolan.model.fixture.PolicyFixture;
import dev.portolan.model.fixture.WorkloadFixture;
import dev.portolan.model.placement.ClaimLocations;
import dev.portolan.model.placement.OrdinalRange;
import dev.portolan.model.placement.PlacementRequest;
import dev.portolan.model.placement.Plan;
import dev.portolan.model.policy.ReplicaRule;

import org.junit.jupiter.api.Test;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Tests that replicas stay in the cluster that holds their PersistentVolumeClaims, and wait if it
 * is lost, because they would start with empty volumes elsewhere. Only additional replicas may go
 * to other clusters, unless the policy turns volume affinity off.
 *
 * <p>{@code ClaimLocations} takes the clusters of each claim that is mounted by name, the
 * StatefulSet replicas with claims in each cluster, and the clusters whose list of claims is
 * truncated.
 */
class VolumeAffinityTest {
    private static final ClusterName FRA = new ClusterName("fra");
    private static final ClusterName LON = new ClusterName("lon");
    private static final ClaimLocations PAGES_ON_LON =
            new ClaimLocations(Map.of("pages", Set.of(LON)), Map.of(), Set.of());

    private final FleetFixture fleet =
            aFleet(
                    Stream.of("ams", "fra", "lon")
                            .map(name -> aCluster(name).withStorageClass("fast", "ssd"))
                            .toList());
    private final PolicyFixture even = aPolicy("all").dividing(ReplicaRule.Division.Even);
    private final WorkloadFixture db = aStatefulSet("db").mounting("data", "fast", "1Gi");

    @Test
    void deselectedCopyIsNotReplacedWhileAnotherSurvives() {
        assertThat(
                        shares(
                                db.placedOn("ams", 1).placedOn("fra", 1),
                                aPolicy("all").onClusters("fra", "lon")))
                .containsOnlyKeys("fra");
    }

    @Test
    void staysOnALostClusterAndSaysWhy() {
        fleet.cluster("fra").notReadySince(MemberClusterFixture.TRANSITION_TIME);
        Plan plan = SchedulerFixture.decide(fleet, db.placedOn("fra", 1).requestWith(even));
        assertThat(SchedulerFixture.shares(plan)).isEqualTo(Map.of("fra", 1));
        assertThat(plan.unplaced()).isOne();
        assertThat(SchedulerFixture.verdict(plan, "lon").toString())
                .contains("its volumes are on fra");
    }

    @Test
    void startsWhereItsClaimIs() {
        assertThat(SchedulerFixture.shares(withClaimsOn(even, "lon"))).isEqualTo(Map.of("lon", 3));
        assertThat(SchedulerFixture.shares(withClaimsOn(even.withoutVolumeAffinity(), "lon")))
                .hasSize(3);
    }

    @Test
    void waitsIfTheClusterOfASharedClaimIsNotSelected() {
        Plan plan = withClaimsOn(aPolicy("all").onClusters("fra"), "lon");
        assertThat(plan.clusters()).isEmpty();
        assertThat(SchedulerFixture.verdict(plan, "fra").reason())
                .contains("its claim of-lon is on lon");
    }

    @Test
    void waitsIfItsClaimsAreInDifferentClusters() {
        assertThat(withClaimsOn(even, "fra", "lon").unplaced()).isEqualTo(3);
    }

    @Test
    void movesIfThePolicyAllowsIt() {
        fleet.cluster("fra").notReadySince(MemberClusterFixture.TRANSITION_TIME);
        assertThat(shares(db.placedOn("fra", 1), even.withoutVolumeAffinity()))
                .isEqualTo(Map.of("ams", 1));
    }

    @Test
    void lostReplicaDoesNotRestartOnASurvivingCluster() {
        fleet.cluster("fra").notReadySince(MemberClusterFixture.TRANSITION_TIME);
        assertThat(shares(db.withReplicas(2).placedOn("fra", 1).placedOn("lon", 1), even))
                .isEqualTo(Map.of("fra", 1, "lon", 1));
    }

    @Test
    void waitsForAClusterThatLeftTheFederation() {
        assertThat(shares(db.placedOn("gone", 1), even)).isEqualTo(Map.of());
    }

    @Test
    void aPendingReplicaStays() {
        assertThat(
                        shares(
                                db.placedOn("fra", 1)
                                        .withPendingPods(
                                                "fra", 1, MemberClusterFixture.TRANSITION_TIME),
                                even))
                .isEqualTo(Map.of("fra", 1));
    }

    @Test
    void onlyNewReplicasFollowTheDivision() {
        assertThat(shares(db.withReplicas(4).placedOn("lon", 3), even))
                .isEqualTo(Map.of("ams", 1, "lon", 3));
    }

    @Test
    void replicasThatShareAClaimGrowInPlace() {
        assertThat(
                        shares(
                                aDeployment("wiki")
                                        .sharingClaim("pages")
                                        .withReplicas(3)
                                        .placedOn("lon", 1),
                                even))
                .isEqualTo(Map.of("lon", 3));
    }

    @Test
    void scalingDownStartsNoReplica() {
        assertThat(shares(db.withReplicas(4).placedOn("fra", 1).placedOn("lon", 5), even))
                .isEqualTo(Map.of("fra", 1, "lon", 3));
    }

    @Test
    void stoppedReplicasResumeAtTheirVolumes() {
        assertThat(shares(db.withReplicas(2).retainingVolumes("lon", 2), even))
                .isEqualTo(Map.of("lon", 2));
    }

    @Test
    void aDuplicateIsAddedButNeverReplaced() {
        assertThat(shares(db.placedOn("fra", 1), aPolicy("all")))
                .isEqualTo(Map.of("ams", 1, "fra", 1, "lon", 1));
        fleet.cluster("fra").notReadySince(MemberClusterFixture.TRANSITION_TIME);
        assertThat(shares(db, aPolicy("all").withMaxClusters(1))).isEqualTo(Map.of("fra", 1));
        assertThat(shares(db, aPolicy("all").onClusters("lon"))).isEqualTo(Map.of("fra", 1));
    }

    @Test
    void aRecreatedStatefulSetResumesAtItsClaimsAndWaitsForALostCluster() {
        var claims =
                new ClaimLocations(
                        Map.of(),
                        Map.of(FRA, OrdinalRange.of(0, 1), LON, OrdinalRange.of(0, 2)),
                        Set.of());
        db.withReplicas(3);
        assertThat(SchedulerFixture.shares(decide(db, even, claims)))
                .isEqualTo(Map.of("fra", 1, "lon", 2));
        fleet.cluster("fra").notReadySince(MemberClusterFixture.TRANSITION_TIME);
        assertThat(SchedulerFixture.shares(decide(db, even, claims))).isEqualTo(Map.of("lon", 2));
        assertThat(SchedulerFixture.shares(decide(db.placedOn("lon", 2), even, claims)))
                .isEqualTo(Map.of("lon", 2));
    }

    @Test
    void anExistingClaimNeedsNoFreeStorage() {
        WorkloadFixture archive =
                aDeployment("archive").sharingClaim("pages").mounting("pages", "fast", "1Pi");
        assertThat(decide(archive, even, ClaimLocations.NONE).clusters()).isEmpty();
        assertThat(SchedulerFixture.shares(decide(archive, even, PAGES_ON_LON)))
                .containsOnlyKeys("lon");
    }

    @Test
    void aPlacedWorkloadFollowsAnAddedClaim() {
        WorkloadFixture web =
                aDeployment("web").withReplicas(2).sharingClaim("pages").placedOn("fra", 1);
        assertThat(SchedulerFixture.shares(decide(web, even, PAGES_ON_LON)))
                .isEqualTo(Map.of("lon", 2));
        assertThat(SchedulerFixture.shares(decide(web.placedOn("lon", 1), even, PAGES_ON_LON)))
                .isEqualTo(Map.of("lon", 2));
    }

    @Test
    void waitsIfAnAddedClaimIsInAnotherClusterThanItsVolumes() {
        Plan plan = decide(db.sharingClaim("pages").placedOn("fra", 1), even, PAGES_ON_LON);
        assertThat(plan.clusters()).isEmpty();
        assertThat(SchedulerFixture.verdict(plan, "fra").reason())
                .contains("its volumes are on fra, its claim pages is on lon");
    }

    @Test
    void waitsIfAClusterHasTooManyClaimsToList() {
        Plan plan = decide(db, even, new ClaimLocations(Map.of(), Map.of(), Set.of(LON)));
        assertThat(plan.clusters()).isEmpty();
        assertThat(SchedulerFixture.verdict(plan, "fra").reason()).contains("may be on lon");
    }

    private Map<String, Integer> shares(WorkloadFixture workload, PolicyFixture policy) {
        return SchedulerFixture.shares(
                SchedulerFixture.decide(fleet, workload.requestWith(policy)));
    }

    private Plan withClaimsOn(PolicyFixture policy, String... clusters) {
        Map<String, Set<ClusterName>> shared = new HashMap<>();
        for (String cluster : clusters) {
            shared.put("of-" + cluster, Set.of(new ClusterName(cluster)));
        }
        return decide(
                aDeployment("web").withReplicas(3).sharingClaim("pages"),
                policy,
                new ClaimLocations(shared, Map.of(), Set.of()));
    }

    private Plan decide(WorkloadFixture workload, PolicyFixture policy, ClaimLocations claims) {
        PlacementRequest withoutClaims = workload.requestWith(policy);
        return SchedulerFixture.decide(fleet, withoutClaims.withClaims(claims));
    }
}
