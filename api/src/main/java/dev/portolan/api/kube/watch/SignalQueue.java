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
 * A bounded queue from the store to the thread of one watch. It never blocks the store: on overflow, the watch ends with 410 Expired.
 */
final class SignalQueue implements WatchListener {
    /**
 * The maximum number of batches queued for a slow client.
 */
    private static final int CAPACITY = 1024;

    private final BlockingQueue<Signal> waiting = new ArrayBlockingQueue<>(CAPACITY);

    /**
 * The signal that ends the watch. Once set, it takes priority over queued signals.
 */
    private volatile @Nullable Signal end;

    @Override
    public void onEvents(List<WatchEvent> events) {
        if (end == null && !waiting.offer(new Signal.Changes(events))) {
            end(
                    new Signal.StoreClosed(
                            new StoreException(
                                    StoreException.Reason.EXPIRED,
                                    "the watch has fallen behind by "
                                            + CAPACITY
                                            + " batches of changes")));
        }
    }

    @Override
    public void onClosed(StoreException reason) {
        Signal.StoreClosed closed = new Signal.StoreClosed(reason);
        // Queue the signal, so that earlier events are still delivered.
        if (end == null && !waiting.offer(closed)) {
            end(closed);
        }
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    void clientGone() {
        end(new Signal.ClientGone());
    }

    /**
 * Returns the next signal, or empty after the timeout.
 */
    Optional<Signal> next(Duration atMost) throws InterruptedException {
        Signal over = end;
        if (over != null) {
            return Optional.of(over);
        }
        Signal signal = waiting.poll(Math.max(0, atMost.toNanos()), TimeUnit.NANOSECONDS);
        over = end;
        return Optional.ofNullable(over != null ? over : signal);
    }

    private void end(Signal signal) {
        end = signal;
        // Wake a blocked consumer. If the queue is full, no consumer is blocked and the backlog can
        // be dropped.
        if (!waiting.offer(signal)) {
            waiting.clear();
        }
    }
}
