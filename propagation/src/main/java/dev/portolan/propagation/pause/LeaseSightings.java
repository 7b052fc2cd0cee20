package dev.portolan.propagation.pause;

import com.google.common.base.Ticker;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.ControlState.Blocker;

import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The leader leases that a stale control cluster has read. As in Kubernetes' leader election, a
 * lease has expired once it was seen unchanged for its duration, so no clocks need to agree.
 * Thread-safe.
 */
public final class LeaseSightings {
    private record Sighting(
            Optional<LeaderLease> lease, long firstNanos, long lastNanos, boolean wasRenewed) {}

    private final Map<ClusterName, Sighting> byMember = new ConcurrentHashMap<>();
    private final Ticker ticker;
    private final Duration maxAge;

    /**
     * @param maxAge the time without a read after which a member counts as silent
     */
    public LeaseSightings(Ticker ticker, Duration maxAge) {
        this.ticker = ticker;
        this.maxAge = maxAge;
    }

    void record(ClusterName member, Optional<LeaderLease> lease) {
        long now = ticker.read();
        byMember.compute(
                member,
                (_, last) ->
                        last != null && last.lease().equals(lease)
                                ? new Sighting(lease, last.firstNanos(), now, last.wasRenewed())
                                : new Sighting(
                                        lease, now, now, last != null && last.lease().isPresent()));
    }

    void forget(ClusterName member) {
        byMember.remove(member);
    }

    /** Returns empty if the member answers, and its lease has expired. */
    Optional<Blocker.Reason> objectionOf(ClusterName member) {
        Sighting seen = byMember.get(member);
        if (seen == null || ticker.read() - seen.lastNanos() > maxAge.toNanos()) {
            return Optional.of(Blocker.Reason.Silent);
        }
        if (seen.lease().isEmpty()) {
            return Optional.of(Blocker.Reason.NoLease);
        }
        return seen.lease()
                .filter(lease -> seen.lastNanos() - seen.firstNanos() < lease.duration().toNanos())
                .map(_ ->
                        seen.wasRenewed()
                                ? Blocker.Reason.OtherLeader
                                : Blocker.Reason.LeaseNotExpired);
    }

    Optional<LeaderLease> newest() {
        return byMember.values().stream()
                .flatMap(seen -> seen.lease().stream())
                .max(
                        Comparator.comparingLong((LeaderLease lease) -> lease.leader().term())
                                .thenComparing(lease -> lease.object().text("spec", "renewTime")));
    }
}
