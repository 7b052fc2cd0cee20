package dev.portolan.replication.agent;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.volume.LeaseTerms;
import dev.portolan.model.volume.VolumeGroup;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The latest vote of each voter on a primary's lease, within one epoch. A vote counts from the time
 * at which it was requested. Votes need not belong to one round: any majority contains a voter that
 * the controller must seal, and that voter was asked before it was sealed. Immutable.
 *
 * @param requests the recent requests for the control cluster's vote, oldest first
 * @param replicated the time of the newest snapshot that each replica has confirmed, for an
 *     enforced RPO
 */
record LeaseVotes(
        Optional<Moment> control,
        Map<ClusterName, Moment> witnesses,
        List<ControlRequest> requests,
        Map<ClusterName, Moment> replicated) {
    static final LeaseVotes NONE = new LeaseVotes(Optional.empty(), Map.of(), List.of(), Map.of());

    /** More than the requests that are made during one lease. */
    private static final int MAX_REQUESTS = 8;

    /** A reading of both local clocks. */
    record Moment(long nanos, Instant wall) {
        /** Returns the greater of the ages on the two clocks. */
        Duration age(long nowNanos, Instant now) {
            return Collections.max(
                    List.of(Duration.ofNanos(nowNanos - nanos), Duration.between(wall, now)));
        }

        Moment later(Moment other) {
            return other.nanos - nanos > 0 ? other : this;
        }
    }

    /** A request that the control cluster grants by repeating its token in the spec. */
    record ControlRequest(long token, Moment asked) {}

    LeaseVotes withRequest(ControlRequest request) {
        var recent =
                new ArrayList<>(
                        requests.subList(requests.size() < MAX_REQUESTS ? 0 : 1, requests.size()));
        recent.add(request);
        return new LeaseVotes(control, witnesses, recent, replicated);
    }

    /** Counts the control cluster's vote. Ignores a token that this process did not send. */
    LeaseVotes withControlVote(long token) {
        for (ControlRequest request : requests) {
            if (request.token() == token) {
                Moment asked = control.map(request.asked()::later).orElse(request.asked());
                return new LeaseVotes(Optional.of(asked), witnesses, requests, replicated);
            }
        }
        return this;
    }

    LeaseVotes withWitnessVote(ClusterName witness, Moment asked) {
        var next = new HashMap<>(witnesses);
        next.merge(witness, asked, Moment::later);
        return new LeaseVotes(control, next, requests, replicated);
    }

    LeaseVotes withReplicated(ClusterName replica, Moment snapshotTime) {
        var next = new HashMap<>(replicated);
        next.merge(replica, snapshotTime, Moment::later);
        return new LeaseVotes(control, witnesses, requests, next);
    }

    /** Returns true if the witnesses alone form a majority whose votes are younger than an age. */
    boolean haveWitnessMajority(LeaseTerms terms, Moment now, Duration maxAge) {
        return new LeaseVotes(Optional.empty(), witnesses, requests, replicated)
                .majoritySince(terms)
                .filter(since -> since.age(now.nanos(), now.wall()).compareTo(maxAge) < 0)
                .isPresent();
    }

    /** Returns the latest time since which a majority of the voters has granted a request. */
    Optional<Moment> majoritySince(LeaseTerms terms) {
        List<Moment> votes = new ArrayList<>();
        control.ifPresent(votes::add);
        for (VolumeGroup.Target witness : terms.witnesses()) {
            Moment asked = witnesses.get(witness.member());
            if (asked != null) {
                votes.add(asked);
            }
        }
        votes.sort((first, second) -> Long.signum(second.nanos() - first.nanos()));
        return votes.size() < terms.votesNeeded()
                ? Optional.empty()
                : Optional.of(votes.get(terms.votesNeeded() - 1));
    }
}
