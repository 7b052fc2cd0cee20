package dev.portolan.control.raft;

import java.time.Duration;

/**
 * The timeouts of a Raft node.
 * @param election the minimum time without a leader before a follower campaigns; randomized up to 1.5 times this value
 * @param heartbeat the time between heartbeats, at most half the election timeout
 */
public record Timing(Duration election, Duration heartbeat) {
    public Timing {
        if (!heartbeat.isPositive() || heartbeat.multipliedBy(2).compareTo(election) > 0) {
            throw new IllegalArgumentException(
                    "the heartbeat ("
                            + heartbeat
                            + ") must be above zero and at most half of the election timeout ("
                            + election
                            + ")");
        }
    }
}
