package dev.portolan.control.placement;

import static dev.portolan.model.fixture.ClusterFixture.aCluster;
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
 * Tests that the scheduling loop remembers which clusters hold a workload's volumes, and passes that to the scheduler.
 */
class RetainedVolumesTest {
    private static final ClusterName FRA = new ClusterName("fra");
    private static final ClusterName LON = new ClusterName("lon");

    private final Nearest decider = new Nearest();
    private final Document orders = Manifests.statefulSet("orders", "fast");
    private final Story story =
            new Story(decider)
                    .with(aCluster("fra"), aCluster("lon"))
                    .with(aPolicy("all").selecting("apps/v1", "StatefulSet"))
                    .apply(orders);

    @Test
    void remembersTheVolumesOfAWorkloadThatWasScaledToZero() {
        story.apply(orders.edit(root -> root.withObject("/spec").put("replicas", 0)));
        story.preview(orders);
        assertThat(decider.asked.getLast().pinnedByVolumes()).isEqualTo(Map.of(FRA, 1));
    }

    @Test
    void aPreferredMemberDoesNotPullAWorkloadAwayFromItsData() {
        story.apply(Manifests.protectedApplication("orders", "lon", ""));
        assertThat(story.shares("orders-statefulset")).isEqualTo(Map.of("fra", 1));
    }

    @Test
    void remembersTheVolumesWhileNoPolicySelectsTheWorkload() {
        story.delete(aPolicy("all").document());
        assertThat(story.shares("orders-statefulset")).isEmpty();
        assertThat(story.find("orders-statefulset").orElseThrow().spec().replicas()).isZero();

        int commits = story.commits();
        story.with(aCluster("ams"));
        assertThat(story.commits()).isEqualTo(commits);

        decider.asked.clear();
        story.with(aPolicy("new").selecting("apps/v1", "StatefulSet"));
        assertThat(decider.asked.getFirst().pinnedByVolumes()).isEqualTo(Map.of(FRA, 1));
    }

    @Test
    void deletesTheRecordWithTheWorkload() {
        story.delete(aPolicy("all").document()).delete(orders);
        assertThat(story.find("orders-statefulset")).isEmpty();
    }

    @Test
    void keepsNoRecordOfAWorkloadWithoutClaims() {
        Document policy = aPolicy("web").selecting("apps/v1", "Deployment").document();
        story.apply(policy, Manifests.deployment("web", 1, "100m"));
        assertThat(story.find("web-deployment")).isPresent();
        assertThat(story.delete(policy).find("web-deployment")).isEmpty();
    }

    @Test
    void findsTheOtherUsersOfAClaimWithinOneBatch() {
        story.with(aPolicy("web").selecting("apps/v1", "Deployment"));
        decider.asked.clear();
        story.apply(mounting("a", "pages"), mounting("b", "pages"), mounting("c", "logs"));
        assertThat(decider.asked.subList(0, 3))
                .extracting(request -> request.claims().shared())
                .containsExactly(Map.of(), Map.of("pages", Set.of(FRA)), Map.of());

        story.delete(mounting("a", "pages"))
                .delete(mounting("b", "pages"))
                .preview(mounting("b", "pages"));
        assertThat(decider.asked.getLast().claims().shared()).isEmpty();
    }

    @Test
    void aRecreatedStatefulSetFindsTheClaimsOfItsOwnNameAndOrdinals() {
        story.delete(orders)
                .apply(
                        holding("lon", "shop", "data-orders-1", "data-orders-2-0", "data-orders-7"),
                        holding("fra", "other", "data-orders-0"));
        Document four = orders.edit(root -> root.withObject("/spec").put("replicas", 4));
        assertThat(request(four).pinnedByVolumes()).isEqualTo(Map.of(LON, 2));
        assertThat(
                        request(
                                        four.edit(root ->
                                                root.withObject("/spec/ordinals").put("start", 5)))
                                .pinnedByVolumes())
                .isEqualTo(Map.of(LON, 3));
        story.apply(holding("lon", "shop"));
        assertThat(request(four).claims()).isEqualTo(ClaimLocations.NONE);
    }

    @Test
    void anAddedClaimCountsOnlyWhereItIsBound() {
        story.with(aPolicy("web").selecting("apps/v1", "Deployment"))
                .apply(Manifests.deployment("web", 1, "100m"), holding("lon", "shop", "pages"));
        assertThat(story.shares("web-deployment")).containsOnlyKeys("fra");
        assertThat(request(mounting("web", "pages")).claims().shared())
                .isEqualTo(Map.of("pages", Set.of(LON)));
    }

    @Test
    void aClaimOfTheSameNameElsewhereMovesNoRunningWorkload() {
        story.with(aPolicy("web").selecting("apps/v1", "Deployment"))
                .apply(mounting("web", "pages"));
        story.apply(holding("lon", "shop", "pages", "data-orders-0"));
        assertThat(request(mounting("web", "pages")).pinnedByVolumes()).containsOnlyKeys(FRA);
        assertThat(request(orders).pinnedByVolumes()).containsOnlyKeys(FRA);
        story.apply(holding("fra", "shop", "pages"));
        assertThat(request(mounting("backup", "pages")).claims().shared())
                .isEqualTo(Map.of("pages", Set.of(FRA)));
    }

    @Test
    void unlistedClaimsConcernOnlyWorkloadsThatDoNotRun() {
        story.apply(holding("lon", "*", "*"));
        assertThat(request(orders).claims().unlisted()).isEmpty();
        story.delete(orders);
        assertThat(request(orders).claims().unlisted()).containsExactly(LON);
    }

    private PlacementRequest request(Document workload) {
        story.preview(workload);
        return decider.asked.getLast();
    }

    private static Document holding(String member, String namespace, String... claims) {
        return aCluster(member)
                .document()
                .edit(root ->
                        root.withObject("/status/volumeClaims")
                                .set(namespace, Json.array(List.of(claims))));
    }

    private static Document mounting(String name, String claim) {
        return Manifests.deployment(name, 1, "100m")
                .edit(root ->
                        root.withObject("/spec/template/spec")
                                .putArray("volumes")
                                .addObject()
                                .put("name", "data")
                                .putObject("persistentVolumeClaim")
                                .put("claimName", claim));
    }
}
