package dev.portolan.propagation.desired;

import static dev.portolan.members.MemberTestManifests.deployment;
import static dev.portolan.members.MemberTestManifests.json;
import static dev.portolan.members.MemberTestManifests.stored;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.collection.PersistentMap;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.propagation.apply.NamespaceHolds;

import org.junit.jupiter.api.Test;

import java.util.Map;

/**
 * Tests the holds of namespaces. {@code PropagationOracleTest} checks the rest against full passes.
 */
class FederationIndexTest {
    private static final Namespace SHOP = Namespace.of("shop");
    private static final StoredObject WEB =
            stored(ResourceType.DEPLOYMENTS, deployment("web", 1), 1);

    private final FederationIndex index = new FederationIndex(4 * WEB.content().treeBytes());
    private PersistentMap<ResourceKey, StoredObject> objects =
            PersistentMap.copyOf(Map.of(WEB.key(), WEB));

    @Test
    void aNamespaceIsOversizedWhileItsCopiesExceedTheBudget() {
        assertThat(place("[{'cluster': 'a'}]").oversized()).isEmpty();
        assertThat(place("[{'cluster': 'a'}, {'cluster': 'b'}]").oversized()).containsExactly(SHOP);
        assertThat(place("[{'cluster': 'b'}]").oversized()).isEmpty();
    }

    @Test
    void anUnreadablePlacementHoldsItsNamespaceUntilItIsCorrected() {
        assertThat(place("7").unreadable()).containsExactly(SHOP);
        assertThat(place("[]").unreadable()).isEmpty();
    }

    private NamespaceHolds place(String clusters) {
        StoredObject placement =
                stored(
                        ResourceType.PLACEMENTS,
                        json(
                                "{'metadata': {'namespace': 'shop', 'name': 'web-deployment'}, 'spec': {'workload': {'apiVersion': 'apps/v1', 'kind': 'Deployment', 'name': 'web'}, 'clusters': %s}}"
                                        .formatted(clusters)),
                        2);
        objects = objects.with(placement.key(), placement);
        return index.update(objects).intents().holds();
    }
}
