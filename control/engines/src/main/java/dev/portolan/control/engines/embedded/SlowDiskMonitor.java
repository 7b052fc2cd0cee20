package dev.portolan.control.engines.embedded;

import dev.portolan.control.engines.membership.SlowDiskPolicy;
import dev.portolan.control.raft.Raft;
import dev.portolan.control.raft.RaftStatus;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;

/**
 * Tracks the journal's fsync time, and transfers leadership when {@link SlowDiskPolicy} finds it
 * too slow. Confined to the Raft thread.
 */
final class SlowDiskMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(SlowDiskMonitor.class);
    private static final long CHECK_INTERVAL_NANOS = 1_000_000_000L;

    private final Raft raft;
    private final Duration electionTimeout;
    private long averageSyncNanos;
    private long lastCheckAt;

    SlowDiskMonitor(Raft raft, Duration electionTimeout) {
        this.raft = raft;
        this.electionTimeout = electionTimeout;
    }

    /** Records an fsync that ended at {@code now}, in nanoseconds since the node started. */
    void onSynced(long syncNanos, long now) {
        averageSyncNanos += (syncNanos - averageSyncNanos) / 8;
        if (now - lastCheckAt < CHECK_INTERVAL_NANOS) {
            return;
        }
        lastCheckAt = now;
        RaftStatus status = raft.status(now);
        Duration average = Duration.ofNanos(averageSyncNanos);
        SlowDiskPolicy.chooseTransferee(status, average, electionTimeout)
                .ifPresent(transferee -> {
                    LOG.warn(
                            "node={} leader={} cause=\"transferring leadership: fsync takes {}"
                                    + " ms on this node\"",
                            status.self(),
                            transferee,
                            average.toMillis());
                    raft.transferLeadership(transferee, now);
                });
    }
}
