package dev.portolan.api.schema.column;

import static dev.portolan.api.schema.column.Cells.AGE;
import static dev.portolan.api.schema.column.Cells.NAME;
import static dev.portolan.api.schema.column.Cells.orNone;
import static dev.portolan.api.schema.column.Cells.text;
import static dev.portolan.api.schema.column.Cells.wide;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;

import dev.portolan.api.schema.PrinterColumn;
import dev.portolan.model.resource.Document;

import java.time.Instant;
import java.util.List;

/**
 * The printer columns of Pods and Nodes.
 */
public final class PodColumns {
    private static final String ROLE = "node-role.kubernetes.io/";

    private PodColumns() {}

    public static List<PrinterColumn> pods() {
        return List.of(
                NAME,
                text("Ready", "Ready containers out of the total.", PodColumns::ready),
                text("Status", "Aggregate status of the pod.", PodColumns::status),
                new PrinterColumn(
                        "Restarts",
                        "string",
                        "",
                        0,
                        "Number of container restarts.",
                        PodColumns::restarts),
                AGE,
                wide("IP", "The pod's address.", o -> orNone(o.text("status", "podIP"))),
                wide("Node", "Node that runs the pod.", o -> orNone(o.text("spec", "nodeName"))),
                wide(
                        "Nominated Node",
                        "Node nominated by preemption.",
                        o -> orNone(o.text("status", "nominatedNodeName"))),
                wide("Readiness Gates", "Passing readiness gates out of the total.", PodColumns::gates));
    }

    public static List<PrinterColumn> nodes() {
        return List.of(
                NAME,
                text("Status", "Whether the node is ready and schedulable.", PodColumns::nodeStatus),
                text("Roles", "Roles of the node.", PodColumns::roles),
                AGE,
                text("Version", "The kubelet's version.", o -> info(o, "kubeletVersion")),
                wide(
                        "Internal-IP",
                        "Internal IP address.",
                        o -> address(o, "InternalIP")),
                wide("External-IP", "External IP address.", o -> address(o, "ExternalIP")),
                wide("OS-Image", "Operating system image.", o -> info(o, "osImage")),
                wide("Kernel-Version", "Kernel version.", o -> info(o, "kernelVersion")),
                wide(
                        "Container-Runtime",
                        "Container runtime and version.",
                        o -> info(o, "containerRuntimeVersion")));
    }

    private static String ready(Document pod) {
        int ready = 0;
        for (JsonNode container : pod.at("status", "containerStatuses")) {
            ready += container.path("ready").asBoolean() ? 1 : 0;
        }
        return ready + "/" + pod.items("spec", "containers").size();
    }

    private static String status(Document pod) {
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
        if (pod.has("metadata", "deletionTimestamp")) {
            return "Terminating";
        }
        return status.isEmpty() ? "Unknown" : status;
    }

    private static JsonNode restarts(Document pod, Instant now) {
        long restarts = 0;
        String last = "";
        for (JsonNode container : pod.at("status", "containerStatuses")) {
            restarts += container.path("restartCount").asLong();
            String end = container.path("lastState").path("terminated").path("finishedAt").asText();
            // RFC 3339 timestamps in UTC sort lexicographically.
            last = end.compareTo(last) > 0 ? end : last;
        }
        return restarts == 0 || last.isEmpty()
                ? TextNode.valueOf(Long.toString(restarts))
                : TextNode.valueOf(
                        restarts
                                + " ("
                                + Cells.age(TextNode.valueOf(last), now).asText()
                                + " ago)");
    }

    private static String gates(Document pod) {
        List<JsonNode> gates = pod.items("spec", "readinessGates");
        long holding =
                gates.stream()
                        .filter(gate ->
                                Cells.condition(pod, gate.path("conditionType").asText())
                                        .equals("True"))
                        .count();
        return gates.isEmpty() ? Cells.NONE : holding + "/" + gates.size();
    }

    private static String nodeStatus(Document node) {
        String status =
                switch (Cells.condition(node, "Ready")) {
                    case "True" -> "Ready";
                    case "" -> "Unknown";
                    default -> "NotReady";
                };
        return node.at("spec", "unschedulable").asBoolean()
                ? status + ",SchedulingDisabled"
                : status;
    }

    private static String roles(Document node) {
        return orNone(
                String.join(
                        ",",
                        node.labels().keySet().stream()
                                .filter(label -> label.startsWith(ROLE))
                                .map(label -> label.substring(ROLE.length()))
                                .sorted()
                                .toList()));
    }

    private static String info(Document node, String field) {
        String value = node.text("status", "nodeInfo", field);
        return value.isEmpty() ? Cells.UNKNOWN : value;
    }

    private static String address(Document node, String type) {
        for (JsonNode address : node.at("status", "addresses")) {
            if (address.path("type").asText().equals(type)) {
                return address.path("address").asText();
            }
        }
        return Cells.NONE;
    }
}
