package dev.portolan.replication.agent;

import dev.portolan.replication.ReplicationException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Runs the periodic tasks of a volume agent, each on a platform thread: a snapshot on a virtual
 * thread would keep its carrier from lease renewals. An unexpected exception is logged, and the
 * task runs again after a backoff. Tasks wait while the simulated machine is paused. {@link #close}
 * stops them all.
 */
final class AgentLoops implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AgentLoops.class);
    static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

    private final String owner;
    private final PauseBarrier pauseBarrier;
    private final Duration failureBackoff;
    private final Set<Thread> threads = ConcurrentHashMap.newKeySet();

    /** The latest expected failure of each task, so that it is logged once. */
    private final Map<String, String> lastErrors = new ConcurrentHashMap<>();

    private volatile boolean closed;

    /**
     * @param owner the prefix of the thread names
     */
    AgentLoops(String owner, PauseBarrier pauseBarrier, Duration failureBackoff) {
        this.owner = owner;
        this.pauseBarrier = pauseBarrier;
        this.failureBackoff = failureBackoff;
    }

    /**
     * Starts a task that repeats until {@link #close}.
     *
     * @param iteration runs the task once and returns the delay until the next run
     */
    void repeat(String name, Supplier<Duration> iteration) {
        Thread thread =
                Thread.ofPlatform()
                        .daemon()
                        .name(owner + "-" + name)
                        .unstarted(() -> loop(name, iteration));
        threads.add(thread);
        thread.start();
    }

    /** Starts a task that repeats with a fixed delay. */
    void every(String name, Duration delay, Runnable task) {
        repeat(
                name,
                () -> {
                    task.run();
                    return delay;
                });
    }

    private void loop(String name, Supplier<Duration> iteration) {
        try {
            while (!closed) {
                pauseBarrier.await();
                Thread.sleep(runOnce(name, iteration));
            }
        } catch (InterruptedException e) {
            LOG.debug("event=loop-ended owner={} loop={}", owner, name);
        }
    }

    private Duration runOnce(String name, Supplier<Duration> iteration) {
        try {
            Duration delay = iteration.get();
            lastErrors.remove(name);
            return delay;
        } catch (ReplicationException e) {
            String error = String.valueOf(e.getMessage());
            if (!closed && !error.equals(lastErrors.put(name, error))) {
                LOG.info("event=loop-retrying owner={} loop={} reason=\"{}\"", owner, name, error);
            }
            return failureBackoff;
        } catch (RuntimeException e) {
            LOG.error("event=loop-iteration-failed owner={} loop={}", owner, name, e);
            return failureBackoff;
        }
    }

    @Override
    public void close() {
        closed = true;
        List<Thread> started = List.copyOf(threads);
        started.forEach(Thread::interrupt);
        try {
            for (Thread thread : started) {
                if (!thread.join(STOP_TIMEOUT)) {
                    LOG.warn("event=loop-stop-slow owner={} loop={}", owner, thread.getName());
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
