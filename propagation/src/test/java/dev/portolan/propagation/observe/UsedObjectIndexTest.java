package dev.portolan.propagation.observe;

import static dev.portolan.members.MemberTestManifests.FEDERATION;
import static dev.portolan.members.MemberTestManifests.json;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.Optional;

class UsedObjectIndexTest {
    private static final Namespace SHOP = Namespace.of("shop");

    @ParameterizedTest
    @CsvSource({
        "replicasets.apps, /spec/template/spec",
        "cronjobs.batch, /spec/jobTemplate/spec/template/spec",
        "controllerrevisions.apps, /data/spec/template/spec"
    })
    void anObjectIsUsedUntilItsLastUserIsGone(String resource, String podSpec) {
        ResourceType type = ResourceType.parse(resource);
        Document user =
                json("{'metadata': {'namespace': 'shop'}}")
                        .edit(root ->
                                root.withObject(podSpec + "/volumes/0/configMap")
                                        .put("name", "v1"));
        var index = new UsedObjectIndex();
        Optional<Document> reduced = CachedFields.reduce(type, user, FEDERATION);
        index.onChanged(new ResourceKey(type, SHOP, "a"), Optional.empty(), reduced);
        index.onChanged(new ResourceKey(type, SHOP, "b"), Optional.empty(), Optional.of(user));

        index.onChanged(new ResourceKey(type, SHOP, "b"), Optional.of(user), Optional.empty());
        assertThat(index.used())
                .containsExactly(new ResourceKey(ResourceType.CONFIG_MAPS, SHOP, "v1"));

        index.onChanged(new ResourceKey(type, SHOP, "a"), reduced, Optional.empty());
        assertThat(index.used()).isEmpty();
    }

    @Test
    void anObjectIsUsedUntilItsLastPodIsGone() {
        var pod =
                Optional.of(
                        TestCaches.group(
                                json(
                                        "{'metadata': {'namespace': 'shop'}, 'spec': {'volumes':"
                                                + " [{'configMap': {'name': 'v1'}}]}}")));
        var index = new UsedObjectIndex();
        index.onPodChanged(Optional.empty(), pod);
        index.onPodChanged(Optional.empty(), pod);
        index.onPodChanged(pod, Optional.empty());
        assertThat(index.used())
                .containsExactly(new ResourceKey(ResourceType.CONFIG_MAPS, SHOP, "v1"));

        index.onPodChanged(pod, Optional.empty());
        assertThat(index.used()).isEmpty();
    }
}
