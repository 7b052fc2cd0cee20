package dev.portolan.replication.node;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Iterables;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.volume.GateContainer;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A pod on this node, as the API server and the kernel show it at one moment.
 *
 * @param cgroup empty before the kubelet has created it
 * @param hasSandbox whether its sandbox exists, which means that its volumes are mounted
 * @param gate the process of its gate container, while that blocks the pod
 */
record LocalPod(
        Document object, Optional<PodCgroup> cgroup, boolean hasSandbox, Optional<Long> gate) {

    /**
     * A field that {@link #reduce} adds to the spec, from which it drops the other init containers.
     */
    private static final String STARTS_WITH_GATE = "startsWithGate";

    /**
     * A field that {@link #reduce} adds to a volume: the container that writes it before the gate.
     */
    private static final String EARLY_WRITER = "earlyWriter";

    /** The most claims that the cache keeps of one pod. No protected workload has more. */
    private static final int MAX_CLAIMS = 256;

    private static final int MAX_NAME_LENGTH = 253;

    /** Stands for the claims of a pod that has more: it counts as using all of its namespace. */
    private static final String ANY_CLAIM = "*";

    static boolean usesAny(Document pod, Namespace namespace, List<String> claims) {
        return pod.namespace().equals(namespace)
                && pod.items("spec", "volumes").stream()
                        .anyMatch(volume -> isAnyOf(volume, claims));
    }

    private static boolean isAnyOf(JsonNode volume, List<String> claims) {
        String claim = volume.at("/persistentVolumeClaim/claimName").asText();
        return claim.equals(ANY_CLAIM) || claims.contains(claim);
    }

    static Optional<Document> reduce(Document pod) {
        // Kubernetes does not validate a claimName, but no claim can have a longer one.
        List<String> named =
                pod.at("spec", "volumes").findValuesAsText("claimName").stream()
                        .filter(claim ->
                                claim.length() <= MAX_NAME_LENGTH && !claim.equals(ANY_CLAIM))
                        .distinct()
                        .toList();
        List<String> claims = named.size() > MAX_CLAIMS ? List.of(ANY_CLAIM) : named;
        if (claims.isEmpty()
                || List.of("Succeeded", "Failed").contains(pod.text("status", "phase"))) {
            return Optional.empty();
        }
        Map<String, String> earlyWriters = earlyWriters(pod);
        return Optional.of(
                pod.edit(root -> {
                    root.withObject("/metadata")
                            .retain("name", "namespace", "uid", "deletionTimestamp");
                    root.withObject("/spec")
                            .retain("initContainers")
                            .put(
                                    STARTS_WITH_GATE,
                                    pod.at("spec", "initContainers")
                                            .path(0)
                                            .path("name")
                                            .asText()
                                            .equals(GateContainer.NAME));
                    root.withObject("/status").retain("initContainerStatuses");
                    claims.forEach(claim ->
                            root.withArray("/spec/volumes")
                                    .addObject()
                                    .put(EARLY_WRITER, earlyWriters.getOrDefault(claim, ""))
                                    .putObject("persistentVolumeClaim")
                                    .put("claimName", claim));
                    for (String list :
                            List.of("/spec/initContainers", "/status/initContainerStatuses")) {
                        root.withArray(list)
                                .removeIf(container ->
                                        !container.path("name").asText().equals(GateContainer.NAME))
                                .forEach(gate -> ((ObjectNode) gate).retain("name", "state"));
                    }
                }));
    }

    /** Returns, by claim, an init container that stands before the gate and can write the claim. */
    private static Map<String, String> earlyWriters(Document pod) {
        Map<String, String> claims = new HashMap<>();
        pod.items("spec", "volumes")
                .forEach(volume ->
                        claims.put(
                                volume.path("name").asText(),
                                volume.at("/persistentVolumeClaim/claimName").asText()));
        Map<String, String> writers = new HashMap<>();
        for (JsonNode container : pod.items("spec", "initContainers")) {
            String name = container.path("name").asText();
            if (name.equals(GateContainer.NAME)) {
                break;
            }
            for (JsonNode mount :
                    Iterables.concat(
                            container.path("volumeMounts"), container.path("volumeDevices"))) {
                String claim = claims.getOrDefault(mount.path("name").asText(), "");
                if (!claim.isEmpty() && !mount.path("readOnly").asBoolean()) {
                    writers.put(claim, name);
                    writers.put(ANY_CLAIM, name);
                }
            }
        }
        return writers;
    }

    /** Returns the reason why the pod can write some claims without passing a gate. */
    Optional<String> reasonUnguarded(List<String> claims) {
        if (!isGated()) {
            return Optional.of(
                            "pod %s uses the claims and lacks the init container %s"
                                    .formatted(object.name(), GateContainer.NAME))
                    .filter(_ -> !isHolder());
        }
        return object.items("spec", "volumes").stream()
                .filter(volume -> isAnyOf(volume, claims))
                .map(volume -> volume.path(EARLY_WRITER).asText())
                .filter(container -> !container.isEmpty())
                .findFirst()
                .map(container ->
                        "in pod %s, the init container %s can write the claims before %s"
                                .formatted(object.name(), container, GateContainer.NAME));
    }

    ResourceKey key() {
        return new ResourceKey(ResourceType.PODS, object.namespace(), object.name());
    }

    boolean isGated() {
        return GateContainer.isIn(object);
    }

    /**
     * Returns false if the pod has no gate, or an operator or a webhook has put another init
     * container before it.
     */
    boolean startsWithGate() {
        return object.at("spec", STARTS_WITH_GATE).asBoolean();
    }

    boolean isHolder() {
        return HolderPod.is(object);
    }

    boolean isTerminating() {
        return object.has("metadata", "deletionTimestamp");
    }

    /** Returns true if the pod has passed its gate and has its sandbox. */
    boolean isRunning() {
        return mayWrite() && GateContainer.hasAdmitted(object);
    }

    /** Returns true if the pod's own containers run, or may start without passing the gate. */
    boolean mayWrite() {
        return !isHolder() && (!isGated() || (hasSandbox && gate.isEmpty()));
    }
}
