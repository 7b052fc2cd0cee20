package dev.portolan.control.store;

import dev.portolan.control.store.log.CommandLog;
import dev.portolan.control.store.state.StoreCommand;
import dev.portolan.control.store.state.StoreResult;
import dev.portolan.control.store.watch.LocalState;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoreException.Reason;

import java.time.Duration;

/**
 * The object store of the control cluster. Reads come from the local state; writes go through the
 * replicated log.
 */
public final class ReplicatedStore extends VersionedStore {
    private final CommandLog log;
    private final CommandProposer proposer;
    private final Duration readTimeout;

    public ReplicatedStore(
            CommandLog log, LocalState localState, CommandProposer proposer, Duration readTimeout) {
        super(localState, readTimeout);
        this.log = log;
        this.proposer = proposer;
        this.readTimeout = readTimeout;
    }

    @Override
    StoreResult execute(StoreCommand command) {
        return proposer.propose(command);
    }

    @Override
    void awaitReadIndex() {
        log.readIndex(readTimeout);
    }

    /**
     * Rejects local reads on a node that has applied nothing yet, because an empty list would
     * wrongly suggest that no objects exist.
     */
    @Override
    void requireInitialized() {
        if (!revision().isAfter(Revision.ZERO)) {
            throw new StoreException(
                    Reason.UNAVAILABLE,
                    "this node has no state yet: it has not reached the control cluster");
        }
    }
}
