package dev.portolan.control.log;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * The {@link Leader} that submits requests to this node's own Raft loop.
 */
final class RaftLeader implements Leader {
    private final RaftLoop loop;
    private final ReadRounds reads;

    /**
 * Creates the endpoint. Read rounds need no timeout, because a leader without a quorum steps down and fails them.
 */
    RaftLeader(RaftLoop loop) {
        this.loop = loop;
        this.reads =
                new ReadRounds(() -> {
                    CompletableFuture<Long> index = new CompletableFuture<>();
                    return tell(new Input.Read(index), index);
                });
    }

    @Override
    public CompletableFuture<Long> append(byte[] command, Duration patience) {
        CompletableFuture<Long> index = new CompletableFuture<>();
        return tell(new Input.Propose(command, index), index);
    }

    @Override
    public CompletableFuture<Long> confirmedIndex(Duration patience) {
        return reads.join();
    }

    private CompletableFuture<Long> tell(Input input, CompletableFuture<Long> index) {
        if (!loop.offer(input)) {
            index.completeExceptionally(new NotLeaderException());
        }
        return index;
    }
}
