package dev.portolan.replication.generation;

import com.google.common.base.Throwables;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Runs a few tasks at once, on platform threads because they keep a core busy. One thread uses an
 * instance.
 */
public final class ParallelTasks implements AutoCloseable {
    private static final int THREADS = 4;

    /** A short piece of work, such as the transfer of one object. */
    @FunctionalInterface
    public interface Task {
        void run() throws IOException;
    }

    private final ExecutorService threads =
            Executors.newFixedThreadPool(
                    THREADS, Thread.ofPlatform().daemon().name("volume-task").factory());
    private final Deque<Future<?>> running = new ArrayDeque<>();

    /** Starts a task once there is room, or throws the failure of an earlier one. */
    public void start(Task task) throws IOException {
        awaitAtMost(2 * THREADS);
        running.add(
                threads.submit(() -> {
                    task.run();
                    return null;
                }));
    }

    /** Waits for all tasks, or throws the failure of one. */
    public void awaitAll() throws IOException {
        awaitAtMost(0);
    }

    private void awaitAtMost(int count) throws IOException {
        try {
            while (running.size() > count) {
                running.removeFirst().get();
            }
        } catch (ExecutionException e) {
            Throwable cause = Objects.requireNonNull(e.getCause());
            Throwables.throwIfInstanceOf(cause, IOException.class);
            Throwables.throwIfUnchecked(cause);
            throw new IllegalStateException(cause);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the work was interrupted");
        }
    }

    /**
     * Drops the tasks that have not begun, and waits for the others. An interrupt could close a
     * store's files.
     */
    @Override
    public void close() {
        running.forEach(task -> task.cancel(false));
        threads.close();
    }
}
