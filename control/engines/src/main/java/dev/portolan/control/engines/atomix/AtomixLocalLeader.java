package dev.portolan.control.engines.atomix;

import dev.portolan.control.engines.leader.LeaderEndpoint;
import dev.portolan.control.engines.leader.ReadIndexBatcher;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Serves proposals and read-index requests while this node is the Atomix leader. */
final class AtomixLocalLeader implements LeaderEndpoint {
    private final AtomixLeaderTracker leaderTracker;
    private final boolean singleNode;
    private final Duration readIndexTimeout;
    private final ReadIndexBatcher reads = new ReadIndexBatcher(this::requestReadIndex);

    /**
     * @param singleNode true if there are no followers to notify of commits
     * @param readIndexTimeout the time allowed for a majority to confirm the leadership
     */
    AtomixLocalLeader(
            AtomixLeaderTracker leaderTracker, boolean singleNode, Duration readIndexTimeout) {
        this.leaderTracker = leaderTracker;
        this.singleNode = singleNode;
        this.readIndexTimeout = readIndexTimeout;
    }

    @Override
    public CompletableFuture<Long> propose(byte[] command, Duration timeout) {
        return leaderTracker.withSession(session -> {
            CompletableFuture<Long> index = session.append(command);
            if (!singleNode) {
                var _ =
                        index.thenRun(() -> {
                            var _ = leaderTracker.withSession(this::broadcastCommitIndex);
                        });
            }
            return index;
        });
    }

    @Override
    public CompletableFuture<Long> readIndex(Duration timeout) {
        return reads.readIndex();
    }

    /**
     * Sends the new commit index in a read-index round, so that followers apply without waiting for
     * the next heartbeat. Skipped while more entries are in flight, because later appends or the
     * round after the last one carry the index.
     */
    private CompletableFuture<Long> broadcastCommitIndex(LeaderSession session) {
        return session.hasUncommittedEntries()
                ? CompletableFuture.completedFuture(0L)
                : reads.readIndex();
    }

    private CompletableFuture<Long> requestReadIndex() {
        return leaderTracker
                .withSession(LeaderSession::readIndex)
                .orTimeout(readIndexTimeout.toMillis(), TimeUnit.MILLISECONDS);
    }
}
