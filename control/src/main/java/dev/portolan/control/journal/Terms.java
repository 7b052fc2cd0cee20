package dev.portolan.control.journal;

import dev.portolan.control.raft.Position;

import java.util.Arrays;

/**
 * A run-length encoded map from log index to term. Not thread-safe.
 */
final class Terms {
    private static final int FEW = 8;

    private long[] from = new long[FEW];
    private long[] terms = new long[FEW];
    private int count;

    /**
 * Creates an index that contains only {@code base}, the entry before the log's first.
 */
    Terms(Position base) {
        add(base.index(), base.term());
    }

    /**
 * Records an entry's term. Indexes must be added in ascending order.
 */
    void add(long index, long term) {
        if (count > 0 && terms[count - 1] == term) {
            return;
        }
        if (count == from.length) {
            from = Arrays.copyOf(from, 2 * count);
            terms = Arrays.copyOf(terms, 2 * count);
        }
        from[count] = index;
        terms[count] = term;
        count++;
    }

    long at(long index) {
        return terms[run(index)];
    }

    void cut(long index) {
        count = run(index) + 1;
    }

    void forget(long index) {
        int first = run(index);
        count -= first;
        System.arraycopy(from, first, from, 0, count);
        System.arraycopy(terms, first, terms, 0, count);
        from[0] = index;
    }

    /**
 * Searches backwards, because nearly all lookups are for the latest term.
 */
    private int run(long index) {
        int run = count - 1;
        while (run > 0 && from[run] > index) {
            run--;
        }
        return run;
    }
}
