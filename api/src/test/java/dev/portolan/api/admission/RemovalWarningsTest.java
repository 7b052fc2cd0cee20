package dev.portolan.api.admission;

import static dev.portolan.model.fixture.MemberClusterFixture.aCluster;
import static dev.portolan.model.fixture.PolicyFixture.aPolicy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.api.schema.KindRegistry;
import dev.portolan.api.validation.AdmissionCheck;
import dev.portolan.model.cluster.Taint;
import dev.portolan.model.object.ObjectSkeleton;
import dev.portolan.model.policy.FormerPolicy;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import org.junit.jupiter.api.Test;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Tests the numbers, the bound and the privacy of the warnings about removals. */
class RemovalWarningsTest {
    private static final KindRegistry KINDS = KindRegistry.federation();

    private final Document policy = aPolicy("all").document();
    private final Map<ResourceType, List<Document>> stored =
            new HashMap<>(
                    Map.of(
                            ResourceType.PLACEMENTS, List.of(placement("apps/v1", "Deployment")),
                            ResourceType.PLACEMENT_POLICIES, List.of(policy),
                            ResourceType.MEMBER_CLUSTERS,
                                    List.of(aCluster("fra").document(), aCluster("lon").document()),
                            ResourceType.DEPLOYMENTS,
                                    List.of(
                                            Document.wrap(
                                                    ObjectSkeleton.of(
                                                            "apps/v1",
                                                            "Deployment",
                                                            new ResourceKey(
                                                                    ResourceType.DEPLOYMENTS,
                                                                    Namespace.of("shop"),
                                                                    "web"))))));
    private boolean mayList = true;

    @Test
    void countsTheDeselectedOnlyForACallerWhoMayListThem() {
        assertThat(delete(policy))
                .singleElement()
                .asString()
                .startsWith("no policy would select 1 workload (5 replicas)");
        mayList = false;
        assertThat(delete(policy)).isEmpty();
    }

    @Test
    void judgesByThePolicyThatTakesOver() {
        stored.put(
                ResourceType.PLACEMENT_POLICIES,
                List.of(policy, aPolicy("rest").onClusters("fra").document()));
        assertThat(delete(policy))
                .singleElement()
                .asString()
                .startsWith("this takes 1 workload (3 replicas) out");
    }

    @Test
    void countsTheObjectsOfADefinitionUpToABound() {
        stored.put(
                ResourceType.PLACEMENTS,
                Collections.nCopies(10_001, placement("example.org/v1", "Proxy")));
        Document definition =
                Document.parse(
                        """
                        {"apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition",
                         "spec": {"group": "example.org", "names": {"kind": "Proxy"}}}
                        """);
        assertThat(delete(definition))
                .containsExactly(
                        "this deletes 10000 workloads (50000 replicas) in the members",
                        "only 10000 of 10001 placed objects were checked for removals");
    }

    @Test
    void countsTheWorkloadsThatLoseAnOverrideWithItsPolicyOrALabel() {
        Map.of(
                        "replicas",
                        "this reduces the copies of",
                        "minReadySeconds",
                        "this changes the overrides of")
                .forEach((field, effect) -> {
                    Document overrides =
                            Document.parse(
                                    """
                                    {"apiVersion": "portolan.dev/v1alpha1", "kind": "OverridePolicy", "metadata": {"namespace": "shop", "name": "more"},
                                     "spec": {"resourceSelectors": [{"apiVersion": "apps/v1", "kind": "Deployment"}],
                                      "overrides": [{"name": "big", "clusters": {"labelSelector": {"matchLabels": {"size": "big"}}},
                                       "jsonPatch": [{"op": "add", "path": "/spec/%s", "value": 3}]}]}}
                                    """
                                            .formatted(field));
                    Document big = aCluster("lon").withLabel("size", "big").document();
                    stored.compute(
                            ResourceType.DEPLOYMENTS,
                            (_, all) ->
                                    List.of(all.getFirst().edit(root -> root.putObject("spec"))));
                    stored.put(ResourceType.OVERRIDE_POLICIES, List.of(overrides));
                    stored.put(
                            ResourceType.MEMBER_CLUSTERS, List.of(aCluster("fra").document(), big));
                    assertThat(delete(overrides))
                            .isEqualTo(
                                    new RemovalWarnings(KINDS)
                                            .review(input(aCluster("lon").document(), big))
                                            .warnings())
                            .singleElement()
                            .asString()
                            .startsWith(effect + " 1 workload (3 replicas)");
                });
    }

    @Test
    void countsADeselectedWorkloadThatADrainRemovesButALabelDoesNot() {
        Document former =
                FormerPolicy.of(
                        policy.edit(root ->
                                root.withObject("/spec/clusterAffinity/labelSelector/matchLabels")
                                        .put("tier", "gold")));
        Document gold = aCluster("lon").withLabel("tier", "gold").document();
        stored.remove(ResourceType.PLACEMENT_POLICIES);
        stored.put(FormerPolicy.TYPE, List.of(former));
        stored.put(ResourceType.MEMBER_CLUSTERS, List.of(gold));
        stored.put(
                ResourceType.PLACEMENTS,
                List.of(
                        placement("apps/v1", "Deployment")
                                .edit(root ->
                                        root.withObject("/spec")
                                                .put(
                                                        "policy",
                                                        "PlacementPolicy shop/" + former.name()))));

        assertThat(update(gold, aCluster("lon").document())).isEmpty();
        assertThat(
                        update(
                                gold,
                                aCluster("lon")
                                        .withTaint("drain", "", Taint.Effect.NoExecute)
                                        .document()))
                .singleElement()
                .asString()
                .startsWith("this takes 1 workload (3 replicas) out");
    }

    @Test
    void countsTheWorkloadsWhoseNodesAnEditedOverrideChanges() {
        String overrides =
                """
                {"apiVersion": "portolan.dev/v1alpha1", "kind": "OverridePolicy",
                 "metadata": {"namespace": "shop", "name": "disks"},
                 "spec": {"resourceSelectors": [{"apiVersion": "apps/v1", "kind": "Deployment"}],
                          "overrides": [{"name": "fast", "jsonPatch": [
                            {"op": "add", "path": "/spec/template/spec/nodeSelector", "value": {"disk": "ssd"}}]}]}}
                """;
        stored.put(ResourceType.OVERRIDE_POLICIES, List.of(Document.parse(overrides)));

        assertThat(
                        update(
                                Document.parse(overrides),
                                Document.parse(overrides.replace("ssd", "sdd"))))
                .singleElement()
                .asString()
                .startsWith("this changes the overrides of 1 workload (5 replicas)");
    }

    private List<String> update(Document old, Document object) {
        return new RemovalWarnings(KINDS).review(input(object, old)).warnings();
    }

    private List<String> delete(Document object) {
        return new RemovalWarnings(KINDS).warnOfDeletion(input(object, object));
    }

    private AdmissionCheck.Input input(Document object, Document old) {
        return new AdmissionCheck.Input(
                KINDS.byKind(object.apiVersion(), object.kind()).orElseThrow(),
                object,
                Optional.of(old),
                (type, _) -> stored.getOrDefault(type, List.of()),
                _ -> mayList);
    }

    private static Document placement(String apiVersion, String kind) {
        return Document.parse(
                """
                {"metadata": {"namespace": "shop", "name": "web"},
                 "spec": {"workload": {"apiVersion": "%s", "kind": "%s", "name": "web"},
                  "policy": "PlacementPolicy shop/all", "replicas": 5, "request": {"pods": "1"},
                  "clusters": [{"cluster": "fra", "replicas": 2}, {"cluster": "lon", "replicas": 3}]}}
                """
                        .formatted(apiVersion, kind));
    }
}
