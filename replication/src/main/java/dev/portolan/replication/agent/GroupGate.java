package dev.portolan.replication.agent;

import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.WriteGate;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * The write gate of one volume group. Application writes hold a shared lock. Snapshots and ledger changes take it exclusively, and so wait for writes in flight. Thread-safe.
 */
final class GroupGate {
    private final AgentClock clock;
    private final Duration margin;
    private final Duration freezeLimit;
    private final ReentrantReadWriteLock lock = new ReentrantReadWriteLock(true);
    private volatile Fence fence;

    GroupGate(Fence fence, AgentClock clock, VolumeAgentOptions options) {
        this.fence = fence;
        this.clock = clock;
        margin = options.writeMargin();
        freezeLimit = options.freezeLimit();
    }

    Fence fence() {
        return fence;
    }

    /**
 * Returns the reason why writes are currently denied, or empty if they are permitted.
 */
    Optional<String> denial() {
        return fence.denial(clock.nanos().getAsLong(), clock.wall().instant(), margin);
    }

    WriteGate.Permit tryWrite(WriteGate.EpochWrite write) {
        try {
            if (!lock.readLock().tryLock(freezeLimit.toMillis(), TimeUnit.MILLISECONDS)) {
                return new WriteGate.Denied(
                        "writes have been frozen for a snapshot for more than " + freezeLimit.toSeconds() + " s");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new WriteGate.Denied("interrupted while waiting for a snapshot to finish");
        }
        try {
            Optional<String> denial = denial();
            if (denial.isPresent()) {
                return new WriteGate.Denied(denial.get());
            }
            Epoch epoch = fence.ledger().epochSeen();
            write.run(epoch);
            return new WriteGate.Permitted(epoch);
        } finally {
            lock.readLock().unlock();
        }
    }

    /**
 * Runs an action while no write is in flight or can start.
 */
    <T> T frozen(Supplier<T> cut) {
        lock.writeLock().lock();
        try {
            return cut.get();
        } finally {
            lock.writeLock().unlock();
        }
    }

    /**
 * Updates the fence while writes are frozen.
 */
    void change(UnaryOperator<Fence> change) {
        frozen(() -> {
            update(change);
            return fence;
        });
    }

    /**
 * Updates the fence without waiting for writes or snapshots. Used for lease renewals.
 */
    synchronized void update(UnaryOperator<Fence> change) {
        fence = change.apply(fence);
    }
}
