package dev.portolan.dns.plugin;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;

/**
 * A background task that runs at a fixed delay on a virtual thread until it is closed.
 */
public final class Repeated implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Repeated.class);

    private final Thread thread;

    private Repeated(Thread thread) {
        this.thread = thread;
    }

    /**
 * Starts a task.
 * @param pause the delay before each run; zero disables the task
 * @param action the work; an exception is logged and does not stop later runs
 */
    public static Repeated every(Duration pause, String name, Runnable action) {
        return new Repeated(
                Thread.ofVirtual()
                        .name(name)
                        .start(() -> {
                            try {
                                while (pause.isPositive()) {
                                    Thread.sleep(pause);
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
            log.error("event=dns.task.failed task={}", name, e);
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
