package dev.portolan.replication.agent;

import dev.portolan.model.volume.Divergence;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.Obstacle;
import dev.portolan.model.volume.RestorePoint;
import dev.portolan.model.volume.Rollback;
import dev.portolan.model.volume.VolumeGroup;

import java.util.List;
import java.util.Optional;

/**
 * The data path of one volume group: the way in which its content reaches another member. Epochs,
 * leases and the fencing of pods are the same for every engine.
 */
interface ReplicationEngine {
    /**
     * Runs the ledger's {@linkplain EpochLedger#nextAction next action}, and records its completion
     * there. The caller holds the lock of the {@link GroupAgent}, and has applied the spec.
     *
     * @return the reason why the action is not complete, or an empty string
     * @throws dev.portolan.replication.ReplicationException if it failed; it will be called again
     */
    String runNextAction(VolumeGroup volumeGroup);

    /** Returns true if this member could start from its newest generation. Thread-safe. */
    boolean hasUsableCopy();

    /** Returns a lasting problem with this member's volumes in an epoch. Thread-safe. */
    Optional<Obstacle> obstacle(Epoch epoch);

    /** Returns the result of the latest trial restore, given the spec's token. Thread-safe. */
    VolumeGroup.TrialResult trialResult(String token);

    /** Returns the unreplicated writes that this member keeps. Thread-safe. */
    List<Divergence> divergences();

    /**
     * Returns the generations to which this member can roll back, given the spec's request.
     * Thread-safe.
     */
    RestorePoint.Report retained(Optional<Rollback> requested);
}
