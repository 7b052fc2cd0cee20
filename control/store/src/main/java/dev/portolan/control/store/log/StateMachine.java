package dev.portolan.control.store.log;

import dev.portolan.model.control.Term;

/**
 * The deterministic state machine to which a log applies its commands. Except for {@link
 * #handleQuery} and {@link #awaitSnapshot}, calls come from one thread at a time, in log order. A
 * failure stops the process, because a replica that skips a command would diverge.
 */
public interface StateMachine {
    /**
     * Applies a committed command.
     *
     * @param term the term of the leader that appended it
     */
    void apply(LogIndex index, Term term, byte[] command);

    /**
     * Returns the serialized state, or a reference to it. No command is applied during the call.
     *
     * @param index the last applied index
     */
    byte[] snapshot(LogIndex index);

    /**
     * Blocks until the latest {@link #snapshot} is durable on this node. The log discards no entry
     * that it covers before then.
     */
    default void awaitSnapshot() {}

    /**
     * Replaces the state with a {@link #snapshot} from any node. An implementation may restore a
     * later state instead.
     *
     * @param index the last index included in the snapshot
     * @return the last index included in the restored state, at least {@code index}
     * @throws dev.portolan.model.resource.StoreException if no peer supplies the data; the state is
     *     then unchanged, and the log may try again
     */
    LogIndex restore(LogIndex index, byte[] snapshot);

    /** Provides access to the peers' state machines. Called once, before any other method. */
    default void setPeers(StateMachinePeers peers) {}

    /**
     * Serves a peer's {@link StateMachinePeers#query}. May block, and may be called concurrently at
     * any time.
     */
    default byte[] handleQuery(byte[] request) {
        throw new UnsupportedOperationException("this state machine does not support queries");
    }

    /** Stops all background writes. The log calls this before it unlocks the data directory. */
    default void stopWriting() {}
}
