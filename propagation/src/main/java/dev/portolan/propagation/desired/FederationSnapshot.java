package dev.portolan.propagation.desired;

import dev.portolan.model.cluster.AdoptionScope;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.Removal;
import dev.portolan.model.collection.PersistentIndex;
import dev.portolan.model.collection.PersistentMap;
import dev.portolan.model.collection.PersistentSet;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.service.MemberService;
import dev.portolan.model.workload.ServiceRef;
import dev.portolan.propagation.ExportSettings;
import dev.portolan.propagation.apply.DesiredObject;
import dev.portolan.propagation.apply.DesiredState;
import dev.portolan.propagation.apply.PlacedWorkload;
import dev.portolan.propagation.apply.PropagationControls;
import dev.portolan.propagation.imports.MergedExport;
import dev.portolan.propagation.staging.Staging;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The control cluster's objects at one revision, and what follows from them for the members.
 * Immutable; versions share structure.
 *
 * @param objects all stored objects except Events
 * @param placements the readable Placements, by their own keys
 * @param users the keys of the Placements that refer to each object
 * @param intents the objects that each member should have
 */
public record FederationSnapshot(
        PersistentMap<ResourceKey, StoredObject> objects,
        PersistentMap<ClusterName, Member> members,
        PersistentMap<ResourceKey, PlacedWorkload> placements,
        PersistentIndex<ResourceKey, ResourceKey> users,
        DesiredState intents,
        PropagationControls controls,
        Staging staging,
        Services services) {
    public static final FederationSnapshot EMPTY =
            new FederationSnapshot(
                    PersistentMap.empty(),
                    PersistentMap.empty(),
                    PersistentMap.empty(),
                    PersistentIndex.empty(),
                    DesiredState.EMPTY,
                    PropagationControls.NONE,
                    Staging.NONE,
                    Services.NONE);

    /**
     * The memory budget for the propagated copies of one namespace. Its imports have a separate
     * budget of the same size.
     */
    public static final long MEMORY_PER_NAMESPACE_BYTES = Runtime.getRuntime().maxMemory() / 4;

    /** A MemberCluster in stored and parsed form. */
    public record Member(StoredObject object, MemberCluster cluster, AdoptionScope adoption) {
        static Member read(StoredObject object) {
            return new Member(
                    object,
                    MemberCluster.read(object.content()),
                    AdoptionScope.of(object.content()));
        }
    }

    /**
     * @param exports the settings of each ServiceExport in the control cluster, which covers all
     *     members
     * @param exported the services available for import
     * @param externalNames the services that are of type ExternalName in a member
     * @param routes the Ingresses and routes that GlobalNames lead to
     */
    public record Services(
            PersistentMap<ServiceRef, ExportSettings> exports,
            PersistentMap<ServiceRef, MergedExport> exported,
            PersistentSet<ServiceRef> externalNames,
            PersistentSet<ResourceKey> routes) {
        static final Services NONE =
                new Services(
                        PersistentMap.empty(),
                        PersistentMap.empty(),
                        PersistentSet.empty(),
                        PersistentSet.empty());

        /** Reads one exported service from a node's own state. */
        public static Optional<MergedExport> read(
                ResourceStore store, ServiceRef service, Set<ClusterName> members) {
            Map<ResourceKey, StoredObject> objects = new HashMap<>();
            Stream.concat(
                            Stream.of(service.key(ResourceType.SERVICE_EXPORTS)),
                            members.stream()
                                    .map(member ->
                                            MemberService.key(
                                                    service.namespace(), service.name(), member)))
                    .flatMap(key -> store.getLocal(key).stream())
                    .forEach(object -> objects.put(object.key(), object));
            return new ServiceIndex()
                    .update(PersistentMap.copyOf(objects), objects.keySet())
                    .exported()
                    .find(service);
        }
    }

    /** Reads a whole store, not atomically across types. */
    public static FederationSnapshot read(ResourceStore store) {
        Map<ResourceKey, StoredObject> objects = new HashMap<>();
        store.types().stream()
                .filter(FederationSnapshot::includes)
                .flatMap(type -> store.listLocal(type, Namespace.NONE).stream())
                .forEach(object -> objects.put(object.key(), object));
        return new FederationIndex().update(PersistentMap.copyOf(objects));
    }

    public static boolean includes(ResourceType type) {
        return !type.equals(ResourceType.EVENTS);
    }

    /** Returns an object that members should have, if it is one. */
    public Optional<DesiredObject> desired(ResourceKey key) {
        return intents.byKey().find(key);
    }

    /** Returns the Placement that places an object. */
    public Optional<Placement> placementOf(ResourceKey key) {
        return usersOf(key).stream()
                .filter(user -> user.workload().equals(key))
                .map(PlacedWorkload::placement)
                .findAny();
    }

    /** Returns the Placements that refer to an object, as the placed one or otherwise. */
    public List<PlacedWorkload> usersOf(ResourceKey key) {
        return users.get(key).stream()
                .flatMap(placement -> placements.find(placement).stream())
                .toList();
    }

    /** Returns the Removal with a key; empty for the key of any other type. */
    public Optional<Removal> removal(ResourceKey key) {
        return key.type().equals(ResourceType.REMOVALS)
                ? objects.find(key).flatMap(object -> StoredObjects.parse(object, Removal::read))
                : Optional.empty();
    }
}
