package dev.portolan.control.raft.peer;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Byte counters that estimate how much data is in the socket buffers towards one peer, so that
 * {@link PeerFrameSender} knows when a write will not block. Each node counts the bytes it reads on
 * the latest inbound connection and piggybacks the count on every one-way message. Thread-safe.
 *
 * <p>A late count from a previous connection can distort the estimate until the next one arrives.
 */
final class PeerFlowControl {
    /** A small frame occupies more of a socket buffer than its length. */
    private static final int MIN_FRAME_WEIGHT = 1_024;

    private volatile AtomicLong receivedBytes = new AtomicLong();
    private volatile long acknowledgedBytes;

    /** Returns the number of bytes that both sides count for a frame. */
    static int weight(FrameHeader header) {
        return Math.max(MIN_FRAME_WEIGHT, FrameHeader.BYTES + header.length());
    }

    /**
     * Starts counting for a new inbound connection, and returns the counter for its reader thread.
     */
    AtomicLong resetInbound() {
        AtomicLong counter = new AtomicLong();
        receivedBytes = counter;
        return counter;
    }

    /** Starts counting for a new outbound connection. */
    void resetOutbound() {
        acknowledgedBytes = 0;
    }

    /** Returns the count to report to the peer. */
    long receivedBytes() {
        return receivedBytes.get();
    }

    /** Records the count that the peer reported. */
    void acknowledge(long bytes) {
        acknowledgedBytes = bytes;
    }

    /**
     * Returns the bytes that the peer may not have read yet. An implausible acknowledgement is
     * ignored.
     *
     * @param sentBytes the total sent on the outbound connection
     */
    long unacknowledgedBytes(long sentBytes) {
        long acknowledged = acknowledgedBytes;
        return acknowledged < 0 || acknowledged > sentBytes ? sentBytes : sentBytes - acknowledged;
    }
}
