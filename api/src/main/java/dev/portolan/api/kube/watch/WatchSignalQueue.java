package dev.portolan.api.kube.watch;

import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.resource.WatchListener;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * A bounded queue from the store to the thread of one watch. It never blocks the store: on
 * overflow, the watch ends with 410 Expired.
 */
final class WatchSignalQueue implements WatchListener {
    /** The maximum number of batches queued for a slow client. */
    private static final int CAPACITY = 1024;

    private final BlockingQueue<WatchSignal> pending = new ArrayBlockingQueue<>(CAPACITY);

    /** The signal that ends the watch. Once set, it takes priority over queued signals. */
    private volatile @Nullable WatchSignal terminalSignal;

    @Override
    public void onEvents(List<WatchEvent> events) {
        if (terminalSignal == null && !pending.offer(new WatchSignal.Changes(events))) {
            terminate(
                    new WatchSignal.StoreClosed(
                            new StoreException(
                                    StoreException.Reason.EXPIRED,
                                    "the watch has fallen behind by "
                                            + CAPACITY
                                            + " batches of changes")));
        }
    }

    @Override
    public void onClosed(StoreException reason) {
        WatchSignal.StoreClosed closed = new WatchSignal.StoreClosed(reason);
        // Queue the signal, so that earlier events are still delivered.
        if (terminalSignal == null && !pending.offer(closed)) {
            terminate(closed);
        }
    }

    boolean isEmpty() {
        return pending.isEmpty() && terminalSignal == null;
    }

    void onClientDisconnected() {
        terminate(new WatchSignal.ClientDisconnected());
    }

    /** Returns the next signal, or empty after the timeout. */
    Optional<WatchSignal> poll(Duration timeout) throws InterruptedException {
        WatchSignal terminal = terminalSignal;
        if (terminal != null) {
            return Optional.of(terminal);
        }
        WatchSignal signal = pending.poll(Math.max(0, timeout.toNanos()), TimeUnit.NANOSECONDS);
        terminal = terminalSignal;
        return Optional.ofNullable(terminal != null ? terminal : signal);
    }

    private void terminate(WatchSignal signal) {
        terminalSignal = signal;
        // Wake a blocked consumer. If the queue is full, no consumer is blocked and the backlog can
        // be dropped.
        if (!pending.offer(signal)) {
            pending.clear();
        }
    }
}
