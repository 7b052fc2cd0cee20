package dev.portolan.chaos.simulation;

import static dev.portolan.chaos.simulation.Told.deployment;
import static dev.portolan.model.fixture.PolicyFixture.aPolicy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.control.placement.ProposedMoves;
import dev.portolan.control.placement.RecalledDecisions;
import dev.portolan.model.access.PolicyAuthor;
import dev.portolan.model.fixture.ClusterFixture;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.Verdict;
import dev.portolan.model.policy.ReplicaRule;
import dev.portolan.model.rebalance.Budget;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.scheduler.Scheduler;
import dev.portolan.scheduler.rebalance.Rebalancer;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Tests the RBAC verb {@code place} in the real scheduling loop. The policy's author is in the group {@code team}.
 */
final class PlacePermissionTest {
    @Test
    void aWorkloadWaitsForAGrantInItsNamespaceAndUsesOnlyThatCluster() {
        asTenant(told -> {
            grant(told, "other", "lon");
            scale(told, 4);
            assertThat(told.shares("web")).isEmpty();
            assertThat(told.placement("web").status().reason())
                    .contains("\"edda\" lacks the verb \"place\"");

            grant(told, "shop", "lon");
            assertThat(told.shares("web")).isEqualTo(Map.of("lon", 4));
            Verdict fra =
                    new RecalledDecisions(Scheduler.standard(), told::state)
                            .review(told.placement("web"))
                            .orElseThrow()
                            .verdicts()
                            .getFirst();
            assertThat(fra.refusedBy()).isEqualTo("permission");
            assertThat(fra.reason()).startsWith("PlacementPolicy shop/all may not use fra");
            assertThat(
                            new ProposedMoves(Rebalancer.standard(), told::state, told::now)
                                    .propose(new Budget(2, 10))
                                    .waves())
                    .isEmpty();
        });
    }

    @Test
    void revocationStopsGrowthButNoRunningReplica() {
        asTenant(told -> {
            grant(told, "shop", "lon");
            scale(told, 2);
            grant(told, "shop", "elsewhere");
            scale(told, 4);
            assertThat(told.shares("web")).isEqualTo(Map.of("lon", 2));
            grant(told, "shop", "fra");
            assertThat(told.shares("web")).isEqualTo(Map.of("fra", 2, "lon", 2));
        });
    }

    @Test
    void aNewAuthorTakesEffectWithoutAChangeOfTheSpec() {
        asTenant(told -> {
            scale(told, 2);
            told.put(policyBy("system:masters"));
            told.passAWhile();
            assertThat(told.shares("web")).containsOnlyKeys("fra", "lon");
        });
    }

    @Test
    void aPreferredMemberNeedsPermissionButAPromotedReplicaDoesNot() {
        asTenant(told -> {
            Document application =
                    Document.parse(
                            """
                            {"kind": "ProtectedApplication", "metadata": {"namespace": "shop", "name": "web"},
                             "spec": {"policyRef": "p", "preferredMember": "fra",
                                      "workload": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"}}}
                            """);
            told.put(application);
            grant(told, "shop", "lon");
            scale(told, 1);
            assertThat(told.shares("web")).containsOnlyKeys("lon");
            told.put(application.edit(root -> root.putObject("status").put("primary", "fra")));
            told.passAWhile();
            assertThat(told.shares("web")).containsOnlyKeys("fra");
        });
    }

    @Test
    void adoptionNeedsPermission() {
        asTenant(told -> {
            told.put(
                    ClusterFixture.aCluster("old")
                            .document()
                            .edit(root ->
                                    root.withObject("/status/adoptable")
                                            .put("shop/web-deployment", 2)));
            scale(told, 2);
            assertThat(told.shares("web")).isEmpty();
        });
    }

    @Test
    void aPolicyWithoutAnAuthorPlacesWorkloadsButNoBindings() {
        asTenant(told -> {
            told.put(aPolicy("all").document());
            told.put(
                    aPolicy("old")
                            .selecting("rbac.authorization.k8s.io/v1", "RoleBinding")
                            .document());
            grant(told, "shop", "lon");
            scale(told, 1);
            assertThat(told.shares("web")).containsOnlyKeys("fra", "lon");
            var key =
                    new ResourceKey(
                            ResourceType.PLACEMENTS, Namespace.of("shop"), "place-rolebinding");
            Placement binding = Placement.read(told.state().get(key).orElseThrow().content());
            assertThat(binding.spec().clusters()).isEmpty();
            assertThat(binding.status().reason()).contains("no recorded author");
        });
    }

    @Test
    void preemptionNamesNoWorkloadOfAnotherNamespace() {
        Told.story(told -> {
            told.join("fra", 1);
            told.put(deployment("web", 1, "900m", "low"));
            told.passAWhile();
            told.put(aPolicy("all").inNamespace("bank").document());
            told.put(
                    deployment("merger", 1, "900m", "high")
                            .edit(root -> root.withObject("/metadata").put("namespace", "bank")));
            told.passAWhile();
            assertThat(told.placement("web").toString())
                    .contains("for a workload of another namespace")
                    .doesNotContain("merger", "bank");
        });
    }

    private static void asTenant(Consumer<Told> story) {
        Told.story(told -> {
            told.put(policyBy("team"));
            told.join("fra", 4);
            told.join("lon", 4);
            story.accept(told);
        });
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

    private static void scale(Told told, int replicas) {
        told.put(deployment("web", replicas, "100m", ""));
        told.passAWhile();
    }

    private static void grant(Told told, String namespace, String cluster) {
        told.put(
                Document.parse(
                        """
                        {"apiVersion": "rbac.authorization.k8s.io/v1", "kind": "ClusterRole", "metadata": {"name": "place"},
                         "rules": [{"verbs": ["place"], "apiGroups": ["portolan.dev"],
                                    "resources": ["memberclusters"], "resourceNames": ["%s"]}]}
                        """
                                .formatted(cluster)));
        told.passAWhile();
        told.put(
                Document.parse(
                        """
                        {"apiVersion": "rbac.authorization.k8s.io/v1", "kind": "RoleBinding",
                         "metadata": {"namespace": "%s", "name": "place"},
                         "subjects": [{"kind": "Group", "name": "team"}], "roleRef": {"kind": "ClusterRole", "name": "place"}}
                        """
                                .formatted(namespace)));
        told.passAWhile();
    }
}
