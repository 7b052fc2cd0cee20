package dev.portolan.members.health;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Decides a member's {@code AgentReady} condition from readings of the agent's Lease.
 *
 * <p>A heartbeat is fresh if this node saw it change within the timeout, so clocks need not agree.
 * Only the first reading is compared with the local clock; with skew, the second heartbeat decides.
 * Does no I/O. Used by one thread.
 */
final class HeartbeatTracker {
    private final Duration timeout;

    private AgentHealth health = AgentHealth.UNKNOWN;
    private Optional<Instant> lastRenewTime = Optional.empty();
    private Instant freshUntil;

    /**
     * @param wasReady whether the stored condition is True; it then holds for one timeout
     */
    HeartbeatTracker(Duration timeout, boolean wasReady, Instant now) {
        this.timeout = timeout;
        freshUntil = wasReady ? now.plus(timeout) : now;
    }

    AgentHealth health() {
        return health;
    }

    /**
     * Records a read of the Lease.
     *
     * @param renewTime the Lease's {@code spec.renewTime}; empty if there is no Lease
     */
    void recordLease(Optional<Instant> renewTime, Instant now) {
        boolean hasNewHeartbeat =
                health.reason() == AgentHealth.Reason.MemberNotReady
                        ? renewTime
                                .filter(time ->
                                        Duration.between(time, now).abs().compareTo(timeout) < 0)
                                .isPresent()
                        : !renewTime.equals(lastRenewTime);
        lastRenewTime = renewTime;
        if (hasNewHeartbeat) {
            freshUntil = now.plus(timeout);
        }
        AgentHealth.Reason reason =
                renewTime.isEmpty()
                        ? AgentHealth.Reason.NoAgent
                        : now.isBefore(freshUntil)
                                ? AgentHealth.Reason.HeartbeatFresh
                                : AgentHealth.Reason.HeartbeatLost;
        if (reason != health.reason()) {
            health = new AgentHealth(reason, renewTime);
        }
    }

    /** Records that the Lease can no longer be read. The last heartbeat dates the outage. */
    void reset() {
        health = new AgentHealth(AgentHealth.Reason.MemberNotReady, lastRenewTime);
        freshUntil = Instant.MIN;
    }
}
