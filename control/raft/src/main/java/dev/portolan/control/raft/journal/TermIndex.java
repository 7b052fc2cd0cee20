package dev.portolan.control.raft.journal;

import dev.portolan.control.raft.LogPosition;

import java.util.Arrays;

/** A run-length encoded map from log index to term. Not thread-safe. */
final class TermIndex {
    private static final int INITIAL_CAPACITY = 8;

    private long[] runStarts = new long[INITIAL_CAPACITY];
    private long[] terms = new long[INITIAL_CAPACITY];
    private int count;

    /** Creates an index that contains only {@code base}, the entry before the log's first. */
    TermIndex(LogPosition base) {
        add(base.index(), base.term());
    }

    /** Records an entry's term. Indexes must be added in ascending order. */
    void add(long index, long term) {
        if (count > 0 && terms[count - 1] == term) {
            return;
        }
        if (count == runStarts.length) {
            runStarts = Arrays.copyOf(runStarts, 2 * count);
            terms = Arrays.copyOf(terms, 2 * count);
        }
        runStarts[count] = index;
        terms[count] = term;
        count++;
    }

    long termAt(long index) {
        return terms[findRun(index)];
    }

    void truncateAfter(long index) {
        count = findRun(index) + 1;
    }

    void discardBefore(long index) {
        int first = findRun(index);
        count -= first;
        System.arraycopy(runStarts, first, runStarts, 0, count);
        System.arraycopy(terms, first, terms, 0, count);
        runStarts[0] = index;
    }

    /** Searches backwards, because nearly all lookups are for the latest term. */
    private int findRun(long index) {
        int run = count - 1;
        while (run > 0 && runStarts[run] > index) {
            run--;
        }
        return run;
    }
}
