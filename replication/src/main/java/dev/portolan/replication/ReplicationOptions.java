package dev.portolan.replication;

import io.soabase.recordbuilder.core.RecordBuilder;

import java.time.Duration;

/**
 * Timing options of the replication controller. The primary is the member cluster that writes an
 * application's volumes, under a lease; replicas are the members that receive its snapshots. A
 * failback is the planned return of the primary role to the preferred member.
 *
 * @param maxClockDrift the maximum divergence of two clocks during one lease; added to the lease
 *     duration before a new primary may write
 * @param reconcileInterval the time between reconciliations of an application that is not at rest
 * @param statusInterval the minimum time between status updates that change only counters,
 *     timestamps or messages
 * @param memberTimeout the timeout of reads from member clusters
 * @param stepDownTimeout the time that a planned move waits for the old primary's pods to shut down
 *     and for its final snapshot, before it aborts
 * @param failbackDelay the time that the preferred member must be ready before a failback starts
 * @param replaceAfter the time that a replica's cluster may be not ready before it is replaced
 */
@RecordBuilder
public record ReplicationOptions(
        Duration maxClockDrift,
        Duration reconcileInterval,
        Duration statusInterval,
        Duration memberTimeout,
        Duration stepDownTimeout,
        Duration failbackDelay,
        Duration replaceAfter)
        implements ReplicationOptionsBuilder.With {
    public static final ReplicationOptions DEFAULTS =
            new ReplicationOptions(
                    Duration.ofSeconds(1),
                    Duration.ofSeconds(1),
                    Duration.ofSeconds(15),
                    Duration.ofSeconds(5),
                    Duration.ofMinutes(5),
                    Duration.ofSeconds(60),
                    Duration.ofMinutes(5));

    /** Timings that fail over within seconds, for the demo, where all members share one clock. */
    public static final ReplicationOptions DEMO =
            new ReplicationOptions(
                    Duration.ofMillis(200),
                    Duration.ofMillis(250),
                    Duration.ofSeconds(1),
                    Duration.ofSeconds(1),
                    Duration.ofSeconds(10),
                    Duration.ofSeconds(5),
                    Duration.ofSeconds(60));

    public ReplicationOptions {
        if (maxClockDrift.isNegative()
                || !reconcileInterval.isPositive()
                || !memberTimeout.isPositive()) {
            throw new IllegalArgumentException(
                    "maxClockDrift must not be negative, and reconcileInterval and memberTimeout"
                            + " must be positive; got "
                            + maxClockDrift
                            + ", "
                            + reconcileInterval
                            + " and "
                            + memberTimeout);
        }
    }
}
