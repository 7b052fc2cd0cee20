package dev.portolan.propagation.copies;

import static dev.portolan.members.MemberTestManifests.deployment;
import static dev.portolan.members.MemberTestManifests.json;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.control.store.InMemoryStore;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;
import dev.portolan.propagation.observe.ModelMember;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.function.Consumer;

/** Tests an edit of both the replica count and the rest, which the scheduler sees later. */
class ScaleUpWithEditTest {
    private static final ClusterName FRA = new ClusterName("fra");
    private static final ResourceKey WEB =
            new ResourceKey(ResourceType.DEPLOYMENTS, Namespace.of("shop"), "web");
    private static final ResourceKey PLACEMENT =
            new ResourceKey(ResourceType.PLACEMENTS, Namespace.of("shop"), "web-deployment");

    @AutoClose private final InMemoryStore store = new InMemoryStore();
    private final ModelMember member = new ModelMember(FRA);
    private final ModelFederation federation;

    ScaleUpWithEditTest() {
        PropagationCostTest.create(
                store,
                ResourceType.MEMBER_CLUSTERS,
                json("{'metadata': {'name': 'fra'}, 'spec': {'endpoint': 'https://a'}}"));
        PropagationCostTest.create(store, WEB.type(), deployment("web", 2));
        PropagationCostTest.create(
                store,
                PLACEMENT.type(),
                json(
                        """
                        {'metadata': {'namespace': 'shop', 'name': 'web-deployment'},
                         'spec': {'workload': {'apiVersion': 'apps/v1', 'kind': 'Deployment', 'name': 'web'}, 'replicas': 2,
                                  'templateReplicas': 2, 'request': {'pods': '1'}, 'clusters': [{'cluster': 'fra', 'replicas': 2}]}}
                        """));
        federation = new ModelFederation(store, Map.of(FRA, member), Instant.EPOCH);
        federation.advance(Duration.ZERO);
    }

    @Test
    void arrivesTogetherWithTheLargerShare() {
        editSpec(WEB, spec -> spec.put("replicas", 3).put("minReadySeconds", 5));
        assertThat(copy().has("spec", "minReadySeconds")).isFalse();

        editSpec(
                PLACEMENT,
                spec ->
                        spec.put("replicas", 3)
                                .put("templateReplicas", 3)
                                .withObject("/clusters/0")
                                .put("replicas", 3));
        assertThat(copy().text("spec", "replicas")).isEqualTo("3");
        assertThat(copy().text("spec", "minReadySeconds")).isEqualTo("5");
    }

    @Test
    void arrivesIfTheShareDoesNotGrow() {
        editSpec(WEB, spec -> spec.put("replicas", 3).put("minReadySeconds", 5));
        editSpec(PLACEMENT, spec -> spec.put("templateReplicas", 3));

        assertThat(copy().text("spec", "replicas")).isEqualTo("2");
        assertThat(copy().text("spec", "minReadySeconds")).isEqualTo("5");
    }

    @Test
    void doesNotWaitForASmallerShare() {
        editSpec(WEB, spec -> spec.put("replicas", 1).put("minReadySeconds", 5));

        assertThat(copy().text("spec", "minReadySeconds")).isEqualTo("5");
    }

    private Document copy() {
        return member.find(WEB).orElseThrow();
    }

    private void editSpec(ResourceKey key, Consumer<ObjectNode> edit) {
        StoredObject stored = store.get(key, ReadConsistency.LOCAL).orElseThrow();
        Document edited = stored.content().edit(root -> edit.accept(root.withObject("/spec")));
        store.write(Write.update(key, edited, stored.revision()));
        federation.advance(Duration.ZERO);
    }
}
