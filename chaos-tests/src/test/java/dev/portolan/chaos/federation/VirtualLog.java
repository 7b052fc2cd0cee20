package dev.portolan.chaos.federation;

import dev.portolan.control.store.StateMachineReplica;
import dev.portolan.control.store.log.CommandLog;
import dev.portolan.control.store.log.LogIndex;
import dev.portolan.model.control.Leadership;
import dev.portolan.model.control.Term;
import dev.portolan.model.resource.StoreException;

import java.time.Duration;

/**
 * The log of one leader for one term. A command is encoded, decoded and applied before its proposal
 * returns.
 */
final class VirtualLog implements CommandLog {
    private final StateMachineReplica replica;
    private final Term term;
    private final SchedulingFaults faults;
    private long index;
    private boolean closed;

    VirtualLog(StateMachineReplica replica, Term term, SchedulingFaults faults) {
        this.faults = faults;
        this.replica = replica;
        this.term = term;
    }

    @Override
    public LogIndex propose(byte[] command, Duration timeout) {
        requireQuorum();
        replica.apply(new LogIndex(++index), term, command);
        faults.defers(
                SchedulingFaults.Kind.REQUESTS_REPEATED,
                () -> {
                    replica.apply(new LogIndex(++index), term, command);
                });
        return new LogIndex(index);
    }

    @Override
    public LogIndex readIndex(Duration timeout) {
        requireQuorum();
        return new LogIndex(index);
    }

    private void requireQuorum() {
        if (closed) {
            throw new StoreException(StoreException.Reason.UNAVAILABLE, "no quorum");
        }
    }

    @Override
    public Leadership leadership() {
        return Leadership.always(term);
    }

    /** Cuts the node off from its quorum. It still takes itself for the leader. */
    @Override
    public void close() {
        closed = true;
    }
}
