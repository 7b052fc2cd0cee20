package dev.portolan.controller;

import com.google.common.collect.Lists;

import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.control.EventSink;
import dev.portolan.model.control.SkippedObjectReporter;
import dev.portolan.model.control.Term;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.resource.WatchListener;
import dev.portolan.model.resource.Write;
import dev.portolan.model.resource.WriteOutcome;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * A controller's reconciler for one term, whose failures affect only their key. It makes the writes
 * of each result, and reports each failure. Both drivers use it. Thread-safe.
 */
final class GuardedReconciler<K> {
    private static final Logger LOG = LoggerFactory.getLogger(GuardedReconciler.class);

    /** Writes that share one log entry, and so one fsync and one round of replication. */
    private static final int BATCH_SIZE = 32;

    final ControllerAudit<K> audit;

    private final Controller<K> controller;
    private final Reconciler<K> reconciler;
    private final ResourceStore store;
    private final SkippedObjectReporter skipped;
    private final Runnable onError;
    private final ControllerFailures failures;

    /** The keys that this instance has added to {@link #failures}. */
    private final Set<K> failing = ConcurrentHashMap.newKeySet();

    /** Guarded by this. */
    private boolean closed;

    GuardedReconciler(
            Controller<K> controller,
            Term term,
            ResourceStore store,
            EventSink events,
            ControllerFailures failures,
            Runnable onError,
            Consumer<Object> onMissed) {
        this.controller = controller;
        this.reconciler = controller.reconcilers().apply(term);
        this.store = store;
        this.onError = onError;
        this.failures = failures;
        Predicate<K> exists = key -> store.getLocal(controller.subject().apply(key)).isPresent();
        audit = new ControllerAudit<>(reconciler, exists, onMissed);
        skipped =
                new SkippedObjectReporter(
                        events,
                        (key, cause) ->
                                LOG.warn(
                                        "event=set-aside controller={} object=\"{}\"",
                                        controller.name(),
                                        key,
                                        cause));
    }

    List<ResourceStore.Subscription> subscribe(Consumer<K> enqueue) {
        return reconciler.subscribe(enqueue);
    }

    /** Sends the changes of the watched objects after a revision to a listener. */
    ResourceStore.Subscription watch(Revision revision, WatchListener listener) {
        if (reconciler.watchesAllTypes()) {
            return store.watch(List.of(), Namespace.NONE, revision, listener);
        }
        return reconciler.types().isEmpty()
                ? () -> {}
                : store.watch(reconciler.types(), Namespace.NONE, revision, listener);
    }

    boolean watches(ResourceType type) {
        return reconciler.watchesAllTypes() || reconciler.types().contains(type);
    }

    /** Lists the watched objects as of a revision. */
    List<StoredObject> listAt(Revision revision) {
        return (reconciler.watchesAllTypes() ? store.types() : reconciler.types())
                .stream()
                        .flatMap(type ->
                                store.listAt(type, Namespace.NONE, revision).items().stream())
                        .toList();
    }

    void observe(WatchEvent event, Consumer<K> enqueue) {
        try {
            reconciler.observe(event, enqueue);
        } catch (RuntimeException e) {
            onError.run();
            skipped.report(event.object(), e);
        }
    }

    ReconcileResult reconcile(K key) {
        try {
            ReconcileResult result = audit.reconcile(key);
            boolean allWritten = true;
            for (List<Write> batch : Lists.partition(result.writes(), BATCH_SIZE)) {
                if (!tryWriteTogether(batch)) {
                    for (Write write : batch) {
                        allWritten &=
                                !Thread.currentThread().isInterrupted() && tryWrite(key, write);
                    }
                }
            }
            if (!allWritten) {
                return result.retried();
            }
            recover(key);
            return result;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            report(key, controller.subject().apply(key), e);
        }
        return ReconcileResult.RETRY;
    }

    /** Shows a key as failing, until a reconciliation of it succeeds. */
    synchronized void fail(K key, String problem) {
        if (!closed && failing.add(key)) {
            failures.add(controller.name(), key, controller.subject().apply(key), problem);
        }
    }

    private void recover(K key) {
        if (failing.contains(key)) {
            synchronized (this) {
                if (failing.remove(key)) {
                    skipped.forget(controller.subject().apply(key));
                    failures.remove(controller.name(), key, controller.subject().apply(key));
                }
            }
        }
    }

    /** Withdraws this instance's failures. The next one finds those that last. */
    synchronized void close() {
        closed = true;
        List.copyOf(failing).forEach(this::recover);
    }

    /** Returns false if nothing was written, and the writes must be tried one by one. */
    private boolean tryWriteTogether(List<Write> batch) {
        if (batch.size() == 1
                || Thread.currentThread().isInterrupted()
                || batch.stream().map(Write::key).distinct().count() < batch.size()) {
            return false;
        }
        try {
            return store.write(batch) instanceof WriteOutcome.Written;
        } catch (StoreException e) {
            if (e.isRefusal()) {
                return false;
            }
            throw e;
        }
    }

    private boolean tryWrite(K key, Write write) {
        try {
            return store.write(write) instanceof WriteOutcome.Written;
        } catch (StoreException e) {
            report(key, write.key(), e);
            return false;
        }
    }

    /** An outage of the store or of a member is no fault of the object, so it gets no event. */
    private void report(K key, ResourceKey subject, RuntimeException cause) {
        if (Thread.currentThread().isInterrupted()) {
            return;
        }
        onError.run();
        if ((cause instanceof StoreException failure && !failure.isRefusal())
                || cause instanceof MemberException) {
            // The health check logs a member's outage once, instead of every key at every retry.
            boolean isKnown =
                    cause instanceof MemberException request
                            && (request.reason() == MemberException.Reason.UNREACHABLE
                                    || request.reason() == MemberException.Reason.PAUSED);
            LOG.atLevel(isKnown ? Level.DEBUG : Level.INFO)
                    .log(
                            "event=reconcile-failed controller={} object=\"{}\" reason=\"{}\"",
                            controller.name(),
                            subject,
                            cause.getMessage());
        } else {
            fail(
                    key,
                    cause instanceof DocumentException
                            ? String.valueOf(cause.getMessage())
                            : cause.toString());
            store.getLocal(subject)
                    .ifPresentOrElse(
                            object -> skipped.report(object, cause),
                            () ->
                                    LOG.warn(
                                            "event=reconcile-failed controller={} object=\"{}\"",
                                            controller.name(),
                                            subject,
                                            cause));
        }
    }
}
