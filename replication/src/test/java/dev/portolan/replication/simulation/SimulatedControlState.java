package dev.portolan.replication.simulation;

import dev.portolan.model.control.Term;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.volume.EpochStore.Grant;
import dev.portolan.model.volume.EpochStore.Outcome;
import dev.portolan.model.volume.ProtectedApplication;
import dev.portolan.model.volume.ReplicationPolicy;
import dev.portolan.replication.fake.FakeEpochs;
import dev.portolan.replication.lease.VolumeLease;
import dev.portolan.replication.recovery.ReplicationEffect;
import dev.portolan.replication.view.ApplicationView.ObservedLease;

import java.util.Optional;

/**
 * The control cluster's stored state in {@link FencingSimulation}: the grant (the member that may
 * write the volume, and its fencing token), the lease and the application status. Can be destroyed
 * and restored from the latest backup.
 */
final class SimulatedControlState {
    /** The content of a backup. Leases are not backed up. */
    private record Backup(Optional<Grant> grant, ProtectedApplication.Status status) {}

    private final FakeEpochs epochs = new FakeEpochs();
    private ProtectedApplication.Status status = ProtectedApplication.Status.EMPTY;
    private Optional<VolumeLease> lease = Optional.empty();
    private long leaseRevision;
    private ReplicationPolicy policy;

    /**
     * Incremented when the control cluster is destroyed, which cancels its leaders' pending
     * actions.
     */
    private int incarnation;

    private boolean isDestroyed;
    private Backup backup = new Backup(Optional.empty(), status);

    SimulatedControlState(ReplicationPolicy policy) {
        this.policy = policy;
    }

    ReplicationPolicy policy() {
        return policy;
    }

    void setPolicy(ReplicationPolicy next) {
        policy = next;
    }

    Optional<Grant> grant() {
        return epochs.current(FencingFixture.GROUP);
    }

    Outcome raise(ReplicationEffect.RaiseEpoch raise, Term term) {
        return epochs.raise(
                raise.group(),
                raise.expected(),
                raise.primary(),
                raise.floor(),
                raise.cause(),
                term);
    }

    Optional<ObservedLease> lease() {
        return lease.map(current -> new ObservedLease(current, new Revision(leaseRevision)));
    }

    /**
     * Stores a lease, and returns false on a revision conflict.
     *
     * @param expected the revision to replace, or empty to create the lease
     */
    boolean compareAndSetLease(VolumeLease next, Optional<Revision> expected) {
        if (!expected.equals(lease().map(ObservedLease::revision))) {
            return false;
        }
        lease = Optional.of(next);
        leaseRevision++;
        return true;
    }

    ProtectedApplication.Status status() {
        return status;
    }

    void updateStatus(ProtectedApplication.Status next) {
        status = next;
    }

    int incarnation() {
        return incarnation;
    }

    boolean isDestroyed() {
        return isDestroyed;
    }

    void backUp() {
        backup = new Backup(grant(), status);
    }

    /**
     * Destroys the control cluster. Does nothing and returns false if it is already destroyed or no
     * backup has a grant.
     */
    boolean destroy() {
        if (isDestroyed || backup.grant().isEmpty()) {
            return false;
        }
        incarnation++;
        isDestroyed = true;
        return true;
    }

    /** Rolls back to the latest backup. The members keep their newer state. */
    void restore() {
        epochs.restore(FencingFixture.GROUP, backup.grant().map(Grant::restored));
        status = backup.status();
        lease = Optional.empty();
        leaseRevision += 1000;
        isDestroyed = false;
    }
}
