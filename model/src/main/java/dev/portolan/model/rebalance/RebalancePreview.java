package dev.portolan.model.rebalance;

/**
 * A dry run of rebalancing on the current state, which proposes moves without making them.
 * Thread-safe; a call may block for seconds.
 */
@FunctionalInterface
public interface RebalancePreview {
    RebalanceProposal propose(RebalanceBudget budget);
}
