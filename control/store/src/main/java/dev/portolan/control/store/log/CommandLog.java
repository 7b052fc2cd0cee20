package dev.portolan.control.store.log;

import dev.portolan.model.control.Leadership;

import java.time.Duration;

/**
 * A replicated log of commands that every node applies in the same order. A command is acknowledged
 * once it is durable on a quorum and applied on this node.
 *
 * <p>Methods block up to the given timeout and fail with {@link
 * dev.portolan.model.resource.StoreException}. Thread-safe.
 */
public interface CommandLog extends AutoCloseable {
    /** 1.5 MiB, the size limit of a Kubernetes object. */
    int MAX_COMMAND_BYTES = 3 * 512 * 1024;

    /**
     * Sends a command to the leader and waits until this node has applied it.
     *
     * @return the command's log index
     * @throws dev.portolan.model.resource.StoreException {@code UNAVAILABLE} if the command was
     *     definitely not appended, {@code AMBIGUOUS} if the outcome is unknown, {@code TOO_LARGE}
     *     or {@code CLOSED}
     */
    LogIndex propose(byte[] command, Duration timeout);

    /**
     * Performs a ReadIndex: obtains the commit index from a leader that a quorum has confirmed, and
     * waits until this node has applied it. A read of the local state is then linearizable.
     *
     * @throws dev.portolan.model.resource.StoreException {@code UNAVAILABLE} if no leader or quorum
     *     responds in time
     */
    LogIndex readIndex(Duration timeout);

    /**
     * Returns this node's leadership. A node counts as leader only after it has applied an entry of
     * its own term.
     */
    Leadership leadership();

    /** Stops this node without notifying its peers. Acknowledged commands remain on disk. */
    @Override
    void close();
}
