package dev.portolan.control.log;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * A shared thread that times out waiting calls every 20 ms. A timed wait on a virtual thread has another thread set and cancel a timer, which costs about a tenth of a read. The sweeper avoids that cost. Thread-safe.
 */
final class Expiry {
    private static final long LOOK = 20_000_000;

    private final Set<Waiting> waiting = ConcurrentHashMap.newKeySet();
    private final BooleanSupplier closed;

    /** Compared by identity. */
    private static final class Waiting {
        private final CompletableFuture<?> answer;
        private final Deadline deadline;

        Waiting(CompletableFuture<?> answer, Deadline deadline) {
            this.answer = answer;
            this.deadline = deadline;
        }
    }

    /**
 * Starts the thread, which exits once {@code closed} is true and no waiters remain.
 */
    Expiry(BooleanSupplier closed) {
        this.closed = closed;
        Thread.ofPlatform().daemon().name("expiry").start(this::run);
    }

    /**
 * Waits for a future until the deadline, or up to 20 ms longer.
 * @param answer must not be shared, because a timeout completes it exceptionally
 * @throws TimeoutException if the deadline passes first
 */
    <T> T await(CompletableFuture<T> answer, Deadline deadline)
            throws InterruptedException, ExecutionException, TimeoutException {
        if (answer.isDone()) {
            return answer.get();
        }
        Waiting own = new Waiting(answer, deadline);
        waiting.add(own);
        try {
            return answer.get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof TimeoutException timeout && deadline.isOver()) {
                throw timeout;
            }
            throw e;
        } finally {
            waiting.remove(own);
        }
    }

    private void run() {
        while (!closed.getAsBoolean() || !waiting.isEmpty()) {
            LockSupport.parkNanos(LOOK);
            for (Waiting one : waiting) {
                if (one.deadline.isOver()) {
                    one.answer.completeExceptionally(new TimeoutException());
                }
            }
        }
    }
}
