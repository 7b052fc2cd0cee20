package dev.portolan.control.raft;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The pending client requests of one simulated node. Their results are reported to the invariant checker.
 */
final class Calls {
    private final SimulatedCluster cluster;
    private final Map<Long, Position> commands = new HashMap<>();
    private final List<Read> reads = new ArrayList<>();

    private record Read(long number, Raft.Ticket ticket) {}

    Calls(SimulatedCluster cluster) {
        this.cluster = cluster;
    }

    void propose(long command, Raft raft) {
        byte[] payload = ByteBuffer.allocate(Long.BYTES).putLong(command).array();
        raft.propose(List.of(payload))
                .ifPresent(position -> {
                    commands.put(position.index(), position);
                    if (cluster.has(Sabotage.ACKNOWLEDGES_TOO_EARLY)) {
                        cluster.witness().see(new Fact.Acknowledged(position));
                    }
                });
    }

    void read(long number, Raft raft, long now) {
        raft.read(now)
                .ifPresent(ticket -> {
                    cluster.witness().see(new Fact.ReadBegun(number));
                    reads.add(new Read(number, ticket));
                });
    }

    /**
 * Acknowledges a proposal, unless a later leader has replaced its entry.
 */
    void applied(Entry entry) {
        if (entry.position().equals(commands.remove(entry.index()))) {
            cluster.witness().see(new Fact.Acknowledged(entry.position()));
        }
    }

    /**
 * Completes the confirmed reads, and passes each read index to all nodes, as follower reads could.
 */
    void answerReads(Raft raft, long term) {
        reads.removeIf(read -> {
            boolean isConfirmed =
                    raft.isConfirmed(read.ticket) || cluster.has(Sabotage.TRUSTS_ITS_LEADERSHIP);
            if (isConfirmed) {
                Position committed = read.ticket.committed();
                cluster.witness().see(new Fact.ReadAnswered(read.number, committed.index()));
                cluster.nodes().forEach(node -> node.learn(committed));
            }
            return isConfirmed || read.ticket.term() != term;
        });
    }
}
