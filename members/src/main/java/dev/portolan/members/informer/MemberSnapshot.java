package dev.portolan.members.informer;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Sets;

import dev.portolan.members.FederationUid;
import dev.portolan.members.ManagedMetadata;
import dev.portolan.model.collection.PersistentMap;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ImmutableCopy;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * An immutable version of one member cluster's informer caches. It is not atomic across types.
 *
 * @param pods the groups of all pods, where {@code objects} has only propagated ones
 * @param synced whether all caches have synced; until then, a missing object may still exist
 * @param unwatchableTypes types that cannot be listed, each with the reason and the remedy
 */
public record MemberSnapshot(
        Map<ResourceType, Map<ResourceKey, Document>> objects,
        Map<ResourceKey, PodGroup> pods,
        boolean synced,
        Map<ResourceType, WatchFailure> unwatchableTypes) {

    public static final MemberSnapshot EMPTY = new MemberSnapshot(Map.of(), false);

    public MemberSnapshot {
        Map<ResourceType, Map<ResourceKey, Document>> copy = new HashMap<>();
        objects.forEach((type, byKey) -> copy.put(type, PersistentMap.copyOf(byKey)));
        objects = Map.copyOf(copy);
        pods = PersistentMap.copyOf(pods);
        unwatchableTypes = ImmutableCopy.of(unwatchableTypes);
    }

    /** Creates a snapshot without pods and unwatchable types. */
    public MemberSnapshot(Map<ResourceType, Map<ResourceKey, Document>> objects, boolean synced) {
        this(objects, Map.of(), synced, Map.of());
    }

    public Collection<Document> all(ResourceType type) {
        return objects.getOrDefault(type, Map.of()).values();
    }

    /** Returns the types that have been listed. */
    public Set<ResourceType> types() {
        return objects.keySet();
    }

    public MemberSnapshot withPods(Map<ResourceKey, PodGroup> groups) {
        return new MemberSnapshot(objects, groups, synced, unwatchableTypes);
    }

    public Optional<PodGroup> findPods(ResourceKey key) {
        return key.type().equals(ResourceType.PODS)
                ? Optional.ofNullable(pods.get(key))
                : Optional.empty();
    }

    /** Returns an object, or the reduced form of an orphaned pod. */
    public Optional<Document> find(ResourceKey key) {
        return Optional.ofNullable(objects.getOrDefault(key.type(), Map.of()).get(key))
                .or(() ->
                        findPods(key)
                                .flatMap(group ->
                                        OrphanedPods.reducedPod(
                                                key, group.traits().orphanLabels())));
    }

    /** Returns the keys of the objects that differ in an earlier version. */
    public Set<ResourceKey> changedSince(MemberSnapshot before) {
        Set<ResourceKey> changed = new HashSet<>(PersistentMap.changedKeys(before.pods, pods));
        for (ResourceType type : Sets.union(objects.keySet(), before.objects.keySet())) {
            changed.addAll(
                    PersistentMap.changedKeys(
                            before.objects.getOrDefault(type, Map.of()),
                            objects.getOrDefault(type, Map.of())));
        }
        return changed;
    }

    /**
     * Returns an object if this federation has applied it, and it is not being deleted. Objects
     * that merely inherit the federation label are excluded: the EndpointSlices that the member
     * generates for a Service, objects with an owner, and objects without a content digest, such as
     * the claims to which an operator has copied the labels of a custom object.
     */
    public Optional<Document> findManaged(ResourceKey key, FederationUid federation) {
        return find(key).filter(object -> isManaged(key.type(), object, federation));
    }

    /** Returns true if {@link #findManaged} would return an object. */
    public static boolean isManaged(ResourceType type, Document object, FederationUid federation) {
        return ManagedMetadata.isManagedBy(object, federation)
                && !ManagedMetadata.contentDigest(object).isEmpty()
                && (!type.equals(ResourceType.ENDPOINT_SLICES)
                        || object.has("metadata", "labels", ManagedMetadata.DERIVED))
                && object.items("metadata", "ownerReferences").stream()
                        .allMatch(MemberSnapshot::isServiceImport)
                && !object.has("metadata", "deletionTimestamp");
    }

    /**
     * Returns true for a ServiceImport owner. Portolan manages imported EndpointSlices although
     * their ServiceImport owns them (KEP-1645).
     */
    private static boolean isServiceImport(JsonNode owner) {
        return owner.path("kind").asText().equals("ServiceImport");
    }
}
