package dev.portolan.control.store.log;

/**
 * The index of a log entry, as distinct from a store revision or a term. The indexes of consecutive
 * commands may have gaps.
 */
public record LogIndex(long value) implements Comparable<LogIndex> {
    /** The index before the first entry. */
    public static final LogIndex NONE = new LogIndex(0);

    public LogIndex {
        if (value < 0) {
            throw new IllegalArgumentException("a log index must not be negative: " + value);
        }
    }

    @Override
    public int compareTo(LogIndex other) {
        return Long.compare(value, other.value);
    }
}
