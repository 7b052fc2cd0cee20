package dev.portolan.propagation.apply;

/**
 * The replica counts of a workload in one member cluster, which {@link WorkloadMoveRule} uses to
 * pace a move.
 *
 * @param replicas the number that the workload is scaled to in the member
 * @param ready the number of ready replicas that a move may rely on
 * @param servesNothing whether it is certain that no replica is ready
 */
public record MemberReplicaCounts(int replicas, int ready, boolean servesNothing) {
    public MemberReplicaCounts(int replicas, int ready) {
        this(replicas, ready, /* servesNothing= */ false);
    }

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
