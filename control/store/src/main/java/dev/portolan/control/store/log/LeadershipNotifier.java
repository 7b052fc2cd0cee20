package dev.portolan.control.store.log;

import dev.portolan.model.control.Leadership;
import dev.portolan.model.control.Term;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;

/**
 * The {@link Leadership} that a log engine publishes to the rest of the process. Listeners run one
 * at a time on a dedicated thread.
 */
public final class LeadershipNotifier implements Leadership, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LeadershipNotifier.class);

    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final ExecutorService listenerExecutor =
            Executors.newSingleThreadExecutor(Thread.ofVirtual().name("leadership-", 0).factory());
    private volatile Optional<Term> leaderTerm = Optional.empty();
    // guarded by this
    private boolean closed;

    @Override
    public Optional<Term> leaderTerm() {
        return leaderTerm;
    }

    @Override
    public void onChange(Runnable listener) {
        listeners.add(listener);
    }

    /**
     * Sets the term in which this node leads, and notifies the listeners if it changed. Does
     * nothing once closed.
     */
    public synchronized void set(Optional<Term> term) {
        if (closed || leaderTerm.equals(term)) {
            return;
        }
        leaderTerm = term;
        try {
            listenerExecutor.execute(() -> listeners.forEach(LeadershipNotifier::notifyListener));
        } catch (RejectedExecutionException e) {
            LOG.debug("leadership={} cause=\"closed\"", term);
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        leaderTerm = Optional.empty();
        listenerExecutor.shutdown();
    }

    private static void notifyListener(Runnable listener) {
        try {
            listener.run();
        } catch (RuntimeException e) {
            LOG.error("leadership=changed cause=\"a listener failed\"", e);
        }
    }
}
