package dev.portolan.replication.mover;

import dev.portolan.replication.generation.GenerationStore;
import dev.portolan.replication.generation.StagedGeneration;

import java.util.Optional;

/**
 * Decides which transfers a {@link GenerationReceiver} accepts. A transfer is checked before its
 * manifest is read, and again at the commit.
 */
@FunctionalInterface
public interface ReceiverPolicy {
    Decision admit(TransferHello hello);

    /** The result of the admission check. */
    sealed interface Decision {}

    /**
     * An accepted transfer.
     *
     * @param committer commits the generation once it has been received
     */
    record Admitted(GenerationStore store, Committer committer) implements Decision {}

    /** A rejected transfer. The reason is returned to the sender. */
    record Refused(String reason) implements Decision {}

    /**
     * The last step of a transfer. Repeats the admission check, because the epoch may have changed
     * meanwhile.
     */
    @FunctionalInterface
    interface Committer {
        /**
         * Commits the generation if the sender is still admitted.
         *
         * @return the reason for a rejection, or empty on success
         */
        Optional<String> commit(StagedGeneration staged);
    }
}
