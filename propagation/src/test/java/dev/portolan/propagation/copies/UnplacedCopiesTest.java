package dev.portolan.propagation.copies;

import static dev.portolan.members.MemberTestManifests.configMap;
import static dev.portolan.members.MemberTestManifests.deployment;
import static dev.portolan.members.MemberTestManifests.json;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.control.store.InMemoryStore;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;
import dev.portolan.model.workload.OrphanFinalizer;
import dev.portolan.propagation.observe.ModelMember;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Tests when the copies of a Deployment and its ConfigMap go, once no Placement lists them. */
class UnplacedCopiesTest {
    private static final ClusterName FRA = new ClusterName("fra");
    private static final ResourceKey WEB = key(ResourceType.DEPLOYMENTS, "web");
    private static final ResourceKey SETTINGS = key(ResourceType.CONFIG_MAPS, "settings");
    private static final ResourceKey PLACEMENT = key(ResourceType.PLACEMENTS, "web-deployment");

    private final InMemoryStore store = new InMemoryStore();
    private final ModelMember member = new ModelMember(FRA);
    private final ModelFederation federation;

    UnplacedCopiesTest() {
        PropagationCostTest.create(
                store,
                ResourceType.MEMBER_CLUSTERS,
                json("{'metadata': {'name': 'fra'}, 'spec': {'endpoint': 'https://a'}}"));
        PropagationCostTest.create(store, SETTINGS.type(), configMap("settings"));
        PropagationCostTest.create(store, WEB.type(), deployment("web", 1));
        PropagationCostTest.create(
                store,
                PLACEMENT.type(),
                json(
                        """
                        {'metadata': {'namespace': 'shop', 'name': 'web-deployment'},
                         'spec': {'workload': {'apiVersion': 'apps/v1', 'kind': 'Deployment', 'name': 'web'}, 'replicas': 1,
                                  'clusters': [{'cluster': 'fra', 'replicas': 1}], 'dependencies': [{'plural': 'configmaps', 'name': 'settings'}]}}
                        """));
        member.put(
                ResourceType.REPLICA_SETS,
                json(
                        """
                        {'metadata': {'namespace': 'shop', 'name': 'old'},
                         'spec': {'replicas': 0, 'template': {'spec': {'volumes': [{'configMap': {'name': 'settings'}}]}}}}
                        """));
        federation = new ModelFederation(store, Map.of(FRA, member), Instant.EPOCH);
        federation.advance(Duration.ZERO);
    }

    @AfterEach
    void closeStore() {
        store.close();
    }

    @Test
    void aDependencyGoesWithItsLastUser() {
        delete(WEB);
        delete(PLACEMENT);
        federation.advance(Duration.ofMinutes(5));
        assertThat(member.keys()).contains(SETTINGS).doesNotContain(WEB);

        member.delete(key(ResourceType.REPLICA_SETS, "old"));
        federation.advance(Duration.ZERO);

        assertThat(member.keys()).doesNotContain(SETTINGS);
    }

    @Test
    void aDependencyInUseGoesWithItsTemplate() {
        delete(PLACEMENT);
        delete(SETTINGS);

        assertThat(member.keys()).doesNotContain(SETTINGS);
    }

    @Test
    void theOrphanFinalizerWaitsForTheLastCopy() {
        member.toggleReady();
        federation.advance(Duration.ZERO);
        Document deleted =
                template()
                        .edit(root ->
                                root.withObject("/metadata")
                                        .put("deletionTimestamp", "1970-01-01T00:00:00Z")
                                        .putArray("finalizers")
                                        .add("orphan")
                                        .add(OrphanFinalizer.NAME));
        var _ = store.write(new Write.Update(WEB, deleted, Optional.empty()));
        federation.stalledWatches.add(FRA);
        federation.watchesLag = true;
        delete(PLACEMENT);
        assertThat(ObjectFields.finalizers(template())).contains(OrphanFinalizer.NAME);

        member.toggleReady();
        federation.stalledWatches.clear();
        federation.advance(Duration.ZERO);

        assertThat(member.keys()).doesNotContain(WEB);
        assertThat(ObjectFields.finalizers(template())).containsExactly("orphan");
    }

    @Test
    void aNewLeaderKeepsTheCopiesWhoseDeletionItHasNotSeen() {
        var _ =
                store.write(
                        new Write.Update(
                                WEB,
                                template()
                                        .edit(root ->
                                                root.withObject("/metadata/annotations")
                                                        .put("portolan.dev/on-delete", "Keep")),
                                Optional.empty()));
        List<StoredObject> objects =
                Stream.of(PLACEMENT, WEB)
                        .map(key -> store.get(key, ReadConsistency.LOCAL).orElseThrow())
                        .toList();
        objects.forEach(object -> store.write(Write.delete(object.key(), object.revision())));
        var next = new ModelFederation(store, Map.of(FRA, member), Instant.EPOCH);
        next.advance(Duration.ZERO);

        assertThat(next.writes).contains("fra: RELEASE " + WEB);
    }

    private Document template() {
        return store.get(WEB, ReadConsistency.LOCAL).orElseThrow().content();
    }

    private void delete(ResourceKey key) {
        var _ = store.write(new Write.Delete(key, Optional.empty()));
        federation.advance(Duration.ZERO);
    }

    private static ResourceKey key(ResourceType type, String name) {
        return new ResourceKey(type, Namespace.of("shop"), name);
    }
}
