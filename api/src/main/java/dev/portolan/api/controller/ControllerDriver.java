package dev.portolan.api.controller;

import dev.portolan.model.control.Leadership;
import dev.portolan.model.control.Term;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceList;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.resource.WatchListener;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;

/**
 * Runs an {@link ObjectController} while this node leads. Each term, and each expired watch, starts
 * with a new controller and a full list, so no change is missed and a follower holds no state.
 */
final class ControllerDriver implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ControllerDriver.class);

    /** The interval at which the driver checks its leadership and queues retries. */
    private static final Duration TICK = Duration.ofMillis(250);

    private static final int WORKERS = 4;

    private final String name;
    private final Supplier<ObjectController> controllers;
    private final ResourceStore store;
    private final Leadership leadership;
    private final InstantSource clock;
    private final Thread thread;
    private volatile boolean closed;

    ControllerDriver(
            String name,
            Supplier<ObjectController> controllers,
            ResourceStore store,
            Leadership leadership,
            InstantSource clock) {
        this.name = name;
        this.controllers = controllers;
        this.store = store;
        this.leadership = leadership;
        this.clock = clock;
        this.thread = Thread.ofVirtual().name(name).unstarted(this::run);
    }

    void start() {
        thread.start();
    }

    @Override
    public void close() throws InterruptedException {
        closed = true;
        thread.interrupt();
        thread.join();
    }

    private void run() {
        try {
            while (!closed) {
                Optional<Term> term = leadership.leaderTerm();
                try {
                    if (term.isPresent()) {
                        new Session(term.get()).run();
                    }
                } catch (RuntimeException e) {
                    LOG.warn("event=controller-restarts controller={}", name, e);
                }
                Thread.sleep(TICK);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private final class Session implements WatchListener {
        private final Term term;
        private final ObjectController controller = controllers.get();
        private final NamespaceWorkQueue queue = new NamespaceWorkQueue();
        private volatile boolean ended;

        Session(Term term) {
            this.term = term;
        }

        void run() throws InterruptedException {
            Revision listed = observeExisting();
            try (var _ = store.watch(controller.types(), Namespace.NONE, listed, this);
                    ExecutorService workers =
                            Executors.newThreadPerTaskExecutor(
                                    Thread.ofVirtual().name(name + "-", 0).factory())) {
                try {
                    for (int i = 0; i < WORKERS; i++) {
                        workers.execute(this::work);
                    }
                    while (isCurrent()) {
                        Thread.sleep(TICK);
                        queue.addDueRetries(clock.instant());
                        controller.tick(queue::add);
                    }
                } finally {
                    ended = true;
                    workers.shutdownNow();
                }
            }
        }

        @Override
        public void onEvents(List<WatchEvent> events) {
            events.forEach(event -> controller.observe(event, queue::add));
        }

        @Override
        public void onClosed(StoreException reason) {
            LOG.info(
                    "event=controller-watch-closed controller={} reason={}", name, reason.reason());
            ended = true;
        }

        private boolean isCurrent() {
            return !closed && !ended && leadership.leaderTerm().equals(Optional.of(term));
        }

        private Revision observeExisting() {
            Revision revision = store.revision();
            List<ResourceType> types =
                    controller.types().isEmpty() ? store.types() : controller.types();
            // List everything first: the revision may be compacted while the objects are parsed.
            List<ResourceList> lists =
                    types.stream()
                            .map(type -> store.listAt(type, Namespace.NONE, revision))
                            .toList();
            for (ResourceList list : lists) {
                for (StoredObject object : list.items()) {
                    controller.observe(
                            new WatchEvent(
                                    WatchEvent.Type.ADDED, revision, object, Optional.empty()),
                            queue::add);
                }
            }
            return revision;
        }

        private void work() {
            try {
                for (ResourceKey key = queue.take(); isCurrent(); key = queue.take()) {
                    if (reconcile(key)) {
                        queue.succeeded(key);
                    } else {
                        queue.failed(key, clock.instant());
                    }
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } finally {
                ended = true;
            }
        }

        private boolean reconcile(ResourceKey key) {
            try {
                return controller.reconcile(key);
            } catch (RuntimeException e) {
                if (isCurrent()) {
                    LOG.warn("event=reconcile-failed controller={} object=\"{}\"", name, key, e);
                }
                return false;
            }
        }
    }
}
