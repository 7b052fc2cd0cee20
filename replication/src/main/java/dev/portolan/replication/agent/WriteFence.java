package dev.portolan.replication.agent;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.LeaseTerms;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.replication.generation.GenerationManifest;
import dev.portolan.replication.lease.WitnessVote;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;

/**
 * The immutable state that decides whether this member may write a volume group at a given time.
 *
 * <p>A lease is timed on the member's own clocks from <em>before</em> its votes were requested. A
 * leader that has sealed enough voters therefore knows when it expires at the latest. The lease's
 * age is the greater of its monotonic and wall-clock ages, because a suspend stops the first clock
 * and an adjustment moves the second.
 *
 * @param ledger the member's persisted role, fencing token (epoch) and lease terms
 * @param lease the latest successful renewal; writes are denied without one
 * @param votes the votes in the ledger's epoch
 * @param witnessedEpoch the highest epoch that a witness has reported; it ends the lease before the
 *     ledger has it
 */
public record WriteFence(
        EpochLedger ledger, Optional<Lease> lease, LeaseVotes votes, Epoch witnessedEpoch) {
    /** The number of times that each voter is asked during one lease. */
    private static final int REQUESTS_PER_LEASE = 6;

    /** A witness's vote is late after a quarter of the lease, which is one and a half requests. */
    private static final int WITNESS_DELAY_DIVISOR = 4;

    /** A renewed lease, with its start on both local clocks. */
    public record Lease(Epoch epoch, long startNanos, Instant startTime, Duration duration) {
        private Duration age(long nanos, Instant wall) {
            return new LeaseVotes.Moment(startNanos, startTime).age(nanos, wall);
        }

        private boolean endsAfter(Lease other) {
            return startNanos - other.startNanos > other.duration.toNanos() - duration.toNanos();
        }
    }

    static WriteFence closed(EpochLedger ledger) {
        return new WriteFence(ledger, Optional.empty(), LeaseVotes.NONE, Epoch.NONE);
    }

    /** Returns the time between two requests to the same voter. */
    static Duration requestInterval(LeaseTerms terms) {
        return Duration.ofNanos(terms.duration().toNanos() / REQUESTS_PER_LEASE);
    }

    /** Replaces the ledger, and drops the lease and the votes if the epoch or the role changed. */
    WriteFence withLedger(EpochLedger next) {
        return next.epochSeen().equals(ledger.epochSeen()) && next.role().equals(ledger.role())
                ? new WriteFence(next, lease, votes, witnessedEpoch).counting(votes)
                : new WriteFence(next, Optional.empty(), LeaseVotes.NONE, witnessedEpoch);
    }

    /** Returns the terms under which this member renews; empty unless it is the primary. */
    Optional<LeaseTerms> terms() {
        return witnessedEpoch.compareTo(ledger.epochSeen()) > 0 ? Optional.empty() : ledger.terms();
    }

    /**
     * Starts a request for the control cluster's vote, unless the latest one is recent, or the
     * witnesses renew the lease without it. A request costs two writes in the member.
     *
     * @param token a positive number that no agent has used for this group
     */
    WriteFence withControlRequestIfDue(long token, LeaseVotes.Moment now) {
        boolean due =
                terms().filter(terms ->
                                votes.requests().isEmpty()
                                        || now.nanos() - votes.requests().getLast().asked().nanos()
                                                >= requestInterval(terms).toNanos())
                        .filter(terms ->
                                !votes.haveWitnessMajority(
                                        terms,
                                        now,
                                        terms.duration().dividedBy(WITNESS_DELAY_DIVISOR)))
                        .isPresent();
        return due
                ? new WriteFence(
                        ledger,
                        lease,
                        votes.withRequest(new LeaseVotes.ControlRequest(token, now)),
                        witnessedEpoch)
                : this;
    }

    /**
     * Returns the report that confirms the terms and carries the latest request to the control
     * cluster.
     */
    VolumeGroup.LeaseStatus leaseStatus(String paused) {
        long request = votes.requests().isEmpty() ? 0 : votes.requests().getLast().token();
        return terms().map(terms ->
                        new VolumeGroup.LeaseStatus(
                                terms.version(), terms.seconds(), request, paused))
                .orElse(VolumeGroup.LeaseStatus.NONE);
    }

    /** Counts the control cluster's vote, if the spec carries one. */
    WriteFence withControlVote(VolumeGroup.Spec spec) {
        return spec.epoch().equals(ledger.epochSeen())
                ? counting(votes.withControlVote(spec.renewed()))
                : this;
    }

    /**
     * Counts a witness's answer to a request for {@code epoch} that was sent after {@code asked}.
     */
    WriteFence withWitnessVote(
            ClusterName witness, Epoch epoch, LeaseVotes.Moment asked, WitnessVote vote) {
        return switch (vote) {
            case WitnessVote.Granted() ->
                    epoch.equals(ledger.epochSeen())
                            ? counting(votes.withWitnessVote(witness, asked))
                            : this;
            case WitnessVote.Superseded(Epoch newer) ->
                    newer.compareTo(ledger.epochSeen()) > 0 && newer.compareTo(epoch.horizon()) <= 0
                            ? new WriteFence(ledger, Optional.empty(), LeaseVotes.NONE, newer)
                            : this;
            case WitnessVote.Refused _ -> this;
        };
    }

    /** Records that a replica has durably stored a snapshot of this epoch. */
    WriteFence withReplicated(
            ClusterName replica, GenerationManifest snapshot, LeaseVotes.Moment now) {
        long ageNanos =
                Math.max(0, Duration.between(snapshot.snapshotTime(), now.wall()).toNanos());
        return snapshot.id().epoch().equals(ledger.epochSeen())
                ? counting(
                        votes.withReplicated(
                                replica,
                                new LeaseVotes.Moment(
                                        now.nanos() - ageNanos, snapshot.snapshotTime())))
                : this;
    }

    /**
     * Returns the time until a write would exceed the enforced RPO, or empty if the terms have
     * none.
     */
    Optional<Duration> remainingRpo(long nanos, Instant wall) {
        return ledger.terms()
                .flatMap(LeaseTerms::rpo)
                .map(rpo ->
                        rpo.replicas().stream()
                                .map(replica -> remainingRpo(rpo, replica, nanos, wall))
                                .min(Comparator.naturalOrder())
                                .orElse(Duration.ZERO));
    }

    private Duration remainingRpo(
            LeaseTerms.EnforcedRpo rpo, ClusterName replica, long nanos, Instant wall) {
        LeaseVotes.Moment snapshotTime = votes.replicated().get(replica);
        return snapshotTime == null
                ? Duration.ZERO
                : Duration.ofSeconds(rpo.seconds()).minus(snapshotTime.age(nanos, wall));
    }

    /** Returns the reason why the enforced RPO pauses a writer. Snapshots go on meanwhile. */
    Optional<String> pauseReason(long nanos, Instant wall, Duration margin) {
        return ledger.terms()
                .flatMap(LeaseTerms::rpo)
                .filter(_ -> ledger.isWriter())
                .flatMap(rpo ->
                        rpo.replicas().isEmpty()
                                ? Optional.of(
                                        "writes are paused until a replica has a snapshot within"
                                                + " the RPO of "
                                                + rpo.seconds()
                                                + " s")
                                : rpo.replicas().stream()
                                        .filter(replica ->
                                                remainingRpo(rpo, replica, nanos, wall)
                                                                .compareTo(margin)
                                                        <= 0)
                                        .findFirst()
                                        .map(replica ->
                                                "writes are paused until "
                                                        + replica
                                                        + " confirms a snapshot within the RPO of "
                                                        + rpo.seconds()
                                                        + " s"));
    }

    /**
     * Extends the lease if the votes allow it. A lease is never shortened: after a change of the
     * terms, the controller waits for one under the old terms to expire.
     */
    private WriteFence counting(LeaseVotes next) {
        Optional<Lease> renewed =
                terms().flatMap(terms ->
                                next.majoritySince(terms)
                                        .map(start ->
                                                new Lease(
                                                        terms.epoch(),
                                                        start.nanos(),
                                                        start.wall(),
                                                        terms.duration())))
                        .filter(candidate -> lease.isEmpty() || candidate.endsAfter(lease.get()));
        return new WriteFence(ledger, renewed.or(() -> lease), next, witnessedEpoch);
    }

    /** Returns the time until the lease ends; zero if this member may not write. */
    Duration remaining(long nanos, Instant wall) {
        return lease.filter(_ -> ledger.isWriter())
                .map(held -> held.duration().minus(held.age(nanos, wall)))
                .orElse(Duration.ZERO);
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
                    "the lease of epoch " + ledger.epochSeen() + " lacks a majority of votes");
        }
        Duration age = lease.get().age(nanos, wall);
        return remaining(nanos, wall).compareTo(margin) > 0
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
