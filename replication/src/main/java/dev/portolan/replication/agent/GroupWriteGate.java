package dev.portolan.replication.agent;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.WriteGate;
import dev.portolan.replication.generation.GenerationManifest;
import dev.portolan.replication.generation.WritePause;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.UnaryOperator;

/**
 * Permits or denies pods' writes to one group of replicated volumes. The fence permits them only
 * while this member is the group's primary and its lease is valid.
 *
 * <p>Writes hold a shared lock. Snapshots and changes of the persisted role take it exclusively,
 * and so wait for writes in flight. Thread-safe.
 */
final class GroupWriteGate {
    private final AgentClock clock;
    private final Duration writeMargin;
    private final Duration freezeTimeout;
    private final ReentrantReadWriteLock lock = new ReentrantReadWriteLock(true);
    private volatile WriteFence fence;

    GroupWriteGate(WriteFence fence, AgentClock clock, VolumeAgentOptions options) {
        this.fence = fence;
        this.clock = clock;
        writeMargin = options.writeMargin();
        freezeTimeout = options.freezeTimeout();
    }

    WriteFence fence() {
        return fence;
    }

    /** Returns the reason why writes are currently denied, or empty if they are permitted. */
    Optional<String> denialReason() {
        return fence.denialReason(clock.nanos().getAsLong(), clock.wall().instant(), writeMargin);
    }

    /** Returns true if writes would be permitted once the volumes are ready for them. */
    boolean holdsLease() {
        WriteFence current = fence;
        return current.withLedger(current.ledger().markAsWriter())
                .denialReason(clock.nanos().getAsLong(), clock.wall().instant(), writeMargin)
                .isEmpty();
    }

    /** Returns the time for which writes stay permitted; not positive if they are denied. */
    Duration remainingLease() {
        return fence.remaining(clock.nanos().getAsLong(), clock.wall().instant())
                .minus(writeMargin);
    }

    /** Returns the times for which the pods may live, and may write. */
    PodFence.Allowance allowance() {
        return new PodFence.Allowance(
                remainingLease(),
                fence.remainingRpo(clock.nanos().getAsLong(), clock.wall().instant())
                        .map(left -> left.minus(writeMargin)));
    }

    /**
     * Returns true if this process has held the writer's lease, and has not been able to renew it,
     * or if a witness has ended it.
     */
    boolean hasLeaseLapsed() {
        WriteFence current = fence;
        return current.ledger().isWriter()
                && (current.witnessedEpoch().compareTo(current.ledger().epochSeen()) > 0
                        || (current.lease().isPresent()
                                && current.remaining(
                                                        clock.nanos().getAsLong(),
                                                        clock.wall().instant())
                                                .compareTo(writeMargin)
                                        <= 0));
    }

    Optional<String> pauseReason() {
        return fence.pauseReason(clock.nanos().getAsLong(), clock.wall().instant(), writeMargin);
    }

    void recordReplicated(ClusterName replica, GenerationManifest snapshot) {
        var now = new LeaseVotes.Moment(clock.nanos().getAsLong(), clock.wall().instant());
        update(current -> current.withReplicated(replica, snapshot, now));
    }

    WriteGate.Permit tryWrite(WriteGate.EpochWrite write) {
        try {
            if (!lock.readLock().tryLock(freezeTimeout.toMillis(), TimeUnit.MILLISECONDS)) {
                return new WriteGate.Denied(
                        "writes have been frozen for a snapshot for more than "
                                + freezeTimeout.toSeconds()
                                + " s");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new WriteGate.Denied("interrupted while waiting for a snapshot to finish");
        }
        try {
            Optional<String> denial = denialReason().or(this::pauseReason);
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

    /** Waits for the writes in flight, and blocks new ones until this thread closes the result. */
    WritePause.Paused pauseWrites() {
        lock.writeLock().lock();
        return WritePause.crashConsistent(clock.wall().instant(), lock.writeLock()::unlock);
    }

    /** Updates the fence without waiting for writes or snapshots. Used for lease renewals. */
    synchronized void update(UnaryOperator<WriteFence> change) {
        fence = change.apply(fence);
    }
}
