package dev.portolan.members.agent;

import java.time.Duration;

/**
 * The intervals and timeouts of the member agent.
 *
 * @param heartbeatInterval the time between renewals of the Lease
 * @param probeInterval the time between probes of one peer
 * @param reportInterval the time between checks for a changed report
 * @param peerRefreshInterval the time between reads of the peer list
 * @param probeTimeout the limit for one probe
 * @param windowSize the number of recent probes from which percentiles are computed
 */
public record AgentTiming(
        Duration heartbeatInterval,
        Duration probeInterval,
        Duration reportInterval,
        Duration peerRefreshInterval,
        Duration probeTimeout,
        int windowSize) {
    public static final AgentTiming DEFAULTS =
            new AgentTiming(
                    Duration.ofSeconds(5),
                    Duration.ofSeconds(2),
                    Duration.ofSeconds(5),
                    Duration.ofSeconds(15),
                    Duration.ofSeconds(5),
                    31);

    /** Short intervals for the demo, which show a latency change within seconds. */
    public static final AgentTiming DEMO =
            new AgentTiming(
                    Duration.ofMillis(500),
                    Duration.ofMillis(300),
                    Duration.ofSeconds(1),
                    Duration.ofSeconds(1),
                    Duration.ofSeconds(2),
                    5);
}
