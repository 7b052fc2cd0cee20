package dev.portolan.controller;

import dev.portolan.model.control.EventSink;
import dev.portolan.model.control.Term;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Runs controllers on the caller's thread, in virtual time, with the queue and the error handling
 * of the live driver. It finds changes by comparing lists of the store, so a run is deterministic.
 * A new instance is a new leader.
 */
public final class VirtualTimeDriver {
    private static final int MAX_RECONCILIATIONS_AT_ONE_TIME = 100_000;

    private final ResourceStore store;
    private final List<Session<?>> sessions = new ArrayList<>();
    private long nowNanos;

    public VirtualTimeDriver(
            ResourceStore store,
            Term term,
            EventSink events,
            List<? extends Controller<?>> controllers) {
        this.store = store;
        controllers.forEach(controller -> sessions.add(new Session<>(controller, term, events)));
    }

    /** Returns the virtual time since the start. */
    public Duration elapsed() {
        return Duration.ofNanos(nowNanos);
    }

    /** Lets time pass in which no controller runs, as in a long pause of the process. */
    public void skip(Duration duration) {
        nowNanos += duration.toNanos();
    }

    /** Runs everything that falls due within a duration. */
    public void advance(Duration duration) {
        long endNanos = nowNanos + duration.toNanos();
        runUntilIdle();
        while (nowNanos < endNanos) {
            nowNanos =
                    sessions.stream()
                            .mapToLong(session -> session.queue.nextWakeNanos())
                            .reduce(endNanos, Math::min);
            runUntilIdle();
        }
    }

    private void runUntilIdle() {
        for (int round = 0; round < MAX_RECONCILIATIONS_AT_ONE_TIME; round++) {
            boolean worked = false;
            for (Session<?> session : sessions) {
                worked |= session.step();
            }
            if (!worked) {
                return;
            }
        }
        throw new IllegalStateException("the controllers do not come to rest at " + elapsed());
    }

    private final class Session<K> {
        private final GuardedReconciler<K> reconciler;
        private final ReconcileQueue<K> queue;
        private Map<ResourceKey, StoredObject> seen = Map.of();

        Session(Controller<K> controller, Term term, EventSink events) {
            reconciler =
                    new GuardedReconciler<>(
                            controller, term, store, events, new ControllerFailures(), () -> {});
            queue = new ReconcileQueue<>(controller);
            var _ = reconciler.subscribe(key -> queue.add(key, nowNanos));
        }

        boolean step() {
            observeChanges();
            Optional<K> next = queue.poll(nowNanos);
            next.ifPresent(key -> queue.finish(key, reconciler.reconcile(key), nowNanos));
            return next.isPresent();
        }

        private void observeChanges() {
            Revision revision = store.revision();
            Map<ResourceKey, StoredObject> current = new TreeMap<>();
            reconciler.listAt(revision).forEach(object -> current.put(object.key(), object));
            seen.forEach((key, before) -> {
                if (!isSameObject(before, current.get(key))) {
                    observe(
                            new WatchEvent(
                                    WatchEvent.Type.DELETED,
                                    revision,
                                    before,
                                    Optional.of(before)));
                }
            });
            current.forEach((key, object) -> {
                StoredObject before = seen.get(key);
                if (!isSameObject(object, before)) {
                    observe(
                            new WatchEvent(
                                    WatchEvent.Type.ADDED, revision, object, Optional.empty()));
                } else if (!object.revision().equals(before.revision())) {
                    observe(
                            new WatchEvent(
                                    WatchEvent.Type.MODIFIED,
                                    revision,
                                    object,
                                    Optional.of(before)));
                }
            });
            seen = current;
        }

        private static boolean isSameObject(StoredObject object, @Nullable StoredObject other) {
            return other != null && other.created().equals(object.created());
        }

        private void observe(WatchEvent event) {
            reconciler.observe(event, key -> queue.add(key, nowNanos));
        }
    }
}
