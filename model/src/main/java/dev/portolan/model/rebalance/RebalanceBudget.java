package dev.portolan.model.rebalance;

/**
 * The limit on the disruption that a rebalance may cause. Replicas move in batches called waves.
 *
 * @param replicas the maximum number of replicas in one wave
 * @param waves the maximum number of waves; each starts when the previous one is complete
 */
public record RebalanceBudget(int replicas, int waves) {
    /** No limit: a wave moves all replicas that fit while the old ones still run. */
    public static final RebalanceBudget UNLIMITED =
            new RebalanceBudget(Integer.MAX_VALUE, Integer.MAX_VALUE);

    public RebalanceBudget {
        if (replicas < 1 || waves < 1) {
            throw new IllegalArgumentException(
                    "a budget of %s replicas in %s waves allows no move; both must be 1 or more"
                            .formatted(replicas, waves));
        }
    }
}
