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
    private record Sighting(Optional<LeaderLease> lease, long unchangedNanos, boolean wasRenewed) {
        boolean isUnexpired() {
            return lease.filter(found -> unchangedNanos < found.duration().toNanos()).isPresent();
        }
    }

    private final Map<ClusterName, Sighting> byMember = new ConcurrentHashMap<>();

    /** The time of each member's latest read, unless that has failed. */
    private final Map<ClusterName, Long> readNanos = new ConcurrentHashMap<>();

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
        long elapsed = now - readNanos.getOrDefault(member, now);
        byMember.compute(
                member,
                (_, last) ->
                        last != null && last.lease().equals(lease)
                                ? new Sighting(
                                        lease, last.unchangedNanos() + elapsed, last.wasRenewed())
                                : new Sighting(lease, 0, last != null && last.lease().isPresent()));
        readNanos.put(member, now);
    }

    /** Stops the clock until the next read: a live leader may be unable to renew, too. */
    void recordFailure(ClusterName member) {
        readNanos.remove(member);
    }

    /** Forgets a removed member, unless its lease may be that of a live leader. */
    void forget(ClusterName member) {
        byMember.computeIfPresent(member, (_, seen) -> seen.isUnexpired() ? seen : null);
        readNanos.remove(member);
    }

    void clear() {
        byMember.clear();
        readNanos.clear();
    }

    /** Returns empty if the member answers, and its lease has expired. */
    Optional<Blocker.Reason> objectionOf(ClusterName member) {
        Long lastNanos = readNanos.get(member);
        Sighting seen = byMember.get(member);
        if (seen == null || lastNanos == null || ticker.read() - lastNanos > maxAge.toNanos()) {
            return Optional.of(Blocker.Reason.Silent);
        }
        if (seen.lease().isEmpty()) {
            return Optional.of(Blocker.Reason.NoLease);
        }
        return Optional.of(
                        seen.wasRenewed()
                                ? Blocker.Reason.OtherLeader
                                : Blocker.Reason.LeaseNotExpired)
                .filter(_ -> seen.isUnexpired());
    }

    Optional<LeaderLease> newest() {
        return byMember.values().stream()
                .flatMap(seen -> seen.lease().stream())
                .max(
                        Comparator.comparingLong((LeaderLease lease) -> lease.leader().term())
                                .thenComparing(LeaderLease::renewed));
    }

    /** Returns true if the last leader had removed a member, or had let its lease there expire. */
    boolean wasOutOfReach(ClusterName member) {
        Optional<LeaderLease> own =
                Optional.ofNullable(byMember.get(member)).flatMap(Sighting::lease);
        return own.isPresent()
                && newest().filter(last ->
                                last.members().noneMatch(member::equals)
                                        || own.get().expiredBefore(last.renewed()))
                        .isPresent();
    }
}
