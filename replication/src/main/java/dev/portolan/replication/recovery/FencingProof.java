package dev.portolan.replication.recovery;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.GroupName;
import dev.portolan.model.volume.LeaseTerms;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.model.volume.VolumeGroupStatus;
import dev.portolan.replication.lease.VolumeLease.Entry;
import dev.portolan.replication.view.ApplicationView;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Determines under which of a volume group's recorded lease terms a member may still write. Pure.
 *
 * <p>Terms end at once when their primary confirms that it stopped, or a person attests it.
 * Otherwise they end one lease duration, plus the clock drift, after they were <em>closed</em>:
 * their primary confirmed later terms, or so many voters are <em>sealed</em> that no majority
 * remains. A later grant seals the control cluster's vote. A witness is sealed when its status
 * shows a later epoch.
 *
 * @param state the group, with the times at which terms were found closed
 * @param live the terms that have not ended, oldest first
 */
record FencingProof(GroupState state, List<Entry> live) {
    /**
     * Updates the recorded terms with the members' reports.
     *
     * @param maxClockDrift the time by which a lease may appear to last longer on another machine
     */
    static FencingProof evaluate(GroupState state, List<Entry> recorded, Duration maxClockDrift) {
        Duration now = state.context().now().uptime();
        Map<LeaseTerms, Duration> closedSince = new HashMap<>();
        List<Entry> live = new ArrayList<>();
        for (Entry stored : recorded) {
            Entry entry = withLatestReport(state, stored);
            LeaseTerms terms = entry.terms();
            if (hasStopped(state, terms) || (isEarlier(state, terms) && isAttested(state, terms))) {
                continue;
            }
            List<LeaseTerms> successors =
                    recorded.stream()
                            .map(Entry::terms)
                            .filter(other ->
                                    other.epoch().equals(terms.epoch())
                                            && other.version() > terms.version())
                            .toList();
            Duration since = state.timers().closedSince().get(terms);
            if (since == null
                    && (isSealed(state, entry)
                            || successors.stream().anyMatch(other -> isConfirmed(state, other)))) {
                since = now;
            }
            // An unguarded pod outlives its lease, so the epoch's last terms then stay recorded.
            if (since != null
                    && (entry.guarded() || !successors.isEmpty())
                    && unknownSuccessor(state, terms.primary()).isEmpty()) {
                if (since.plus(terms.duration()).plus(maxClockDrift).compareTo(now) <= 0) {
                    continue;
                }
                closedSince.put(terms, since);
            }
            live.add(entry);
        }
        return new FencingProof(
                state.withTimers(state.timers().withClosedSince(closedSince)), live);
    }

    /** Returns the terms of earlier epochs that have not ended. A promotion needs none. */
    List<LeaseTerms> earlierTerms() {
        return live.stream().map(Entry::terms).filter(terms -> isEarlier(state, terms)).toList();
    }

    /**
     * Returns a message for the operator if the members that respond now cannot end the recorded
     * terms.
     *
     * @param beforeEpoch the epoch that is to be promoted
     */
    static Optional<String> obstacle(GroupState state, List<Entry> entries, Epoch beforeEpoch) {
        for (Entry entry : entries) {
            LeaseTerms terms = entry.terms();
            if (terms.epoch().compareTo(beforeEpoch) < 0
                    && !isAttested(state, terms)
                    && !state.timers().closedSince().containsKey(terms)
                    && (state.volumeGroupOn(terms.primary()).isEmpty()
                            || (!entry.guarded() && reportsUnguardedPods(state, terms)))) {
                Optional<String> problem =
                        whyUnsealable(state, entry)
                                .or(() -> unknownSuccessor(state, terms.primary()));
                if (problem.isPresent()) {
                    return Optional.of(askForAttestation(state, terms.primary(), problem.get()));
                }
            }
        }
        return Optional.empty();
    }

    private static Optional<String> whyUnsealable(GroupState state, Entry entry) {
        if (!entry.hasKnownWitnesses()) {
            return Optional.of("the record of its lease was lost, and it has not reported since");
        }
        if (!entry.guarded()) {
            return Optional.of(
                    "its volume agent has not confirmed that it stops every pod when the lease"
                            + " ends");
        }
        List<ClusterName> silent =
                entry.terms().witnesses().stream()
                        .map(VolumeGroup.Target::member)
                        .filter(member -> state.volumeGroupOn(member).isEmpty())
                        .toList();
        return entry.terms().witnesses().size() - silent.size() >= entry.terms().sealsNeeded()
                ? Optional.empty()
                : Optional.of(
                        "it can renew its lease through "
                                + MessageText.count(
                                        silent.size(), "witness that does", "witnesses that do")
                                + " not respond ("
                                + MessageText.list(silent)
                                + ")");
    }

    /** A primary and one witness can keep a lease that rolled-back disks have no record of. */
    private static Optional<String> unknownSuccessor(GroupState state, ClusterName primary) {
        ApplicationView view = state.view();
        List<ClusterName> unchecked = view.control().status().unchecked();
        List<ClusterName> others =
                unchecked.stream()
                        .filter(view.members()::containsKey)
                        .filter(member -> !member.equals(primary) && !view.lacksVolumeApi(member))
                        .toList();
        if (others.isEmpty() || !unchecked.contains(primary)) {
            return Optional.empty();
        }
        return Optional.of(
                "neither it nor %s has answered since the control cluster was down, so if its disks were rolled back, stop the workload in each of them"
                        .formatted(MessageText.list(others)));
    }

    static String askForAttestation(GroupState state, ClusterName primary, String problem) {
        GroupName group = state.group().name();
        return primary
                + " may still be writing: "
                + problem
                + ". If you have made sure that the workload's pods on "
                + primary
                + " are stopped and cannot start again, run: portolan dr failover "
                + group.application()
                + " -n "
                + group.namespace()
                + " --attest-stopped "
                + primary;
    }

    /**
     * Updates whether the pods are guarded. A primary whose lease has lapsed keeps its last report.
     */
    private static Entry withLatestReport(GroupState state, Entry entry) {
        return statusOf(state, entry.terms().primary())
                .filter(status ->
                        entry.hasKnownWitnesses()
                                && status.epochSeen().equals(entry.terms().epoch()))
                .map(status ->
                        new Entry(
                                entry.terms(),
                                status.host().unguarded().isEmpty()
                                        && (entry.guarded() || status.writable()),
                                entry.confirmed()
                                        .or(() ->
                                                entry.terms()
                                                        .rpo()
                                                        .filter(_ ->
                                                                isConfirmed(state, entry.terms()))
                                                        .map(_ -> state.context().now().wall()))))
                .orElse(entry);
    }

    private static boolean hasStopped(GroupState state, LeaseTerms terms) {
        // The kubelet restarts a killed pod that has no gate. That is harmless if the member stays
        // primary.
        boolean staysStopped =
                !reportsUnguardedPods(state, terms)
                        || terms.primary().equals(state.grant().primary());
        return (staysStopped && hasSeenLaterEpoch(state, terms.primary(), terms))
                || statusOf(state, terms.primary())
                        .flatMap(VolumeGroupStatus::stepDown)
                        .filter(stepDown -> stepDown.epoch().equals(terms.epoch()))
                        .isPresent();
    }

    private static boolean reportsUnguardedPods(GroupState state, LeaseTerms terms) {
        return statusOf(state, terms.primary())
                .filter(status -> !status.host().unguarded().isEmpty())
                .isPresent();
    }

    private static boolean isConfirmed(GroupState state, LeaseTerms terms) {
        return statusOf(state, terms.primary())
                .filter(status ->
                        status.epochSeen().equals(terms.epoch())
                                && status.lease().version() == terms.version())
                .isPresent();
    }

    private static boolean isSealed(GroupState state, Entry entry) {
        LeaseTerms terms = entry.terms();
        return isEarlier(state, terms)
                && entry.hasKnownWitnesses()
                && terms.witnesses().stream()
                                .filter(witness ->
                                        hasSeenLaterEpoch(state, witness.member(), terms))
                                .count()
                        >= terms.sealsNeeded();
    }

    /** Tests the status, not the spec, which a delayed write can take back to an earlier epoch. */
    private static boolean hasSeenLaterEpoch(
            GroupState state, ClusterName member, LeaseTerms terms) {
        return statusOf(state, member)
                .filter(status -> status.epochSeen().compareTo(terms.epoch()) > 0)
                .isPresent();
    }

    private static boolean isEarlier(GroupState state, LeaseTerms terms) {
        return terms.epoch().compareTo(state.grant().epoch()) < 0;
    }

    private static boolean isAttested(GroupState state, LeaseTerms terms) {
        return state.view().attestedStopped().equals(Optional.of(terms.primary()));
    }

    private static Optional<VolumeGroupStatus> statusOf(GroupState state, ClusterName member) {
        return state.volumeGroupOn(member).map(VolumeGroup::status);
    }
}
