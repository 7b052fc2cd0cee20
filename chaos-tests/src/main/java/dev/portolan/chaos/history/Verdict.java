package dev.portolan.chaos.history;

/**
 * The result of a linearizability check.
 */
public sealed interface Verdict {
    /**
 * Some sequential order of the operations is consistent with every response.
 */
    record Linearizable() implements Verdict {}

    /**
 * No sequential order of the operations is consistent with every response.
 * @param explained the length of the longest prefix of completed operations, ordered by return time, that can be linearized
 * @param stuck the first operation after that prefix
 */
    record NotLinearizable(int explained, Operation<?> stuck) implements Verdict {}

    /**
 * The search reached its limit without a result.
 * @param looked the number of visited pairs of linearized operations and state
 */
    record Undecided(long looked) implements Verdict {}

    default boolean isLinearizable() {
        return this instanceof Linearizable;
    }
}
