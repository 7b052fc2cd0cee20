package dev.portolan.replication.agent;

import dev.portolan.model.volume.Epoch;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * The immutable state that decides whether this member may write a volume group at a given time.
 * 
 * <p>A lease is timed on the member's own clocks from <em>before</em> the renewal request was sent. A leader that later overwrites the Lease therefore knows when it expires at the latest. The lease's age is the greater of its monotonic and wall-clock ages, because a suspend stops the first clock and an adjustment moves the second.
 */
public record Fence(Ledger ledger, Optional<Lease> lease) {
    /**
 * A renewed lease, with its start on both local clocks.
 */
    public record Lease(Epoch epoch, long sinceNanos, Instant sinceWall, Duration duration) {}

    static Fence closed(Ledger ledger) {
        return new Fence(ledger, Optional.empty());
    }

    /**
 * Replaces the ledger, and drops the lease if the epoch or the role changed.
 */
    Fence with(Ledger next) {
        boolean keeps =
                next.epochSeen().equals(ledger.epochSeen()) && next.role().equals(ledger.role());
        return new Fence(next, keeps ? lease : Optional.empty());
    }

    Fence renewed(Lease renewed) {
        return renewed.epoch().equals(ledger.epochSeen())
                ? new Fence(ledger, Optional.of(renewed))
                : this;
    }

    /**
 * Shortens the current lease. Called before a renewal is sent, because a shorter duration may be stored even if the response is lost.
 */
    Fence atMost(Duration duration) {
        return new Fence(
                ledger,
                lease.map(held ->
                        held.duration().compareTo(duration) <= 0
                                ? held
                                : new Lease(
                                        held.epoch(),
                                        held.sinceNanos(),
                                        held.sinceWall(),
                                        duration)));
    }

    /**
 * Returns the reason why writes are denied, or empty if they are permitted.
 * @param margin the time before lease expiry in which no write may start
 */
    Optional<String> denial(long nanos, Instant wall, Duration margin) {
        if (!ledger.isWriter()) {
            return Optional.of(
                    ledger.group() + " is not writable on this member" + ledger.role().map(role -> ": " + role).orElse("") + " in epoch " + ledger.epochSeen());
        }
        if (lease.isEmpty()) {
            return Optional.of(
                    "the lease of epoch " + ledger.epochSeen() + " has not been renewed yet");
        }
        Duration byMachine = Duration.ofNanos(nanos - lease.get().sinceNanos());
        Duration byWall = Duration.between(lease.get().sinceWall(), wall);
        Duration age = byMachine.compareTo(byWall) > 0 ? byMachine : byWall;
        Duration left = lease.get().duration().minus(age);
        return left.compareTo(margin) > 0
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
