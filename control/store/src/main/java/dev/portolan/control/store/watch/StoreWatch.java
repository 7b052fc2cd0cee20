package dev.portolan.control.store.watch;

import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore.Subscription;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoreException.Reason;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.resource.WatchListener;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * One watch on the store: its filter, its bounded backlog of events, and the virtual thread that
 * calls its listener.
 */
final class StoreWatch implements Subscription {
    private static final Logger LOG = LoggerFactory.getLogger(StoreWatch.class);
    private static final int MAX_BATCH_SIZE = 1_024;

    private final Set<ResourceType> types;
    private final Namespace namespace;
    private final Revision startRevision;
    private final WatchListener listener;
    private final int maxBacklog;
    private final Consumer<StoreWatch> onClosed;
    private final Supplier<Revision> published;

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition workAvailable = lock.newCondition();
    // guarded by lock
    private List<WatchEvent> backlog = new ArrayList<>();
    private @Nullable StoreException closeReason;
    private boolean cancelled;

    StoreWatch(
            Set<ResourceType> types,
            Namespace namespace,
            Revision startRevision,
            WatchListener listener,
            int maxBacklog,
            Consumer<StoreWatch> onClosed,
            Supplier<Revision> published) {
        this.types = types;
        this.namespace = namespace;
        this.startRevision = startRevision;
        this.listener = listener;
        this.maxBacklog = maxBacklog;
        this.onClosed = onClosed;
        this.published = published;
    }

    /**
     * Starts delivery with the events replayed from the history, which may exceed the backlog
     * limit.
     */
    void start(List<WatchEvent> initialEvents) {
        initialEvents.stream().filter(this::matches).forEach(backlog::add);
        Thread.ofVirtual().name("watch-from-" + startRevision).start(this::run);
    }

    /** Returns the watched types; an empty set means all types. */
    Set<ResourceType> types() {
        return types;
    }

    /**
     * Queues an event if it matches the filter.
     *
     * @param compactedRevision the revision up to which the history is compacted
     * @return false if the watch is closed or has just been terminated for falling behind
     */
    boolean offer(WatchEvent event, Revision compactedRevision) {
        if (!matches(event)) {
            return true;
        }
        lock.lock();
        try {
            if (cancelled || closeReason != null) {
                return false;
            }
            backlog.add(event);
            if (backlog.size() > maxBacklog) {
                terminateLocked(fellBehind("by more than " + maxBacklog + " changes"));
                return false;
            }
            if (!backlog.getFirst().revision().isAfter(compactedRevision)) {
                terminateLocked(
                        fellBehind("the history, which begins at revision " + compactedRevision));
                return false;
            }
            workAvailable.signal();
            return true;
        } finally {
            lock.unlock();
        }
    }

    /** Ends the watch with an error and discards its backlog. */
    void terminate(StoreException reason) {
        lock.lock();
        try {
            terminateLocked(reason);
        } finally {
            lock.unlock();
        }
    }

    @Override
    public Optional<Revision> progress() {
        Revision offered = published.get();
        lock.lock();
        try {
            // An event and the end of the watch both signal the thread, which then waits no longer.
            return lock.hasWaiters(workAvailable) ? Optional.of(offered) : Optional.empty();
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void close() {
        lock.lock();
        try {
            cancelled = true;
            backlog = new ArrayList<>();
            workAvailable.signal();
        } finally {
            lock.unlock();
        }
        onClosed.accept(this);
    }

    private void terminateLocked(StoreException reason) {
        if (closeReason == null) {
            closeReason = reason;
            backlog = new ArrayList<>();
            workAvailable.signal();
        }
    }

    private static StoreException fellBehind(String detail) {
        return new StoreException(
                Reason.EXPIRED,
                "the watcher has fallen behind " + detail + ": list, and watch again");
    }

    private boolean matches(WatchEvent event) {
        ResourceKey key = event.object().key();
        return event.revision().isAfter(startRevision)
                && (types.isEmpty() || types.contains(key.type()))
                && (namespace.isNone() || namespace.equals(key.namespace()));
    }

    private void run() {
        try {
            List<WatchEvent> batch = takeBatch();
            while (!batch.isEmpty()) {
                deliver(batch);
                batch = takeBatch();
            }
            StoreException reason = reasonToReport();
            if (reason != null) {
                listener.onClosed(reason);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            LOG.error("watch=closed from={} cause=\"its listener failed\"", startRevision, e);
            close();
        }
    }

    /** Ends the watch if the listener throws, so that its owner lists again. */
    private void deliver(List<WatchEvent> batch) {
        try {
            listener.onEvents(batch);
        } catch (RuntimeException | StackOverflowError e) {
            LOG.error("watch=ended from={} cause=\"its listener failed\"", startRevision, e);
            terminate(
                    new StoreException(
                            Reason.EXPIRED, "the watcher failed: list, and watch again", e));
            onClosed.accept(this);
        }
    }

    /** Waits for the next batch of events. Returns an empty list when the watch has ended. */
    private List<WatchEvent> takeBatch() throws InterruptedException {
        lock.lock();
        try {
            while (backlog.isEmpty() && !cancelled && closeReason == null) {
                workAvailable.await();
            }
            int count = Math.min(backlog.size(), MAX_BATCH_SIZE);
            List<WatchEvent> batch = List.copyOf(backlog.subList(0, count));
            backlog = new ArrayList<>(backlog.subList(count, backlog.size()));
            return batch;
        } finally {
            lock.unlock();
        }
    }

    private @Nullable StoreException reasonToReport() {
        lock.lock();
        try {
            return cancelled ? null : closeReason;
        } finally {
            lock.unlock();
        }
    }
}
