package dev.portolan.members.informer;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Lists;
import com.google.common.collect.Streams;
import com.google.common.math.IntMath;

import dev.portolan.members.ManagedMetadata;
import dev.portolan.model.collection.WeakInterner;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.quantity.Bytes;
import dev.portolan.model.quantity.Millicores;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.workload.ObjectReferences;
import dev.portolan.model.workload.PodRequest;

import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The cached form of a pod that has not ended. It takes a few hundred bytes, because replicas share
 * their equal parts. A time that the pod lacks is {@link Instant#EPOCH}. Immutable.
 *
 * @param node empty until the pod is scheduled
 * @param requests see {@link PodRequest#of}
 * @param readyChangedAt the last transition of the condition Ready
 * @param hasStableName whether the pod belongs to a StatefulSet, or may be a workload itself
 * @param orphanLabels empty unless a StatefulSet has left the pod; see {@link OrphanedPods}
 */
public record PodRecord(
        ResourceKey key,
        String uid,
        String node,
        Spec spec,
        ResourceVector requests,
        State state,
        Instant createdAt,
        Instant readyChangedAt,
        boolean hasStableName,
        Optional<PodIdentity> identity,
        Map<String, String> orphanLabels) {
    static final WeakInterner SHARED = new WeakInterner();
    private static final ResourceVector ONE_POD = ResourceVector.ofPod(Millicores.ZERO, Bytes.ZERO);
    private static final Set<String> IMAGE_FAILURES =
            Set.of("ImagePullBackOff", "InvalidImageName", "ErrImageNeverPull");

    /** The memory of a record, and of its entries in the collector. */
    private static final int FIXED_BYTES = 384;

    /** The memory of a {@link PodGroup}, and of its entries in the collector and the leader. */
    private static final int GROUP_BYTES = 1_536;

    private static final int BYTES_PER_ENTRY = 128;

    /**
     * A reference to the controller of an object.
     *
     * @param uid empty for a built-in kind, whose name is enough to find it
     */
    public record Owner(String apiVersion, String kind, String name, String uid) {
        public Owner {
            apiVersion = SHARED.intern(apiVersion);
            kind = SHARED.intern(kind);
            uid = apiVersion.contains(".") ? uid : "";
        }

        public static Optional<Owner> of(Document object) {
            return ObjectFields.managingOwner(object)
                    .map(owner ->
                            new Owner(
                                    owner.path("apiVersion").asText(),
                                    owner.path("kind").asText(),
                                    owner.path("name").asText(),
                                    owner.path("uid").asText()));
        }
    }

    /**
     * The part that comes from the pod's template.
     *
     * @param revision the revision of its StatefulSet, or the generation of its DaemonSet
     * @param uses the objects that it names
     */
    public record Spec(Optional<Owner> owner, String revision, List<ResourceKey> uses) {
        public Spec {
            uses = List.copyOf(Lists.transform(uses, PodGroup::shared));
        }

        public boolean isOwnedBy(String kind) {
            return owner.filter(found -> found.kind().equals(kind)).isPresent();
        }

        /** Returns the approximate memory of the spec, and of one group of its pods. */
        long bytes() {
            return GROUP_BYTES
                    + revision.length()
                    + owner.toString().length()
                    + uses.stream()
                            .mapToLong(key -> BYTES_PER_ENTRY + key.toString().length())
                            .sum();
        }
    }

    /**
     * The part of the status that healthy pods have in common.
     *
     * @param restarts the sum over all containers
     * @param imageFailure the reason why a container cannot start, or empty
     * @param unschedulable the message of the member's scheduler for a pod that fits on no node
     * @param isNominated whether it has no node yet, and the member is preempting pods for it
     */
    public record State(
            boolean isReady,
            boolean isTerminating,
            int restarts,
            String imageFailure,
            Optional<String> unschedulable,
            boolean isNominated) {}

    /** Reads any pod; empty for one that has ended. Malformed values count as absent. */
    public static Optional<PodRecord> of(ResourceKey key, Document pod, boolean keepsIdentity) {
        if (hasEnded(pod)) {
            return Optional.empty();
        }
        Spec spec = SHARED.intern(specOf(pod));
        Map<String, String> orphanLabels = OrphanedPods.labelsOf(pod);
        return Optional.of(
                new PodRecord(
                        key,
                        pod.uid(),
                        SHARED.intern(pod.text("spec", "nodeName")),
                        spec,
                        SHARED.intern(requestsOf(pod)),
                        SHARED.intern(stateOf(pod)),
                        timeOf(pod.at("metadata", "creationTimestamp")),
                        readyChangedAt(pod),
                        spec.isOwnedBy("StatefulSet")
                                || !orphanLabels.isEmpty()
                                || (spec.owner().isEmpty()
                                        && pod.has(
                                                "metadata", "labels", ManagedMetadata.FEDERATION)),
                        keepsIdentity ? PodIdentity.of(pod, SHARED) : Optional.empty(),
                        orphanLabels));
    }

    public static boolean hasEnded(Document pod) {
        String phase = pod.text("status", "phase");
        return phase.equals("Succeeded") || phase.equals("Failed");
    }

    /** Returns the last transition of the condition Ready. */
    public static Instant readyChangedAt(Document pod) {
        return ObjectFields.condition(pod, "Ready")
                .map(ready -> timeOf(ready.path("lastTransitionTime")))
                .orElse(Instant.EPOCH);
    }

    /** Returns the approximate memory of the record without its {@link Spec}. */
    long bytes() {
        return FIXED_BYTES
                + (hasStableName ? GROUP_BYTES : 0)
                + uid.length()
                + node.length()
                + identity.map(found -> BYTES_PER_ENTRY + found.toString().length()).orElse(0)
                + bytesOf(state, requests, orphanLabels);
    }

    static long bytesOf(State state, ResourceVector requests, Map<String, String> labels) {
        return state.imageFailure().length()
                + state.unschedulable().orElse("").length()
                + Streams.concat(
                                requests.extended().keySet().stream(),
                                labels.keySet().stream(),
                                labels.values().stream())
                        .mapToLong(text -> BYTES_PER_ENTRY + text.length())
                        .sum();
    }

    private static Spec specOf(Document pod) {
        Optional<Owner> owner = Owner.of(pod);
        boolean isDaemon = owner.filter(found -> found.kind().equals("DaemonSet")).isPresent();
        return new Spec(
                owner,
                pod.text(
                        "metadata",
                        "labels",
                        isDaemon ? "pod-template-generation" : "controller-revision-hash"),
                List.copyOf(ObjectReferences.inPodSpec(pod.at("spec"), pod.namespace())));
    }

    private static ResourceVector requestsOf(Document pod) {
        try {
            return PodRequest.of(pod.at("spec")).atMost(PodRequest.MAX_AMOUNT);
        } catch (DocumentException | IllegalArgumentException | ArithmeticException beyondLimits) {
            // With nodeName, any tenant can bind a pod that requests 100E. It must not invalidate
            // the inventory.
            return ONE_POD;
        }
    }

    private static State stateOf(Document pod) {
        boolean lacksNode = pod.text("spec", "nodeName").isEmpty();
        List<JsonNode> containers =
                Stream.concat(
                                pod.at("status", "initContainerStatuses").valueStream(),
                                pod.at("status", "containerStatuses").valueStream())
                        .toList();
        return new State(
                ObjectFields.isReady(pod),
                ObjectFields.isTerminating(pod),
                containers.stream()
                        .mapToInt(container -> Math.max(0, container.path("restartCount").asInt()))
                        .reduce(0, IntMath::saturatedAdd),
                containers.stream()
                        .flatMap(container -> imageFailureOf(container).stream())
                        .min(Comparator.naturalOrder())
                        .orElse(""),
                lacksNode ? unschedulableOf(pod) : Optional.empty(),
                lacksNode && !pod.text("status", "nominatedNodeName").isEmpty());
    }

    private static Optional<String> imageFailureOf(JsonNode container) {
        String image = container.path("image").asText();
        return Optional.of(container.path("state").path("waiting").path("reason").asText())
                .filter(IMAGE_FAILURES::contains)
                .map(reason ->
                        "image %s cannot be pulled (%s)"
                                .formatted(MessageText.abbreviate(image), reason));
    }

    private static Optional<String> unschedulableOf(Document pod) {
        return ObjectFields.condition(pod, "PodScheduled")
                .filter(condition -> condition.path("reason").asText().equals("Unschedulable"))
                .map(condition -> MessageText.abbreviate(condition.path("message").asText()));
    }

    /** Reads an RFC 3339 time; {@link Instant#EPOCH} if it is absent or malformed. */
    public static Instant timeOf(JsonNode time) {
        try {
            return time.isTextual() ? Instant.parse(time.asText()) : Instant.EPOCH;
        } catch (DateTimeParseException malformed) {
            return Instant.EPOCH;
        }
    }
}
