package dev.portolan.control.raft;

import java.util.Comparator;

/**
 * The index and term that identify a log entry. Two logs that contain the same position are identical up to it (the Log Matching Property).
 * @param index starts at 1; 0 means before the first entry
 * @param term the term in which the entry was created
 */
public record Position(long index, long term) implements Comparable<Position> {
    /**
 * The position before the first entry.
 */
    public static final Position START = new Position(0, 0);

    private static final Comparator<Position> BY_TERM_THEN_LENGTH =
            Comparator.comparingLong(Position::term).thenComparingLong(Position::index);

    public Position {
        if (index < 0 || term < 0) {
            throw new IllegalArgumentException("index and term must not be negative: index " + index + ", term " + term);
        }
    }

    /**
 * Orders the last positions of two logs so that the more up-to-date is greater (dissertation section 3.6.1).
 */
    @Override
    public int compareTo(Position other) {
        return BY_TERM_THEN_LENGTH.compare(this, other);
    }
}
