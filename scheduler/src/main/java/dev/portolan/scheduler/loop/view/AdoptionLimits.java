package dev.portolan.scheduler.loop.view;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.policy.QuotaLimit;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.workload.Workload;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Limits the replicas that a decision takes over from the members. The scheduler leaves running
 * replicas alone, whatever the quotas and the capacity. Adoptable ones have no reservation yet, so
 * the commit checks them like new ones, and would refuse the same plan for ever. Pure.
 *
 * @param capacity returns the total that the workload may reserve in a member
 */
record AdoptionLimits(
        Workload workload,
        List<QuotaLimit> quotas,
        Function<ClusterName, ResourceVector> capacity) {
    /** Returns the part of the copies that a commit accepts. Earlier copies come first. */
    List<ClusterReplicas> admit(List<ClusterReplicas> copies) {
        List<ClusterReplicas> admitted = new ArrayList<>();
        ResourceVector taken = ResourceVector.ZERO;
        for (ClusterReplicas copy : copies) {
            ResourceVector pod = copy.request().orElse(workload.request());
            // A Job that a limit of its member sent elsewhere would run twice.
            int replicas = workload.ref().runsOnce() ? copy.replicas() : fitInMember(copy, pod);
            for (QuotaLimit limit : quotas) {
                if (limit.cluster().isEmpty()) {
                    replicas = Math.min(replicas, limit.after(taken).maxReplicas(pod));
                }
            }
            if (replicas > 0 || copy.replicas() == 0) {
                admitted.add(copy.withReplicas(replicas));
                taken = taken.plus(pod.times(replicas));
            }
        }
        return admitted;
    }

    private int fitInMember(ClusterReplicas copy, ResourceVector pod) {
        int fitting = Math.min(copy.replicas(), capacity.apply(copy.cluster()).fitCount(pod));
        return quotas.stream()
                .filter(limit -> limit.cluster().filter(copy.cluster()::equals).isPresent())
                .mapToInt(limit -> limit.maxReplicas(pod))
                .reduce(fitting, Math::min);
    }
}
