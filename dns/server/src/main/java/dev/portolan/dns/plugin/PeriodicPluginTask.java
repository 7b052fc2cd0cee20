package dev.portolan.dns.plugin;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;

/** A background task that runs at a fixed delay on a virtual thread until it is closed. */
public final class PeriodicPluginTask implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(PeriodicPluginTask.class);

    private final Thread thread;

    private PeriodicPluginTask(Thread thread) {
        this.thread = thread;
    }

    /**
     * Starts a task.
     *
     * @param interval the delay before each run; zero disables the task
     * @param action the work; an exception is logged and does not stop later runs
     */
    public static PeriodicPluginTask every(Duration interval, String name, Runnable action) {
        return new PeriodicPluginTask(
                Thread.ofVirtual()
                        .name(name)
                        .start(() -> {
                            try {
                                while (interval.isPositive()) {
                                    Thread.sleep(interval);
                                    run(name, action);
                                }
                            } catch (InterruptedException e) {
                                Thread.currentThread().interrupt();
                            }
                        }));
    }

    private static void run(String name, Runnable action) {
        try {
            action.run();
        } catch (RuntimeException e) {
            log.error("event=dns-task-failed task={}", name, e);
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
