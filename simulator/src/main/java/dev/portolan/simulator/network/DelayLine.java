package dev.portolan.simulator.network;

import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * A FIFO queue that delays one direction of a proxied connection: each chunk is delivered no
 * earlier than its due time. The writer blocks at {@link #WINDOW_BYTES}, as it would on a full TCP
 * window. For one writer and one reader.
 */
final class DelayLine {
    /** The limit on bytes in flight, which allows 35 MB/s at a round-trip time of 240 ms. */
    static final int WINDOW_BYTES = 4 << 20;

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final ArrayDeque<Chunk> chunks = new ArrayDeque<>();
    private int bufferedBytes;
    private boolean closed;

    /**
     * Queues a chunk for delivery at {@code dueNanos}, on the {@link System#nanoTime()} clock. An
     * empty array marks the end of the stream.
     */
    void put(byte[] data, long dueNanos) throws InterruptedException {
        lock.lockInterruptibly();
        try {
            while (bufferedBytes > 0 && bufferedBytes + data.length > WINDOW_BYTES && !closed) {
                changed.await();
            }
            chunks.add(new Chunk(data, dueNanos));
            bufferedBytes += data.length;
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Blocks until the next chunk is due. Returns an empty array at the end of the stream or after
     * {@link #close}.
     */
    byte[] take() throws InterruptedException {
        lock.lockInterruptibly();
        try {
            while (!closed) {
                Chunk first = chunks.peek();
                long waitNanos =
                        first == null ? Long.MAX_VALUE : first.dueNanos - System.nanoTime();
                if (first != null && waitNanos <= 0) {
                    chunks.remove();
                    bufferedBytes -= first.data.length;
                    changed.signalAll();
                    return first.data;
                }
                changed.await(waitNanos, TimeUnit.NANOSECONDS);
            }
            return new byte[0];
        } finally {
            lock.unlock();
        }
    }

    /** Discards the queued chunks and wakes blocked threads. */
    void close() {
        lock.lock();
        try {
            closed = true;
            chunks.clear();
            bufferedBytes = 0;
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    private static final class Chunk {
        final byte[] data;
        final long dueNanos;

        Chunk(byte[] data, long dueNanos) {
            this.data = data;
            this.dueNanos = dueNanos;
        }
    }
}
