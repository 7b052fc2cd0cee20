package dev.portolan.model.policy;

import java.util.Optional;

/**
 * The cluster events that make the scheduler reconsider a fully placed, unchanged workload (a
 * policy's {@code spec.decideAgain}). Tolerations, not these triggers, govern unreachable clusters
 * and NoExecute taints.
 *
 * @param clusterJoins whether to reschedule when a cluster joins or recovers; true by default
 * @param clusterChanges whether to reschedule when a cluster's labels, taints, capacity or
 *     latencies change; true by default
 */
public record RescheduleTriggers(Optional<Boolean> clusterJoins, Optional<Boolean> clusterChanges) {
    public static final RescheduleTriggers ALL =
            new RescheduleTriggers(Optional.empty(), Optional.empty());

    public boolean whenClusterJoins() {
        return clusterJoins.orElse(true);
    }

    public boolean whenClusterChanges() {
        return clusterChanges.orElse(true);
    }
}
