package dev.portolan.api.grpc;

import dev.portolan.api.flow.RequestCost;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The limit on a node's concurrent explain and what-if computations, for all users together. Each
 * builds its own copy of the scheduler's cache, so per-user limits alone do not bound the heap. A
 * user holds or awaits one slot at a time, so users take turns. Thread-safe.
 */
final class SimulationLimit {
    static final int MAX_CONCURRENT = 2;

    private final Semaphore slots = new Semaphore(MAX_CONCURRENT, true);
    private final Duration maxWait;

    SimulationLimit(Duration maxWait) {
        this.maxWait = maxWait;
    }

    /**
     * Waits for a slot, and runs the computation on the calling thread.
     *
     * @throws RpcException OVERLOADED if no slot becomes free in time
     */
    <T> T run(Supplier<T> simulation) {
        long deadlineNanos = System.nanoTime() + maxWait.toNanos();
        return holding(
                RequestCost.sharedSlotTurn(),
                deadlineNanos,
                () -> holding(slots, deadlineNanos, simulation));
    }

    private static <T> T holding(Semaphore semaphore, long deadlineNanos, Supplier<T> simulation) {
        if (!acquire(semaphore, deadlineNanos)) {
            throw new RpcException(
                    RpcException.Reason.OVERLOADED,
                    "this node is busy with other explain and what-if queries; try again later");
        }
        try {
            return simulation.get();
        } finally {
            semaphore.release();
        }
    }

    private static boolean acquire(Semaphore semaphore, long deadlineNanos) {
        try {
            return semaphore.tryAcquire(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
