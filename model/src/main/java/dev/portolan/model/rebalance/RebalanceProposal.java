package dev.portolan.model.rebalance;

import java.util.List;

/**
 * The result of the rebalancing algorithm: moves whose combined gain exceeds their cost.
 *
 * @param before the current value of the objective
 * @param after the value after all moves, excluding their cost
 * @param waves batches of moves that can run concurrently, with new replicas starting before old
 *     ones stop; empty if no move is worthwhile
 */
public record RebalanceProposal(
        ObjectiveValue before, ObjectiveValue after, List<List<ReplicaMove>> waves) {
    public RebalanceProposal {
        waves = waves.stream().map(List::copyOf).toList();
    }

    /** Returns the moves of all waves, in order. */
    public List<ReplicaMove> moves() {
        return waves.stream().flatMap(List::stream).toList();
    }
}
