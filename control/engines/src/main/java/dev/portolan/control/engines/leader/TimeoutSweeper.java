package dev.portolan.control.engines.leader;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * A shared thread that checks the waiting calls every 20 ms and fails those past their deadline. A
 * timed wait on a virtual thread makes another thread set and cancel a timer, which costs about a
 * tenth as much as a read. With the sweeper, callers wait without a timer. Thread-safe.
 */
final class TimeoutSweeper {
    private static final long SWEEP_INTERVAL_NANOS = 20_000_000;

    private final Set<Waiter> waiters = ConcurrentHashMap.newKeySet();
    private final BooleanSupplier closed;

    /** Compared by identity. */
    private static final class Waiter {
        private final CompletableFuture<?> future;
        private final CallDeadline deadline;

        Waiter(CompletableFuture<?> future, CallDeadline deadline) {
            this.future = future;
            this.deadline = deadline;
        }
    }

    /** Starts the thread, which exits once {@code closed} is true and no waiters remain. */
    TimeoutSweeper(BooleanSupplier closed) {
        this.closed = closed;
        Thread.ofPlatform().daemon().name("timeout-sweeper").start(this::run);
    }

    /**
     * Waits for a future until the deadline, or up to 20 ms longer.
     *
     * @param future must not be shared, because a timeout completes it exceptionally
     * @throws TimeoutException if the deadline passes first
     */
    <T> T await(CompletableFuture<T> future, CallDeadline deadline)
            throws InterruptedException, ExecutionException, TimeoutException {
        if (future.isDone()) {
            return future.get();
        }
        Waiter waiter = new Waiter(future, deadline);
        waiters.add(waiter);
        try {
            return future.get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof TimeoutException timeout && deadline.isExpired()) {
                throw timeout;
            }
            throw e;
        } finally {
            waiters.remove(waiter);
        }
    }

    private void run() {
        while (!closed.getAsBoolean() || !waiters.isEmpty()) {
            LockSupport.parkNanos(SWEEP_INTERVAL_NANOS);
            for (Waiter waiter : waiters) {
                if (waiter.deadline.isExpired()) {
                    waiter.future.completeExceptionally(new TimeoutException());
                }
            }
        }
    }
}
