package dev.portolan.control.engines.leader;

import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoreException.Reason;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;

/**
 * This node's last applied index (Raft's {@code lastApplied}), with futures for waiting on a later
 * one.
 */
public final class AppliedIndex {
    private record Waiter(long index, CompletableFuture<Long> reached) {}

    // guarded by this
    private final PriorityQueue<Waiter> waiters =
            new PriorityQueue<>(Comparator.comparingLong(Waiter::index));
    private boolean closed;

    /**
     * The lowest index that has a waiter. Below it, the apply thread takes no lock. That thread
     * writes {@link #value} and then reads this field, and waiters do the opposite, so no wakeup is
     * lost.
     */
    private volatile long lowestAwaited = Long.MAX_VALUE;

    private volatile long value;

    public long get() {
        return value;
    }

    /** Raises the index and completes the waiters it reaches. Must not be called concurrently. */
    public void advance(long index) {
        value = Math.max(value, index);
        if (value >= lowestAwaited) {
            completeWaiters();
        }
    }

    /** Returns a future that completes with {@code index} once this node has applied that entry. */
    public CompletableFuture<Long> whenApplied(long index) {
        if (value >= index) {
            return CompletableFuture.completedFuture(index);
        }
        Waiter waiter = new Waiter(index, new CompletableFuture<>());
        synchronized (this) {
            if (closed) {
                waiter.reached().completeExceptionally(closedException());
                return waiter.reached();
            }
            waiters.add(waiter);
            lowestAwaited = waiters.element().index();
        }
        if (value >= index) {
            completeWaiters();
        }
        return waiter.reached();
    }

    /** Fails all current and future waits for entries that have not been applied. */
    public void close() {
        List<Waiter> remaining;
        synchronized (this) {
            closed = true;
            remaining = List.copyOf(waiters);
            waiters.clear();
        }
        remaining.forEach(waiter -> waiter.reached().completeExceptionally(closedException()));
    }

    private void completeWaiters() {
        List<Waiter> done = new ArrayList<>();
        synchronized (this) {
            while (!waiters.isEmpty() && waiters.element().index() <= value) {
                done.add(waiters.remove());
            }
            lowestAwaited = waiters.isEmpty() ? Long.MAX_VALUE : waiters.element().index();
        }
        done.forEach(waiter -> waiter.reached().complete(waiter.index()));
    }

    private static StoreException closedException() {
        return new StoreException(Reason.CLOSED, "the log is closed");
    }
}
