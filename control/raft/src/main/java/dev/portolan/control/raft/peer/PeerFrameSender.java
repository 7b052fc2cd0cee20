package dev.portolan.control.raft.peer;

import org.jspecify.annotations.Nullable;

import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The sending half of a connection. Frames wait in a bounded queue, and a writer thread sends them
 * in batches with one flush each. The frames of each sending thread stay in order.
 *
 * <p>To save a thread handoff, the caller writes a small frame inline if nothing is queued and the
 * peer has read nearly everything. The frame then fits in the socket buffer, so the write does not
 * block.
 */
final class PeerFrameSender {
    static final int QUEUE_CAPACITY = 4_096;

    /**
     * The limit on queued request payloads. A request stays queued after its caller has timed out,
     * so a stalled peer could otherwise pin gigabytes.
     */
    static final int MAX_QUEUED_REQUEST_BYTES = 64 * 1024 * 1024;

    private static final int MAX_BATCH_FRAMES = 256;
    private static final int BUFFER_BYTES = 64 * 1024;

    private static final int MAX_INLINE_PAYLOAD_BYTES = 1_024;

    /**
     * The limit for inline writes, as counted by {@link PeerFlowControl}. This much fits in the
     * smallest socket buffers.
     */
    private static final int MAX_UNACKNOWLEDGED_BYTES = 16 * 1_024;

    private final @Nullable PeerFlowControl flow;
    private final BlockingQueue<PeerFrame> queue = new ArrayBlockingQueue<>(QUEUE_CAPACITY);

    /** Counts the frames that are queued, or dequeued but not yet written. */
    private final AtomicInteger pendingFrames = new AtomicInteger();

    private final Semaphore requestBytes = new Semaphore(MAX_QUEUED_REQUEST_BYTES);
    private final ReentrantLock writeLock = new ReentrantLock();
    // guarded by writeLock; null until the connection is open
    private @Nullable DataOutputStream out;
    private long sentBytes;

    /**
     * Creates a sender.
     *
     * @param flow the connection's byte counters, or null to queue every frame
     */
    PeerFrameSender(@Nullable PeerFlowControl flow) {
        this.flow = flow;
    }

    /**
     * Sends a frame without blocking.
     *
     * @return false if the queue is full
     * @throws IOException if the connection is broken
     */
    boolean send(PeerFrame frame) throws IOException {
        if (flow != null
                && frame.payload().length <= MAX_INLINE_PAYLOAD_BYTES
                && pendingFrames.get() == 0
                && writeLock.tryLock()) {
            try {
                if (out != null
                        && pendingFrames.get() == 0
                        && flow.unacknowledgedBytes(sentBytes) < MAX_UNACKNOWLEDGED_BYTES) {
                    writeAndFlush(List.of(frame), out);
                    return true;
                }
            } finally {
                writeLock.unlock();
            }
        }
        return enqueue(frame);
    }

    /** Queues a frame for the writer thread. Returns false if the queue is full. */
    boolean enqueue(PeerFrame frame) {
        if (frame.type() == FrameType.REQUEST && !requestBytes.tryAcquire(frame.payload().length)) {
            return false;
        }
        pendingFrames.incrementAndGet();
        if (queue.offer(frame)) {
            return true;
        }
        pendingFrames.decrementAndGet();
        releaseBytes(frame);
        return false;
    }

    /** Runs the writer thread's loop. Returns after sending a protocol error. */
    void runWriter(OutputStream stream) throws IOException, InterruptedException {
        DataOutputStream output =
                new DataOutputStream(new BufferedOutputStream(stream, BUFFER_BYTES));
        List<PeerFrame> batch = new ArrayList<>();
        while (true) {
            writeLock.lock();
            try {
                writeAndFlush(batch, output);
                out = output;
            } finally {
                writeLock.unlock();
            }
            if (batch.stream().anyMatch(frame -> frame.type() == FrameType.PROTOCOL_ERROR)) {
                return; // pendingFrames stays above zero, which prevents inline writes
            }
            pendingFrames.addAndGet(-batch.size());
            batch.forEach(this::releaseBytes);
            batch.clear();
            batch.add(queue.take());
            queue.drainTo(batch, MAX_BATCH_FRAMES - 1);
        }
    }

    private void releaseBytes(PeerFrame frame) {
        if (frame.type() == FrameType.REQUEST) {
            requestBytes.release(frame.payload().length);
        }
    }

    private void writeAndFlush(List<PeerFrame> frames, DataOutputStream output) throws IOException {
        for (PeerFrame frame : frames) {
            frame.write(output);
            sentBytes += PeerFlowControl.weight(frame.header());
        }
        output.flush();
    }
}
