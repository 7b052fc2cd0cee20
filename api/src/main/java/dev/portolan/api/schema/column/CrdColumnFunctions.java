package dev.portolan.api.schema.column;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;

import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.Document;

import java.time.Instant;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The printer column functions for cells that JSONPath cannot express. A bundled CRD refers to one
 * by name in a column's {@code function} field.
 */
public final class CrdColumnFunctions {
    private static final Map<String, PrinterColumn.CellFunction> BY_NAME =
            Map.ofEntries(
                    text("memberReady", o -> orUnknown(ObjectFields.conditionStatus(o, "Ready"))),
                    text("memberNodes", CrdColumnFunctions::nodeCount),
                    text("memberNearest", CrdColumnFunctions::nearestCluster),
                    text("memberZones", o -> TableCells.formatList(o.at("spec", "zones"))),
                    text("policySelects", CrdColumnFunctions::selectedResources),
                    text("policyReplicas", CrdColumnFunctions::replicaRule),
                    text("quotaUsed", o -> TableCells.orNone(ClusterColumns.quotaUsage(o, false))),
                    text("quotaClusters", CrdColumnFunctions::quotaClusters),
                    text(
                            "placementWorkload",
                            o -> ClusterColumns.objectReference(o.at("spec", "workload"))),
                    text("placementClusters", CrdColumnFunctions::placementClusters),
                    text("placementReady", CrdColumnFunctions::placementReady),
                    text("serviceReady", CrdColumnFunctions::readyEndpoints),
                    text(
                            "serviceGateways",
                            o -> TableCells.formatList(o.at("spec", "gatewayAddresses"))),
                    text("protectedLag", CrdColumnFunctions::replicationLag),
                    text("importIps", o -> TableCells.formatList(o.at("spec", "ips"))),
                    text("importClusters", CrdColumnFunctions::importClusters));

    private CrdColumnFunctions() {}

    /** Returns the function with the given name, if it exists. */
    public static Optional<PrinterColumn.CellFunction> byName(String name) {
        return Optional.ofNullable(BY_NAME.get(name));
    }

    private static Map.Entry<String, PrinterColumn.CellFunction> text(
            String name, Function<Document, String> value) {
        return Map.entry(
                name, (Document object, Instant now) -> TextNode.valueOf(value.apply(object)));
    }

    private static String orUnknown(String status) {
        return status.isEmpty() ? "Unknown" : status;
    }

    /**
     * Counts a member's nodes, which its status reports as shapes: groups of nodes with the same
     * total and free capacity.
     */
    private static String nodeCount(Document member) {
        int nodes = 0;
        for (JsonNode shape : member.at("status", "nodeShapes")) {
            nodes += shape.path("count").asInt();
        }
        return Integer.toString(nodes);
    }

    /**
     * Formats the member's lowest median latency and its target, such as {@code 11.3ms gcp-london}.
     */
    private static String nearestCluster(Document member) {
        String nearestName = "";
        double lowestMillis = Double.MAX_VALUE;
        for (JsonNode sample : member.at("status", "latency")) {
            double p50 = sample.path("p50Millis").asDouble(Double.MAX_VALUE);
            if (p50 < lowestMillis) {
                lowestMillis = p50;
                nearestName = sample.path("to").asText();
            }
        }
        return nearestName.isEmpty()
                ? TableCells.NONE
                : String.format(Locale.ROOT, "%.1fms %s", lowestMillis, nearestName);
    }

    /** Formats the policy's resource selectors, such as {@code Deployment/web,Service}. */
    private static String selectedResources(Document policy) {
        return TableCells.orNone(
                TableCells.join(
                        policy.at("spec", "resourceSelectors"),
                        selector -> {
                            String name = selector.path("name").asText();
                            String kind = selector.path("kind").asText();
                            if (kind.isEmpty()) {
                                return selector.has("helmRelease")
                                        ? "release/" + selector.path("helmRelease").asText()
                                        : selector.path("namespace").asText() + "/*";
                            }
                            return name.isEmpty() ? kind : kind + "/" + name;
                        }));
    }

    private static String replicaRule(Document policy) {
        JsonNode rule = policy.at("spec", "replicas");
        return rule.path("mode").asText("Duplicate").equals("Duplicate")
                ? "Duplicate"
                : "Divide/" + rule.path("division").asText("Capacity");
    }

    /**
     * Formats replicas per cluster, such as {@code aws-frankfurt=2,gcp-london=1}, or only the
     * cluster names for an object without replicas.
     */
    private static String placementClusters(Document placement) {
        boolean hasReplicas = placement.at("spec", "replicas").asInt() > 0;
        return TableCells.orNone(
                TableCells.join(
                        placement.at("spec", "clusters"),
                        share ->
                                hasReplicas
                                        ? share.path("cluster").asText()
                                                + "="
                                                + share.path("replicas").asInt()
                                        : share.path("cluster").asText()));
    }

    /**
     * Formats ready/desired replicas, or applied/selected clusters for an object without replicas.
     */
    private static String placementReady(Document placement) {
        int desired = placement.at("spec", "replicas").asInt();
        // A member counts up to its share, which for a DaemonSet is 1 on any number of nodes.
        Map<JsonNode, Integer> shares = new HashMap<>();
        for (JsonNode share : placement.at("spec", "clusters")) {
            shares.put(share.path("cluster"), share.path("replicas").asInt());
        }
        int ready = 0;
        int applied = 0;
        for (JsonNode cluster : placement.at("status", "clusters")) {
            ready +=
                    Math.min(
                            cluster.path("ready").asInt(),
                            shares.getOrDefault(cluster.path("cluster"), Integer.MAX_VALUE));
            applied += cluster.path("applied").asText().isEmpty() ? 0 : 1;
        }
        if (desired > 0) {
            return ready + "/" + desiredTotal(placement, desired);
        }
        return applied + "/" + placement.items("spec", "clusters").size();
    }

    /**
     * Returns the desired replicas across all clusters. In Duplicate mode, every cluster runs the
     * requested number.
     */
    private static int desiredTotal(Document placement, int requested) {
        int total = placement.at("status", "unplaced").asInt();
        for (JsonNode share : placement.at("spec", "clusters")) {
            total += share.path("replicas").asInt();
        }
        return Math.max(requested, total);
    }

    /**
     * Formats the usage of each per-cluster limit, such as {@code aws-frankfurt: requests.cpu 2/4}.
     */
    private static String quotaClusters(Document quota) {
        return TableCells.orNone(
                TableCells.join(
                        quota.at("status", "clusters"),
                        cluster ->
                                cluster.path("cluster").asText()
                                        + ": "
                                        + formatUsage(cluster.path("hard"), cluster.path("used"))));
    }

    private static String formatUsage(JsonNode hard, JsonNode used) {
        return hard.properties().stream()
                .map(limit ->
                        limit.getKey()
                                + " "
                                + used.path(limit.getKey()).asText("0")
                                + "/"
                                + limit.getValue().asText())
                .sorted()
                .collect(Collectors.joining(" "));
    }

    private static String readyEndpoints(Document service) {
        int ready = 0;
        for (JsonNode endpoint : service.at("spec", "endpoints")) {
            ready += endpoint.path("ready").asBoolean() ? 1 : 0;
        }
        return ready + "/" + service.items("spec", "endpoints").size();
    }

    /** Formats the lag of each volume replica, such as {@code gcp-london=12s}. */
    private static String replicationLag(Document application) {
        return TableCells.orNone(
                TableCells.join(
                        application.at("status", "replicas"),
                        replica ->
                                replica.path("member").asText()
                                        + "="
                                        + (replica.path("lagSeconds").isNumber()
                                                ? replica.path("lagSeconds").asLong() + "s"
                                                : "?")));
    }

    private static String importClusters(Document serviceImport) {
        return TableCells.orNone(
                TableCells.join(
                        serviceImport.at("status", "clusters"),
                        cluster -> cluster.path("cluster").asText()));
    }
}
