package dev.portolan.control.atomix;

import dev.portolan.control.disk.FatalHandler;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

/**
 * Adds the fsyncs that Raft requires and Atomix omits; its flush-on-commit setting has no effect.
 * 
 * <p>Tracks the durable index and syncs the journal at three points: before the leader counts acknowledgements toward a commit (its own disk is part of the majority), before a follower acknowledges entries, and before an entry is applied.
 */
final class FsyncGuard {
    /**
 * The journal operations that the guard needs.
 */
    interface Journal {
        long lastIndex();

        /**
 * Returns once all appended entries are on disk.
 */
        void force();
    }

    /**
 * The last index known to be on disk, and the term in which it was synced.
 */
    private record Mark(long term, long index) {}

    private final Journal journal;
    private final LongConsumer confirmed;
    private final FatalHandler fatal;
    private final AtomicLong forced = new AtomicLong();
    private volatile long appended;
    private volatile Mark mark = new Mark(0, 0);

    /**
 * @param confirmed receives the durable index after each fsync, before it is acknowledged
 */
    FsyncGuard(Journal journal, LongConsumer confirmed, FatalHandler fatal) {
        this.journal = journal;
        this.confirmed = confirmed;
        this.fatal = fatal;
    }

    /**
 * Records the last appended index, so that one fsync in {@link #beforeApply} covers later entries too. Called on the appending thread.
 */
    void appended() {
        appended = journal.lastIndex();
    }

    /**
 * Syncs the leader's journal unless {@code index} is already durable. Skipping is safe because a leader's log only grows within a term.
 */
    void beforeCount(long term, long index) {
        if (!covers(term, index)) {
            long last = journal.lastIndex();
            force(term, last, last);
        }
    }

    /**
 * Syncs unconditionally, because a follower's log may have been truncated and rewritten below the last sync point.
 */
    void beforeConfirm(long term) {
        long last = journal.lastIndex();
        force(term, last, last);
    }

    /**
 * Syncs unless {@code index} is already durable. Called on the apply thread.
 */
    void beforeApply(long term, long index) {
        if (!covers(term, index)) {
            force(term, Math.max(index, appended), index);
        }
    }

    boolean covers(long term, long index) {
        Mark known = mark;
        return known.term() == term && index <= known.index();
    }

    long forced() {
        return forced.get();
    }

    private void force(long term, long last, long told) {
        try {
            journal.force();
        } catch (RuntimeException e) {
            fatal.stop(
                    "fsync of the journal failed; its content on disk is now unknown",
                    e);
            throw e;
        }
        forced.incrementAndGet();
        confirmed.accept(told);
        mark = new Mark(term, last);
    }
}
