package dev.portolan.controller;

import dev.portolan.model.control.EventSink;
import dev.portolan.model.control.Term;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;

import io.micrometer.core.instrument.MeterRegistry;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Runs controllers on the caller's thread, in virtual time, with the queue and the error handling
 * of the live driver. It finds changes by comparing lists of the store, so a run is deterministic.
 * A new instance is a new leader.
 */
public final class VirtualTimeDriver {
    private static final int MAX_RECONCILIATIONS_AT_ONE_TIME = 100_000;

    private final ResourceStore store;
    private final List<Session<?>> sessions = new ArrayList<>();
    private final Optional<Replay> replay;
    private long nowNanos;
    private @Nullable MeterRegistry auditMetrics;

    /**
     * The settings of a long simulation.
     *
     * @param changesAfter returns the store's history, which is cheaper than lists and skips no
     *     version
     * @param order the order of keys that are queued together. Without it they follow hash sets,
     *     which differ from JVM to JVM.
     */
    public record Replay(
            Function<Revision, List<WatchEvent>> changesAfter, Comparator<Object> order) {}

    public VirtualTimeDriver(
            ResourceStore store,
            Term term,
            EventSink events,
            List<? extends Controller<?>> controllers) {
        this(store, term, events, new ControllerFailures(), controllers, Optional.empty());
    }

    public VirtualTimeDriver(
            ControllerRuntime.Ports ports,
            List<? extends Controller<?>> controllers,
            Replay replay) {
        this(
                ports.store(),
                ports.leadership().leaderTerm().orElseThrow(),
                ports.events(),
                ports.failures(),
                controllers,
                Optional.of(replay));
    }

    private VirtualTimeDriver(
            ResourceStore store,
            Term term,
            EventSink events,
            ControllerFailures failures,
            List<? extends Controller<?>> controllers,
            Optional<Replay> replay) {
        this.store = store;
        this.replay = replay;
        controllers.forEach(
                controller -> sessions.add(new Session<>(controller, term, events, failures)));
    }

    /**
     * Turns the {@link ControllerAudit} on. It is off by default, because its repairs hide bugs.
     */
    public void audit(MeterRegistry metrics) {
        auditMetrics = metrics;
    }

    /** Ends the term, and the reconcilers' subscriptions. */
    public void stop() {
        for (Session<?> session : sessions) {
            session.subscriptions.forEach(ResourceStore.Subscription::close);
            session.reconciler.close();
        }
        sessions.clear();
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
                    sessions.stream().mapToLong(Session::nextWakeNanos).reduce(endNanos, Math::min);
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
        private final List<ResourceStore.Subscription> subscriptions;
        private final List<K> unordered = new ArrayList<>();
        private Map<ResourceKey, StoredObject> seen = Map.of();
        private @Nullable Revision seenRevision;

        Session(
                Controller<K> controller,
                Term term,
                EventSink events,
                ControllerFailures failures) {
            reconciler =
                    new GuardedReconciler<>(
                            controller,
                            term,
                            store,
                            events,
                            failures,
                            () -> {},
                            key ->
                                    ControllerAudit.reporter(controller.name(), auditMetrics)
                                            .accept(key));
            queue = new ReconcileQueue<>(controller);
            subscriptions = reconciler.subscribe(this::enqueue);
        }

        long nextWakeNanos() {
            return auditMetrics == null
                    ? queue.nextWakeNanos()
                    : Math.min(queue.nextWakeNanos(), reconciler.audit.pass.dueNanos());
        }

        boolean step() {
            observeChanges();
            if (!unordered.isEmpty()) {
                unordered.stream()
                        .distinct()
                        .sorted(replay.orElseThrow().order())
                        .forEach(key -> queue.add(key, nowNanos));
                unordered.clear();
            }
            if (auditMetrics != null) {
                reconciler
                        .audit
                        .pass
                        .poll(nowNanos)
                        .forEach(key -> reconciler.audit.check(key, queue, nowNanos));
            }
            Optional<K> next = queue.poll(nowNanos);
            next.ifPresent(key -> queue.finish(key, reconciler.reconcile(key), nowNanos));
            return next.isPresent();
        }

        private void observeChanges() {
            Revision revision = store.revision();
            if (replay.isEmpty() || seenRevision == null) {
                compareLists(revision);
            } else if (!revision.equals(seenRevision)) {
                for (WatchEvent event : replay.get().changesAfter().apply(seenRevision)) {
                    if (reconciler.watches(event.object().key().type())) {
                        observe(event);
                    }
                }
            }
            seenRevision = revision;
        }

        private void compareLists(Revision revision) {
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
            reconciler.observe(event, this::enqueue);
        }

        private void enqueue(K key) {
            reconciler.audit.onWoken(key);
            if (replay.isPresent()) {
                unordered.add(key);
            } else {
                queue.add(key, nowNanos);
            }
        }
    }
}
