package dev.portolan.control.atomix;

import dev.portolan.control.log.Leader;
import dev.portolan.control.log.ReadRounds;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Serves proposals and read-index requests while this node is the Atomix leader.
 */
final class LocalLeader implements Leader {
    private final LeaderWatch watch;
    private final boolean alone;
    private final Duration roundPatience;
    private final ReadRounds reads = new ReadRounds(this::readRound);

    /**
 * @param alone true if there are no followers to notify of commits
 * @param roundPatience the time allowed for a majority to confirm the leadership
 */
    LocalLeader(LeaderWatch watch, boolean alone, Duration roundPatience) {
        this.watch = watch;
        this.alone = alone;
        this.roundPatience = roundPatience;
    }

    @Override
    public CompletableFuture<Long> append(byte[] command, Duration patience) {
        return watch.run(session -> {
            CompletableFuture<Long> index = session.append(command);
            if (!alone) {
                var _ =
                        index.thenRun(() -> {
                            var _ = watch.run(this::tellOthers);
                        });
            }
            return index;
        });
    }

    @Override
    public CompletableFuture<Long> confirmedIndex(Duration patience) {
        return reads.join();
    }

    /**
 * Sends the new commit index in a read-index round, so that followers apply without waiting for the next heartbeat. Skipped while more entries are in flight, because later appends or the round after the last one carry the index.
 */
    private CompletableFuture<Long> tellOthers(LeaderSession session) {
        return session.isCommitting() ? CompletableFuture.completedFuture(0L) : reads.join();
    }

    private CompletableFuture<Long> readRound() {
        return watch.run(LeaderSession::readIndex)
                .orTimeout(roundPatience.toMillis(), TimeUnit.MILLISECONDS);
    }
}
