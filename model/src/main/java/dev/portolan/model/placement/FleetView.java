package dev.portolan.model.placement;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.resource.ImmutableCopy;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.workload.ServiceRef;

import java.util.List;
import java.util.Map;

/**
 * An immutable snapshot of all member clusters (the fleet) at one revision. Together with the
 * request, it is the scheduler's input. Views that share the same {@code members} list are
 * scheduled faster, because the scheduler may cache data derived from it.
 *
 * @param basedOn the store revision of the snapshot
 * @param members the member clusters, sorted by name
 * @param reservedCapacity the capacity that placements occupy on each member, in the same order;
 *     includes the workload being scheduled
 * @param services the replicas of each service, by cluster
 * @param callers the replicas of the workloads that call each service, by cluster
 * @param relatedWorkloads the workloads that have an affinity or anti-affinity with the one being
 *     scheduled, sorted by name
 */
public record FleetView(
        Revision basedOn,
        List<MemberCluster> members,
        List<ReservedCapacity> reservedCapacity,
        Map<ServiceRef, Map<ClusterName, Integer>> services,
        Map<ServiceRef, Map<ClusterName, Integer>> callers,
        List<RelatedWorkload> relatedWorkloads) {
    public FleetView {
        members = List.copyOf(members);
        reservedCapacity = List.copyOf(reservedCapacity);
        services = ImmutableCopy.of(services);
        callers = ImmutableCopy.of(callers);
        relatedWorkloads = List.copyOf(relatedWorkloads);
        if (members.size() != reservedCapacity.size()) {
            throw new IllegalArgumentException(
                    "the fleet has "
                            + members.size()
                            + " members but reserved capacity for "
                            + reservedCapacity.size());
        }
    }
}
