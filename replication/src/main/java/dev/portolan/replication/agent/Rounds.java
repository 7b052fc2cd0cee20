package dev.portolan.replication.agent;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Runs the periodic tasks of a volume agent, each on a virtual thread. An unexpected exception is logged, and the task runs again after a backoff. Tasks wait while the simulated machine is paused. {@link #close} stops them all.
 */
final class Rounds implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Rounds.class);
    private static final Duration JOIN = Duration.ofSeconds(5);

    private final String owner;
    private final Running running;
    private final Duration afterFault;
    private final Set<Thread> threads = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    /**
 * @param owner the prefix of the thread names
 */
    Rounds(String owner, Running running, Duration afterFault) {
        this.owner = owner;
        this.running = running;
        this.afterFault = afterFault;
    }

    /**
 * Starts a task that repeats until {@link #close}.
 * @param round runs the task once and returns the delay until the next run
 */
    void repeat(String name, Supplier<Duration> round) {
        Thread thread =
                Thread.ofVirtual().name(owner + "-" + name).unstarted(() -> loop(name, round));
        threads.add(thread);
        thread.start();
    }

    private void loop(String name, Supplier<Duration> round) {
        try {
            while (!closed) {
                running.await();
                Thread.sleep(run(name, round));
            }
        } catch (InterruptedException e) {
            LOG.debug("event=loop-ended owner={} loop={}", owner, name);
        }
    }

    private Duration run(String name, Supplier<Duration> round) {
        try {
            return round.get();
        } catch (RuntimeException e) {
            LOG.error("event=loop-iteration-failed owner={} loop={}", owner, name, e);
            return afterFault;
        }
    }

    @Override
    public void close() {
        closed = true;
        List<Thread> open = List.copyOf(threads);
        open.forEach(Thread::interrupt);
        try {
            for (Thread thread : open) {
                if (!thread.join(JOIN)) {
                    LOG.warn("event=loop-stop-slow owner={} loop={}", owner, thread.getName());
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
