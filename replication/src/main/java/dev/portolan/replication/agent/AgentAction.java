package dev.portolan.replication.agent;

import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.Generation;

/**
 * The next action of a member cluster's volume agent for one group of replicated volumes, derived
 * from its {@link EpochLedger}. The primary is the only member that writes the volumes; secondaries
 * receive its numbered snapshots (generations).
 */
sealed interface AgentAction {
    /** Does nothing, and reports the reason in the VolumeGroup status. */
    record Wait(String reason) implements AgentAction {}

    /** Becomes primary with the current content of the local volumes. */
    record PromoteInPlace() implements AgentAction {}

    /** Restores a generation into the volumes, then becomes primary. */
    record PromoteFromSnapshot(Generation from) implements AgentAction {}

    /** Permits writes, takes snapshots and sends them to the replicas. */
    record ServeAsPrimary() implements AgentAction {}

    /** Takes and sends the final snapshot after writes have stopped. */
    record StepDown() implements AgentAction {}

    /**
     * Saves the writes of a deposed primary that its successor may lack, then becomes a secondary.
     *
     * @param writerEpoch the epoch in which this member last wrote
     */
    record PreserveDivergence(Epoch writerEpoch) implements AgentAction {}

    /** Receives snapshots from the primary. */
    record ServeAsSecondary() implements AgentAction {}
}
