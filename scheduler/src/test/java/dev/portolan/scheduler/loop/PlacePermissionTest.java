package dev.portolan.scheduler.loop;

import static dev.portolan.model.fixture.PolicyFixture.aPolicy;
import static dev.portolan.scheduler.loop.ScenarioObjects.deployment;
import static dev.portolan.scheduler.loop.ScenarioObjects.member;
import static dev.portolan.scheduler.loop.ScenarioObjects.newLoop;
import static dev.portolan.scheduler.loop.ScenarioObjects.priorityClass;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.access.PolicyAuthor;
import dev.portolan.model.access.RuleResolver;
import dev.portolan.model.fixture.MemberClusterFixture;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.PlacementVerdict;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.policy.ReplicaRule;
import dev.portolan.model.rebalance.RebalanceBudget;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.workload.WorkloadRef;
import dev.portolan.scheduler.Scheduler;
import dev.portolan.scheduler.loop.policy.PlacePermissionCache;
import dev.portolan.scheduler.loop.rebalancing.RebalancePlanner;
import dev.portolan.scheduler.loop.whatif.DecisionReplayer;
import dev.portolan.scheduler.rebalance.Rebalancer;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Tests the RBAC verb {@code place} in the real scheduling loop. A policy acts with the permissions
 * of the user recorded as its author, and may add replicas only to members on which that user has
 * the verb. Here the author is in the group {@code team}.
 */
final class PlacePermissionTest {
    @Test
    void aWorkloadWaitsForAGrantInItsNamespaceAndUsesOnlyThatCluster() {
        SchedulingLoopHarness harness = asTenant();
        grant(harness, "other", "lon");
        scale(harness, 4);
        assertThat(harness.replicasByCluster("web-deployment")).isEmpty();
        assertThat(harness.findPlacement("web-deployment").orElseThrow().status().reason())
                .contains("\"edda\" lacks the verb \"place\"");

        grant(harness, "shop", "lon");
        assertThat(harness.replicasByCluster("web-deployment")).isEqualTo(Map.of("lon", 4));
        PlacementVerdict fra =
                new DecisionReplayer(Scheduler.standard(), harness::state)
                        .explain(harness.findPlacement("web-deployment").orElseThrow())
                        .orElseThrow()
                        .verdicts()
                        .getFirst();
        assertThat(fra.refusedBy()).isEqualTo("permission");
        assertThat(fra.reason()).startsWith("PlacementPolicy shop/all may not use fra");
        assertThat(
                        new RebalancePlanner(Rebalancer.standard(), harness::state, harness::now)
                                .propose(new RebalanceBudget(2, 10))
                                .waves())
                .isEmpty();
    }

    @Test
    void revocationStopsGrowthButKeepsRunningReplicas() {
        SchedulingLoopHarness harness = asTenant();
        grant(harness, "shop", "lon");
        scale(harness, 2);
        grant(harness, "shop", "elsewhere");
        scale(harness, 4);
        assertThat(harness.replicasByCluster("web-deployment")).isEqualTo(Map.of("lon", 2));
        grant(harness, "shop", "fra");
        assertThat(harness.replicasByCluster("web-deployment"))
                .isEqualTo(Map.of("fra", 2, "lon", 2));
    }

    @Test
    void theCacheForgetsADeletedNamespace() {
        var cache =
                new PlacePermissionCache(
                        new RuleResolver((_, _) -> List.of(), _ -> Optional.empty(), (_, _) -> {}));
        StoredObject policy = asTenant().stored("PlacementPolicy", "all").orElseThrow();
        cache.putPolicy(policy);
        var _ =
                cache.permissionFor(
                        PlacementPolicy.read(policy.content()),
                        WorkloadRef.of(deployment("web", 1, "1", "")));
        var shop = new ResourceKey(ResourceType.NAMESPACES, Namespace.NONE, "shop");
        var deleted =
                new WatchEvent(
                        WatchEvent.Type.DELETED,
                        Revision.ZERO,
                        StoredObject.derived(shop, Revision.ZERO, Document.parse("{}")),
                        Optional.empty());

        assertThat(cache.invalidate(deleted)).containsExactly(Namespace.of("shop"));
        assertThat(cache.invalidate(deleted)).isEmpty();
    }

    @Test
    void aNewAuthorTakesEffectWithoutAChangeOfTheSpec() {
        SchedulingLoopHarness harness = asTenant();
        scale(harness, 2);
        harness.apply(policyBy("system:masters"));
        harness.advanceTime(Duration.ofMinutes(2));
        assertThat(harness.replicasByCluster("web-deployment")).containsOnlyKeys("fra", "lon");
    }

    /**
     * A ProtectedApplication replicates a workload's volumes. Its {@code preferredMember} is only
     * the tenant's request, while {@code status.primary} names the member with the writable
     * volumes, which the workload must follow.
     */
    @Test
    void aPreferredMemberNeedsPermissionButAPromotedReplicaDoesNot() {
        SchedulingLoopHarness harness = asTenant();
        Document application =
                Document.parse(
                        """
                        {"kind": "ProtectedApplication", "metadata": {"namespace": "shop", "name": "web"},
                         "spec": {"policy": "p", "preferredMember": "fra",
                                  "workload": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"}}}
                        """);
        harness.apply(application);
        grant(harness, "shop", "lon");
        scale(harness, 1);
        assertThat(harness.replicasByCluster("web-deployment")).containsOnlyKeys("lon");
        harness.apply(application.edit(root -> root.putObject("status").put("primary", "fra")));
        harness.advanceTime(Duration.ofMinutes(2));
        assertThat(harness.replicasByCluster("web-deployment")).containsOnlyKeys("fra");
    }

    /**
     * A member lists under {@code status.adoptable} the replicas that an earlier control cluster
     * left there. Taking them over must not bypass the verb.
     */
    @Test
    void adoptionNeedsPermission() {
        SchedulingLoopHarness harness = asTenant();
        harness.apply(
                MemberClusterFixture.aCluster("old")
                        .document()
                        .edit(root ->
                                root.withObject("/status/adoptable")
                                        .put("shop/web-deployment", 2)));
        scale(harness, 2);
        assertThat(harness.replicasByCluster("web-deployment")).isEmpty();
    }

    @Test
    void aPolicyWithoutAnAuthorPlacesWorkloadsButNoBindings() {
        SchedulingLoopHarness harness = asTenant();
        harness.apply(aPolicy("all").document());
        harness.apply(
                aPolicy("old").selecting("rbac.authorization.k8s.io/v1", "RoleBinding").document());
        grant(harness, "shop", "lon");
        scale(harness, 1);
        assertThat(harness.replicasByCluster("web-deployment")).containsOnlyKeys("fra", "lon");
        var key =
                new ResourceKey(ResourceType.PLACEMENTS, Namespace.of("shop"), "place-rolebinding");
        Placement binding = Placement.read(harness.state().get(key).orElseThrow().content());
        assertThat(binding.spec().clusters()).isEmpty();
        assertThat(binding.status().reason()).contains("no recorded author");
    }

    @Test
    void preemptionNamesNoWorkloadOfAnotherNamespace() {
        SchedulingLoopHarness harness = newLoop();
        harness.apply(priorityClass("low", -10), priorityClass("high", 1000));
        harness.with(member("fra", 1));
        harness.apply(deployment("web", 1, "900m", "low"));
        harness.advanceTime(Duration.ofMinutes(2));
        harness.apply(aPolicy("all").inNamespace("bank").document());
        harness.apply(
                deployment("merger", 1, "900m", "high")
                        .edit(root -> root.withObject("/metadata").put("namespace", "bank")));
        harness.advanceTime(Duration.ofMinutes(2));
        assertThat(harness.findPlacement("web-deployment").orElseThrow().toString())
                .contains("by a workload of another namespace")
                .doesNotContain("merger", "bank");
    }

    private static SchedulingLoopHarness asTenant() {
        SchedulingLoopHarness harness = newLoop();
        harness.apply(policyBy("team"));
        harness.with(member("fra", 4));
        harness.with(member("lon", 4));
        return harness;
    }

    private static Document policyBy(String group) {
        return aPolicy("all")
                .dividing(ReplicaRule.Division.Even)
                .document()
                .edit(root ->
                        root.putObject("status")
                                .set(
                                        PolicyAuthor.FIELD,
                                        Json.tree(new PolicyAuthor("edda", List.of(group)))));
    }

    private static void scale(SchedulingLoopHarness harness, int replicas) {
        harness.apply(deployment("web", replicas, "100m", ""));
        harness.advanceTime(Duration.ofMinutes(2));
    }

    private static void grant(SchedulingLoopHarness harness, String namespace, String cluster) {
        harness.apply(
                Document.parse(
                        """
                        {"apiVersion": "rbac.authorization.k8s.io/v1", "kind": "ClusterRole", "metadata": {"name": "place"},
                         "rules": [{"verbs": ["place"], "apiGroups": ["portolan.dev"],
                                    "resources": ["memberclusters"], "resourceNames": ["%s"]}]}
                        """
                                .formatted(cluster)));
        harness.advanceTime(Duration.ofMinutes(2));
        harness.apply(
                Document.parse(
                        """
                        {"apiVersion": "rbac.authorization.k8s.io/v1", "kind": "RoleBinding",
                         "metadata": {"namespace": "%s", "name": "place"},
                         "subjects": [{"kind": "Group", "name": "team"}], "roleRef": {"kind": "ClusterRole", "name": "place"}}
                        """
                                .formatted(namespace)));
        harness.advanceTime(Duration.ofMinutes(2));
    }
}
