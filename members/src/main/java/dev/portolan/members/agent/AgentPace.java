package dev.portolan.members.agent;

import java.time.Duration;

/**
 * The intervals and timeouts of the member agent.
 * @param heartbeat the time between renewals of the Lease
 * @param probe the time between probes of one peer
 * @param report the time between checks for a changed report
 * @param peers the time between reads of the peer list
 * @param requestTimeout the limit for one API request or probe
 * @param window the number of recent probes from which percentiles are computed
 */
public record AgentPace(
        Duration heartbeat,
        Duration probe,
        Duration report,
        Duration peers,
        Duration requestTimeout,
        int window) {
    public static final AgentPace DEFAULTS =
            new AgentPace(
                    Duration.ofSeconds(5),
                    Duration.ofSeconds(2),
                    Duration.ofSeconds(5),
                    Duration.ofSeconds(15),
                    Duration.ofSeconds(5),
                    31);

    /**
 * Short intervals for the demo, which show a latency change within seconds.
 */
    public static final AgentPace DEMO =
            new AgentPace(
                    Duration.ofMillis(500),
                    Duration.ofMillis(300),
                    Duration.ofSeconds(1),
                    Duration.ofSeconds(1),
                    Duration.ofSeconds(2),
                    5);
}
