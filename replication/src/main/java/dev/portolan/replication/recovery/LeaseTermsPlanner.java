package dev.portolan.replication.recovery;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.EpochStore.Grant;
import dev.portolan.model.volume.GrantCause;
import dev.portolan.model.volume.LeaseTerms;
import dev.portolan.model.volume.LeaseTerms.EnforcedRpo;
import dev.portolan.model.volume.ReplicationPolicy;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.model.volume.VolumeGroup.Target;
import dev.portolan.model.volume.VolumeGroupStatus;
import dev.portolan.replication.lease.VolumeLease.Entry;
import dev.portolan.replication.view.ApplicationView;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;

/** Chooses the terms of a primary's lease, and rebuilds a lost record of them. Pure. */
final class LeaseTermsPlanner {
    private LeaseTermsPlanner() {}

    /** Returns the newest terms of the grant's epoch that a spec can carry. */
    static Optional<Entry> current(GroupState state, List<Entry> entries) {
        return entries.stream()
                .filter(entry ->
                        entry.hasKnownWitnesses()
                                && entry.terms().epoch().equals(state.grant().epoch()))
                .reduce((_, later) -> later);
    }

    /**
     * Returns the entries, with new terms appended if the witnesses, the policy's TTL or the
     * enforced RPO have changed.
     */
    static List<Entry> withDesiredTerms(
            GroupState state, List<Entry> entries, List<ClusterName> replicas) {
        Optional<Entry> current = current(state, entries);
        List<Target> witnesses =
                witnesses(
                        state,
                        replicas,
                        current.map(entry -> entry.terms().witnesses()).orElse(List.of()));
        Optional<EnforcedRpo> rpo =
                enforcedRpo(state, witnesses, current.flatMap(entry -> entry.terms().rpo()));
        long seconds = state.context().leaseTtl().toSeconds();
        Optional<VolumeGroupStatus> status = state.primaryVolumeGroup().map(VolumeGroup::status);
        long reportedVersion = status.map(reported -> reported.lease().version()).orElse(0L);
        if (current.map(Entry::terms)
                .filter(terms ->
                        terms.witnesses().equals(witnesses)
                                && terms.seconds() == seconds
                                && terms.rpo().equals(rpo)
                                && terms.version() >= reportedVersion)
                .isPresent()) {
            return entries;
        }
        // A restore from backup raises every revision, and thus the version, above those issued
        // before.
        long revision = state.group().lease().orElseThrow().revision().value();
        long version =
                Math.max(
                                revision,
                                Math.max(
                                        reportedVersion,
                                        current.map(entry -> entry.terms().version()).orElse(0L)))
                        + 1;
        // The pods of a first primary ran before it had an agent. Those of a later one start behind
        // the gate.
        boolean guarded =
                current.map(Entry::guarded)
                        .orElseGet(() ->
                                !state.isFirstEpoch()
                                        && entries.isEmpty()
                                        && status.filter(reported ->
                                                        reported.host().unguarded().isEmpty())
                                                .isPresent());
        List<Entry> next = new ArrayList<>(entries);
        next.add(
                new Entry(
                        new LeaseTerms(
                                state.grant().epoch(),
                                version,
                                state.grant().primary(),
                                witnesses,
                                seconds,
                                rpo),
                        guarded));
        return next;
    }

    /**
     * Enforces the RPO for the witnesses that meet it. One that falls far behind is dropped, unless
     * none would remain. A new application is not paused for its first copy.
     */
    private static Optional<EnforcedRpo> enforcedRpo(
            GroupState state, List<Target> witnesses, Optional<EnforcedRpo> previous) {
        ReplicationPolicy.Spec policy = state.context().policy();
        List<ClusterName> before = previous.map(EnforcedRpo::replicas).orElse(List.of());
        List<ClusterName> current =
                witnesses.stream()
                        .map(Target::member)
                        .filter(member ->
                                state.volumeGroupOn(member)
                                        .map(replica ->
                                                state.hasUsableGeneration(member)
                                                        && GroupState.lagAt(
                                                                                replica,
                                                                                state.context()
                                                                                        .now()
                                                                                        .wall())
                                                                        .compareTo(
                                                                                policy.rpoDuration()
                                                                                        .multipliedBy(
                                                                                                before
                                                                                                                .contains(
                                                                                                                        member)
                                                                                                        ? 2
                                                                                                        : 1))
                                                                <= 0)
                                        .orElse(before.contains(member)))
                        .toList();
        boolean awaitsFirstCopy =
                previous.isEmpty()
                        && current.isEmpty()
                        && state.grant().cause() instanceof GrantCause.First;
        return Optional.of(
                        new EnforcedRpo(
                                policy.rpoDuration().toSeconds(),
                                current.isEmpty() ? before : current))
                .filter(_ -> policy.enforceRpo() && !awaitsFirstCopy);
    }

    /**
     * Returns the replicas that are ready and have a witness port. A witness that cannot vote only
     * raises the majority, so it is dropped, unless none would remain: the primary may still reach
     * it.
     */
    private static List<Target> witnesses(
            GroupState state, List<ClusterName> replicas, List<Target> previous) {
        ApplicationView view = state.view();
        List<Target> witnesses = new ArrayList<>();
        for (ClusterName replica : new TreeSet<>(replicas)) {
            MemberCluster member = view.members().get(replica);
            if (member != null && member.isReady()) {
                state.volumeGroupOn(replica)
                        .map(VolumeGroup::status)
                        .filter(status -> status.witnessPort() > 0)
                        .map(status ->
                                new Target(
                                        replica, status.agentAddress(member), status.witnessPort()))
                        .or(() ->
                                previous.stream()
                                        .filter(target -> target.member().equals(replica))
                                        .findFirst())
                        .ifPresent(witnesses::add);
            }
        }
        return witnesses.isEmpty()
                ? previous.stream().filter(target -> replicas.contains(target.member())).toList()
                : witnesses;
    }

    /**
     * Returns the entries for a group without a record. After a restore from backup, the members'
     * objects may lag behind their agents, so every member that may be writing gets a placeholder,
     * which ends only with that member's own report.
     */
    static List<Entry> rebuild(GroupState state) {
        Grant grant = state.grant();
        Map<ClusterName, VolumeGroup> volumeGroups = state.group().volumeGroups();
        // Objects of earlier epochs are left over from a deleted application of the same name.
        if (grant.cause() instanceof GrantCause.First
                && volumeGroups.values().stream()
                        .allMatch(volumeGroup ->
                                volumeGroup.spec().epoch().compareTo(grant.epoch()) < 0)) {
            return List.of();
        }
        long seconds = state.context().leaseTtl().toSeconds();
        var suspects = new TreeSet<>(volumeGroups.keySet());
        for (VolumeGroup volumeGroup : volumeGroups.values()) {
            seconds = Math.max(seconds, volumeGroup.status().lease().seconds());
            seconds =
                    Math.max(
                            seconds,
                            volumeGroup.spec().lease().map(LeaseTerms::seconds).orElse(0L));
            volumeGroup.spec().primary().ifPresent(suspects::add);
        }
        state.context().application().status().primary().ifPresent(suspects::add);
        List<Entry> entries = new ArrayList<>();
        if (!state.isFirstEpoch() && state.promotedVolumeGroup().isEmpty()) {
            for (ClusterName suspect : suspects) {
                entries.add(Entry.unknown(new Epoch(grant.epoch().value() - 1), suspect, seconds));
            }
        }
        entries.add(Entry.unknown(grant.epoch(), grant.primary(), seconds));
        return List.copyOf(entries);
    }
}
