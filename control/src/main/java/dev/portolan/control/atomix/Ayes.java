package dev.portolan.control.atomix;

import dev.portolan.control.log.NotLeaderException;

import java.util.concurrent.CompletableFuture;

/**
 * Counts the responses to one heartbeat round until a quorum is reached or has become impossible. Thread-safe.
 */
final class Ayes {
    private final CompletableFuture<Void> enough = new CompletableFuture<>();
    // guarded by this
    private int missing;
    private int outstanding;

    /**
 * @param needed the number of acknowledgements required; zero completes at once
 * @param asked the number of peers, each of which responds exactly once
 */
    Ayes(int needed, int asked) {
        this.missing = needed;
        this.outstanding = asked;
        settle();
    }

    void count(boolean aye) {
        synchronized (this) {
            outstanding--;
            if (aye) {
                missing--;
            }
        }
        settle();
    }

    /**
 * Returns a future that completes on quorum, and fails with {@link NotLeaderException} as soon as a quorum is impossible.
 */
    CompletableFuture<Void> enough() {
        return enough;
    }

    private void settle() {
        boolean met;
        boolean lost;
        synchronized (this) {
            met = missing <= 0;
            lost = missing > outstanding;
        }
        if (met) {
            enough.complete(null);
        } else if (lost) {
            enough.completeExceptionally(new NotLeaderException());
        }
    }
}
