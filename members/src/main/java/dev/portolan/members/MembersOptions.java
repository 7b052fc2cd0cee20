package dev.portolan.members;

import io.soabase.recordbuilder.core.RecordBuilder;

import java.time.Duration;

/**
 * The timeouts, intervals, limits and names for managing member clusters.
 *
 * @param heartbeatTimeout the time after which a member with failing probes is not Ready, and an
 *     agent without a heartbeat is lost
 * @param probeInterval the time between probes of a healthy member
 * @param requestTimeout the limit for one API request, including the time to connect; up to three
 *     times as much while the member is slow
 * @param initialBackoff the delay before the first retry; it doubles with each failure
 * @param maxBackoff the maximum delay before a retry
 * @param resyncInterval the maximum time between full passes, even without watch events
 * @param probationPeriod the time after an outage during which a member's old pods do not count as
 *     ready in a move; covers Kubernetes' leader election (15 s) and node grace period (50 s)
 * @param autoscalingPeriod the time between two runs of an autoscaler or a scaling schedule
 * @param maxConcurrentWrites the maximum number of writes in flight to one member
 */
@RecordBuilder
public record MembersOptions(
        Duration heartbeatTimeout,
        Duration probeInterval,
        Duration requestTimeout,
        Duration initialBackoff,
        Duration maxBackoff,
        Duration resyncInterval,
        Duration probationPeriod,
        Duration autoscalingPeriod,
        int maxConcurrentWrites,
        InventoryOptions inventory)
        implements MembersOptionsBuilder.With {
    public static final MembersOptions DEFAULTS =
            new MembersOptions(
                    Duration.ofSeconds(30),
                    Duration.ofSeconds(5),
                    Duration.ofSeconds(10),
                    Duration.ofMillis(500),
                    Duration.ofSeconds(60),
                    Duration.ofSeconds(30),
                    Duration.ofSeconds(75),
                    Duration.ofSeconds(15),
                    8,
                    InventoryOptions.DEFAULTS);

    /** Short timeouts that detect a lost member within seconds, for the demo's local members. */
    public static final MembersOptions DEMO =
            new MembersOptions(
                    Duration.ofSeconds(3),
                    Duration.ofMillis(500),
                    Duration.ofSeconds(2),
                    Duration.ofMillis(200),
                    Duration.ofSeconds(5),
                    Duration.ofSeconds(10),
                    Duration.ofSeconds(2),
                    Duration.ofSeconds(1),
                    8,
                    InventoryOptions.DEFAULTS);

    public MembersOptions {
        if (probeInterval.compareTo(heartbeatTimeout) >= 0) {
            throw new IllegalArgumentException(
                    "probeInterval "
                            + probeInterval
                            + " must be shorter than heartbeatTimeout "
                            + heartbeatTimeout
                            + "; otherwise every member times out between probes");
        }
        if (maxConcurrentWrites < 1) {
            throw new IllegalArgumentException(
                    "maxConcurrentWrites must be at least 1, not " + maxConcurrentWrites);
        }
    }

    /** Returns a copy with a different heartbeat timeout and probe interval. */
    public MembersOptions withFailureDetection(
            Duration newHeartbeatTimeout, Duration newProbeInterval) {
        return with().heartbeatTimeout(newHeartbeatTimeout).probeInterval(newProbeInterval).build();
    }
}
