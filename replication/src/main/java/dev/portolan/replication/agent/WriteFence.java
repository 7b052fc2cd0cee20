package dev.portolan.replication.agent;

import dev.portolan.model.volume.Epoch;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * The immutable state that decides whether this member may write a volume group at a given time.
 *
 * <p>A lease is timed on the member's own clocks from <em>before</em> the renewal request was sent.
 * A leader that later overwrites the Lease therefore knows when it expires at the latest. The
 * lease's age is the greater of its monotonic and wall-clock ages, because a suspend stops the
 * first clock and an adjustment moves the second.
 *
 * @param ledger the member's persisted role and fencing token (epoch)
 * @param lease the latest successful renewal; writes are denied without one
 */
public record WriteFence(EpochLedger ledger, Optional<Lease> lease) {
    /** A renewed lease, with its start on both local clocks. */
    public record Lease(Epoch epoch, long startNanos, Instant startTime, Duration duration) {}

    static WriteFence closed(EpochLedger ledger) {
        return new WriteFence(ledger, Optional.empty());
    }

    /** Replaces the ledger, and drops the lease if the epoch or the role changed. */
    WriteFence withLedger(EpochLedger next) {
        boolean leaseStillValid =
                next.epochSeen().equals(ledger.epochSeen()) && next.role().equals(ledger.role());
        return new WriteFence(next, leaseStillValid ? lease : Optional.empty());
    }

    WriteFence withRenewal(Lease renewed) {
        return renewed.epoch().equals(ledger.epochSeen())
                ? new WriteFence(ledger, Optional.of(renewed))
                : this;
    }

    /**
     * Shortens the current lease. Called before a renewal is sent, because a shorter duration may
     * be stored even if the response is lost.
     */
    WriteFence limitLeaseTo(Duration duration) {
        return new WriteFence(
                ledger,
                lease.map(current ->
                        current.duration().compareTo(duration) <= 0
                                ? current
                                : new Lease(
                                        current.epoch(),
                                        current.startNanos(),
                                        current.startTime(),
                                        duration)));
    }

    /**
     * Returns the reason why writes are denied, or empty if they are permitted.
     *
     * @param margin the time before lease expiry in which no write may start
     */
    Optional<String> denialReason(long nanos, Instant wall, Duration margin) {
        if (!ledger.isWriter()) {
            return Optional.of(
                    ledger.group()
                            + " is not writable on this member"
                            + ledger.role().map(role -> ": " + role).orElse("")
                            + " in epoch "
                            + ledger.epochSeen());
        }
        if (lease.isEmpty()) {
            return Optional.of(
                    "the lease of epoch " + ledger.epochSeen() + " has not been renewed yet");
        }
        Duration monotonicAge = Duration.ofNanos(nanos - lease.get().startNanos());
        Duration wallAge = Duration.between(lease.get().startTime(), wall);
        Duration age = monotonicAge.compareTo(wallAge) > 0 ? monotonicAge : wallAge;
        Duration remaining = lease.get().duration().minus(age);
        return remaining.compareTo(margin) > 0
                ? Optional.empty()
                : Optional.of(
                        "the lease of epoch "
                                + ledger.epochSeen()
                                + " was last renewed "
                                + age.toMillis()
                                + " ms ago and lasts "
                                + lease.get().duration().toMillis()
                                + " ms");
    }
}
