package dev.portolan.control.watch;

import dev.portolan.control.state.Applied;
import dev.portolan.control.state.FederationState;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceList;
import dev.portolan.model.resource.ResourceStore.Subscription;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoreException.Reason;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.resource.WatchListener;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;

/**
 * The holder of this node's current {@link FederationState} and the watches on it. Writers replace the state under a lock; readers get the latest immutable state without locking. Thread-safe.
 */
public final class LocalCopy implements AutoCloseable {
    /**
 * The number of undelivered events above which a watch is closed. A watch is also closed when its oldest undelivered event leaves the history, so that slow watchers do not retain compacted objects.
 */
    public static final int WATCH_BACKLOG = 65_536;

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition moved = lock.newCondition();
    private final int backlog;
    // guarded by lock
    private final Watches watches = new Watches();
    private boolean closed;
    // written under lock
    private volatile FederationState state;

    public LocalCopy(FederationState state) {
        this(state, WATCH_BACKLOG);
    }

    /**
 * @param backlog the number of undelivered events above which a watch is closed
 */
    public LocalCopy(FederationState state, int backlog) {
        this.state = state;
        this.backlog = backlog;
    }

    public FederationState state() {
        return state;
    }

    /**
 * Applies one transition to the current state and publishes its events.
 */
    public Applied advance(Function<FederationState, Applied> step) {
        lock.lock();
        try {
            Applied applied = step.apply(state);
            state = applied.next();
            if (!applied.events().isEmpty()) {
                publish(applied.events());
            }
            return applied;
        } finally {
            lock.unlock();
        }
    }

    /**
 * Installs a state from a snapshot. Watches continue if its history contains all changes since the old state, and otherwise end with {@code EXPIRED}.
 */
    public void replace(FederationState restored) {
        lock.lock();
        try {
            Revision before = state.revision();
            state = restored;
            Optional<List<WatchEvent>> gap =
                    before.isAfter(restored.revision())
                            ? Optional.empty()
                            : restored.changesAfter(before);
            if (gap.isEmpty()) {
                watches.end(expired(before));
            } else if (!gap.get().isEmpty()) {
                publish(gap.get());
            }
            moved.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /**
 * Waits until the local state reaches {@code revision}.
 * @return false on timeout, interrupt or close
 */
    public boolean awaitRevision(Revision revision, Duration patience) {
        if (!revision.isAfter(state.revision())) {
            return true;
        }
        long left = patience.toNanos();
        lock.lock();
        try {
            while (revision.isAfter(state.revision())) {
                if (closed || left <= 0) {
                    return false;
                }
                left = moved.awaitNanos(left);
            }
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } finally {
            lock.unlock();
        }
    }

    /**
 * Implements {@link dev.portolan.model.resource.ResourceStore#listAt} on the current state, without waiting for the revision.
 */
    public ResourceList listAt(ResourceType type, Namespace namespace, Revision revision) {
        FederationState now = state;
        List<StoredObject> items =
                now.listAt(type, namespace, revision).orElseThrow(() -> expired(revision, now));
        return new ResourceList(revision, items);
    }

    /**
 * Implements {@link dev.portolan.model.resource.ResourceStore#watch}.
 */
    public Subscription watch(
            List<ResourceType> types, Namespace namespace, Revision from, WatchListener listener) {
        lock.lock();
        try {
            if (closed) {
                throw new StoreException(Reason.CLOSED, "the store is closed");
            }
            FederationState now = state;
            List<WatchEvent> missed = now.changesAfter(from).orElseThrow(() -> expired(from, now));
            Watch watch =
                    new Watch(Set.copyOf(types), namespace, from, listener, backlog, this::forget);
            watch.start(missed);
            watches.add(watch);
            return watch;
        } finally {
            lock.unlock();
        }
    }

    public boolean isClosed() {
        lock.lock();
        try {
            return closed;
        } finally {
            lock.unlock();
        }
    }

    /**
 * Ends all watches and rejects new ones. Reads still work.
 */
    @Override
    public void close() {
        lock.lock();
        try {
            closed = true;
            watches.end(new StoreException(Reason.CLOSED, "the store is closed"));
            moved.signalAll();
        } finally {
            lock.unlock();
        }
    }

    private void publish(List<WatchEvent> events) {
        watches.publish(events, state.floor());
        moved.signalAll();
    }

    private void forget(Watch watch) {
        lock.lock();
        try {
            watches.remove(watch);
        } finally {
            lock.unlock();
        }
    }

    private static StoreException expired(Revision revision, FederationState state) {
        return revision.isAfter(state.revision())
                ? new StoreException(
                        Reason.UNAVAILABLE,
                        "revision " + revision + " has not been applied yet: this node is at " + state.revision())
                : new StoreException(
                        Reason.EXPIRED,
                        "revision "
                                + revision
                                + " is too old: the history begins at "
                                + state.floor());
    }

    private static StoreException expired(Revision revision) {
        return new StoreException(
                Reason.EXPIRED,
                "the history after revision " + revision + " is no longer available on this node");
    }
}
