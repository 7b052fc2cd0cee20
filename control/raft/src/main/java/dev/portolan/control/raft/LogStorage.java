package dev.portolan.control.raft;

import java.util.List;
import java.util.Optional;

/**
 * The storage behind a node's Raft log. Appended entries count towards a quorum only after the
 * driver has synced them and called {@link Raft#onLogSynced}. A crash preserves all synced
 * operations and some prefix of the later ones.
 *
 * <p>Confined to one thread. A disk error stops the process.
 */
public interface LogStorage {
    /** Returns the last compacted entry, which directly precedes the first stored one. */
    LogPosition base();

    /**
     * Returns a saved, possibly stale commit index, or 0 if there is none. With it, a restarted
     * node can replay its log without reaching a leader.
     */
    default long commitIndex() {
        return 0;
    }

    /** Returns the last entry, or {@link #base} if the log is empty. */
    LogPosition last();

    /**
     * Returns an entry's term.
     *
     * @param index between {@link #base} and {@link #last}, inclusive
     */
    long term(long index);

    /**
     * Returns consecutive entries up to {@code maxBytes}, but at least one.
     *
     * @param from the first index, after {@link #base} and at most {@link #last}
     */
    List<LogEntry> read(long from, int maxBytes);

    /** Appends entries, which must directly follow the last one. */
    void append(List<LogEntry> entries);

    /** Removes all entries after {@code index}. They must be uncommitted. */
    void truncateAfter(long index);

    /** Returns the latest durable snapshot, which covers at least {@link #base}. */
    Optional<RaftSnapshot> snapshot();

    /** Replaces the whole log with a snapshot, and blocks until that is durable. */
    void installSnapshot(RaftSnapshot snapshot);
}
