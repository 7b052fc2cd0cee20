package dev.portolan.propagation.observe;

import com.google.common.math.IntMath;

import dev.portolan.members.informer.MemberSnapshot;
import dev.portolan.members.informer.PodGroup;
import dev.portolan.members.informer.PodRecord;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.workload.RolloutHistory;

import java.util.Comparator;
import java.util.List;

/**
 * The restarts and the failed image pulls among the pods of a copy's current pod template. Pods of
 * earlier templates do not count, so a broken version is not held against its successor.
 *
 * @param failure the reason why a container cannot start; empty if there is none
 * @param blocking the pods of earlier templates that block the update of a StatefulSet
 */
public record ContainerTrouble(int restarts, String failure, List<BlockingPod> blocking) {
    public static final ContainerTrouble NONE = new ContainerTrouble(0, "", List.of());

    private static final String DAEMON_SET_ANNOTATION = "deprecated.daemonset.template.generation";

    static ContainerTrouble of(Document copy, List<PodGroup> pods, MemberSnapshot snapshot) {
        List<PodGroup> current =
                pods.stream()
                        .filter(pod -> !pod.isTerminating() && isCurrent(pod, copy, snapshot))
                        .toList();
        return new ContainerTrouble(
                current.stream()
                        .mapToInt(pod ->
                                IntMath.saturatedMultiply(pod.state().restarts(), pod.count()))
                        .reduce(0, IntMath::saturatedAdd),
                current.stream()
                        .map(pod -> pod.state().imageFailure())
                        .filter(failure -> !failure.isEmpty())
                        .min(Comparator.naturalOrder())
                        .orElse(""),
                BlockingPod.find(copy, pods));
    }

    /** Returns only the failure, so that a restart does not change the workload's report. */
    static ContainerTrouble failureOf(Document copy, List<PodGroup> pods, MemberSnapshot snapshot) {
        List<PodGroup> failing =
                pods.stream().filter(pod -> !pod.state().imageFailure().isEmpty()).toList();
        return failing.isEmpty()
                ? NONE
                : new ContainerTrouble(0, of(copy, failing, snapshot).failure(), List.of());
    }

    /** Counts the pods of earlier templates that are not ready. */
    static int countUnreadyOldPods(Document copy, List<PodGroup> pods, MemberSnapshot snapshot) {
        // A paused Deployment keeps the revision of its last ReplicaSet.
        boolean areAllOld =
                copy.at("status", "updatedReplicas").asInt() == 0
                        && copy.at("spec", "paused").asBoolean();
        return PodGroup.count(
                pods,
                pod ->
                        !pod.isReady()
                                && !pod.isTerminating()
                                && (areAllOld || !isCurrent(pod, copy, snapshot)));
    }

    private static boolean isCurrent(PodGroup pod, Document copy, MemberSnapshot snapshot) {
        PodRecord.Owner owner = pod.spec().owner().orElse(null);
        if (owner == null) {
            return false;
        }
        return switch (owner.kind()) {
            case "StatefulSet" -> hasRevision(pod, copy.text("status", "updateRevision"));
            case "DaemonSet" ->
                    hasRevision(pod, copy.text("metadata", "annotations", DAEMON_SET_ANNOTATION));
            default ->
                    snapshot.find(
                                    new ResourceKey(
                                            ResourceType.REPLICA_SETS,
                                            pod.key().namespace(),
                                            owner.name()))
                            .filter(replicaSet -> revision(replicaSet).equals(revision(copy)))
                            .isPresent();
        };
    }

    private static boolean hasRevision(PodGroup pod, String revision) {
        return !revision.isEmpty() && pod.spec().revision().equals(revision);
    }

    private static String revision(Document object) {
        return object.text("metadata", "annotations", RolloutHistory.DEPLOYMENT_REVISION);
    }
}
