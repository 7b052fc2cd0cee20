package dev.portolan.chaos.history;

/** The result of a linearizability check. */
public sealed interface LinearizabilityVerdict {
    /** Some sequential order of the operations is consistent with every response. */
    record Linearizable() implements LinearizabilityVerdict {}

    /**
     * No sequential order of the operations is consistent with every response.
     *
     * @param linearizablePrefix the length of the longest prefix of completed operations, ordered
     *     by return time, that can be linearized
     * @param failingOperation the first operation after that prefix
     */
    record NotLinearizable(int linearizablePrefix, ClientOperation<?> failingOperation)
            implements LinearizabilityVerdict {}

    /**
     * The search reached its limit without a result.
     *
     * @param visitedConfigurations the number of visited pairs of linearized operations and state
     */
    record Undecided(long visitedConfigurations) implements LinearizabilityVerdict {}

    default boolean isLinearizable() {
        return this instanceof Linearizable;
    }
}
