package dev.portolan.control.raft;

import java.util.Comparator;

/**
 * The index and term that identify a log entry. Two logs that contain the same position are
 * identical up to it (the Log Matching Property).
 *
 * @param index starts at 1; 0 means before the first entry
 * @param term the term in which the entry was created
 */
public record LogPosition(long index, long term) implements Comparable<LogPosition> {
    /** The position before the first entry. */
    public static final LogPosition START = new LogPosition(0, 0);

    private static final Comparator<LogPosition> BY_TERM_THEN_INDEX =
            Comparator.comparingLong(LogPosition::term).thenComparingLong(LogPosition::index);

    public LogPosition {
        if (index < 0 || term < 0) {
            throw new IllegalArgumentException(
                    "index and term must not be negative: index " + index + ", term " + term);
        }
    }

    /**
     * Orders the last positions of two logs so that the more up-to-date is greater (dissertation
     * section 3.6.1).
     */
    @Override
    public int compareTo(LogPosition other) {
        return BY_TERM_THEN_INDEX.compare(this, other);
    }
}
