package dev.portolan.api.crd;

import dev.portolan.api.schema.StoredCrd;
import dev.portolan.model.resource.StoreException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * The thread that drives a {@link CrdReconciler}. As in kube-apiserver, every server runs one. The
 * server that took a write acts at once, and the others finish its work if it fails.
 */
public final class CrdLoop implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(CrdLoop.class);
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    private final CrdReconciler reconciler;
    private final Semaphore wakeUps = new Semaphore(0);
    private final Thread thread;
    private volatile boolean closed;

    /** The definitions that the last pass left with nothing to do. Owned by the thread. */
    private List<StoredCrd> settled = List.of();

    public CrdLoop(CrdReconciler reconciler) {
        this.reconciler = reconciler;
        this.thread = Thread.ofVirtual().name("crd-loop").unstarted(this::run);
    }

    public void start() {
        thread.start();
    }

    /**
     * Establishes a definition that a client has just written, on the client's thread, so that its
     * kinds are served when the client gets its response. Deletions continue in the background.
     */
    public void afterWrite() {
        var _ = reconciler.updateStatuses();
        wakeUps.release();
    }

    private void run() {
        try {
            while (!closed) {
                pass();
                var _ = wakeUps.tryAcquire(INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
                wakeUps.drainPermits();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @SuppressWarnings("ReferenceEquality") // The catalog returns one list until a change.
    private void pass() {
        try {
            List<StoredCrd> definitions = reconciler.definitions();
            if (definitions != settled) {
                boolean updated = reconciler.updateStatuses();
                if (reconciler.finishDeletions() && updated) {
                    settled = definitions;
                }
            }
        } catch (StoreException e) {
            LOG.debug("event=crd-pass-failed cause=\"{}\"", e.getMessage());
        }
    }

    @Override
    public void close() {
        closed = true;
        thread.interrupt();
    }
}
