package dev.portolan.control.engines.leader;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * A shared thread that fails the waiting calls at their deadlines. A timed wait on a virtual thread
 * makes another thread set and cancel a timer, which costs about a tenth as much as a read. With
 * the sweeper, callers wait without a timer. Thread-safe.
 */
final class TimeoutSweeper {
    /** A sweep sees every later deadline in time, so only a shorter call must wake the thread. */
    private static final long SWEEP_INTERVAL_NANOS = 250_000_000;

    private final Set<Waiter> waiters = ConcurrentHashMap.newKeySet();
    private final BooleanSupplier closed;
    private final Thread thread;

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
        thread = Thread.ofPlatform().daemon().name("timeout-sweeper").start(this::run);
    }

    /**
     * Waits for a future until the deadline.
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
        if (deadline.remainingNanos() < SWEEP_INTERVAL_NANOS) {
            LockSupport.unpark(thread);
        }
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
            long pauseNanos = SWEEP_INTERVAL_NANOS;
            for (Waiter waiter : waiters) {
                long remainingNanos = waiter.deadline.remainingNanos();
                if (remainingNanos == 0) {
                    waiter.future.completeExceptionally(new TimeoutException());
                } else {
                    pauseNanos = Math.min(pauseNanos, remainingNanos);
                }
            }
            LockSupport.parkNanos(pauseNanos);
        }
    }
}
