package dev.portolan.control.engines.embedded;

import dev.portolan.control.engines.leader.LeaderEndpoint;
import dev.portolan.control.engines.leader.NotLeaderException;
import dev.portolan.control.engines.leader.ReadIndexBatcher;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** The {@link LeaderEndpoint} that submits requests to this node's own Raft loop. */
final class LocalRaftLeader implements LeaderEndpoint {
    private final RaftLoop loop;
    private final ReadIndexBatcher reads;

    /**
     * Creates the endpoint. Read rounds need no timeout, because a leader without a quorum steps
     * down and fails them.
     */
    LocalRaftLeader(RaftLoop loop) {
        this.loop = loop;
        this.reads =
                new ReadIndexBatcher(() -> {
                    CompletableFuture<Long> index = new CompletableFuture<>();
                    return submit(new RaftLoopEvent.ReadIndex(index), index);
                });
    }

    @Override
    public CompletableFuture<Long> propose(byte[] command, Duration timeout) {
        CompletableFuture<Long> index = new CompletableFuture<>();
        return submit(new RaftLoopEvent.Propose(command, index), index);
    }

    @Override
    public CompletableFuture<Long> readIndex(Duration timeout) {
        return reads.readIndex();
    }

    private CompletableFuture<Long> submit(RaftLoopEvent event, CompletableFuture<Long> index) {
        if (!loop.offer(event)) {
            index.completeExceptionally(new NotLeaderException());
        }
        return index;
    }
}
