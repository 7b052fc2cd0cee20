package dev.portolan.propagation.apply;

import java.util.Optional;

/**
 * The state of a divided workload's rolling update in one member that is not lost.
 *
 * @param available the available pods of any version
 * @param allowance the available pods that the member's controller may stop; 0 if none is old
 * @param broken the replicas of old versions that are not ready, so that replacing them costs
 *     nothing
 * @param lacksRoom whether a pod is unschedulable or refused
 * @param isDue whether a StatefulSet has pods to replace before those with lower ordinals
 * @param hasUnseenLimits whether the member's controller may still act on an earlier allowance
 * @param autoscaled the replicas, if an autoscaler in the member sets them
 */
public record UpdateProgress(
        int available,
        int allowance,
        int broken,
        boolean lacksRoom,
        boolean isDue,
        boolean hasUnseenLimits,
        Optional<Integer> autoscaled) {}
