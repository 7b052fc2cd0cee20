package dev.portolan.replication.controller;

import dev.portolan.controller.ReconcileResult;
import dev.portolan.controller.Reconciler;
import dev.portolan.model.control.Term;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.volume.ProtectedApplication;
import dev.portolan.replication.ReplicationOptions;
import dev.portolan.replication.lifecycle.StaleVolumeCheck;
import dev.portolan.replication.operation.OperationDecider;
import dev.portolan.replication.recovery.ReconcileTime;
import dev.portolan.replication.view.ApplicationView;
import dev.portolan.replication.view.ApplicationViewReader;

import java.time.Duration;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * The reconciler of ProtectedApplications. It runs each one periodically, because leases and
 * failovers depend on time and on the members' objects.
 */
final class ReplicationController implements Reconciler<ResourceKey> {
    private final ResourceStore store;
    private final InstantSource clock;
    private final Duration interval;
    private final Term term;
    private final ReplicationReconciler reconciler;
    private final ApplicationViewReader reader;
    private final ReplicationEffectRunner runner;
    private final OperationStatusWriter operationWriter;
    private final ProtectionFinalizer finalizer;
    private final Map<ResourceKey, ReplicationReconciler.State> states = new ConcurrentHashMap<>();
    private final long startNanos = System.nanoTime();

    ReplicationController(
            ReplicationControllers.Ports ports,
            ApplicationViewReader reader,
            ReplicationOptions options,
            Term term) {
        store = ports.store();
        clock = ports.clock();
        interval = options.reconcileInterval();
        this.term = term;
        this.reader = reader;
        reconciler = new ReplicationReconciler(options);
        runner =
                new ReplicationEffectRunner(store, ports.members(), ports.epochs(), ports.events());
        operationWriter = new OperationStatusWriter(store, ports.events());
        finalizer = new ProtectionFinalizer(store, ports.members(), ports.epochs(), ports.events());
    }

    @Override
    public List<ResourceType> types() {
        return List.of(ResourceType.PROTECTED_APPLICATIONS);
    }

    @Override
    public void observe(WatchEvent event, Consumer<ResourceKey> enqueue) {
        if (event.type() != WatchEvent.Type.MODIFIED) {
            enqueue.accept(event.object().key());
        }
    }

    @Override
    public ReconcileResult reconcile(ResourceKey key) throws InterruptedException {
        Optional<StoredObject> stored = store.get(key, ReadConsistency.LOCAL);
        if (stored.isEmpty()) {
            states.remove(key);
            return ReconcileResult.DONE;
        }
        Duration began = sinceStart();
        step(stored.get());
        // A primary may wait for this loop's vote, so a slow step must not lengthen the period.
        return ReconcileResult.after(
                Collections.max(
                        List.of(interval.minus(sinceStart().minus(began)), interval.dividedBy(2))));
    }

    private void step(StoredObject stored) throws InterruptedException {
        ApplicationViewReader.Result read =
                reader.read(ProtectedApplication.readWithinLimits(stored.content()));
        ApplicationView view = read.view();
        if (StaleVolumeCheck.isOnHold(view.application().status())) {
            operationWriter.write(
                    OperationDecider.failAll(
                            view.operations(),
                            "NotProtected",
                            view.application().status().reason(),
                            clock.instant()));
        }
        if (!finalizer.releaseSurplus(stored, view, read.surplus(), term)
                || !finalizer.prepare(stored, view, term, clock.instant())) {
            return;
        }
        ReplicationReconciler.Result result =
                reconciler.reconcile(
                        states.getOrDefault(stored.key(), ReplicationReconciler.State.INITIAL),
                        view,
                        new ReconcileTime(clock.instant(), sinceStart()),
                        term);
        states.put(stored.key(), result.state());
        if (runner.run(stored, result.effects(), term)) {
            operationWriter.write(result.operations());
        }
    }

    private Duration sinceStart() {
        return Duration.ofNanos(System.nanoTime() - startNanos);
    }
}
