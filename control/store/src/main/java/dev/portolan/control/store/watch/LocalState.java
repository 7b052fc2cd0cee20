package dev.portolan.control.store.watch;

import dev.portolan.control.store.state.FederationState;
import dev.portolan.control.store.state.StateTransition;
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
 * The holder of this node's current {@link FederationState} and the watches on it. Writers replace
 * the state under a lock; readers get the latest immutable state without locking. Thread-safe.
 */
public final class LocalState implements AutoCloseable {
    /**
     * The number of undelivered events above which a watch is closed. A watch is also closed when
     * its oldest undelivered event leaves the history, so that slow watchers do not retain
     * compacted objects.
     */
    public static final int DEFAULT_MAX_BACKLOG = 65_536;

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition revisionAdvanced = lock.newCondition();
    private final int maxBacklog;
    // guarded by lock
    private final WatchRegistry watches = new WatchRegistry();
    private boolean closed;
    // written under lock
    private volatile FederationState state;

    public LocalState(FederationState state) {
        this(state, DEFAULT_MAX_BACKLOG);
    }

    /**
     * @param maxBacklog the number of undelivered events above which a watch is closed
     */
    public LocalState(FederationState state, int maxBacklog) {
        this.state = state;
        this.maxBacklog = maxBacklog;
    }

    public FederationState state() {
        return state;
    }

    /** Applies one transition to the current state and publishes its events. */
    public StateTransition advance(Function<FederationState, StateTransition> step) {
        lock.lock();
        try {
            StateTransition transition = step.apply(state);
            state = transition.next();
            if (!transition.events().isEmpty()) {
                publish(transition.events());
            }
            return transition;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Installs a state from a snapshot. Watches continue if its history contains all changes since
     * the old state, and otherwise end with {@code EXPIRED}.
     */
    public void replace(FederationState restored) {
        lock.lock();
        try {
            Revision before = state.revision();
            state = restored;
            Optional<List<WatchEvent>> missedEvents =
                    before.isAfter(restored.revision())
                            ? Optional.empty()
                            : restored.changesAfter(before);
            if (missedEvents.isEmpty()) {
                watches.terminateAll(expired(before));
            } else if (!missedEvents.get().isEmpty()) {
                publish(missedEvents.get());
            }
            revisionAdvanced.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Waits until the local state reaches {@code revision}.
     *
     * @return false on timeout, interrupt or close
     */
    public boolean awaitRevision(Revision revision, Duration timeout) {
        if (!revision.isAfter(state.revision())) {
            return true;
        }
        long remainingNanos = timeout.toNanos();
        lock.lock();
        try {
            while (revision.isAfter(state.revision())) {
                if (closed || remainingNanos <= 0) {
                    return false;
                }
                remainingNanos = revisionAdvanced.awaitNanos(remainingNanos);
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
     * Implements {@link dev.portolan.model.resource.ResourceStore#listAt} on the current state,
     * without waiting for the revision.
     */
    public ResourceList listAt(ResourceType type, Namespace namespace, Revision revision) {
        FederationState current = state;
        List<StoredObject> items =
                current.listAt(type, namespace, revision)
                        .orElseThrow(() -> expired(revision, current));
        return new ResourceList(revision, items);
    }

    /** Implements {@link dev.portolan.model.resource.ResourceStore#watch}. */
    public Subscription watch(
            List<ResourceType> types, Namespace namespace, Revision from, WatchListener listener) {
        lock.lock();
        try {
            if (closed) {
                throw new StoreException(Reason.CLOSED, "the store is closed");
            }
            FederationState current = state;
            List<WatchEvent> initialEvents =
                    current.changesAfter(from).orElseThrow(() -> expired(from, current));
            StoreWatch watch =
                    new StoreWatch(
                            Set.copyOf(types),
                            namespace,
                            from,
                            listener,
                            maxBacklog,
                            this::unregister,
                            this::publishedRevision);
            watch.start(initialEvents);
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

    /** Ends all watches and rejects new ones. Reads still work. */
    @Override
    public void close() {
        lock.lock();
        try {
            closed = true;
            watches.terminateAll(new StoreException(Reason.CLOSED, "the store is closed"));
            revisionAdvanced.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /** Takes the lock, because the state advances before its events are published. */
    private Revision publishedRevision() {
        lock.lock();
        try {
            return state.revision();
        } finally {
            lock.unlock();
        }
    }

    private void publish(List<WatchEvent> events) {
        watches.publish(events, state.compactedRevision());
        revisionAdvanced.signalAll();
    }

    private void unregister(StoreWatch watch) {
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
                        "revision "
                                + revision
                                + " has not been applied yet: this node is at "
                                + state.revision())
                : new StoreException(
                        Reason.EXPIRED,
                        "revision "
                                + revision
                                + " is too old: the history begins at "
                                + state.compactedRevision());
    }

    private static StoreException expired(Revision revision) {
        return new StoreException(
                Reason.EXPIRED,
                "the history after revision " + revision + " is no longer available on this node");
    }
}
