package dev.portolan.controller;

import dev.portolan.model.control.Term;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.resource.WatchListener;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Timer;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntSupplier;

/**
 * Runs one controller while this node leads. Each term, and each expired watch, starts a session
 * with a new reconciler and a full list, so no change is missed and a follower holds no state.
 *
 * <p>One thread lists and keeps the timers, and each reconciliation has a virtual thread, started
 * by whichever thread makes it due. All delays run on the monotonic clock.
 */
final class ControllerDriver<K> {
    private static final Logger LOG = LoggerFactory.getLogger(ControllerDriver.class);
    private static final Duration MAX_OBSERVE_TIME = Duration.ofMinutes(2);
    private static final Duration RESTART_DELAY = Duration.ofMillis(250);

    private final Controller<K> controller;
    private final ControllerRuntime.Ports ports;
    private final Thread dispatcher;
    private final ThreadFactory workerThreads;
    private final Timer duration;
    private final Counter errors;
    private final Consumer<Object> onMissed;
    private final long startNanos = System.nanoTime();

    // All guarded by this, whose monitor the dispatcher waits on.
    private final ReconcileQueue<K> queue;
    private final Map<K, Thread> workers = new HashMap<>();

    private volatile boolean stopped;

    /** The start of the running call of {@link Reconciler#observe}. */
    private volatile OptionalLong observingSinceNanos = OptionalLong.empty();

    ControllerDriver(Controller<K> controller, ControllerRuntime.Ports ports) {
        this.controller = controller;
        this.ports = ports;
        onMissed = ControllerAudit.reporter(controller.name(), ports.metrics());
        queue = new ReconcileQueue<>(controller);
        workerThreads = Thread.ofVirtual().name(controller.name() + "-worker").factory();
        dispatcher =
                Thread.ofVirtual()
                        .name(controller.name())
                        .uncaughtExceptionHandler((_, error) ->
                                LOG.error(
                                        "event=controller-ended controller={}",
                                        controller.name(),
                                        error))
                        .unstarted(this::run);
        duration =
                Timer.builder("portolan.controller.reconcile")
                        .description("Duration of a reconciliation, with its writes.")
                        .tag("controller", controller.name())
                        .register(ports.metrics());
        errors =
                Counter.builder("portolan.controller.errors")
                        .description("Reconciliations and writes that failed.")
                        .tag("controller", controller.name())
                        .register(ports.metrics());
    }

    void start() {
        gauge("depth", "Keys that wait for a worker.", queue::depth);
        gauge("retrying", "Keys that wait for a retry.", queue::retrying);
        gauge("overdue", "Reconciliations that still run after their time limit.", queue::overdue);
        ports.leadership().onChange(this::wake);
        dispatcher.start();
        ports.liveness().add(this);
    }

    /** Interrupts all threads, and returns them so that the caller can wait for their end. */
    synchronized List<Thread> stop() {
        stopped = true;
        ports.liveness().remove(this);
        List<Thread> threads = new ArrayList<>(workers.values());
        threads.add(dispatcher);
        threads.forEach(Thread::interrupt);
        return threads;
    }

    Optional<String> livenessFailure() {
        if (!dispatcher.isAlive()) {
            return Optional.of("the controller " + controller.name() + " has ended; see the log");
        }
        return Optional.of("the controller " + controller.name() + " hangs in a change")
                .filter(_ ->
                        observingSinceNanos.stream()
                                .anyMatch(
                                        since -> nowNanos() - since > MAX_OBSERVE_TIME.toNanos()));
    }

    private void gauge(String name, String description, IntSupplier value) {
        Gauge.builder(
                        "portolan.controller." + name,
                        () -> {
                            synchronized (this) {
                                return value.getAsInt();
                            }
                        })
                .description(description)
                .tag("controller", controller.name())
                .register(ports.metrics());
    }

    private synchronized void wake() {
        notifyAll();
    }

    private void run() {
        try {
            while (!stopped) {
                Term term = awaitTerm();
                try {
                    new Session(term).run();
                } catch (RuntimeException | StackOverflowError e) {
                    if (!stopped) {
                        errors.increment();
                        LOG.warn("event=controller-restarts controller={}", controller.name(), e);
                    }
                }
                if (isLeaderIn(term)) {
                    Thread.sleep(RESTART_DELAY);
                }
            }
        } catch (InterruptedException e) {
            LOG.debug("event=controller-stopped controller={}", controller.name());
        }
    }

    private synchronized Term awaitTerm() throws InterruptedException {
        Optional<Term> term = ports.leadership().leaderTerm();
        while (term.isEmpty()) {
            wait();
            term = ports.leadership().leaderTerm();
        }
        return term.get();
    }

    private boolean isLeaderIn(Term term) {
        return !stopped && ports.leadership().leaderTerm().equals(Optional.of(term));
    }

    private long nowNanos() {
        return System.nanoTime() - startNanos;
    }

    private final class Session implements WatchListener {
        private final Term term;
        private final GuardedReconciler<K> reconciler;

        // Guarded by the driver.
        private boolean listed;
        private boolean ended;

        /** The time until which the dispatcher waits. */
        private long wakeNanos;

        Session(Term term) {
            this.term = term;
            reconciler =
                    new GuardedReconciler<>(
                            controller,
                            term,
                            ports.store(),
                            ports.events(),
                            ports.failures(),
                            errors::increment,
                            onMissed);
        }

        void run() throws InterruptedException {
            List<ResourceStore.Subscription> subscriptions = new ArrayList<>();
            try {
                subscriptions.addAll(reconciler.subscribe(this::enqueue));
                subscriptions.add(listAndWatch());
                dispatch();
            } finally {
                subscriptions.forEach(ResourceStore.Subscription::close);
                reconciler.close();
                synchronized (ControllerDriver.this) {
                    ended = true;
                    queue.clear();
                    workers.values().forEach(Thread::interrupt);
                }
            }
        }

        private ResourceStore.Subscription listAndWatch() {
            Revision revision = ports.store().revision();
            for (StoredObject object : reconciler.listAt(revision)) {
                observe(new WatchEvent(WatchEvent.Type.ADDED, revision, object, Optional.empty()));
            }
            return reconciler.watch(revision, this);
        }

        private void observe(WatchEvent event) {
            observingSinceNanos = OptionalLong.of(nowNanos());
            try {
                reconciler.observe(event, this::add);
            } finally {
                observingSinceNanos = OptionalLong.empty();
            }
        }

        private void dispatch() throws InterruptedException {
            while (true) {
                // The reconciler's code must not run under the driver's lock.
                List<K> audited = reconciler.audit.pass.poll(nowNanos());
                synchronized (ControllerDriver.this) {
                    listed = true;
                    if (ended || !isLeaderIn(term)) {
                        return;
                    }
                    audited.forEach(key -> reconciler.audit.check(key, queue, nowNanos()));
                    queue.pollOverdue(nowNanos()).ifPresent(this::interrupt);
                    startDue();
                    // No reconciliation that starts later can be overdue before then, so none has
                    // to wake this thread.
                    wakeNanos =
                            Math.min(
                                    Math.min(
                                            queue.nextWakeNanos(),
                                            reconciler.audit.pass.dueNanos()),
                                    nowNanos() + ReconcileQueue.TIMEOUT.toNanos());
                    TimeUnit.NANOSECONDS.timedWait(ControllerDriver.this, wakeNanos - nowNanos());
                }
            }
        }

        /** Starts the keys that may run, and wakes the dispatcher only for an earlier timer. */
        private void startDue() {
            synchronized (ControllerDriver.this) {
                if (listed && !ended && isLeaderIn(term)) {
                    for (Optional<K> next = queue.poll(nowNanos());
                            next.isPresent();
                            next = queue.poll(nowNanos())) {
                        K key = next.get();
                        workers.put(key, workerThreads.newThread(() -> work(key)));
                        Objects.requireNonNull(workers.get(key)).start();
                    }
                    if (queue.nextWakeNanos() < wakeNanos) {
                        wakeNanos = 0;
                        wake();
                    }
                }
            }
        }

        private void interrupt(K key) {
            errors.increment();
            LOG.warn(
                    "event=reconcile-overdue controller={} object=\"{}\"",
                    controller.name(),
                    controller.subject().apply(key));
            reconciler.fail(key, "it has not ended within its time limit");
            Objects.requireNonNull(workers.get(key)).interrupt();
        }

        private void work(K key) {
            ReconcileResult result = ReconcileResult.RETRY;
            long beganNanos = nowNanos();
            try {
                result = reconciler.reconcile(key);
            } finally {
                duration.record(nowNanos() - beganNanos, TimeUnit.NANOSECONDS);
                synchronized (ControllerDriver.this) {
                    workers.remove(key);
                    queue.finish(key, ended ? ReconcileResult.DONE : result, nowNanos());
                    if (ended) {
                        wake(); // The next session may wait for this key or its worker.
                    } else {
                        startDue();
                    }
                }
            }
        }

        private void enqueue(K key) {
            add(key);
            startDue();
        }

        private void add(K key) {
            synchronized (ControllerDriver.this) {
                if (!ended) {
                    reconciler.audit.onWoken(key);
                    queue.add(key, nowNanos());
                }
            }
        }

        @Override
        public void onEvents(List<WatchEvent> events) {
            events.forEach(this::observe);
            startDue();
        }

        @Override
        public void onClosed(StoreException reason) {
            LOG.info(
                    "event=controller-watch-closed controller={} reason={}",
                    controller.name(),
                    reason.reason());
            synchronized (ControllerDriver.this) {
                ended = true;
                wake();
            }
        }
    }
}
