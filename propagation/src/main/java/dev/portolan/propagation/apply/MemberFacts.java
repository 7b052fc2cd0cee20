package dev.portolan.propagation.apply;

import dev.portolan.members.informer.WatchFailure;
import dev.portolan.model.collection.PersistentMap;
import dev.portolan.model.collection.PersistentSet;
import dev.portolan.model.resource.ImmutableCopy;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Observations of one member that limit what may be applied to it.
 *
 * @param syncedTypes types whose informer cache is complete, so that a missing object is really
 *     missing
 * @param unwatchableTypes types that cannot be listed, each with the member's message and the
 *     remedy
 * @param autoscalers the name of the HorizontalPodAutoscaler of each workload that has one
 * @param adoptable the replica count of each workload that this federation could take over
 * @param volumeClaims the names of the bound PersistentVolumeClaims in each namespace
 * @param usedObjects the objects that a pod, a workload or a retained revision needs
 * @param orphanedWorkloads the workloads whose copy would adopt pods that an earlier copy has left
 */
public record MemberFacts(
        Set<ResourceType> syncedTypes,
        Map<ResourceType, WatchFailure> unwatchableTypes,
        Map<ResourceKey, String> autoscalers,
        Map<String, Integer> adoptable,
        Map<String, List<String>> volumeClaims,
        Set<ResourceKey> usedObjects,
        Set<ResourceKey> orphanedWorkloads) {
    public static final MemberFacts NONE =
            new MemberFacts(Set.of(), Map.of(), Map.of(), Map.of(), Map.of(), Set.of(), Set.of());

    public MemberFacts {
        syncedTypes = ImmutableCopy.of(syncedTypes);
        unwatchableTypes = ImmutableCopy.of(unwatchableTypes);
        autoscalers = PersistentMap.copyOf(autoscalers);
        adoptable = PersistentMap.copyOf(adoptable);
        volumeClaims = ImmutableCopy.of(volumeClaims);
        usedObjects = PersistentSet.copyOf(usedObjects);
        orphanedWorkloads = PersistentSet.copyOf(orphanedWorkloads);
    }

    public MemberFacts withAdoptable(Map<String, Integer> replicas) {
        return new MemberFacts(
                syncedTypes,
                unwatchableTypes,
                autoscalers,
                replicas,
                volumeClaims,
                usedObjects,
                orphanedWorkloads);
    }

    /** Returns true if the member is known not to serve a type. */
    public boolean isUnserved(ResourceType type) {
        WatchFailure failure = unwatchableTypes.get(type);
        return failure != null && failure.isUnserved();
    }
}
