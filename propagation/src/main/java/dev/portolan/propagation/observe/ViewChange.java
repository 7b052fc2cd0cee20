package dev.portolan.propagation.observe;

import com.google.common.collect.Sets;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.collection.PersistentMap;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.propagation.apply.MemberFacts;

import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * The differences between two views of a member, from which controllers find their keys. A member
 * that joins or leaves has the view of an unknown one. Immutable.
 *
 * @param objects the keys whose copy, report, autoscaler or orphaned pods have changed
 * @param replicaCounts the workloads whose entry in {@link MemberStatusCache#replicaCounts} has
 *     changed
 */
public record ViewChange(
        MemberView before,
        MemberView after,
        boolean isRemoval,
        Set<ResourceKey> objects,
        Set<ResourceKey> replicaCounts) {
    public ClusterName member() {
        return after.member();
    }

    /** Returns the change between the views {@link MemberView#includingPreliminary}. */
    public ViewChange includingPreliminary() {
        if (after.preliminary().isEmpty()) {
            return this;
        }
        MemberView from = before.includingPreliminary();
        MemberView to = after.includingPreliminary();
        return new ViewChange(
                from,
                to,
                isRemoval,
                PersistentMap.changedKeys(from.managedObjects(), to.managedObjects()),
                replicaCounts);
    }

    /** Returns true if a part of the view has changed. */
    public boolean changes(Function<MemberView, ?> part) {
        return !part.apply(before).equals(part.apply(after));
    }

    /** Returns the keys whose value in one of the view's maps has changed. */
    public <K extends Comparable<? super K>, V> Set<K> changedKeys(
            Function<MemberView, Map<K, V>> part) {
        return PersistentMap.changedKeys(part.apply(before), part.apply(after));
    }

    /** Returns the types that have become, or ceased to be, listed or unwatchable. */
    public Set<ResourceType> types() {
        MemberFacts old = before.facts();
        MemberFacts facts = after.facts();
        return old.equals(facts)
                ? Set.of()
                : Sets.union(
                        Sets.symmetricDifference(old.syncedTypes(), facts.syncedTypes()),
                        changedKeys(view -> view.facts().unwatchableTypes()));
    }
}
