package dev.portolan.control.engines.atomix;

import dev.portolan.control.engines.leader.NotLeaderException;

import java.util.concurrent.CompletableFuture;

/**
 * Counts the responses to one heartbeat round until a quorum is reached or has become impossible.
 * Thread-safe.
 */
final class QuorumCounter {
    private final CompletableFuture<Void> quorum = new CompletableFuture<>();
    // guarded by this
    private int acksNeeded;
    private int outstanding;

    /**
     * @param needed the number of acknowledgements required; zero completes at once
     * @param peerCount the number of peers, each of which responds exactly once
     */
    QuorumCounter(int needed, int peerCount) {
        this.acksNeeded = needed;
        this.outstanding = peerCount;
        completeIfDecided();
    }

    void onResponse(boolean acknowledged) {
        synchronized (this) {
            outstanding--;
            if (acknowledged) {
                acksNeeded--;
            }
        }
        completeIfDecided();
    }

    /**
     * Returns a future that completes on quorum, and fails with {@link NotLeaderException} as soon
     * as a quorum is impossible.
     */
    CompletableFuture<Void> quorum() {
        return quorum;
    }

    private void completeIfDecided() {
        boolean reached;
        boolean impossible;
        synchronized (this) {
            reached = acksNeeded <= 0;
            impossible = acksNeeded > outstanding;
        }
        if (reached) {
            quorum.complete(null);
        } else if (impossible) {
            quorum.completeExceptionally(new NotLeaderException());
        }
    }
}
