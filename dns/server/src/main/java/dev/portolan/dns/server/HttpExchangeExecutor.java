package dev.portolan.dns.server;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Runs the HTTP exchanges of a {@link PageListener}, which serves health, readiness and metrics.
 * Each gets a virtual thread as soon as its connection is accepted, and interrupting the thread
 * closes the connection. At the limit, a new exchange evicts the oldest one, so stalled clients
 * cannot make a liveness probe fail. Thread-safe.
 */
final class HttpExchangeExecutor implements Executor, AutoCloseable {
    private final int maxExchanges;
    private final Duration deadline;

    /** The running exchanges, the oldest first. Guarded by this. */
    private final SequencedSet<Thread> running = new LinkedHashSet<>();

    /**
     * Creates an executor.
     *
     * @param deadline the time allowed for one request and its response
     */
    HttpExchangeExecutor(int maxExchanges, Duration deadline) {
        this.maxExchanges = maxExchanges;
        this.deadline = deadline;
    }

    @Override
    public synchronized void execute(Runnable exchange) {
        if (running.size() >= maxExchanges) {
            running.removeFirst().interrupt();
        }
        running.add(Thread.startVirtualThread(() -> run(exchange)));
    }

    private void run(Runnable exchange) {
        Thread thread = Thread.currentThread();
        Future<?> timer =
                ForkJoinPool.commonPool()
                        .schedule(thread::interrupt, deadline.toMillis(), TimeUnit.MILLISECONDS);
        try {
            exchange.run();
        } finally {
            timer.cancel(false);
            synchronized (this) {
                running.remove(thread);
            }
        }
    }

    @Override
    public synchronized void close() {
        running.forEach(Thread::interrupt);
    }
}
