package dev.portolan.replication.drill;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.resource.Document;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Derives the spec of a drill's pod from a workload's pod template. The pod sees the name and
 * labels that the real one has, writes only the drill's claims, and competes with no real pod for a
 * priority or a host port. Pure.
 */
final class IsolatedPodSpec {
    /** The sources of volumes that no other pod shares, or that cannot be written. */
    private static final List<String> PRIVATE_SOURCES =
            List.of(
                    "persistentVolumeClaim",
                    "emptyDir",
                    "ephemeral",
                    "configMap",
                    "secret",
                    "projected",
                    "downwardAPI",
                    "image");

    private IsolatedPodSpec() {}

    /**
     * @param claims the drill's claim for each protected claim; any other claim becomes an emptyDir
     */
    static ObjectNode of(Document workload, long ordinal, Map<String, String> claims) {
        ObjectNode spec = workload.mutableCopy().withObject("/spec/template/spec");
        spec.remove(
                List.of(
                        "nodeName",
                        "subdomain",
                        "priority",
                        "priorityClassName",
                        "readinessGates",
                        "topologySpreadConstraints"));
        if (spec.path("affinity") instanceof ObjectNode affinity) {
            affinity.retain("nodeAffinity");
        }
        Map<String, String> fields = new HashMap<>();
        workload.textMap("spec", "template", "metadata", "labels")
                .forEach((key, value) -> fields.put(labelPath(key), value));
        if (workload.kind().equals("StatefulSet")) {
            String podName = workload.name() + "-" + ordinal;
            spec.put("hostname", podName);
            fields.put("metadata.name", podName);
            fields.put(labelPath("statefulset.kubernetes.io/pod-name"), podName);
            fields.put(labelPath("apps.kubernetes.io/pod-index"), Long.toString(ordinal));
            addClaimTemplates(spec, workload, podName);
        }
        Set<String> shared = new HashSet<>();
        for (JsonNode volume : spec.path("volumes")) {
            redirectClaim((ObjectNode) volume, claims);
            if (PRIVATE_SOURCES.stream().noneMatch(volume::has)) {
                shared.add(volume.path("name").asText());
            }
        }
        for (String list : List.of("initContainers", "containers")) {
            spec.path(list).forEach(container -> isolate(container, fields, shared));
        }
        return spec;
    }

    private static void addClaimTemplates(ObjectNode spec, Document workload, String podName) {
        for (JsonNode template : workload.items("spec", "volumeClaimTemplates")) {
            String name = template.at("/metadata/name").asText();
            spec.withArray("/volumes")
                    .removeIf(volume -> volume.path("name").asText().equals(name))
                    .addObject()
                    .put("name", name)
                    .putObject("persistentVolumeClaim")
                    .put("claimName", name + "-" + podName);
        }
    }

    private static void redirectClaim(ObjectNode volume, Map<String, String> claims) {
        if (volume.path("persistentVolumeClaim") instanceof ObjectNode source) {
            String claim = claims.get(source.path("claimName").asText());
            if (claim == null) {
                volume.retain("name").putObject("emptyDir");
            } else {
                source.put("claimName", claim);
            }
        }
    }

    private static void isolate(
            JsonNode container, Map<String, String> fields, Set<String> sharedVolumes) {
        container.path("ports").forEach(port -> ((ObjectNode) port).remove("hostPort"));
        for (JsonNode mount : container.path("volumeMounts")) {
            if (sharedVolumes.contains(mount.path("name").asText())) {
                ((ObjectNode) mount).put("readOnly", true);
            }
        }
        for (JsonNode variable : container.path("env")) {
            String value = fields.get(variable.at("/valueFrom/fieldRef/fieldPath").asText());
            if (value != null) {
                ((ObjectNode) variable).put("value", value).remove("valueFrom");
            }
        }
    }

    private static String labelPath(String label) {
        return "metadata.labels['" + label + "']";
    }
}
