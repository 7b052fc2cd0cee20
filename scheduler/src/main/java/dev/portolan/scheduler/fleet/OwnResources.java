package dev.portolan.scheduler.fleet;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.MemberNodes;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.PlacementRequest;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.workload.NodeConstraints;

import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * A workload's reservation and observed usage on one cluster, which count as free for it.
 *
 * @param preempted the part of the usage that its victims would free
 */
record OwnResources(ResourceVector reserved, ResourceVector used, ResourceVector preempted) {
    static final OwnResources NONE = new OwnResources(ResourceVector.ZERO, ResourceVector.ZERO);

    private OwnResources(ResourceVector reserved, ResourceVector used) {
        this(reserved, used, ResourceVector.ZERO);
    }

    /** Returns the resources by fleet index, including those that preemption would free. */
    static Map<Integer, OwnResources> byCluster(
            FleetIndex fleet, PlacementRequest request, MemberDemands demands) {
        Map<Integer, OwnResources> byCluster = new HashMap<>();
        BiConsumer<ClusterName, OwnResources> add =
                (cluster, own) -> byCluster.merge(fleet.indexOf(cluster), own, OwnResources::plus);
        request.current().ifPresent(placement -> collect(placement, add));
        request.freedByPreemption()
                .forEach((cluster, freed) -> {
                    int index = fleet.indexOf(cluster);
                    // The victims' NUMA nodes are unknown, so evicting them may free no aligned
                    // CPUs.
                    if (index >= 0
                            && !needsAlignment(
                                    demands.on(index).nodeConstraints(), fleet.member(index))) {
                        add.accept(cluster, new OwnResources(freed, freed, freed));
                    }
                });
        byCluster.remove(-1);
        return byCluster;
    }

    /** Nominated replicas, for which preemption is freeing capacity, count as reserved. */
    private static void collect(Placement placement, BiConsumer<ClusterName, OwnResources> add) {
        placement
                .spec()
                .clusters()
                .forEach(share ->
                        add.accept(
                                share.cluster(),
                                new OwnResources(placement.heldBy(share), ResourceVector.ZERO)));
        placement
                .status()
                .nominated()
                .forEach(share ->
                        add.accept(
                                share.cluster(),
                                new OwnResources(
                                        placement.spec().reservedBy(share), ResourceVector.ZERO)));
        boolean wasPreempted = placement.status().preempted() > 0;
        for (Placement.ClusterStatus status : placement.status().clusters()) {
            // Preempted pods may still run, but their capacity no longer belongs to this workload.
            ResourceVector used =
                    wasPreempted
                            ? status.observed().min(placement.spec().reservedOn(status.cluster()))
                            : status.observed();
            add.accept(status.cluster(), new OwnResources(ResourceVector.ZERO, used));
        }
    }

    /** Returns the part of the reservation that no pod uses yet. */
    ResourceVector pending() {
        return reserved.minus(used).max(ResourceVector.ZERO);
    }

    private OwnResources plus(OwnResources other) {
        return new OwnResources(
                reserved.plus(other.reserved),
                used.plus(other.used),
                preempted.plus(other.preempted));
    }

    private static boolean needsAlignment(NodeConstraints constraints, MemberCluster member) {
        return !constraints.exclusiveCpus().isEmpty()
                && constraints.needsAlignmentOn(
                        FleetCapacity.eligibleShapes(MemberNodes.existing(member), constraints));
    }
}
