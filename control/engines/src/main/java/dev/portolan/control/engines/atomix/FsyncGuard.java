package dev.portolan.control.engines.atomix;

import dev.portolan.control.raft.disk.FatalHandler;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

/**
 * Adds the fsyncs that Raft requires and Atomix omits; its flush-on-commit setting has no effect.
 *
 * <p>Tracks the durable index and syncs the journal at three points: before the leader counts
 * acknowledgements toward a commit (its own disk is part of the majority), before a follower
 * acknowledges entries, and before an entry is applied.
 */
final class FsyncGuard {
    /** The journal operations that the guard needs. */
    interface SyncableJournal {
        long lastIndex();

        /** Returns once all appended entries are on disk. */
        void force();
    }

    /** The last index known to be on disk, and the term in which it was synced. */
    private record SyncPoint(long term, long index) {}

    private final SyncableJournal journal;
    private final LongConsumer onDurable;
    private final FatalHandler fatalHandler;
    private final AtomicLong fsyncCount = new AtomicLong();
    private volatile long appendedIndex;
    private volatile SyncPoint syncPoint = new SyncPoint(0, 0);

    /**
     * @param onDurable receives the durable index after each fsync, before it is acknowledged
     */
    FsyncGuard(SyncableJournal journal, LongConsumer onDurable, FatalHandler fatalHandler) {
        this.journal = journal;
        this.onDurable = onDurable;
        this.fatalHandler = fatalHandler;
    }

    /**
     * Records the last appended index, so that one fsync in {@link #syncBeforeApply} covers later
     * entries too. Called on the appending thread.
     */
    void onAppended() {
        appendedIndex = journal.lastIndex();
    }

    /**
     * Syncs the leader's journal unless {@code index} is already durable. Skipping is safe because
     * a leader's log only grows within a term.
     */
    void syncBeforeCommit(long term, long index) {
        if (!isDurable(term, index)) {
            long lastIndex = journal.lastIndex();
            force(term, lastIndex, lastIndex);
        }
    }

    /**
     * Syncs unconditionally, because a follower's log may have been truncated and rewritten below
     * the last sync point.
     */
    void syncBeforeAck(long term) {
        long lastIndex = journal.lastIndex();
        force(term, lastIndex, lastIndex);
    }

    /**
     * Syncs unless {@code index} is already durable. The fsync also covers later entries, but only
     * {@code index} is reported as durable, because those may still be truncated. Called on the
     * apply thread.
     */
    void syncBeforeApply(long term, long index) {
        if (!isDurable(term, index)) {
            force(term, Math.max(index, appendedIndex), index);
        }
    }

    boolean isDurable(long term, long index) {
        SyncPoint current = syncPoint;
        return current.term() == term && index <= current.index();
    }

    long fsyncCount() {
        return fsyncCount.get();
    }

    private void force(long term, long lastIndex, long reportedIndex) {
        try {
            journal.force();
        } catch (RuntimeException e) {
            fatalHandler.stop("fsync of the journal failed; its content on disk is now unknown", e);
            throw e;
        }
        fsyncCount.incrementAndGet();
        onDurable.accept(reportedIndex);
        syncPoint = new SyncPoint(term, lastIndex);
    }
}
