package dev.portolan.propagation.apply;

import dev.portolan.model.cluster.AdoptionScope;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.collection.PersistentMap;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.policy.DriftRule;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.workload.WorkloadRef;

import io.soabase.recordbuilder.core.RecordBuilder;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * The inputs from which {@link ApplyPlanner} plans the writes to one member cluster. Immutable.
 *
 * @param derivedObjects the objects that Portolan generates for the member, with federation label
 *     and digest
 * @param liveObjects the member's objects that this federation manages
 * @param replicaCounts the replica counts of each workload in all Ready members
 * @param adoption the objects that may be taken over
 * @param controls the controls that every write must pass
 * @param pods reads what the pods of a copy show
 * @param updates reads the state of a workload's rolling update in each member
 */
@RecordBuilder
public record ApplyContext(
        MemberCluster cluster,
        DesiredState desiredState,
        Map<ResourceKey, Document> derivedObjects,
        Map<ResourceKey, Document> liveObjects,
        Map<ResourceKey, Map<ClusterName, MemberReplicaCounts>> replicaCounts,
        MemberFacts facts,
        AdoptionScope adoption,
        PropagationControls controls,
        Function<ResourceKey, PodEvidence> pods,
        Function<ResourceKey, Map<ClusterName, UpdateProgress>> updates)
        implements ApplyContextBuilder.With {
    public ApplyContext {
        derivedObjects = PersistentMap.copyOf(derivedObjects);
        liveObjects = PersistentMap.copyOf(liveObjects);
        replicaCounts = PersistentMap.copyOf(replicaCounts);
    }

    public ClusterName member() {
        return cluster.name();
    }

    boolean reportsDrift(ResourceKey key) {
        return controls.drift(key).mode() == DriftRule.Mode.Report;
    }

    boolean isPlacedHere(ResourceKey key) {
        return desiredState.membersOf(key).contains(member());
    }

    /**
     * Returns true if an object that only follows its users is still in use. An object with a
     * Placement of its own goes where that says.
     */
    boolean isDependencyInUse(ResourceKey key) {
        var objects = desiredState.templates();
        return facts.usedObjects().contains(key)
                && objects.apply(key)
                        .filter(template ->
                                objects.apply(Placement.key(WorkloadRef.of(template))).isEmpty())
                        .isPresent();
    }

    /**
     * Returns true if a removal of the object, or of some of its replicas, from this member waits.
     */
    boolean awaitsRemoval(ResourceKey key) {
        var objects = desiredState.templates();
        return objects.apply(key)
                .flatMap(template -> objects.apply(Placement.key(WorkloadRef.of(template))))
                .flatMap(stored -> ObjectFields.tryRead(stored.content(), Placement::read))
                .flatMap(placement -> placement.status().hold())
                .filter(hold -> hold.removal().members().contains(member()))
                .isPresent();
    }

    ApplyContext withLiveObject(ResourceKey key, Optional<Document> live) {
        return withLiveObjects(PersistentMap.copyOf(liveObjects).updated(key, live));
    }

    /**
     * Returns the context in which some members count as running a workload, with no ready replica.
     */
    public ApplyContext assumingCopiesIn(List<ClusterName> members, ResourceKey workload) {
        if (members.isEmpty()) {
            return this;
        }
        var counts = new HashMap<>(replicaCounts.getOrDefault(workload, Map.of()));
        members.forEach(member -> counts.putIfAbsent(member, new MemberReplicaCounts(0, 0)));
        return withReplicaCounts(PersistentMap.copyOf(replicaCounts).with(workload, counts));
    }
}
