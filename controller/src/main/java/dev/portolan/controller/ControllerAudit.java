package dev.portolan.controller;

import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore.Subscription;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.WatchEvent;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * A slow pass over the keys of other controllers, which finds the changes that woke no key. A key
 * counts as missed if it still differs before the next pass, and its controller has neither run it
 * since nor plans to. It is then woken. Thread-safe.
 */
public final class ControllerAudit {
    private static final Logger LOG = LoggerFactory.getLogger(ControllerAudit.class);

    static final int KEYS_PER_STEP = 100;
    static final Duration STEP_INTERVAL = Duration.ofSeconds(10);

    /** The pause before each pass. It outlasts a failing write and its longest backoff. */
    static final Duration PASS_INTERVAL = Duration.ofMinutes(5);

    private final MeterRegistry metrics;
    private final Map<String, Watched<?>> watched = new ConcurrentHashMap<>();
    private final Listeners<String> started = new Listeners<>();

    public ControllerAudit(MeterRegistry metrics) {
        this.metrics = metrics;
    }

    /** Returns the reconciler that a controller must run in order to be audited. */
    public <K> Reconciler<K> watch(String controller, AuditedReconciler<K> reconciler) {
        return new Watched<>(controller, reconciler);
    }

    /** Returns the controller that runs the audit. Its keys are the names of the others. */
    public Controller<String> controller() {
        return Controller.of(
                "audit",
                Controller.Concurrency.PER_NAMESPACE,
                _ -> ResourceKey.of(ResourceType.NAMESPACES, Namespace.SYSTEM.name()),
                _ -> new Steps());
    }

    private final class Steps implements Reconciler<String> {
        @Override
        public List<Subscription> subscribe(Consumer<String> enqueue) {
            Subscription subscription = started.add(enqueue);
            watched.keySet().forEach(enqueue);
            return List.of(subscription);
        }

        @Override
        public ReconcileResult reconcile(String controller) {
            Watched<?> found = watched.get(controller);
            return found == null ? ReconcileResult.DONE : ReconcileResult.after(found.step());
        }
    }

    private enum KeyState {
        QUEUED,
        /** The key runs, or has left a timer or a retry. */
        STARTED,
        SUSPECT
    }

    private final class Watched<K> implements Reconciler<K> {
        private final String name;
        private final AuditedReconciler<K> reconciler;
        private final Counter missed;

        /** Has no entry for a key at rest. */
        private final Map<K, KeyState> states = new ConcurrentHashMap<>();

        private volatile Consumer<K> wake = _ -> {};

        // Owned by step, whose calls never overlap.
        private final Deque<K> suspects = new ArrayDeque<>();
        private @Nullable Iterator<K> pass = Collections.emptyIterator();

        Watched(String name, AuditedReconciler<K> reconciler) {
            this.name = name;
            this.reconciler = reconciler;
            missed =
                    Counter.builder("portolan.controller.missed")
                            .description(
                                    "Differences that the audit found, and that no change had"
                                            + " queued.")
                            .tag("controller", name)
                            .register(metrics);
        }

        @Override
        public List<ResourceType> types() {
            return reconciler.types();
        }

        @Override
        public boolean watchesAllTypes() {
            return reconciler.watchesAllTypes();
        }

        @Override
        public void observe(WatchEvent event, Consumer<K> enqueue) {
            reconciler.observe(event, recording(enqueue));
        }

        @Override
        public List<Subscription> subscribe(Consumer<K> enqueue) {
            wake = recording(enqueue);
            List<Subscription> subscriptions = new ArrayList<>(reconciler.subscribe(wake));
            subscriptions.add(() -> watched.remove(name, this));
            watched.put(name, this);
            started.publish(name);
            return subscriptions;
        }

        private Consumer<K> recording(Consumer<K> enqueue) {
            return key -> {
                states.put(key, KeyState.QUEUED);
                enqueue.accept(key);
            };
        }

        @Override
        public ReconcileResult reconcile(K key) throws InterruptedException {
            states.put(key, KeyState.STARTED);
            ReconcileResult result = reconciler.reconcile(key);
            if (result.delay().isEmpty() && !result.retry()) {
                states.remove(key, KeyState.STARTED);
            }
            return result;
        }

        /** Checks the next suspects or keys, and returns the time until the next step. */
        Duration step() {
            if (pass == null && !suspects.isEmpty()) {
                for (int count = 0; count < KEYS_PER_STEP && !suspects.isEmpty(); count++) {
                    confirm(suspects.remove());
                }
                return STEP_INTERVAL;
            }
            Iterator<K> keys = pass == null ? reconciler.allKeys() : pass;
            pass = keys.hasNext() ? keys : null;
            for (int count = 0; count < KEYS_PER_STEP && keys.hasNext(); count++) {
                K key = keys.next();
                if (!states.containsKey(key)
                        && reconciler.differs(key)
                        && states.putIfAbsent(key, KeyState.SUSPECT) == null) {
                    suspects.add(key);
                }
            }
            return pass == null ? PASS_INTERVAL : STEP_INTERVAL;
        }

        private void confirm(K key) {
            if (states.remove(key, KeyState.SUSPECT)
                    && reconciler.differs(key)
                    && !states.containsKey(key)) {
                missed.increment();
                LOG.warn("event=change-missed controller={} key=\"{}\"", name, key);
                wake.accept(key);
            }
        }
    }
}
