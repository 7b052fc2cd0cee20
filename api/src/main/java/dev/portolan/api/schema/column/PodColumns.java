package dev.portolan.api.schema.column;

import static dev.portolan.api.schema.column.TableCells.orNone;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;

import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.Document;

import java.time.Instant;
import java.util.List;

/** The computed table cells of Pods and Nodes. */
final class PodColumns {
    private static final String ROLE_LABEL_PREFIX = "node-role.kubernetes.io/";

    private PodColumns() {}

    static String ready(Document pod) {
        int ready = 0;
        for (JsonNode container : pod.at("status", "containerStatuses")) {
            ready += container.path("ready").asBoolean() ? 1 : 0;
        }
        return ready + "/" + pod.items("spec", "containers").size();
    }

    static String status(Document pod) {
        String status = pod.optionalText("status", "reason").orElse(pod.text("status", "phase"));
        for (JsonNode init : pod.at("status", "initContainerStatuses")) {
            String waiting = init.path("state").path("waiting").path("reason").asText();
            if (!waiting.isEmpty() && !waiting.equals("PodInitializing")) {
                status = "Init:" + waiting;
            }
        }
        for (JsonNode container : pod.at("status", "containerStatuses")) {
            JsonNode state = container.path("state");
            String reason = state.path("waiting").path("reason").asText();
            if (reason.isEmpty()) {
                reason = state.path("terminated").path("reason").asText();
            }
            status = reason.isEmpty() ? status : reason;
        }
        if (ObjectFields.isTerminating(pod)) {
            return "Terminating";
        }
        return status.isEmpty() ? "Unknown" : status;
    }

    static JsonNode restarts(Document pod, Instant now) {
        long restarts = 0;
        String lastFinishedAt = "";
        for (JsonNode container : pod.at("status", "containerStatuses")) {
            restarts += container.path("restartCount").asLong();
            String finishedAt =
                    container.path("lastState").path("terminated").path("finishedAt").asText();
            // RFC 3339 timestamps in UTC sort lexicographically.
            lastFinishedAt = finishedAt.compareTo(lastFinishedAt) > 0 ? finishedAt : lastFinishedAt;
        }
        return restarts == 0 || lastFinishedAt.isEmpty()
                ? TextNode.valueOf(Long.toString(restarts))
                : TextNode.valueOf(
                        restarts
                                + " ("
                                + TableCells.age(TextNode.valueOf(lastFinishedAt), now).asText()
                                + " ago)");
    }

    static String readinessGates(Document pod) {
        List<JsonNode> gates = pod.items("spec", "readinessGates");
        long passing =
                gates.stream()
                        .filter(gate ->
                                ObjectFields.conditionStatus(
                                                pod, gate.path("conditionType").asText())
                                        .equals("True"))
                        .count();
        return gates.isEmpty() ? TableCells.NONE : passing + "/" + gates.size();
    }

    static String nodeStatus(Document node) {
        String status =
                switch (ObjectFields.conditionStatus(node, "Ready")) {
                    case "True" -> "Ready";
                    case "" -> "Unknown";
                    default -> "NotReady";
                };
        return node.at("spec", "unschedulable").asBoolean()
                ? status + ",SchedulingDisabled"
                : status;
    }

    static String roles(Document node) {
        return orNone(
                String.join(
                        ",",
                        node.labels().keySet().stream()
                                .filter(label -> label.startsWith(ROLE_LABEL_PREFIX))
                                .map(label -> label.substring(ROLE_LABEL_PREFIX.length()))
                                .sorted()
                                .toList()));
    }
}
