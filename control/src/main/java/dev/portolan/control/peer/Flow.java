package dev.portolan.control.peer;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Byte counters that estimate how much data is in the socket buffers towards one peer, so that {@link Outgoing} knows when a write will not block. Each node counts the bytes it reads on the latest inbound connection and piggybacks the count on every one-way message. Thread-safe.
 * 
 * <p>A late count from a previous connection can distort the estimate until the next one arrives.
 */
final class Flow {
    /**
 * A small frame occupies more of a socket buffer than its length.
 */
    private static final int LEAST = 1_024;

    private volatile AtomicLong read = new AtomicLong();
    private volatile long confirmed;

    /**
 * Returns the number of bytes that both sides count for a frame.
 */
    static int weight(FrameHeader header) {
        return Math.max(LEAST, FrameHeader.BYTES + header.length());
    }

    /**
 * Starts counting for a new inbound connection, and returns the counter for its reader thread.
 */
    AtomicLong accepted() {
        AtomicLong counter = new AtomicLong();
        read = counter;
        return counter;
    }

    /**
 * Starts counting for a new outbound connection.
 */
    void opened() {
        confirmed = 0;
    }

    /**
 * Returns the count to report to the peer.
 */
    long read() {
        return read.get();
    }

    /**
 * Records the count that the peer reported.
 */
    void confirm(long theirs) {
        confirmed = theirs;
    }

    /**
 * Returns the bytes that the peer may not have read yet. An implausible acknowledgement is ignored.
 * @param sent the total sent on the outbound connection
 */
    long unread(long sent) {
        long known = confirmed;
        return known < 0 || known > sent ? sent : sent - known;
    }
}
