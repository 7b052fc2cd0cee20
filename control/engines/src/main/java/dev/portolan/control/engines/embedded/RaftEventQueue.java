package dev.portolan.control.engines.embedded;

import dev.portolan.control.raft.LogEntry;
import dev.portolan.control.raft.RaftMessage;

import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** The input queue of the {@link RaftLoop}, bounded in events and in payload bytes. Thread-safe. */
final class RaftEventQueue {
    private static final int MAX_EVENTS = 16_384;
    private static final int MAX_BYTES = 64 * 1024 * 1024;

    private final BlockingQueue<RaftLoopEvent> events = new LinkedBlockingQueue<>(MAX_EVENTS);
    private final Semaphore freeBytes = new Semaphore(MAX_BYTES);

    /** Returns false if the event does not fit. Votes and acknowledgements need no bytes. */
    boolean offer(RaftLoopEvent event) {
        int bytes = payloadBytes(event);
        if (!freeBytes.tryAcquire(bytes)) {
            return false;
        }
        boolean added = events.offer(event);
        if (!added) {
            freeBytes.release(bytes);
        }
        return added;
    }

    /** Waits for room for an event without payload. Returns false on timeout. */
    boolean offer(RaftLoopEvent event, long timeoutMillis) throws InterruptedException {
        if (payloadBytes(event) > 0) {
            throw new IllegalArgumentException(event + " has a payload");
        }
        return events.offer(event, timeoutMillis, TimeUnit.MILLISECONDS);
    }

    /** Waits for an event, and moves up to {@code limit} events into an empty batch. */
    void drainTo(List<RaftLoopEvent> batch, int limit, long timeoutNanos)
            throws InterruptedException {
        RaftLoopEvent first = events.poll(timeoutNanos, TimeUnit.NANOSECONDS);
        if (first != null) {
            batch.add(first);
            events.drainTo(batch, limit - 1);
            batch.forEach(event -> freeBytes.release(payloadBytes(event)));
        }
    }

    int size() {
        return events.size();
    }

    private static int payloadBytes(RaftLoopEvent event) {
        if (event instanceof RaftLoopEvent.MessageReceived(_, RaftMessage.AppendEntries append)) {
            return (int) append.entries().stream().mapToLong(LogEntry::sizeBytes).sum();
        }
        if (event
                instanceof RaftLoopEvent.MessageReceived(_, RaftMessage.InstallSnapshot install)) {
            return install.snapshot().data().length;
        }
        return event instanceof RaftLoopEvent.Propose proposal ? proposal.command().length : 0;
    }
}
