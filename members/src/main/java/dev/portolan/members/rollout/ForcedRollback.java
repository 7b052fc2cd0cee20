package dev.portolan.members.rollout;

import dev.portolan.members.FederationUid;
import dev.portolan.members.apply.OverrideFailure;
import dev.portolan.members.observe.BlockingPod;
import dev.portolan.members.observe.MemberView;
import dev.portolan.members.observe.WorkloadReport;
import dev.portolan.members.report.FederationSnapshot;
import dev.portolan.members.staging.StagedWorkload;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.rollout.MemberProgress;
import dev.portolan.model.rollout.Rollout;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Chooses the {@link BlockingPod}s of one member that must be deleted, because a staged rollout has
 * withdrawn their version. A pod of the version that an update starts from is left alone: it may be
 * recovering. No I/O; not thread-safe.
 */
final class ForcedRollback {

    /**
     * @param updateRevision the revision at which the StatefulSet is to recreate the pod
     */
    record Deletion(ResourceKey workload, String updateRevision, BlockingPod pod) {
        ResourceKey podKey() {
            return new ResourceKey(ResourceType.PODS, workload.namespace(), pod.name());
        }
    }

    private record Done(ResourceKey workload, String updateRevision, String pod) {}

    private final CopyInspector inspector;

    /** A pod that comes back at its old revision would otherwise be deleted without end. */
    private final Set<Done> done = new HashSet<>();

    ForcedRollback(FederationUid federation) {
        inspector = new CopyInspector(federation);
    }

    List<Deletion> plan(FederationSnapshot snapshot, MemberCluster member, MemberView view) {
        inspector.startPass();
        done.removeIf(past -> !past.updateRevision().equals(updateRevision(view, past.workload())));
        List<Deletion> deletions = new ArrayList<>();
        snapshot.staging()
                .workloads()
                .forEach((key, workload) -> {
                    WorkloadReport report = view.workloads().get(key);
                    if (report == null
                            || report.containers().blocking().isEmpty()
                            || !report.generationObserved()
                            || !hasItsVersion(key, snapshot, member, view)) {
                        return;
                    }
                    String revision = updateRevision(view, key);
                    report.containers().blocking().stream()
                            .filter(pod ->
                                    pod.isAbandoned() || isRollingBack(workload, member.name()))
                            .filter(pod -> !done.contains(new Done(key, revision, pod.name())))
                            .forEach(pod -> deletions.add(new Deletion(key, revision, pod)));
                });
        return deletions;
    }

    void onDeleted(Deletion deletion) {
        done.add(new Done(deletion.workload(), deletion.updateRevision(), deletion.pod().name()));
    }

    /** Returns true if the copy is the one that the Rollout names, and may be written. */
    private boolean hasItsVersion(
            ResourceKey key, FederationSnapshot snapshot, MemberCluster member, MemberView view) {
        try {
            return !member.spec().suspend()
                    && snapshot.controls().suspendedBy(key).isEmpty()
                    && snapshot.desired(key)
                            .filter(desired ->
                                    inspector.isApplied(desired.in(member.name()), member, view))
                            .isPresent();
        } catch (OverrideFailure e) {
            return false; // No copy can have been made from this version.
        }
    }

    private static boolean isRollingBack(StagedWorkload workload, ClusterName member) {
        return workload.status().stream()
                .flatMap(Rollout.Status::members)
                .anyMatch(progress ->
                        progress.cluster().equals(member)
                                && progress.state() == MemberProgress.State.RollingBack);
    }

    private static String updateRevision(MemberView view, ResourceKey workload) {
        return view.managedObjects()
                .getOrDefault(workload, Document.empty())
                .text("status", "updateRevision");
    }
}
