package dev.portolan.control.raft;

import java.util.random.RandomGenerator;

/**
 * The election timer, randomized to make split votes rare. Times are in nanoseconds.
 */
final class ElectionTimer {
    /**
 * The minimum election timeout.
 */
    private final long timeout;

    private final RandomGenerator random;
    private long at;

    ElectionTimer(Timing timing, RandomGenerator random) {
        this.timeout = timing.election().toNanos();
        this.random = random;
    }

    long at() {
        return at;
    }

    boolean isDue(long now) {
        return now - at >= 0;
    }

    /**
 * Expires the timer, for a sole voter that has no leader to wait for.
 */
    void ring(long now) {
        at = now;
    }

    /**
 * Restarts the timer with 1 to 1.5 election timeouts.
 */
    void waitForLeader(long now) {
        at = now + timeout + random.nextLong(timeout / 2);
    }

    /**
 * Schedules an early retry. A PreVote round is not disruptive, and it can fail merely because a peer heard from the leader slightly later than this node did.
 */
    void tryAgain(long now) {
        long pause = timeout / 4;
        at = now + pause + random.nextLong(pause);
    }

    /**
 * Postpones this node's campaign to avoid a split vote with another candidate. The delay is shorter than the retry interval, so a candidate that cannot win does not block the others.
 */
    void giveWay(long now) {
        at = Math.max(at, now + timeout / 8);
    }

    /**
 * Returns true if the last contact with the leader was less than the minimum election timeout ago.
 */
    boolean believes(long then, long now) {
        return now - then < timeout;
    }
}
