package dev.portolan.propagation.observe;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.math.IntMath;

import dev.portolan.members.informer.MemberSnapshot;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.workload.RolloutHistory;

import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The restarts and the failed image pulls among the pods of a copy's current pod template. Pods of
 * earlier templates do not count, so a broken version is not held against its successor.
 *
 * @param failure the reason why a container cannot start; empty if there is none
 * @param blocking the pods of earlier templates that block the update of a StatefulSet
 */
public record ContainerTrouble(int restarts, String failure, List<BlockingPod> blocking) {
    public static final ContainerTrouble NONE = new ContainerTrouble(0, "", List.of());

    private static final String DAEMON_SET_LABEL = "pod-template-generation";
    private static final String DAEMON_SET_ANNOTATION = "deprecated.daemonset.template.generation";
    private static final Set<String> IMAGE_FAILURES =
            Set.of("ImagePullBackOff", "InvalidImageName", "ErrImageNeverPull");

    /**
     * Copies the fields that {@link #of} reads into a cached pod if it has any trouble, and a
     * StatefulSet's revision always.
     */
    static void retain(Document pod, ObjectNode cached) {
        List<JsonNode> troubled =
                containers(pod)
                        .filter(container -> restartCount(container) > 0 || hasFailed(container))
                        .toList();
        for (JsonNode container : troubled) {
            ObjectNode status = cached.withArray("/status/containerStatuses").addObject();
            status.put("restartCount", restartCount(container));
            if (hasFailed(container)) {
                status.put("image", MessageText.abbreviate(container.path("image").asText()))
                        .withObject("/state/waiting")
                        .put("reason", waitingReason(container));
            }
        }
        boolean needsRevision =
                !troubled.isEmpty()
                        || !ObjectFields.isReady(pod)
                        || pod.at("metadata", "ownerReferences")
                                .path(0)
                                .path("kind")
                                .asText()
                                .equals("StatefulSet");
        for (String label : List.of(BlockingPod.REVISION_LABEL, DAEMON_SET_LABEL)) {
            if (needsRevision && pod.has("metadata", "labels", label)) {
                cached.withObject("/metadata/labels")
                        .set(label, pod.at("metadata", "labels", label));
            }
        }
    }

    static ContainerTrouble of(Document copy, List<Document> pods, MemberSnapshot snapshot) {
        List<JsonNode> containers =
                pods.stream()
                        .filter(pod ->
                                !ObjectFields.isTerminating(pod) && isCurrent(pod, copy, snapshot))
                        .flatMap(ContainerTrouble::containers)
                        .toList();
        return new ContainerTrouble(
                containers.stream()
                        .mapToInt(ContainerTrouble::restartCount)
                        .reduce(0, IntMath::saturatedAdd),
                containers.stream()
                        .filter(ContainerTrouble::hasFailed)
                        .map(container ->
                                "image %s cannot be pulled (%s)"
                                        .formatted(
                                                container.path("image").asText(),
                                                waitingReason(container)))
                        .min(Comparator.naturalOrder())
                        .orElse(""),
                BlockingPod.find(copy, pods));
    }

    /** Returns only the failure, so that a restart does not change the workload's report. */
    static ContainerTrouble failureOf(Document copy, List<Document> pods, MemberSnapshot snapshot) {
        List<Document> failing =
                pods.stream()
                        .filter(pod -> containers(pod).anyMatch(ContainerTrouble::hasFailed))
                        .toList();
        return failing.isEmpty()
                ? NONE
                : new ContainerTrouble(0, of(copy, failing, snapshot).failure(), List.of());
    }

    /** Counts the pods of earlier templates that are not ready. */
    static int countUnreadyOldPods(Document copy, List<Document> pods, MemberSnapshot snapshot) {
        // A paused Deployment keeps the revision of its last ReplicaSet.
        boolean areAllOld =
                copy.at("status", "updatedReplicas").asInt() == 0
                        && copy.at("spec", "paused").asBoolean();
        return (int)
                pods.stream()
                        .filter(pod ->
                                !ObjectFields.isReady(pod) && !ObjectFields.isTerminating(pod))
                        .filter(pod -> areAllOld || !isCurrent(pod, copy, snapshot))
                        .count();
    }

    private static boolean isCurrent(Document pod, Document copy, MemberSnapshot snapshot) {
        JsonNode owner = pod.at("metadata", "ownerReferences").path(0);
        return switch (owner.path("kind").asText()) {
            case "StatefulSet" ->
                    hasLabel(
                            pod, BlockingPod.REVISION_LABEL, copy.text("status", "updateRevision"));
            case "DaemonSet" ->
                    hasLabel(
                            pod,
                            DAEMON_SET_LABEL,
                            copy.text("metadata", "annotations", DAEMON_SET_ANNOTATION));
            default ->
                    snapshot.find(
                                    new ResourceKey(
                                            ResourceType.REPLICA_SETS,
                                            pod.namespace(),
                                            owner.path("name").asText()))
                            .filter(replicaSet -> revision(replicaSet).equals(revision(copy)))
                            .isPresent();
        };
    }

    private static boolean hasLabel(Document pod, String label, String value) {
        return !value.isEmpty() && pod.text("metadata", "labels", label).equals(value);
    }

    private static String revision(Document object) {
        return object.text("metadata", "annotations", RolloutHistory.DEPLOYMENT_REVISION);
    }

    private static Stream<JsonNode> containers(Document pod) {
        return Stream.concat(
                pod.at("status", "initContainerStatuses").valueStream(),
                pod.at("status", "containerStatuses").valueStream());
    }

    private static int restartCount(JsonNode container) {
        return Math.max(0, container.path("restartCount").asInt());
    }

    private static boolean hasFailed(JsonNode container) {
        return IMAGE_FAILURES.contains(waitingReason(container));
    }

    private static String waitingReason(JsonNode container) {
        return container.path("state").path("waiting").path("reason").asText();
    }
}
