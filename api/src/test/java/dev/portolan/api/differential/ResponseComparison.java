package dev.portolan.api.differential;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.net.InetAddresses;

import dev.portolan.api.ApiTarget;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** The differences between two responses in status code, causes, warnings and returned object. */
final class ResponseComparison {
    /** The fields that each server fills with values of its own. Both must have them. */
    private static final Set<String> SERVER_CHOSEN =
            Set.of("uid", "creationTimestamp", "nodePort", "healthCheckNodePort");

    private ResponseComparison() {}

    /** Returns one line for each difference; none if the responses agree. */
    static List<String> differences(ApiTarget.Response kubernetes, ApiTarget.Response portolan) {
        List<String> differences = new ArrayList<>();
        if (kubernetes.code() != portolan.code()) {
            differences.add(
                    "code "
                            + kubernetes.code()
                            + " in Kubernetes, "
                            + portolan.code()
                            + " in Portolan");
        }
        compareSets("cause", causes(kubernetes), causes(portolan), differences);
        if (kubernetes.code() < 300 && portolan.code() < 300) {
            compareSets("warning", kubernetes.warnings(), portolan.warnings(), differences);
            compareValues("", comparable(kubernetes), comparable(portolan), differences);
        }
        return differences;
    }

    private static List<String> causes(ApiTarget.Response response) {
        return response.text().startsWith("{")
                ? response.json().items("details", "causes").stream()
                        .map(cause ->
                                cause.path("reason").asText() + " " + cause.path("field").asText())
                        .distinct()
                        .toList()
                : List.of();
    }

    private static void compareSets(
            String what, List<String> kubernetes, List<String> portolan, List<String> differences) {
        kubernetes.stream()
                .filter(item -> !portolan.contains(item))
                .forEach(item -> differences.add(what + " only in Kubernetes: " + item));
        portolan.stream()
                .filter(item -> !kubernetes.contains(item))
                .forEach(item -> differences.add(what + " only in Portolan: " + item));
    }

    private static void compareValues(
            String path, JsonNode kubernetes, JsonNode portolan, List<String> differences) {
        if (kubernetes.isObject() && portolan.isObject()) {
            Set<String> names = new TreeSet<>();
            kubernetes.fieldNames().forEachRemaining(names::add);
            portolan.fieldNames().forEachRemaining(names::add);
            for (String name : names) {
                if (!(SERVER_CHOSEN.contains(name) && kubernetes.has(name) && portolan.has(name))) {
                    compareValues(
                            path + "/" + name,
                            kubernetes.path(name),
                            portolan.path(name),
                            differences);
                }
            }
        } else if (kubernetes.isArray()
                && portolan.isArray()
                && kubernetes.size() == portolan.size()) {
            for (int i = 0; i < kubernetes.size(); i++) {
                compareValues(path + "/" + i, kubernetes.get(i), portolan.get(i), differences);
            }
        } else if (!shown(kubernetes).equals(shown(portolan))) {
            differences.add(
                    "field "
                            + path
                            + ": "
                            + shown(kubernetes)
                            + " in Kubernetes, "
                            + shown(portolan)
                            + " in Portolan");
        }
    }

    private static String shown(JsonNode value) {
        return value.isMissingNode() || value.isNull() ? "absent" : value.toString();
    }

    /** Removes what differs in every object of a kind; api-differences.md lists each case. */
    private static JsonNode comparable(ApiTarget.Response response) {
        ObjectNode object = response.json().mutableCopy();
        String kind = object.path("kind").asText();
        ObjectNode metadata = object.withObject("/metadata");
        metadata.remove("resourceVersion");
        metadata.path("managedFields").forEach(entry -> ((ObjectNode) entry).remove("time"));

        switch (kind) {
            case "Service" -> maskAllocatedAddress(object.withObject("/spec"));
            case "HorizontalPodAutoscaler" -> metadata.remove("generation");
            // Kubernetes' controller adds it a moment later.
            case "Deployment" -> removeFirstRevision(metadata);
            case "DaemonSet" -> removeTemplateGeneration(metadata);
            case "LimitRange" ->
                    metadata.put(
                            "name",
                            metadata.path("name")
                                    .asText()
                                    .replaceFirst("^[-0-9a-f]{36}$", "generated"));
            case "Job" -> removeGeneratedUid(object);
            case "Pod" -> {
                object.withObject("/spec")
                        .remove(List.of("tolerations", "priority", "preemptionPolicy"));
                object.withObject("/status").remove("qosClass");
            }
            case "PersistentVolume", "PersistentVolumeClaim", "VolumeAttributesClass" -> {
                metadata.remove("finalizers");
                object.withObject("/status").remove("lastPhaseTransitionTime");
            }
            default -> {}
        }
        return object;
    }

    private static void removeFirstRevision(ObjectNode metadata) {
        ObjectNode annotations = metadata.withObject("/annotations");
        annotations.remove("deployment.kubernetes.io/revision");
        if (annotations.isEmpty()) {
            for (JsonNode entry : metadata.path("managedFields")) {
                if (entry.at("/fieldsV1/f:metadata") instanceof ObjectNode owned
                        && owned.path("f:annotations").isEmpty()) {
                    owned.remove("f:annotations");
                }
            }
        }
    }

    private static void removeTemplateGeneration(ObjectNode metadata) {
        String annotation = "deprecated.daemonset.template.generation";
        if (metadata.withObject("/annotations").remove(annotation) == null) {
            return;
        }
        for (JsonNode entry : metadata.path("managedFields")) {
            String owned = "{\"f:annotations\":{\".\":{},\"f:" + annotation + "\":{}}}";
            if (entry.at("/fieldsV1/f:metadata").toString().equals(owned)) {
                ((ObjectNode) entry.get("fieldsV1")).remove("f:metadata");
            }
        }
    }

    private static void maskAllocatedAddress(ObjectNode spec) {
        String address = spec.path("clusterIP").asText();
        if (InetAddresses.isInetAddress(address)
                && spec.at("/clusterIPs/0").asText().equals(address)) {
            spec.put("clusterIP", "allocated").withArray("clusterIPs").set(0, "allocated");
        }
    }

    private static void removeGeneratedUid(ObjectNode job) {
        if (!job.at("/spec/manualSelector").asBoolean()) {
            for (String labels : List.of("/metadata/labels", "/spec/template/metadata/labels")) {
                job.withObject(labels)
                        .remove(List.of("controller-uid", "batch.kubernetes.io/controller-uid"));
            }
            job.withObject("/spec/selector/matchLabels")
                    .remove(
                            List.of(
                                    "batch.kubernetes.io/controller-uid",
                                    "batch.kubernetes.io/job-name"));
        }
    }
}
