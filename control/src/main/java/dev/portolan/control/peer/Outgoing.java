package dev.portolan.control.peer;

import org.jspecify.annotations.Nullable;

import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The sending half of a connection. Frames wait in a bounded queue, and a writer thread sends them in batches with one flush each. The frames of each sending thread stay in order.
 * 
 * <p>To save a thread handoff, the caller writes a small frame inline if nothing is queued and the peer has read nearly everything. The frame then fits in the socket buffer, so the write does not block.
 */
final class Outgoing {
    static final int QUEUE = 4_096;

    private static final int BATCH = 256;
    private static final int BUFFER = 64 * 1024;

    private static final int SHORT = 1_024;

    /**
 * The limit for inline writes, as counted by {@link Flow}. This much fits in the smallest socket buffers.
 */
    private static final int UNREAD = 16 * 1_024;

    private final @Nullable Flow flow;
    private final BlockingQueue<Frame> queue = new ArrayBlockingQueue<>(QUEUE);

    /**
 * Counts the frames that are queued, or dequeued but not yet written.
 */
    private final AtomicInteger waiting = new AtomicInteger();

    private final ReentrantLock writing = new ReentrantLock();
    // guarded by writeLock; null until the connection is open
    private @Nullable DataOutputStream out;
    private long sent;

    /**
 * Creates a sender.
 * @param flow the connection's byte counters, or null to queue every frame
 */
    Outgoing(@Nullable Flow flow) {
        this.flow = flow;
    }

    /**
 * Sends a frame without blocking.
 * @return false if the queue is full
 * @throws IOException if the connection is broken
 */
    boolean send(Frame frame) throws IOException {
        if (flow != null
                && frame.payload().length <= SHORT
                && waiting.get() == 0
                && writing.tryLock()) {
            try {
                if (out != null && waiting.get() == 0 && flow.unread(sent) < UNREAD) {
                    write(List.of(frame), out);
                    return true;
                }
            } finally {
                writing.unlock();
            }
        }
        return enqueue(frame);
    }

    /**
 * Queues a frame for the writer thread. Returns false if the queue is full.
 */
    boolean enqueue(Frame frame) {
        waiting.incrementAndGet();
        if (queue.offer(frame)) {
            return true;
        }
        waiting.decrementAndGet();
        return false;
    }

    /**
 * Runs the writer thread's loop. Returns after sending a protocol error.
 */
    void write(OutputStream stream) throws IOException, InterruptedException {
        DataOutputStream open = new DataOutputStream(new BufferedOutputStream(stream, BUFFER));
        List<Frame> batch = new ArrayList<>();
        while (true) {
            writing.lock();
            try {
                write(batch, open);
                out = open;
            } finally {
                writing.unlock();
            }
            if (batch.stream().anyMatch(frame -> frame.type() == FrameType.REFUSAL)) {
                return; // pendingFrames stays above zero, which prevents inline writes
            }
            waiting.addAndGet(-batch.size());
            batch.clear();
            batch.add(queue.take());
            queue.drainTo(batch, BATCH - 1);
        }
    }

    private void write(List<Frame> frames, DataOutputStream open) throws IOException {
        for (Frame frame : frames) {
            frame.write(open);
            sent += Flow.weight(frame.header());
        }
        open.flush();
    }
}
