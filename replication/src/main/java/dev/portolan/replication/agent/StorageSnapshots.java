package dev.portolan.replication.agent;

import dev.portolan.model.volume.SnapshotReport;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The snapshots that a member's storage takes by itself. Calls block, and throw {@link
 * dev.portolan.replication.ReplicationException} if they fail. Thread-safe for different groups.
 */
public interface StorageSnapshots {
    /** Checks whether the storage can snapshot a group. Changes nothing. */
    Offer offer(GroupClaims group);

    /**
     * Deletes the temporary objects of a group's rounds, whichever agent made them.
     *
     * @return the objects that still existed
     */
    List<String> cleanUp(GroupClaims group);

    /** The result of {@link #offer}. */
    sealed interface Offer {}

    /** The reason why the storage cannot snapshot a group. */
    record Unavailable(String reason) implements Offer {}

    /** One snapshot of a group. Call each step once, in this order, and then {@link #cleanUp}. */
    non-sealed interface Round extends Offer {
        SnapshotReport.Source source();

        /** Does what need not happen during the pause. */
        void prepare(Deadline deadline);

        /** Returns when later writes can no longer reach the snapshot. */
        void cut(Deadline deadline);

        /** Returns the paths of the snapshot's volumes on this node, by the original claim. */
        Map<String, Path> mount(Deadline deadline);

        /** Checks that the paths have led to the snapshot ever since {@link #mount}. */
        void confirm();
    }

    /** A limit on waiting. Both methods throw when it has passed, or the round is cancelled. */
    interface Deadline {
        /** Checks the limit before a request. */
        void check(String waitingFor);

        /** Polls a step, which returns what it waits for, until that is empty. */
        void await(Supplier<Optional<String>> step);
    }
}
