package dev.portolan.propagation.observe;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;

import dev.portolan.members.informer.MemberSnapshot;
import dev.portolan.members.informer.OrphanedPods;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.collection.PersistentSet;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.LabelSelector;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.propagation.apply.DesiredObject;
import dev.portolan.propagation.apply.DesiredState;

import java.util.Optional;
import java.util.Set;

/**
 * The workloads whose copy would adopt {@link OrphanedPods} that an earlier copy has left in a
 * member. Not thread-safe.
 */
final class OrphanIndex {
    private final SetMultimap<ResourceKey, ResourceKey> orphansByWorkload = HashMultimap.create();
    private PersistentSet<ResourceKey> workloads = PersistentSet.empty();

    /** Returns the workloads. The result is immutable. */
    Set<ResourceKey> workloads() {
        return workloads;
    }

    /** Follows a change of an object of any type, and returns the workload to {@link #update}. */
    Optional<ResourceKey> onChanged(ResourceKey key, Optional<Document> after) {
        ResourceKey workload = OrphanedPods.namesake(key).orElse(null);
        if (workload == null) {
            return Optional.empty();
        }
        boolean hadOrphans = orphansByWorkload.containsKey(workload);
        if (after.flatMap(OrphanedPods::formerOwner).isPresent()) {
            orphansByWorkload.put(workload, key);
            return Optional.of(workload);
        }
        orphansByWorkload.remove(workload, key);
        return Optional.of(workload).filter(_ -> hadOrphans);
    }

    void update(
            ResourceKey workload,
            DesiredState desired,
            ClusterName member,
            MemberSnapshot snapshot) {
        // The copy that adopts them discloses the template, so forged orphans must not attract one.
        boolean adopts =
                desired.byKey()
                        .find(workload)
                        .filter(_ ->
                                orphansByWorkload.containsKey(workload)
                                        && desired.mayHaveRunIn(workload, member))
                        .flatMap(OrphanIndex::selectorOf)
                        .filter(selector ->
                                orphansByWorkload.get(workload).stream()
                                        .anyMatch(orphan ->
                                                OrphanedPods.isLeftByCopy(
                                                        orphan, selector, snapshot)))
                        .isPresent();
        workloads = workloads.updated(workload, adopts);
    }

    private static Optional<LabelSelector> selectorOf(DesiredObject desired) {
        return ObjectFields.tryRead(
                desired.template().content(),
                template -> template.read(LabelSelector.class, "spec", "selector"));
    }
}
