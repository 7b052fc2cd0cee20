package dev.portolan.control.engines.etcd;

import java.time.Duration;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;

/**
 * The connection that {@link LogFollower} has checked, and the position that it has applied, for
 * the threads that wait on them. Thread-safe.
 */
final class EtcdSession {
    /** The interval at which a waiter checks whether its connection has failed. */
    private static final Duration FAILURE_CHECK_INTERVAL = Duration.ofMillis(100);

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    // written under lock
    private volatile EtcdConnection connection;
    private volatile EtcdPosition position;
    private volatile String outage = "the connection to etcd was lost";

    EtcdSession(EtcdConnection connection, EtcdPosition position) {
        this.connection = connection;
        this.position = position;
    }

    EtcdPosition position() {
        return position;
    }

    /** Returns the latest connection, whose calls fail at once if it has ended. */
    EtcdConnection connection() {
        return connection;
    }

    /** Returns the latest reason why there is no connection. */
    String outage() {
        return outage;
    }

    void setOutage(String reason) {
        outage = reason;
    }

    void update(EtcdConnection checked, EtcdPosition applied) {
        lock.lock();
        try {
            position = applied;
            connection = checked;
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /** Waits for an open connection, and returns false if there is none in time. */
    boolean tryAwaitConnection(Duration timeout) {
        return await(() -> connection.isOpen(), timeout);
    }

    /** Waits for an open connection. */
    EtcdConnection awaitConnection(Duration timeout) {
        if (!tryAwaitConnection(timeout)) {
            throw EtcdException.unavailable(outage);
        }
        return connection;
    }

    /** Waits until this node has applied an index that was read on the connection. */
    void awaitApplied(EtcdConnection source, long index, Duration timeout) {
        boolean ended = await(() -> position.index() >= index || !source.isOpen(), timeout);
        // After a restore, the same index may stand for another entry.
        source.requireOpen();
        if (!ended) {
            throw EtcdException.unavailable("this node has not caught up with etcd in time");
        }
    }

    private boolean await(BooleanSupplier condition, Duration timeout) {
        if (condition.getAsBoolean()) {
            return true;
        }
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        lock.lock();
        try {
            while (!condition.getAsBoolean()) {
                long remainingNanos = deadlineNanos - System.nanoTime();
                if (remainingNanos <= 0) {
                    return false;
                }
                var _ =
                        changed.awaitNanos(
                                Math.min(remainingNanos, FAILURE_CHECK_INTERVAL.toNanos()));
            }
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } finally {
            lock.unlock();
        }
    }
}
