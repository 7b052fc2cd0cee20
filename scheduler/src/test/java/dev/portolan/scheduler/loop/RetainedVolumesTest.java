package dev.portolan.scheduler.loop;

import static dev.portolan.model.fixture.MemberClusterFixture.aCluster;
import static dev.portolan.model.fixture.PolicyFixture.aPolicy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.placement.ClaimLocations;
import dev.portolan.model.placement.PlacementRequest;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Tests that the scheduling loop remembers which clusters hold a workload's volumes, and passes
 * that to the scheduler.
 */
class RetainedVolumesTest {
    private static final ClusterName FRA = new ClusterName("fra");
    private static final ClusterName LON = new ClusterName("lon");

    private final FirstFitDecider decider = new FirstFitDecider();
    private final Document orders = SchedulingManifests.statefulSet("orders", "fast");
    private final SchedulingLoopHarness harness =
            new SchedulingLoopHarness(decider)
                    .with(aCluster("fra"), aCluster("lon"))
                    .with(aPolicy("all").selecting("apps/v1", "StatefulSet"))
                    .apply(orders);

    @Test
    void remembersTheVolumesOfAWorkloadThatWasScaledToZero() {
        harness.apply(orders.edit(root -> root.withObject("/spec").put("replicas", 0)));
        harness.preview(orders);
        assertThat(decider.requests.getLast().pinnedByVolumes()).isEqualTo(Map.of(FRA, 1));
    }

    @Test
    void aPreferredMemberDoesNotPullAWorkloadAwayFromItsData() {
        harness.apply(SchedulingManifests.protectedApplication("orders", "lon", ""));
        assertThat(harness.replicasByCluster("orders-statefulset")).isEqualTo(Map.of("fra", 1));
    }

    @Test
    void remembersTheVolumesWhileNoPolicySelectsTheWorkload() {
        harness.delete(aPolicy("all").document());
        assertThat(harness.replicasByCluster("orders-statefulset")).isEqualTo(Map.of("fra", 1));

        int commits = harness.commitCount();
        harness.with(aCluster("ams"));
        assertThat(harness.commitCount()).isEqualTo(commits);

        decider.requests.clear();
        harness.with(aPolicy("new").selecting("apps/v1", "StatefulSet"));
        assertThat(decider.requests.getFirst().pinnedByVolumes()).isEqualTo(Map.of(FRA, 1));
    }

    @Test
    void deletesDeselectedPlacementWhenWorkloadIsDeleted() {
        harness.delete(aPolicy("all").document()).delete(orders);
        assertThat(harness.findPlacement("orders-statefulset")).isEmpty();
    }

    @Test
    void findsTheOtherUsersOfAClaimWithinOneBatch() {
        harness.with(aPolicy("web").selecting("apps/v1", "Deployment"));
        decider.requests.clear();
        harness.apply(
                deploymentMounting("a", "pages"),
                deploymentMounting("b", "pages"),
                deploymentMounting("c", "logs"));
        assertThat(decider.requests.subList(0, 3))
                .extracting(request -> request.claims().shared())
                .containsExactly(Map.of(), Map.of("pages", Set.of(FRA)), Map.of());

        harness.delete(deploymentMounting("a", "pages"))
                .delete(deploymentMounting("b", "pages"))
                .preview(deploymentMounting("b", "pages"));
        assertThat(decider.requests.getLast().claims().shared()).isEmpty();
    }

    @Test
    void aRecreatedStatefulSetFindsTheClaimsOfItsOwnNameAndOrdinals() {
        harness.delete(orders)
                .apply(
                        memberWithClaims(
                                "lon", "shop", "data-orders-1", "data-orders-2-0", "data-orders-7"),
                        memberWithClaims("fra", "other", "data-orders-0"));
        Document fourReplicas = orders.edit(root -> root.withObject("/spec").put("replicas", 4));
        assertThat(requestFor(fourReplicas).pinnedByVolumes()).isEqualTo(Map.of(LON, 2));
        assertThat(
                        requestFor(
                                        fourReplicas.edit(root ->
                                                root.withObject("/spec/ordinals").put("start", 5)))
                                .pinnedByVolumes())
                .isEqualTo(Map.of(LON, 3));
        harness.apply(memberWithClaims("lon", "shop"));
        assertThat(requestFor(fourReplicas).claims()).isEqualTo(ClaimLocations.NONE);
    }

    @Test
    void anAddedClaimCountsOnlyWhereItIsBound() {
        harness.with(aPolicy("web").selecting("apps/v1", "Deployment"))
                .apply(
                        SchedulingManifests.deployment("web", 1, "100m"),
                        memberWithClaims("lon", "shop", "pages"));
        assertThat(harness.replicasByCluster("web-deployment")).containsOnlyKeys("fra");
        assertThat(requestFor(deploymentMounting("web", "pages")).claims().shared())
                .isEqualTo(Map.of("pages", Set.of(LON)));
    }

    @Test
    void aClaimOfTheSameNameElsewhereMovesNoRunningWorkload() {
        harness.with(aPolicy("web").selecting("apps/v1", "Deployment"))
                .apply(deploymentMounting("web", "pages"));
        harness.apply(memberWithClaims("lon", "shop", "pages", "data-orders-0"));
        assertThat(requestFor(deploymentMounting("web", "pages")).pinnedByVolumes())
                .containsOnlyKeys(FRA);
        assertThat(requestFor(orders).pinnedByVolumes()).containsOnlyKeys(FRA);
        harness.apply(memberWithClaims("fra", "shop", "pages"));
        assertThat(requestFor(deploymentMounting("backup", "pages")).claims().shared())
                .isEqualTo(Map.of("pages", Set.of(FRA)));
    }

    /**
     * A member reports {@code *} if it has too many claims to list, so it may hold any workload's
     * data.
     */
    @Test
    void truncatedClaimListAffectsOnlyWorkloadsThatAreNotRunning() {
        harness.apply(memberWithClaims("lon", "*", "*"));
        assertThat(requestFor(orders).claims().unlisted()).isEmpty();
        harness.delete(orders);
        assertThat(requestFor(orders).claims().unlisted()).containsExactly(LON);
    }

    private PlacementRequest requestFor(Document workload) {
        harness.preview(workload);
        return decider.requests.getLast();
    }

    private static Document memberWithClaims(String member, String namespace, String... claims) {
        return aCluster(member)
                .document()
                .edit(root ->
                        root.withObject("/status/volumeClaims")
                                .set(namespace, Json.array(List.of(claims))));
    }

    private static Document deploymentMounting(String name, String claim) {
        return SchedulingManifests.deployment(name, 1, "100m")
                .edit(root ->
                        root.withObject("/spec/template/spec")
                                .putArray("volumes")
                                .addObject()
                                .put("name", "data")
                                .putObject("persistentVolumeClaim")
                                .put("claimName", claim));
    }
}
