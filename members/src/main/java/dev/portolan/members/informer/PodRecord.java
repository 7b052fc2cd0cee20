package dev.portolan.members.informer;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Streams;
import com.google.common.math.IntMath;

import dev.portolan.model.autoscale.ObservedPod;
import dev.portolan.model.collection.WeakInterner;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.quantity.Bytes;
import dev.portolan.model.quantity.Millicores;
import dev.portolan.model.quantity.Quantity;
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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The cached form of a member's pod. It takes a few hundred bytes, because replicas share their
 * equal parts. A time that the pod lacks is {@link Instant#EPOCH}. Immutable.
 *
 * @param node empty until the pod is scheduled
 * @param readyChangedAt the last transition of the condition Ready
 * @param object the JSON of one of the few pods that count as workloads themselves
 */
public record PodRecord(
        ResourceKey key,
        String uid,
        String node,
        Spec spec,
        State state,
        Instant createdAt,
        Instant startedAt,
        Instant readyChangedAt,
        Optional<PodIdentity> identity,
        Optional<Document> object) {
    private static final WeakInterner SHARED = new WeakInterner();
    private static final ResourceVector ONE_POD = ResourceVector.ofPod(Millicores.ZERO, Bytes.ZERO);
    private static final Set<String> IMAGE_FAILURES =
            Set.of("ImagePullBackOff", "InvalidImageName", "ErrImageNeverPull");
    private static final int FIXED_BYTES = 768;
    private static final int BYTES_PER_ENTRY = 128;

    /** A reference to the controller of an object. */
    public record Owner(String apiVersion, String kind, String name, String uid) {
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
     * @param requests see {@link PodRequest#of}
     * @param containerRequests see {@link ObservedPod}
     * @param podRequests see {@link ObservedPod}
     * @param uses the objects that it names; none once it has ended
     */
    public record Spec(
            Optional<Owner> owner,
            String revision,
            ResourceVector requests,
            Map<String, Map<String, Long>> containerRequests,
            Map<String, Long> podRequests,
            List<ResourceKey> uses) {}

    /** The phase of a pod, where {@code ENDED} is Succeeded or Failed. */
    public enum Phase {
        PENDING,
        RUNNING,
        ENDED
    }

    /**
     * The part of the status that healthy pods have in common.
     *
     * @param ready the status of the condition Ready, or empty
     * @param restarts the sum over all containers
     * @param imageFailure the reason why a container cannot start, or empty
     * @param isNominated whether it has no node yet, and the member is preempting pods for it
     */
    public record State(
            Phase phase,
            String ready,
            boolean isTerminating,
            int restarts,
            String imageFailure,
            Optional<Unschedulable> unschedulable,
            boolean isNominated) {}

    /** The verdict of the member's scheduler on a pod that fits on no node. */
    public record Unschedulable(Instant since, String message) {}

    /** Reads any pod. Malformed values count as absent. */
    public static PodRecord of(ResourceKey key, Document pod, Optional<Document> object) {
        State state = stateOf(pod);
        return new PodRecord(
                key,
                pod.uid(),
                SHARED.intern(pod.text("spec", "nodeName")),
                SHARED.intern(specOf(pod, state.phase())),
                SHARED.intern(state),
                timeOf(pod.at("metadata", "creationTimestamp")),
                timeOf(pod.at("status", "startTime")),
                ObjectFields.condition(pod, "Ready")
                        .map(ready -> timeOf(ready.path("lastTransitionTime")))
                        .orElse(Instant.EPOCH),
                PodIdentity.of(pod, SHARED),
                object);
    }

    public String name() {
        return key.name();
    }

    public boolean isReady() {
        return state.ready().equals("True");
    }

    public boolean isTerminating() {
        return state.isTerminating();
    }

    /** Returns true if the pod is ready and not being deleted. */
    public boolean isServing() {
        return isReady() && !isTerminating();
    }

    public boolean hasEnded() {
        return state.phase() == Phase.ENDED;
    }

    /** Returns the fields that an autoscaler reads. */
    public ObservedPod toObserved() {
        return new ObservedPod(
                name(),
                isTerminating(),
                state.phase() == Phase.PENDING,
                Optional.of(startedAt).filter(Instant.EPOCH::isBefore),
                state.ready().equals("False"),
                Optional.of(readyChangedAt).filter(Instant.EPOCH::isBefore),
                spec.containerRequests(),
                spec.podRequests());
    }

    /** Returns the approximate memory of the record if it shares nothing. */
    long bytes() {
        long entries =
                Streams.concat(
                                spec.containerRequests().keySet().stream(),
                                spec.requests().extended().keySet().stream(),
                                spec.uses().stream().map(ResourceKey::name))
                        .mapToLong(name -> BYTES_PER_ENTRY + name.length())
                        .sum();
        long texts =
                Streams.concat(
                                Stream.of(
                                        uid,
                                        node,
                                        spec.revision(),
                                        state.ready(),
                                        state.imageFailure()),
                                state.unschedulable().stream().map(Unschedulable::message),
                                spec.owner().stream().map(Owner::toString),
                                identity.stream().map(PodIdentity::toString))
                        .mapToLong(String::length)
                        .sum();
        return FIXED_BYTES + entries + texts + object.map(Document::treeBytes).orElse(0L);
    }

    private static Spec specOf(Document pod, Phase phase) {
        JsonNode spec = pod.at("spec");
        Optional<Owner> owner = Owner.of(pod);
        boolean isDaemon = owner.filter(found -> found.kind().equals("DaemonSet")).isPresent();
        String revision =
                pod.text(
                        "metadata",
                        "labels",
                        isDaemon ? "pod-template-generation" : "controller-revision-hash");
        List<ResourceKey> uses =
                phase == Phase.ENDED
                        ? List.of()
                        : List.copyOf(ObjectReferences.inPodSpec(spec, pod.namespace()));
        try {
            return new Spec(
                    owner,
                    revision,
                    SHARED.intern(PodRequest.of(spec)),
                    containerRequests(spec),
                    spec.path("resources").has("requests") ? measuredRequests(spec) : Map.of(),
                    uses);
        } catch (DocumentException | IllegalArgumentException | ArithmeticException beyondLimits) {
            // With nodeName, any tenant can bind a pod that requests 100E. It must not invalidate
            // the inventory.
            return new Spec(owner, revision, ONE_POD, Map.of(), Map.of(), uses);
        }
    }

    private static Map<String, Map<String, Long>> containerRequests(JsonNode spec) {
        var containers = ImmutableMap.<String, Map<String, Long>>builder();
        Stream.concat(
                        spec.path("containers").valueStream(),
                        spec.path("initContainers")
                                .valueStream()
                                .filter(init ->
                                        init.path("restartPolicy").asText().equals("Always")))
                .forEach(container ->
                        containers.put(
                                container.path("name").asText(), measuredRequests(container)));
        return containers.buildKeepingLast();
    }

    private static Map<String, Long> measuredRequests(JsonNode podOrContainer) {
        JsonNode resources = podOrContainer.path("resources");
        Map<String, Long> amounts = new HashMap<>();
        for (String resource : List.of("cpu", "memory")) {
            String quantity =
                    resources
                            .path("requests")
                            .path(resource)
                            .asText(resources.path("limits").path(resource).asText());
            if (!quantity.isEmpty()) {
                amounts.put(resource, Quantity.parseMilli(quantity));
            }
        }
        return SHARED.intern(Map.copyOf(amounts));
    }

    private static State stateOf(Document pod) {
        Phase phase =
                switch (pod.text("status", "phase")) {
                    case "", "Pending" -> Phase.PENDING;
                    case "Succeeded", "Failed" -> Phase.ENDED;
                    default -> Phase.RUNNING;
                };
        boolean lacksNode = pod.text("spec", "nodeName").isEmpty();
        List<JsonNode> containers =
                Stream.concat(
                                pod.at("status", "initContainerStatuses").valueStream(),
                                pod.at("status", "containerStatuses").valueStream())
                        .toList();
        return new State(
                phase,
                ObjectFields.conditionStatus(pod, "Ready"),
                ObjectFields.isTerminating(pod),
                containers.stream()
                        .mapToInt(container -> Math.max(0, container.path("restartCount").asInt()))
                        .reduce(0, IntMath::saturatedAdd),
                containers.stream()
                        .flatMap(container -> imageFailureOf(container).stream())
                        .min(Comparator.naturalOrder())
                        .orElse(""),
                lacksNode && phase == Phase.PENDING ? unschedulableOf(pod) : Optional.empty(),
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

    private static Optional<Unschedulable> unschedulableOf(Document pod) {
        return ObjectFields.condition(pod, "PodScheduled")
                .filter(condition -> condition.path("reason").asText().equals("Unschedulable"))
                .map(condition ->
                        new Unschedulable(
                                timeOf(condition.path("lastTransitionTime")),
                                MessageText.abbreviate(condition.path("message").asText())));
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
