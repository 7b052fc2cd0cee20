package dev.portolan.replication.controller;

import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.cluster.MemberPort;
import dev.portolan.model.control.EventSink;
import dev.portolan.model.control.Leadership;
import dev.portolan.model.control.SkippedObjectReporter;
import dev.portolan.model.control.Term;
import dev.portolan.model.placement.PlacementPreview;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.volume.EpochStore;
import dev.portolan.model.volume.ProtectedApplication;
import dev.portolan.model.volume.RecoveryOperation;
import dev.portolan.replication.ReplicationOptions;
import dev.portolan.replication.operation.OperationDecider;
import dev.portolan.replication.recovery.ReconcileTime;
import dev.portolan.replication.view.ApplicationView;
import dev.portolan.replication.view.ApplicationViewReader;
import dev.portolan.replication.view.PlacementVerdictCache;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The controller for ProtectedApplication objects. While this node is the leader, it reconciles
 * every application periodically.
 *
 * <p>Each reconciliation has its own virtual thread, so slow members delay only their own
 * applications. {@link #close} stops the loop and waits for reconciliations in flight.
 */
public final class ReplicationController implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicationController.class);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

    private final ResourceStore store;
    private final Leadership leadership;
    private final ReplicationOptions options;
    private final InstantSource clock;
    private final ReplicationReconciler reconciler;
    private final ApplicationViewReader reader;
    private final SkippedObjectReporter failureEvents;
    private final ReplicationEffectRunner runner;
    private final OperationStatusWriter operationWriter;
    private final ProtectionFinalizer finalizer;
    private final ReleasedGroupSweeper sweeper;
    private final RetainedCopyMirror retainedCopies;
    private final DrillRunner drills;
    private final DrillSweeper drillSweeper;
    private final ExecutorService workers =
            Executors.newThreadPerTaskExecutor(
                    Thread.ofVirtual().name("replication-", 0).factory());
    private final Map<ResourceKey, TermState> states = new ConcurrentHashMap<>();
    private final Set<ResourceKey> inFlight = ConcurrentHashMap.newKeySet();
    private final long startNanos = System.nanoTime();
    private final Thread loop;

    /** Reconciler state, valid only in the leader term that produced it. */
    private record TermState(Term term, ReplicationReconciler.State state) {}

    private ReplicationController(
            ResourceStore store,
            MemberPort members,
            EpochStore epochs,
            PlacementPreview placements,
            Leadership leadership,
            EventSink events,
            ReplicationOptions options,
            InstantSource clock) {
        this.store = store;
        this.leadership = leadership;
        this.options = options;
        this.clock = clock;
        reconciler = new ReplicationReconciler(options);
        failureEvents =
                new SkippedObjectReporter(
                        events,
                        (key, cause) -> LOG.warn("event=set-aside object=\"{}\"", key, cause));
        reader =
                new ApplicationViewReader(
                        store,
                        members,
                        epochs,
                        new PlacementVerdictCache(placements, clock),
                        workers,
                        options.memberTimeout());
        runner = new ReplicationEffectRunner(store, members, epochs, events);
        operationWriter = new OperationStatusWriter(store, events);
        finalizer = new ProtectionFinalizer(store, members, epochs, events);
        sweeper = new ReleasedGroupSweeper(store, members, epochs, options.failbackDelay());
        retainedCopies = new RetainedCopyMirror(store, members);
        drillSweeper = new DrillSweeper(store, members, workers, clock);
        drills =
                new DrillRunner(
                        store,
                        members,
                        new ApplicationViewReader(
                                store,
                                members,
                                epochs,
                                new PlacementVerdictCache(placements, clock),
                                workers,
                                options.memberTimeout()),
                        drillSweeper,
                        events,
                        workers,
                        clock);
        loop = Thread.ofVirtual().name("replication-loop").unstarted(this::run);
    }

    /**
     * Starts the controller, which idles until this node is the leader.
     *
     * @param placements finds the clusters where a workload could run, and thus where a replica is
     *     useful
     */
    public static ReplicationController start(
            ResourceStore store,
            MemberPort members,
            EpochStore epochs,
            PlacementPreview placements,
            Leadership leadership,
            EventSink events,
            ReplicationOptions options,
            InstantSource clock) {
        var controller =
                new ReplicationController(
                        store, members, epochs, placements, leadership, events, options, clock);
        controller.loop.start();
        controller.startSweeps();
        return controller;
    }

    private void run() {
        try {
            while (true) {
                Optional<Term> term = leadership.leaderTerm();
                if (term.isPresent()) {
                    reconcileAll(term.get());
                } else {
                    states.clear();
                }
                Thread.sleep(options.reconcileInterval());
            }
        } catch (InterruptedException e) {
            LOG.info("event=replication-stopped");
        }
    }

    private void startSweeps() {
        Duration interval = options.statusInterval();
        workers.execute(() ->
                sweepEvery(interval.multipliedBy(4), term -> sweeper.sweep(term, clock.instant())));
        workers.execute(() ->
                sweepEvery(
                        interval,
                        term ->
                                retainedCopies.run(
                                        reader.unfinishedOperations(Namespace.NONE),
                                        term,
                                        clock.instant())));
    }

    private void sweepEvery(Duration interval, Consumer<Term> sweep) {
        try {
            while (true) {
                Thread.sleep(interval);
                try {
                    leadership.leaderTerm().ifPresent(sweep);
                } catch (StoreException e) {
                    LOG.info("event=sweep-failed reason=\"{}\"", e.getMessage());
                } catch (RuntimeException e) {
                    LOG.error("event=sweep-failed", e);
                }
            }
        } catch (InterruptedException e) {
            LOG.debug("event=sweep-stopped");
        }
    }

    private void reconcileAll(Term term) {
        try {
            states.keySet().removeIf(key -> store.get(key, ReadConsistency.LOCAL).isEmpty());
            for (StoredObject stored :
                    store.list(
                                    ResourceType.PROTECTED_APPLICATIONS,
                                    Namespace.NONE,
                                    ReadConsistency.LOCAL)
                            .items()) {
                if (inFlight.add(stored.key())) {
                    workers.execute(() -> reconcile(stored, term));
                }
            }
            List<RecoveryOperation> operations = reader.unfinishedOperations(Namespace.NONE);
            failOperationsWithoutApplication(operations);
            drills.advance(operations, term);
            drillSweeper.sweep(term);
        } catch (StoreException e) {
            LOG.info("event=application-list-failed reason=\"{}\"", e.getMessage());
        } catch (RejectedExecutionException e) {
            LOG.debug("event=closing");
        } catch (RuntimeException e) {
            // This thread starts every failover, so nothing may end it.
            LOG.error("event=replication-round-failed", e);
        }
    }

    private void failOperationsWithoutApplication(List<RecoveryOperation> operations) {
        for (RecoveryOperation operation : operations) {
            String name = operation.spec().application();
            if (store.get(operation.applicationKey(), ReadConsistency.LOCAL).isEmpty()) {
                operationWriter.write(
                        OperationDecider.failAll(
                                List.of(operation),
                                "NotFound",
                                "namespace "
                                        + operation.namespace()
                                        + " has no ProtectedApplication "
                                        + name,
                                clock.instant()));
            }
        }
    }

    private void reconcile(StoredObject stored, Term term) {
        try {
            ApplicationViewReader.Result read =
                    reader.read(ProtectedApplication.readWithinLimits(stored.content()));
            ApplicationView view = read.view();
            if (!finalizer.releaseSurplus(stored, view, read.surplus(), term)
                    || !finalizer.prepare(stored, view, term, clock.instant())) {
                return;
            }
            ReplicationReconciler.Result result =
                    reconciler.reconcile(stateOf(stored.key(), term), view, now(), term);
            states.put(stored.key(), new TermState(term, result.state()));
            if (runner.run(stored, result.effects(), term)) {
                operationWriter.write(result.operations());
            }
        } catch (StoreException | MemberException e) {
            LOG.info(
                    "event=reconcile-failed application=\"{}\" reason=\"{}\"",
                    stored.key(),
                    e.getMessage());
        } catch (InterruptedException | RejectedExecutionException e) {
            // Shutting down. The next leader resumes from the stored state.
            LOG.debug("event=reconcile-interrupted application=\"{}\"", stored.key());
        } catch (RuntimeException e) {
            failureEvents.report(stored, e);
        } finally {
            inFlight.remove(stored.key());
        }
    }

    private ReplicationReconciler.State stateOf(ResourceKey application, Term term) {
        TermState saved = states.get(application);
        return saved != null && saved.term().equals(term)
                ? saved.state()
                : ReplicationReconciler.State.INITIAL;
    }

    private ReconcileTime now() {
        return new ReconcileTime(clock.instant(), Duration.ofNanos(System.nanoTime() - startNanos));
    }

    @Override
    public void close() {
        loop.interrupt();
        workers.shutdownNow();
        try {
            if (!loop.join(STOP_TIMEOUT)
                    || !workers.awaitTermination(STOP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                LOG.warn("event=replication-stop-slow");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
