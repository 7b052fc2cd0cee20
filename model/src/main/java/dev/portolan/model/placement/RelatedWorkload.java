package dev.portolan.model.placement;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.ImmutableCopy;
import dev.portolan.model.workload.WorkloadRef;

import java.util.List;
import java.util.Map;

/**
 * A placed workload that is linked to the workload being scheduled by an affinity or anti-affinity
 * term of either one's policy.
 *
 * @param labels the labels of the workload object, not of its pods
 * @param policy the policy that placed it, in the format of {@link Placement.Spec}
 * @param clusters the clusters that have its replicas
 * @param requiresColocation whether it has a required affinity to the workload being scheduled,
 *     directly or transitively
 * @param antiAffinityKeys the topology keys of its required anti-affinity terms that match the
 *     workload being scheduled
 */
public record RelatedWorkload(
        WorkloadRef workload,
        Map<String, String> labels,
        String policy,
        List<ClusterName> clusters,
        boolean requiresColocation,
        List<String> antiAffinityKeys) {
    public RelatedWorkload {
        labels = ImmutableCopy.of(labels);
        clusters = List.copyOf(clusters);
        antiAffinityKeys = List.copyOf(antiAffinityKeys);
    }
}
