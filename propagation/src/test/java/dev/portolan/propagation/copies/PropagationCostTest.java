package dev.portolan.propagation.copies;

import static dev.portolan.members.MemberTestManifests.configMap;
import static dev.portolan.members.MemberTestManifests.deployment;
import static dev.portolan.members.MemberTestManifests.json;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Multiset;

import dev.portolan.control.store.InMemoryStore;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;
import dev.portolan.propagation.desired.FederationSnapshot;
import dev.portolan.propagation.observe.ModelMember;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/** Counts the work for one change among Deployments that share a namespace and a ConfigMap. */
class PropagationCostTest {
    private static final ClusterName FRA = new ClusterName("fra");
    private static final ResourceKey WEB =
            new ResourceKey(ResourceType.DEPLOYMENTS, Namespace.of("shop"), "web0");

    @Test
    void anEditAndAStatusChangeCostTheSameAtAnySize() {
        assertThat(workForOneChangeAmong(60))
                .isEqualTo(workForOneChangeAmong(2))
                .contains("copies");
    }

    @Test
    void aPolicysStatusDerivesNothingAgainButItsSpecDoes() {
        try (var store = new InMemoryStore()) {
            ResourceKey key = ResourceKey.of(ResourceType.CLUSTER_PLACEMENT_POLICIES, "all");
            Document policy =
                    json(
                            "{'metadata': {'name': 'all'}, 'spec': {'resourceSelectors':"
                                    + " [{'apiVersion': 'apps/v1', 'kind': 'Deployment'}]}}");
            create(store, key.type(), policy);
            ModelFederation federation = lead(store, new ModelMember(FRA));
            FederationSnapshot before = federation.snapshot();

            var _ =
                    store.write(
                            new Write.Update(
                                    key,
                                    policy.edit(
                                            root -> root.putObject("status").put("selected", 2)),
                                    Optional.empty()));
            federation.advance(Duration.ZERO);
            assertThat(federation.snapshot()).isSameAs(before);

            Document edited = policy.edit(root -> root.withObject("/spec").put("priority", 2));
            var _ = store.write(new Write.Update(key, edited, Optional.empty()));
            federation.advance(Duration.ZERO);
            assertThat(federation.snapshot().objects().find(key))
                    .map(StoredObject::content)
                    .contains(edited);
        }
    }

    private static Multiset<String> workForOneChangeAmong(int deployments) {
        try (var store = new InMemoryStore()) {
            var member = new ModelMember(FRA);
            create(
                    store,
                    ResourceType.MEMBER_CLUSTERS,
                    json("{'metadata': {'name': 'fra'}, 'spec': {'endpoint': 'https://a'}}"));
            create(store, ResourceType.CONFIG_MAPS, configMap("settings"));
            for (int i = 0; i < deployments; i++) {
                create(store, ResourceType.DEPLOYMENTS, deployment("web" + i, 1));
                create(
                        store,
                        ResourceType.PLACEMENTS,
                        json(
                                "{'metadata': {'namespace': 'shop', 'name': 'web%d-deployment'}, 'spec': {'workload': {'apiVersion': 'apps/v1', 'kind': 'Deployment', 'name': 'web%1$d'}, 'replicas': 1, 'clusters': [{'cluster': 'fra', 'replicas': 1}], 'dependencies': [{'plural': 'configmaps', 'name': 'settings'}]}}"
                                        .formatted(i)));
            }
            ModelFederation federation = lead(store, member);
            assertThat(federation.writes)
                    .hasSize(deployments + 2)
                    .last()
                    .asString()
                    .contains("deployments");
            Revision settled = store.revision();
            assertThat(lead(store, member).writes).as("the writes of a new leader").isEmpty();
            assertThat(store.revision()).as("the store under a new leader").isEqualTo(settled);
            federation.writes.clear();
            federation.reconciliations.clear();

            StoredObject web = store.get(WEB, ReadConsistency.LOCAL).orElseThrow();
            var _ =
                    store.write(
                            Write.update(
                                    WEB,
                                    web.content()
                                            .edit(root ->
                                                    root.withObject("/spec").put("paused", true)),
                                    web.revision()));
            federation.advance(Duration.ZERO);
            var _ = member.edit(WEB, root -> root.putObject("status").put("readyReplicas", 1));
            federation.advance(Duration.ZERO);

            assertThat(federation.writes).containsExactly("fra: APPLY " + WEB);
            assertThat(
                            store.get(WEB, ReadConsistency.LOCAL)
                                    .orElseThrow()
                                    .content()
                                    .text("status", "readyReplicas"))
                    .isEqualTo("1");

            var _ = store.write(new Write.Update(WEB, web.content(), Optional.empty()));
            assertThat(lead(store, member).copiesUntilLatestWrite)
                    .as("the copies that a new leader checks until it has sent an edit")
                    .isBetween(1, 10);
            return federation.reconciliations;
        }
    }

    private static ModelFederation lead(ResourceStore store, ModelMember member) {
        var federation =
                new ModelFederation(store, Map.of(FRA, member), Instant.EPOCH.plusSeconds(60));
        federation.watchesLag = true;
        federation.advance(Duration.ZERO);
        return federation;
    }

    static void create(ResourceStore store, ResourceType type, Document content) {
        var _ =
                store.write(
                        Write.create(
                                new ResourceKey(type, content.namespace(), content.name()),
                                content));
    }
}
