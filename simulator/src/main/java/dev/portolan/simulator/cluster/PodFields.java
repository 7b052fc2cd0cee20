package dev.portolan.simulator.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.StoredObject;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Accessors for pod fields and status conditions, shared by the simulated controllers. */
final class PodFields {
    private static final ResourceVector ONE_POD = ResourceVector.parse(Map.of("pods", "1"));

    private PodFields() {}

    static String phase(StoredObject pod) {
        return pod.content().text("status", "phase");
    }

    static boolean isTerminal(StoredObject pod) {
        return phase(pod).equals("Succeeded") || phase(pod).equals("Failed");
    }

    /** Returns true if the pod counts as a replica: it has not finished and is not terminating. */
    static boolean isActive(StoredObject pod) {
        return !isTerminal(pod) && !ControllerWrites.isTerminating(pod);
    }

    static boolean isRunning(StoredObject pod) {
        return phase(pod).equals("Running");
    }

    static boolean isReady(StoredObject pod) {
        return isRunning(pod)
                && ObjectFields.conditionStatus(pod.content(), "Ready").equals("True");
    }

    static boolean isReadyAndActive(StoredObject pod) {
        return isReady(pod) && isActive(pod);
    }

    static String nodeName(StoredObject pod) {
        return pod.content().text("spec", "nodeName");
    }

    static String podIp(StoredObject pod) {
        return pod.content().text("status", "podIP");
    }

    /**
     * Adds or updates a condition. {@code lastTransitionTime} changes only with the status, so
     * repeating a call causes no write.
     */
    static void setCondition(
            ObjectNode status,
            String type,
            boolean isTrue,
            String reason,
            String message,
            Instant now) {
        ArrayNode conditions = status.withArray("conditions");
        ObjectNode target = null;
        for (JsonNode condition : conditions) {
            if (condition.path("type").asText().equals(type)) {
                target = (ObjectNode) condition;
            }
        }
        if (target == null) {
            target = conditions.addObject().put("type", type);
        }
        String value = isTrue ? "True" : "False";
        if (!target.path("status").asText().equals(value)) {
            target.put("status", value).put("lastTransitionTime", ControllerWrites.timestamp(now));
        }
        putOrRemove(target, "reason", reason);
        putOrRemove(target, "message", message);
    }

    /**
     * Returns a pod's effective requests: the greater of the containers' sum and the largest init
     * container, plus the overhead and one pod slot.
     */
    static ResourceVector requests(Document pod) {
        ResourceVector sum = ResourceVector.ZERO;
        for (JsonNode container : pod.items("spec", "containers")) {
            sum = sum.plus(containerRequests(container));
        }
        for (JsonNode container : pod.items("spec", "initContainers")) {
            sum = sum.max(containerRequests(container));
        }
        return sum.plus(parseResources(pod.at("spec", "overhead"))).plus(ONE_POD);
    }

    /** Returns the names of the claims that a pod mounts, by volume name. */
    static Map<String, String> claimsByVolume(StoredObject pod) {
        Map<String, String> claims = new HashMap<>();
        for (JsonNode volume : pod.content().items("spec", "volumes")) {
            String claim = volume.path("persistentVolumeClaim").path("claimName").asText();
            if (!claim.isEmpty()) {
                claims.put(volume.path("name").asText(), claim);
            }
        }
        return claims;
    }

    /** Returns {@code status.startTime}, or empty until the kubelet has accepted the pod. */
    static Optional<Instant> startedAt(StoredObject pod) {
        return pod.content().optionalText("status", "startTime").map(Instant::parse);
    }

    private static ResourceVector containerRequests(JsonNode container) {
        JsonNode resources = container.path("resources");
        Map<String, String> requests = ObjectFields.stringMap(resources.path("limits"));
        requests.putAll(ObjectFields.stringMap(resources.path("requests")));
        return ResourceVector.parse(requests);
    }

    private static ResourceVector parseResources(JsonNode list) {
        return ResourceVector.parse(ObjectFields.stringMap(list));
    }

    private static void putOrRemove(ObjectNode condition, String field, String value) {
        if (value.isEmpty()) {
            condition.remove(field);
        } else {
            condition.put(field, value);
        }
    }

    /**
     * Returns the milliseconds in an annotation, or the default unless it has a number of up to 12
     * digits.
     */
    static Duration annotatedDuration(StoredObject pod, String annotation, Duration defaultValue) {
        String millis = pod.content().text("metadata", "annotations", annotation);
        return millis.matches("\\d{1,12}")
                ? Duration.ofMillis(Long.parseLong(millis))
                : defaultValue;
    }
}
