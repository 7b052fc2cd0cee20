package dev.portolan.control.raft;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The pending client requests of one simulated node. Their results are reported to the invariant
 * checker.
 */
final class SimulatedRequests {
    private final SimulatedRaftCluster cluster;
    private final Map<Long, LogPosition> proposals = new HashMap<>();
    private final List<PendingRead> reads = new ArrayList<>();

    private record PendingRead(long readId, ReadState readState) {}

    SimulatedRequests(SimulatedRaftCluster cluster) {
        this.cluster = cluster;
    }

    void propose(long command, Raft raft) {
        byte[] payload = ByteBuffer.allocate(Long.BYTES).putLong(command).array();
        raft.propose(List.of(payload))
                .ifPresent(position -> {
                    proposals.put(position.index(), position);
                    if (cluster.hasBug(RaftDriverBug.ACKNOWLEDGES_BEFORE_COMMIT)) {
                        cluster.checker().observe(new RaftTraceEvent.Acknowledged(position));
                    }
                });
    }

    void read(long readId, Raft raft, long now) {
        raft.readIndex(now)
                .ifPresent(readState -> {
                    cluster.checker().observe(new RaftTraceEvent.ReadStarted(readId));
                    reads.add(new PendingRead(readId, readState));
                });
    }

    /** Acknowledges a proposal, unless a later leader has replaced its entry. */
    void onApplied(LogEntry entry) {
        if (entry.position().equals(proposals.remove(entry.index()))) {
            cluster.checker().observe(new RaftTraceEvent.Acknowledged(entry.position()));
        }
    }

    /** Completes the confirmed reads. */
    void completeReads(Raft raft, long term) {
        reads.removeIf(read -> {
            boolean isConfirmed =
                    raft.isReadConfirmed(read.readState)
                            || cluster.hasBug(RaftDriverBug.SKIPS_READ_QUORUM);
            if (isConfirmed) {
                LogPosition committed = read.readState.commitPosition();
                cluster.checker()
                        .observe(new RaftTraceEvent.ReadCompleted(read.readId, committed.index()));
            }
            return isConfirmed || read.readState.term() != term;
        });
    }
}
