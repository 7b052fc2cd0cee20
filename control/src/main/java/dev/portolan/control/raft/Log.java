package dev.portolan.control.raft;

import java.util.List;
import java.util.Optional;

/**
 * The storage behind a node's Raft log. Appended entries count towards a quorum only after the driver has synced them and called {@link Raft#forced}. A crash preserves all synced operations and some prefix of the later ones.
 * 
 * <p>Confined to one thread. A disk error stops the process.
 */
public interface Log {
    /**
 * Returns the last compacted entry, which directly precedes the first stored one.
 */
    Position base();

    /**
 * Returns a saved, possibly stale commit index, or 0 if there is none. With it, a restarted node can replay its log without reaching a leader.
 */
    default long committed() {
        return 0;
    }

    /**
 * Returns the last entry, or {@link #base} if the log is empty.
 */
    Position last();

    /**
 * Returns an entry's term.
 * @param index between {@link #base} and {@link #last}, inclusive
 */
    long term(long index);

    /**
 * Returns consecutive entries up to {@code maxBytes}, but at least one.
 * @param from the first index, after {@link #base} and at most {@link #last}
 */
    List<Entry> read(long from, int bytes);

    /**
 * Appends entries, which must directly follow the last one.
 */
    void append(List<Entry> entries);

    /**
 * Removes all entries after {@code index}. They must be uncommitted.
 */
    void cut(long index);

    /**
 * Returns the latest durable snapshot, which covers at least {@link #base}.
 */
    Optional<Snapshot> snapshot();

    /**
 * Replaces the whole log with a snapshot, and blocks until that is durable.
 */
    void restart(Snapshot snapshot);
}
