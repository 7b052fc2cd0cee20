package dev.portolan.scheduler.fleet;

import dev.portolan.model.policy.ReplicaRule;

import java.util.Arrays;
import java.util.BitSet;

/**
 * Each cluster's weight and replica limits, from the first matching entry of a policy. Clusters are
 * fleet indexes. Immutable.
 */
public final class ClusterPreferences {
    private final int[] weights;
    private final int[] min;
    private final int[] max;
    private final BitSet listed = new BitSet();

    public ClusterPreferences(FleetIndex fleet, ReplicaRule rule) {
        weights = new int[fleet.size()];
        min = new int[fleet.size()];
        max = new int[fleet.size()];
        if (!rule.hasWeights()) {
            Arrays.fill(weights, 1);
            listed.set(0, fleet.size());
        }
        for (ReplicaRule.PerCluster entry : rule.perCluster().reversed()) {
            BitSet matching = fleet.allowed(entry.clusters());
            matching.stream()
                    .forEach(c -> {
                        weights[c] = rule.hasWeights() ? entry.weight() : 1;
                        min[c] = entry.min();
                        max[c] = entry.max();
                    });
            listed.or(matching);
        }
    }

    /** Returns 1 for every cluster if the policy uses no weights. */
    public int weight(int cluster) {
        return weights[cluster];
    }

    public int min(int cluster) {
        return min[cluster];
    }

    /** Returns {@link Integer#MAX_VALUE} if there is no limit. */
    public int max(int cluster) {
        return max[cluster] == 0 ? Integer.MAX_VALUE : max[cluster];
    }

    /** Returns false if the policy has weights, and no entry matches the cluster. */
    public boolean isListed(int cluster) {
        return listed.get(cluster);
    }
}
