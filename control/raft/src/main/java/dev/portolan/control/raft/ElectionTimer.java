package dev.portolan.control.raft;

import java.util.random.RandomGenerator;

/** The election timer, randomized to make split votes rare. Times are in nanoseconds. */
final class ElectionTimer {
    /** The minimum election timeout. */
    private final long timeoutNanos;

    private final RandomGenerator random;
    private long deadline;

    ElectionTimer(RaftTiming timing, RandomGenerator random) {
        this.timeoutNanos = timing.electionTimeout().toNanos();
        this.random = random;
    }

    long deadline() {
        return deadline;
    }

    boolean isExpired(long now) {
        return now - deadline >= 0;
    }

    /** Expires the timer, for a sole voter that has no leader to wait for. */
    void expireNow(long now) {
        deadline = now;
    }

    /** Restarts the timer with 1 to 1.5 election timeouts. */
    void reset(long now) {
        deadline = now + timeoutNanos + random.nextLong(timeoutNanos / 2);
    }

    /**
     * Schedules an early retry. A PreVote round is not disruptive, and it can fail merely because a
     * peer heard from the leader slightly later than this node did.
     */
    void scheduleRetry(long now) {
        long delay = timeoutNanos / 4;
        deadline = now + delay + random.nextLong(delay);
    }

    /**
     * Postpones this node's campaign to avoid a split vote with another candidate. The delay is
     * shorter than the retry interval, so a candidate that cannot win does not block the others.
     */
    void yieldToCandidate(long now) {
        deadline = Math.max(deadline, now + timeoutNanos / 8);
    }

    /**
     * Returns true if the last contact with the leader was less than the minimum election timeout
     * ago.
     */
    boolean isWithinTimeout(long lastContactAt, long now) {
        return now - lastContactAt < timeoutNanos;
    }
}
