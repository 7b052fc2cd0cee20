package dev.portolan.replication.bucket;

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
 * Runs a few transfers at once, on platform threads because they keep a core busy. One thread uses
 * an instance.
 */
public final class ParallelTransfers implements AutoCloseable {
    private static final int THREADS = 4;

    /** A transfer of one object. */
    @FunctionalInterface
    public interface Transfer {
        void run() throws IOException;
    }

    private final ExecutorService threads =
            Executors.newFixedThreadPool(
                    THREADS, Thread.ofPlatform().daemon().name("bucket-transfer").factory());
    private final Deque<Future<?>> running = new ArrayDeque<>();

    /** Starts a transfer once there is room, or throws the failure of an earlier one. */
    public void start(Transfer transfer) throws IOException {
        awaitAtMost(2 * THREADS);
        running.add(
                threads.submit(() -> {
                    transfer.run();
                    return null;
                }));
    }

    /** Waits for all transfers, or throws the failure of one. */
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
            throw new InterruptedIOException("the transfer was interrupted");
        }
    }

    /**
     * Drops the transfers that have not begun, and waits for the others. An interrupt could close a
     * store's files.
     */
    @Override
    public void close() {
        running.forEach(transfer -> transfer.cancel(false));
        threads.close();
    }
}
