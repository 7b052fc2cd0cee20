package dev.portolan.model.placement;

import dev.portolan.model.cluster.ClusterName;

import java.util.List;

/**
 * The number of a workload's replicas that are assigned to one member cluster. It is 0 for an
 * object without pods, such as a ConfigMap.
 */
public record ClusterReplicas(ClusterName cluster, int replicas) {
    public ClusterReplicas {
        if (replicas < 0) {
            throw new IllegalArgumentException(
                    cluster + ": replicas must not be negative, but are " + replicas);
        }
    }

    /** Returns the number of replicas in all clusters together. */
    public static int total(List<ClusterReplicas> shares) {
        return shares.stream().mapToInt(ClusterReplicas::replicas).sum();
    }
}
