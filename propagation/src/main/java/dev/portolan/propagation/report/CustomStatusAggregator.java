package dev.portolan.propagation.report;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;

import java.util.Collection;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Aggregates the status of a custom object from its copies. The template gets the fields on which
 * the copies agree, and of each condition the worst. For a workload, it also gets the sums of the
 * replica counts and the fields of the interpreter's expression. Pure.
 */
final class CustomStatusAggregator {
    private static final String CONDITIONS = "conditions";
    private static final String OBSERVED_GENERATION = "observedGeneration";

    /** The conventional conditions that report a problem, or unfinished work, by being true. */
    private static final Set<String> ABNORMAL_TRUE =
            Set.of("Degraded", "Error", "Failed", "Reconciling", "Stalled");

    private static final List<String> REPLICA_COUNTS =
            List.of("replicas", "readyReplicas", "availableReplicas", "updatedReplicas");

    private CustomStatusAggregator() {}

    /**
     * @throws DocumentException if the interpreter's expression fails
     */
    static void aggregate(StatusAggregationInput input, ObjectNode status) {
        if (TemplateStatusAggregator.hasStatusWriter(input.template())) {
            return; // A controller that runs against the control cluster owns the status.
        }
        Map<ClusterName, Document> copies = input.copies();
        Map<ClusterName, JsonNode> statuses = new TreeMap<>();
        for (ClusterName member : input.desired().shares().keySet()) {
            if (input.views().containsKey(member) && input.views().get(member).isReady()) {
                statuses.put(member, copies.getOrDefault(member, Document.empty()).at("status"));
            }
        }
        status.removeAll().setAll(commonFields(statuses.values()));
        putConditions(input, status, statuses);
        if (statuses.values().stream().anyMatch(reported -> reported.has(OBSERVED_GENERATION))) {
            status.put(
                    OBSERVED_GENERATION,
                    observedGeneration(
                            input, copy -> copy.at("status"), input.template().at("status")));
        }
        List<Document> reporting =
                copies.values().stream().filter(copy -> !copy.at("status").isEmpty()).toList();
        if (!reporting.isEmpty()) {
            input.desired()
                    .interpreter()
                    .ifPresent(interpreter -> {
                        REPLICA_COUNTS.forEach(
                                field -> putSum(status, List.of("status", field), reporting));
                        putSum(status, interpreter.statusReplicasPath(), reporting);
                        interpreter.status(input.template(), reporting).ifPresent(status::setAll);
                    });
        }
    }

    private static ObjectNode commonFields(Collection<JsonNode> objects) {
        ObjectNode common = Json.mapper().createObjectNode();
        JsonNode first = objects.stream().findFirst().orElse(MissingNode.getInstance());
        for (Map.Entry<String, JsonNode> field : first.properties()) {
            List<JsonNode> values =
                    objects.stream().map(object -> object.path(field.getKey())).toList();
            if (values.stream().allMatch(field.getValue()::equals)) {
                common.set(field.getKey(), field.getValue().deepCopy());
            } else if (values.stream().allMatch(JsonNode::isObject)) {
                common.set(field.getKey(), commonFields(values));
            }
        }
        return common;
    }

    private static void putConditions(
            StatusAggregationInput input, ObjectNode status, Map<ClusterName, JsonNode> statuses) {
        Map<String, Map<ClusterName, ObjectNode>> byType = new LinkedHashMap<>();
        statuses.forEach((member, reported) -> {
            for (JsonNode entry : reported.path(CONDITIONS)) {
                if (entry instanceof ObjectNode condition && condition.has("type")) {
                    byType.computeIfAbsent(condition.path("type").asText(), _ -> new TreeMap<>())
                            .put(member, condition);
                }
            }
        });
        if (byType.isEmpty()) {
            return;
        }
        Map<String, JsonNode> stored = byType(input.template());
        var ofCopies = new IdentityHashMap<Document, Map<String, JsonNode>>();
        ArrayNode conditions = status.putArray(CONDITIONS);
        byType.forEach((type, reports) -> {
            ObjectNode condition = worst(type, reports, statuses.keySet());
            if (condition.has(OBSERVED_GENERATION)) {
                condition.put(
                        OBSERVED_GENERATION,
                        observedGeneration(
                                input,
                                copy ->
                                        ofCopies.computeIfAbsent(
                                                        copy, CustomStatusAggregator::byType)
                                                .getOrDefault(type, MissingNode.getInstance()),
                                stored.getOrDefault(type, MissingNode.getInstance())));
            }
            conditions.add(condition);
        });
    }

    private static Map<String, JsonNode> byType(Document object) {
        Map<String, JsonNode> conditions = new HashMap<>();
        object.at("status", CONDITIONS)
                .forEach(condition -> conditions.put(condition.path("type").asText(), condition));
        return conditions;
    }

    /**
     * Returns the first report of a problem. A normal condition is true only if all members report
     * it.
     */
    private static ObjectNode worst(
            String type, Map<ClusterName, ObjectNode> reports, Set<ClusterName> members) {
        String normal = ABNORMAL_TRUE.contains(type) ? "False" : "True";
        for (Map.Entry<ClusterName, ObjectNode> report : reports.entrySet()) {
            if (!report.getValue().path("status").asText().equals(normal)) {
                String message = report.getValue().path("message").asText();
                return report.getValue()
                        .deepCopy()
                        .put("message", report.getKey() + ": " + message);
            }
        }
        ObjectNode condition = reports.values().iterator().next().deepCopy();
        members.stream()
                .filter(member -> normal.equals("True") && !reports.containsKey(member))
                .findFirst()
                .ifPresent(silent ->
                        condition
                                .put("status", "Unknown")
                                .put("reason", "NotReported")
                                .put("message", silent + " does not report this condition"));
        return condition;
    }

    /**
     * Translates an observed generation, since each copy counts its own. It reaches the template's
     * once every copy is current and its controller has seen it.
     *
     * @param holder returns the status or the condition of a copy that has the field
     * @param stored the same part of the template
     */
    private static long observedGeneration(
            StatusAggregationInput input, Function<Document, JsonNode> holder, JsonNode stored) {
        boolean observed =
                input.allUpToDate()
                        && input.placedCopies().values().stream()
                                .allMatch(copy ->
                                        holder.apply(copy).path(OBSERVED_GENERATION).asLong()
                                                >= copy.at("metadata", "generation").asLong());
        return (observed
                        ? input.template().at("metadata", "generation")
                        : stored.path(OBSERVED_GENERATION))
                .asLong();
    }

    /** Sums a count over all copies, including those in members that the workload is leaving. */
    private static void putSum(ObjectNode status, List<String> path, List<Document> copies) {
        List<JsonNode> counts =
                copies.stream()
                        .map(copy -> copy.at(path.toArray(String[]::new)))
                        .filter(JsonNode::isIntegralNumber)
                        .toList();
        if (counts.isEmpty()) {
            return;
        }
        ObjectNode parent = status;
        for (String field : path.subList(1, path.size() - 1)) {
            parent = parent.withObjectProperty(field);
        }
        parent.put(
                path.getLast(),
                Math.clamp(counts.stream().mapToLong(JsonNode::asInt).sum(), 0, Integer.MAX_VALUE));
    }
}
