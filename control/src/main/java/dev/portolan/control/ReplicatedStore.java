package dev.portolan.control;

import dev.portolan.control.log.CommandLog;
import dev.portolan.control.state.Command;
import dev.portolan.control.state.Result;
import dev.portolan.control.watch.LocalCopy;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoreException.Reason;

import java.time.Duration;

/**
 * The object store of the control cluster. Reads come from the local state; writes go through the replicated log.
 */
final class ReplicatedStore extends VersionedStore {
    private final CommandLog log;
    private final Proposer proposer;
    private final Duration patience;

    ReplicatedStore(CommandLog log, LocalCopy copy, Proposer proposer, Duration patience) {
        super(copy, patience);
        this.log = log;
        this.proposer = proposer;
        this.patience = patience;
    }

    @Override
    Result carryOut(Command command) {
        return proposer.propose(command);
    }

    @Override
    void confirm() {
        log.readIndex(patience);
    }

    /**
 * Rejects local reads on a node that has applied nothing yet, because an empty list would wrongly suggest that no objects exist.
 */
    @Override
    void requireState() {
        if (!revision().isAfter(Revision.ZERO)) {
            throw new StoreException(
                    Reason.UNAVAILABLE,
                    "this node has no state yet: it has not reached the control cluster");
        }
    }
}
