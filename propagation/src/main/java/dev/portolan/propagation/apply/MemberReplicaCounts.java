package dev.portolan.propagation.apply;

/**
 * The replica counts of a workload in one member cluster, which {@link WorkloadMoveRule} uses to
 * pace a move.
 *
 * @param replicas the number that the workload is scaled to in the member
 * @param ready the number of ready replicas
 */
public record MemberReplicaCounts(int replicas, int ready) {
    /**
     * Returns the counts for an autoscaled workload. Once all its pods are ready, it counts as
     * providing all replicas assigned to the member, even if the autoscaler runs fewer.
     */
    public MemberReplicaCounts adjustedForAutoscaler(int appliedShare) {
        return replicas > 0 && ready >= replicas
                ? new MemberReplicaCounts(replicas, Math.max(ready, appliedShare))
                : this;
    }
}
