package dev.portolan.replication.agent;

import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.Generation;

/**
 * The next action of a volume agent for one group, derived from its {@link Ledger}.
 */
sealed interface Duty {
    /**
 * Does nothing, and reports the reason in the VolumeGroup status.
 */
    record Wait(String reason) implements Duty {}

    /**
 * Becomes primary with the current content of the local volumes.
 */
    record TakeOver() implements Duty {}

    /**
 * Restores a generation into the volumes, then becomes primary.
 */
    record Promote(Generation from) implements Duty {}

    /**
 * Permits writes, takes snapshots and sends them to the replicas.
 */
    record Serve() implements Duty {}

    /**
 * Takes and sends the final snapshot after writes have stopped.
 */
    record StepDown() implements Duty {}

    /**
 * Saves the writes of a deposed primary that its successor may lack, then becomes a secondary.
 * @param wrote the epoch in which this member last wrote
 */
    record Settle(Epoch wrote) implements Duty {}

    /**
 * Receives snapshots from the primary.
 */
    record Follow() implements Duty {}
}
