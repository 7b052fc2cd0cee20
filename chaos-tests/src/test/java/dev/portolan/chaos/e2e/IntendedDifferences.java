package dev.portolan.chaos.e2e;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.resource.Document;
import dev.portolan.model.workload.DuplicateEntries;

import java.util.List;
import java.util.regex.Pattern;

/**
 * Removes what may differ between one cluster and the federation. Users find the same list in
 * {@code docs/reference/api-differences.md}, under "What runs".
 */
final class IntendedDifferences {
    /** Values that each cluster, or each run of kubectl, chooses. */
    private static final List<String> LOCAL_FIELDS =
            List.of(
                    "clusterIP",
                    "clusterIPs",
                    "nodePort",
                    "healthCheckNodePort",
                    "kubectl.kubernetes.io/restartedAt",
                    "observedGeneration",
                    "currentRevision",
                    "updateRevision");

    private static final Pattern BOOKKEEPING =
            Pattern.compile(
                    ".*portolan\\.dev/.*|kubectl\\.kubernetes\\.io/last-applied-configuration"
                        + "|deployment\\.kubernetes\\.io/revision|deprecated\\.daemonset\\.template\\.generation");

    private IntendedDifferences() {}

    /** Returns the labels, the annotations, and everything outside the metadata and status. */
    static JsonNode content(Document object) {
        ObjectNode content = object.mutableCopy().remove(List.of("metadata", "status"));
        object.labels().forEach(content.putObject("labels")::put);
        object.annotations().forEach(content.putObject("annotations")::put);
        for (String map : List.of("labels", "annotations")) {
            content.get(map)
                    .properties()
                    .removeIf(entry -> BOOKKEEPING.matcher(entry.getKey()).matches());
        }
        DuplicateEntries.resolve(object, content);
        return withoutLocalValues(content);
    }

    /** Returns the status without zeros, and with only the type and value of each condition. */
    static JsonNode status(Document object) {
        ObjectNode status = object.mutableCopy().withObject("/status");
        status.properties().removeIf(field -> field.getValue().asText().equals("0"));
        ObjectNode conditions = status.putObject("conditions");
        for (JsonNode condition : object.items("status", "conditions")) {
            String type = condition.path("type").asText();
            if (!BOOKKEEPING.matcher(type).matches()) {
                conditions.set(type, condition.get("status"));
            }
        }
        status.put(
                "hasOneRevision",
                status.path("currentRevision").equals(status.path("updateRevision")));
        return withoutLocalValues(status);
    }

    private static JsonNode withoutLocalValues(ObjectNode tree) {
        LOCAL_FIELDS.forEach(field ->
                tree.findParents(field)
                        .forEach(parent -> ((ObjectNode) parent).put(field, "local")));
        return tree;
    }
}
