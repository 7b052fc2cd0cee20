package dev.portolan.replication.view;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;

import dev.portolan.model.policy.LabelSelector;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.SizeLimit;
import dev.portolan.model.volume.VolumeGroup.ClaimStorage;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Lists the PersistentVolumeClaims of a workload under the names they have in a member cluster.
 *
 * <p>The list has the claims that the pod template references, and one {@code
 * TEMPLATE-STATEFULSET-ORDINAL} claim for each StatefulSet claim template and replica. The latter
 * also get the labels of the StatefulSet's selector. Pure.
 */
final class ClaimFinder {
    private static final int MAX_CLAIMS = 256;

    /**
     * Size limit of the claim templates and of the selector, whose labels are copied into every
     * claim.
     */
    private static final int MAX_TEMPLATE_BYTES = 8 * 1024;

    private ClaimFinder() {}

    /**
     * Returns the workload's claims that match the selector, sorted by name, with federation-level
     * storage class names.
     *
     * @param claimLookup looks up a stored PersistentVolumeClaim by name
     */
    static List<ClaimStorage> find(
            Document workload,
            LabelSelector selector,
            Function<String, Optional<Document>> claimLookup) {
        List<ClaimStorage> found = new ArrayList<>();
        int replicas =
                workload.has("spec", "replicas") ? workload.at("spec", "replicas").asInt() : 1;
        SizeLimit.require(
                workload.kind() + " " + workload.name(),
                (long) Math.max(0, replicas) * workload.at("spec", "volumeClaimTemplates").size()
                        + workload.at("spec", "template", "spec", "volumes").size(),
                MAX_CLAIMS,
                "volumes");
        SizeLimit.requireWeight(
                "spec.volumeClaimTemplates",
                workload.at("spec", "volumeClaimTemplates"),
                MAX_TEMPLATE_BYTES);
        SizeLimit.requireWeight(
                "spec.selector", workload.at("spec", "selector"), MAX_TEMPLATE_BYTES);
        Map<String, String> selectorLabels = workload.textMap("spec", "selector", "matchLabels");
        for (JsonNode template : workload.items("spec", "volumeClaimTemplates")) {
            Map<String, String> labels = labels(template);
            labels.putAll(selectorLabels);
            String prefix =
                    template.path("metadata").path("name").asText() + "-" + workload.name() + "-";
            for (int ordinal = 0; ordinal < replicas; ordinal++) {
                found.add(toClaimStorage(prefix + ordinal, template.path("spec"), labels));
            }
        }
        for (JsonNode volume : workload.items("spec", "template", "spec", "volumes")) {
            String name = volume.path("persistentVolumeClaim").path("claimName").asText();
            if (!name.isEmpty()) {
                JsonNode claim =
                        claimLookup
                                .apply(name)
                                .map(Document::node)
                                .orElse(MissingNode.getInstance());
                found.add(toClaimStorage(name, claim.path("spec"), labels(claim)));
            }
        }
        return found.stream()
                .filter(claim -> selector.matches(claim.labels()))
                .sorted(Comparator.comparing(ClaimStorage::claim))
                .toList();
    }

    private static Map<String, String> labels(JsonNode object) {
        Map<String, String> labels = new HashMap<>();
        object.path("metadata")
                .path("labels")
                .properties()
                .forEach(label -> labels.put(label.getKey(), label.getValue().asText()));
        return labels;
    }

    private static ClaimStorage toClaimStorage(
            String name, JsonNode spec, Map<String, String> labels) {
        List<String> accessModes = new ArrayList<>();
        spec.path("accessModes").forEach(mode -> accessModes.add(mode.asText()));
        return new ClaimStorage(
                name,
                spec.path("storageClassName").asText(),
                spec.path("resources").path("requests").path("storage").asText("1Gi"),
                accessModes,
                labels);
    }
}
