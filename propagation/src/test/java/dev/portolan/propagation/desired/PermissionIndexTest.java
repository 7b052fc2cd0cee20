package dev.portolan.propagation.desired;

import static dev.portolan.members.MemberTestManifests.json;
import static dev.portolan.members.MemberTestManifests.stored;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.access.PlacePermission;
import dev.portolan.model.collection.PersistentMap;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceRanges;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.propagation.apply.PlacedWorkload;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Tests which policies a change of a role or a binding visits, and which it alters. */
class PermissionIndexTest {
    private static final int TENANTS = 20;
    private static final String PLACE =
            "'rules': [{'apiGroups': ['portolan.dev'], 'resources': ['memberclusters'], 'verbs':"
                    + " ['place']}]";
    private static final String READ =
            "'rules': [{'apiGroups': [''], 'resources': ['pods'], 'verbs': ['get']}]";

    private PersistentMap<ResourceKey, StoredObject> objects = PersistentMap.empty();
    private final Set<ResourceKey> visited = new HashSet<>();
    private final PermissionIndex index =
            new PermissionIndex(
                    key -> {
                        if (key.type().equals(ResourceType.PLACEMENT_POLICIES)) {
                            visited.add(key);
                        }
                        return objects.find(key);
                    },
                    (type, namespace) ->
                            ResourceRanges.ofType(objects.keySet(), type, namespace).stream()
                                    .map(key -> objects.find(key).orElseThrow().content())
                                    .toList());

    @BeforeEach
    void admitTenants() {
        role("placer", PLACE);
        role("reader", READ);
        for (int i = 0; i < TENANTS; i++) {
            String tenant = "t" + i;
            put(
                    ResourceType.PLACEMENT_POLICIES,
                    object(tenant, "all", "'status': {'author': {'user': 'ann'}}"));
            bind(tenant, "team", "placer");
            Placement placement =
                    Placement.read(
                            object(
                                    tenant,
                                    "web-deployment",
                                    "'spec': {'workload': {'apiVersion': 'apps/v1', 'kind': 'Deployment', 'name': 'web'}, 'policy': 'PlacementPolicy %s/all', 'clusters': [{'cluster': 'fra'}]}"
                                            .formatted(tenant)));
            PlacePermission permission = index.of(PlacedWorkload.of(placement, List.of()));
            assertThat(placement.members()).isNotEmpty().allMatch(permission::allows);
        }
        visited.clear();
    }

    @Test
    void rolesAndBindingsWithoutTheVerbVisitNoPolicy() {
        role("auditor", READ);
        bind("", "auditors", "auditor");
        bind("t0", "readers", "reader");

        assertThat(visited).isEmpty();
    }

    @Test
    void aRoleBindingVisitsOnlyThePoliciesOfItsNamespace() {
        assertThat(bind("t0", "team", "reader")).hasSize(1).isEqualTo(visited);
    }

    @Test
    void aClusterRoleThatLosesTheVerbAltersAllItsUsers() {
        assertThat(role("placer", READ)).hasSize(TENANTS);
    }

    @Test
    void anAggregatedRoleCountsWithTheRulesOfItsParts() {
        String aggregation =
                "'aggregationRule': {'clusterRoleSelectors': [{'matchLabels': {'name': '%s'}}]}";
        role("part", PLACE);

        assertThat(role("placer", aggregation.formatted("part"))).isEmpty();
        assertThat(role("placer", aggregation.formatted("reader"))).hasSize(TENANTS);
    }

    @Test
    void forgetsADeletedNamespace() {
        var deleted = new ResourceKey(ResourceType.NAMESPACES, Namespace.NONE, "t0");
        index.update(Set.of(deleted), objects::find);

        assertThat(role("placer", READ)).hasSize(TENANTS - 1);
    }

    private Set<ResourceKey> role(String name, String fields) {
        return put(ResourceType.CLUSTER_ROLES, object("", name, fields));
    }

    private Set<ResourceKey> bind(String namespace, String name, String role) {
        return put(
                namespace.isEmpty()
                        ? ResourceType.CLUSTER_ROLE_BINDINGS
                        : ResourceType.ROLE_BINDINGS,
                object(
                        namespace,
                        name,
                        "'subjects': [{'kind': 'User', 'name': 'ann'}], 'roleRef': {'kind': 'ClusterRole', 'name': '%s'}"
                                .formatted(role)));
    }

    private static Document object(String namespace, String name, String fields) {
        return json(
                "{'metadata': {'namespace': '%1$s', 'name': '%2$s', 'labels': {'name': '%2$s'}}, %3$s}"
                        .formatted(namespace, name, fields));
    }

    private Set<ResourceKey> put(ResourceType type, Document content) {
        StoredObject object = stored(type, content, 1);
        PersistentMap<ResourceKey, StoredObject> before = objects;
        objects = objects.with(object.key(), object);
        return index.update(Set.of(object.key()), before::find);
    }
}
