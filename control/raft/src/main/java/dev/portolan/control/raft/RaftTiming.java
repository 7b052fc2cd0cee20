package dev.portolan.control.raft;

import java.time.Duration;

/**
 * The timeouts of a Raft node.
 *
 * @param electionTimeout the minimum time without a leader before a follower campaigns; randomized
 *     up to 1.5 times this value
 * @param heartbeatInterval the time between heartbeats, at most half the election timeout
 */
public record RaftTiming(Duration electionTimeout, Duration heartbeatInterval) {
    public RaftTiming {
        if (!heartbeatInterval.isPositive()
                || heartbeatInterval.multipliedBy(2).compareTo(electionTimeout) > 0) {
            throw new IllegalArgumentException(
                    "the heartbeat ("
                            + heartbeatInterval
                            + ") must be above zero and at most half of the election timeout ("
                            + electionTimeout
                            + ")");
        }
    }
}
