package dev.portolan.propagation.copies;

import com.google.common.collect.HashBasedTable;
import com.google.common.collect.Sets;
import com.google.common.collect.Table;

import dev.portolan.members.ManagedMetadata;
import dev.portolan.members.UpdateLimits;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.propagation.apply.CopyKey;
import dev.portolan.propagation.apply.CopyPlan;
import dev.portolan.propagation.apply.DesiredObject;
import dev.portolan.propagation.apply.ManifestCache;
import dev.portolan.propagation.apply.OverrideFailure;
import dev.portolan.propagation.apply.RollingUpdate;
import dev.portolan.propagation.apply.UpdateProgress;
import dev.portolan.propagation.desired.FederationSnapshot;
import dev.portolan.propagation.observe.LeaderContext;
import dev.portolan.propagation.observe.MemberView;
import dev.portolan.propagation.observe.ViewChange;
import dev.portolan.propagation.observe.WorkloadReport;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Reads the {@link UpdateProgress} of divided workloads, and keeps members that plan at the same
 * time from taking the same allowance. The copies record the allowances, so this class remembers
 * one only until the member's watch shows it. Thread-safe.
 */
final class UpdateTurns {
    private final LeaderContext leader;

    /** Guarded by this. */
    private final Table<ClusterName, ResourceKey, CopyPlan.Apply> unseen = HashBasedTable.create();

    UpdateTurns(LeaderContext leader) {
        this.leader = leader;
    }

    Turn begin(ClusterName member, FederationSnapshot snapshot) {
        return new Turn(member, snapshot);
    }

    /**
     * Forgets the writes that a view shows, and returns the workloads whose progress has changed.
     */
    synchronized Set<ResourceKey> onViewChanged(ViewChange change, FederationSnapshot snapshot) {
        Set<ResourceKey> keys =
                change.changes(view -> List.of(view.health().ready(), view.observed()))
                        ? Sets.union(
                                Sets.union(change.objects(), change.replicaCounts()),
                                snapshot.intents().byMember().get(change.member()))
                        : change.objects();
        unseen.row(change.member()).values().removeIf(write -> isShown(write, change.after()));
        return Sets.filter(
                keys,
                key -> snapshot.desired(key).filter(DesiredObject::updatesAsAWhole).isPresent());
    }

    /** Forgets a failed write that is no longer due. Returns true if that frees an allowance. */
    synchronized boolean forget(CopyKey copy) {
        return unseen.remove(copy.member(), copy.object()) != null;
    }

    private static boolean isShown(CopyPlan.Apply write, MemberView view) {
        Document copy = view.managedObjects().get(write.key());
        Document replaced = write.cached().orElseThrow();
        if (copy == null || !copy.uid().equals(replaced.uid())) {
            return true;
        }
        long later =
                copy.at("metadata", "generation").asLong()
                        - replaced.at("metadata", "generation").asLong();
        return later > 0 || (later == 0 && ManagedMetadata.isWrittenFrom(copy, write.body()));
    }

    /** One plan for one member. Not thread-safe. */
    final class Turn {
        private final ClusterName member;
        private final FederationSnapshot snapshot;
        private Map<ClusterName, UpdateProgress> planned = Map.of();

        private Turn(ClusterName member, FederationSnapshot snapshot) {
            this.member = member;
            this.snapshot = snapshot;
        }

        Map<ClusterName, UpdateProgress> progressOf(ResourceKey key) {
            if (planned.isEmpty()) {
                planned = read(key);
            }
            return planned;
        }

        /**
         * Records the allowance of a write. Returns false if the others have left less since the
         * plan.
         */
        boolean tryTake(CopyPlan.Apply write) {
            if (planned.isEmpty()
                    || write.verb() != CopyPlan.Verb.APPLY
                    || RollingUpdate.allowanceOf(write.key().type(), write.body()) == 0) {
                return true;
            }
            synchronized (UpdateTurns.this) {
                for (var entry : read(write.key()).entrySet()) {
                    UpdateProgress before = planned.get(entry.getKey());
                    UpdateProgress now = entry.getValue();
                    if (!entry.getKey().equals(member)
                            && (before == null
                                    || now.allowance() > before.allowance()
                                    || now.available() < before.available())) {
                        return false;
                    }
                }
                unseen.put(member, write.key(), write);
                return true;
            }
        }

        private Map<ClusterName, UpdateProgress> read(ResourceKey key) {
            DesiredObject desired = snapshot.desired(key).orElseThrow();
            Map<ClusterName, UpdateProgress> progress = new TreeMap<>();
            for (ClusterName name :
                    Sets.union(
                            leader.views().viewsOf(key, Set.of()).keySet(),
                            desired.shares().keySet())) {
                // A write is forgotten after the view shows it, so the view is read second.
                int granted = unseenAllowance(name, key);
                MemberView view = leader.views().view(name).includingPreliminary();
                snapshot.members()
                        .find(name)
                        .map(FederationSnapshot.Member::cluster)
                        .filter(cluster -> view.health().ready().orElseGet(cluster::isReady))
                        .map(cluster -> progressIn(cluster, view, desired, granted))
                        .filter(found -> found.allowance() > 0 || takesPart(name, desired))
                        .ifPresent(found -> progress.put(name, found));
            }
            return progress;
        }

        /**
         * An update cannot repair the pods of a member that it does not reach, so it must not wait
         * for them.
         */
        private boolean takesPart(ClusterName name, DesiredObject desired) {

            return name.equals(member)
                    || (desired.pins().of(name).equals(desired.pins().of(member))
                            && !snapshot.controls().isRevoked(desired.key(), name)
                            && !snapshot.controls().suspendedMembers().contains(name));
        }

        private int unseenAllowance(ClusterName name, ResourceKey key) {
            synchronized (UpdateTurns.this) {
                CopyPlan.Apply write = unseen.get(name, key);
                return write == null ? 0 : RollingUpdate.allowanceOf(key.type(), write.body());
            }
        }

        /** A member that this leader has not listed yet counts as having no available pod. */
        private UpdateProgress progressIn(
                MemberCluster cluster, MemberView view, DesiredObject desired, int granted) {
            ResourceKey key = desired.key();
            WorkloadReport report = view.workloads().get(key);
            Document copy = view.managedObjects().get(key);
            if (report == null || copy == null) {
                return new UpdateProgress(0, 0, 0, false, false, false, Optional.empty());
            }
            boolean isUpdating = RollingUpdate.mayHaveOldPods(key.type(), copy, report.evidence());
            int refused =
                    report.refused()
                            .map(refusal -> Math.max(0, report.desired() - refusal.accepted()))
                            .orElse(0);
            boolean isDue =
                    key.type().equals(ResourceType.STATEFUL_SETS)
                            && ((isUpdating
                                            && RollingUpdate.allowanceOf(
                                                            key.type(), UpdateLimits.lift(copy))
                                                    > 0)
                                    || lacksContent(desired.in(cluster.name()), cluster, copy));
            return new UpdateProgress(
                    // After an outage, the others cannot rely on the pods, but those may well
                    // serve. So does a pod within minReadySeconds.
                    cluster.name().equals(member)
                            ? Math.max(report.available(), report.ready())
                            : Math.min(
                                    report.available(),
                                    view.observed() ? report.confirmedReady() : 0),
                    Math.max(granted, isUpdating ? RollingUpdate.allowanceOf(key.type(), copy) : 0),
                    report.unreadyOld() + refused,
                    report.lacksRoom(),
                    isDue,
                    !report.generationObserved()
                            && !UpdateLimits.recordedOn(copy).isEmpty()
                            && RollingUpdate.hasOldPods(key.type(), copy),
                    view.autoscaledReplicas(key));
        }

        private boolean lacksContent(DesiredObject version, MemberCluster cluster, Document copy) {
            try {
                return !version.pins().isHeld()
                        && !new ManifestCache(leader.federation())
                                .isSourceOf(copy, version, cluster);
            } catch (OverrideFailure e) {
                return false; // The member keeps its copy, and reports the failure itself.
            }
        }
    }
}
