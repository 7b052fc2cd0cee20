package dev.portolan.propagation.apply;

import static dev.portolan.members.MemberTestManifests.FEDERATION;
import static dev.portolan.members.MemberTestManifests.json;
import static dev.portolan.members.MemberTestManifests.stored;
import static dev.portolan.model.fixture.MemberClusterFixture.aCluster;

import dev.portolan.members.ManagedMetadata;
import dev.portolan.model.cluster.AdoptionScope;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.Removal;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The desired and live state from which tests plan for the member {@code fra}. */
abstract class ApplyPlannerFixture {
    static final ClusterName FRA = new ClusterName("fra");
    static final ClusterName LON = new ClusterName("lon");
    static final ResourceKey WEB = key(ResourceType.DEPLOYMENTS, "web");
    static final ResourceKey SETTINGS = key(ResourceType.CONFIG_MAPS, "settings");

    final Map<ResourceKey, DesiredObject> desiredObjects = new HashMap<>();
    final Map<ResourceKey, Document> liveObjects = new HashMap<>();
    final Map<ResourceKey, Document> derived = new HashMap<>();
    final Map<ResourceKey, Map<ClusterName, MemberReplicaCounts>> replicaCounts = new HashMap<>();
    final Map<ResourceKey, String> autoscalers = new HashMap<>();
    final Map<Namespace, StoredObject> namespaces = new HashMap<>();
    boolean templatesExist;

    boolean deletedWithClaims;
    Document templateContent = Document.empty();
    PropagationControls controls = PropagationControls.NONE;
    NamespaceHolds holds = NamespaceHolds.NONE;

    static Document job(String complete) {
        return json(
                """
                {'kind': 'Job', 'metadata': {'namespace': 'shop', 'name': 'sum'},
                 'status': {'conditions': [{'type': 'Complete', 'status': '%s'}]}}
                """
                        .formatted(complete));
    }

    Document render(ResourceKey key, int replicas) {
        return desiredObjects
                .get(key)
                .render(new StorageClassMap(Map.of()), "", replicas, FEDERATION);
    }

    /** Assigns all replicas of a template at revision 5 to one member. */
    void place(ResourceType type, Document template, int replicas, ClusterName member) {
        DesiredObject desired =
                new DesiredObject(stored(type, template, 5), replicas, Map.of(member, replicas));
        desiredObjects.put(desired.key(), desired);
    }

    ApplyContext context() {
        DesiredState desiredState =
                TestDesiredStates.of(desiredObjects.values(), this::template, holds);
        Set<ResourceType> synced = desiredState.types();
        return new ApplyContext(
                aCluster("fra").build(),
                desiredState,
                derived,
                liveObjects,
                replicaCounts,
                new MemberFacts(
                        synced, Map.of(), autoscalers, Map.of(), Map.of(), Set.of(), Set.of()),
                AdoptionScope.NONE,
                controls,
                _ -> PodEvidence.NONE,
                _ -> Map.of());
    }

    ApplyPlan plan() {
        return ApplyPlan.of(context(), Map.of());
    }

    private Optional<StoredObject> template(ResourceKey key) {
        if (key.type().equals(ResourceType.REMOVALS)) {
            return removal(key);
        }
        if (key.type().equals(ResourceType.NAMESPACES)) {
            return Optional.ofNullable(namespaces.get(Namespace.of(key.name())));
        }
        return templatesExist
                        && !key.type().equals(ResourceType.CONTROL_STATES)
                        && !key.type().equals(ResourceType.CUSTOM_RESOURCE_DEFINITIONS)
                ? Optional.of(StoredObject.derived(key, Revision.ZERO, templateContent))
                : Optional.empty();
    }

    /** Every copy has a cause for its removal. {@code RemovalTest} has the copies without one. */
    Optional<StoredObject> removal(ResourceKey key) {
        var deletion = new Removal.Deletion(Revision.ZERO, deletedWithClaims);
        return liveObjects.entrySet().stream()
                .map(copy -> ManagedMetadata.templateOf(copy.getKey(), copy.getValue()))
                .filter(template -> Removal.key(template).equals(key))
                .findAny()
                .map(template -> Removal.of(template).withDeletion(Optional.of(deletion)))
                .map(removal -> StoredObject.derived(key, Revision.ZERO, removal.toDocument()));
    }

    static ResourceKey key(ResourceType type, String name) {
        return new ResourceKey(type, Namespace.of("shop"), name);
    }
}
