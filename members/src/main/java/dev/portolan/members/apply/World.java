package dev.portolan.members.apply;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ImmutableCopy;
import dev.portolan.model.resource.ResourceKey;

import java.util.Map;

/**
 * The inputs from which {@link ApplyPlanner} plans the writes to one member cluster. Immutable.
 * @param storageClasses the mapping from the federation's storage classes to the member's
 * @param derived the objects that Portolan generates for the member, with federation label and digest
 * @param present the member's objects that this federation manages
 * @param copies the replica counts of each workload in all Ready members
 * @param adopting whether objects of other federations may be adopted
 */
public record World(
        ClusterName member,
        Map<String, String> storageClasses,
        Intents intents,
        Map<ResourceKey, Document> derived,
        Map<ResourceKey, Document> present,
        Map<ResourceKey, Map<ClusterName, Copy>> copies,
        MemberFacts facts,
        boolean adopting) {
    public World {
        storageClasses = Map.copyOf(storageClasses);
        derived = ImmutableCopy.of(derived);
        present = ImmutableCopy.of(present);
        copies = ImmutableCopy.of(copies);
    }

    World withPresent(Map<ResourceKey, Document> newPresent) {
        return new World(
                member, storageClasses, intents, derived, newPresent, copies, facts, adopting);
    }
}
