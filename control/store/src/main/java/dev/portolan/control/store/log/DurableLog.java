package dev.portolan.control.store.log;

import java.util.concurrent.CompletableFuture;

/** A {@link CommandLog} that keeps a journal on this node's disk. */
public interface DurableLog extends CommandLog {
    /**
     * Returns a future that completes once the log has been replayed up to the commit index known
     * at startup. Its value is that index, which is 0 for a new node.
     */
    CompletableFuture<LogIndex> whenReplayed();

    /**
     * Takes a snapshot and compacts the journal in the background. This also happens automatically
     * as the log grows.
     */
    void compact();

    /** Returns the number of journal syncs since this node started. */
    long syncCount();
}
