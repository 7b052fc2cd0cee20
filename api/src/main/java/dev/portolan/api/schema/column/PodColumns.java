package dev.portolan.api.schema.column;

import static dev.portolan.api.schema.column.TableCells.AGE;
import static dev.portolan.api.schema.column.TableCells.NAME;
import static dev.portolan.api.schema.column.TableCells.orNone;
import static dev.portolan.api.schema.column.TableCells.text;
import static dev.portolan.api.schema.column.TableCells.wide;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;

import dev.portolan.model.resource.Document;

import java.time.Instant;
import java.util.List;

/** The printer columns of Pods and Nodes. */
public final class PodColumns {
    private static final String ROLE_LABEL_PREFIX = "node-role.kubernetes.io/";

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
                wide(
                        "Readiness Gates",
                        "Passing readiness gates out of the total.",
                        PodColumns::readinessGates));
    }

    public static List<PrinterColumn> nodes() {
        return List.of(
                NAME,
                text(
                        "Status",
                        "Whether the node is ready and schedulable.",
                        PodColumns::nodeStatus),
                text("Roles", "Roles of the node.", PodColumns::roles),
                AGE,
                text("Version", "The kubelet's version.", o -> nodeInfo(o, "kubeletVersion")),
                wide("Internal-IP", "Internal IP address.", o -> address(o, "InternalIP")),
                wide("External-IP", "External IP address.", o -> address(o, "ExternalIP")),
                wide("OS-Image", "Operating system image.", o -> nodeInfo(o, "osImage")),
                wide("Kernel-Version", "Kernel version.", o -> nodeInfo(o, "kernelVersion")),
                wide(
                        "Container-Runtime",
                        "Container runtime and version.",
                        o -> nodeInfo(o, "containerRuntimeVersion")));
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

    private static String readinessGates(Document pod) {
        List<JsonNode> gates = pod.items("spec", "readinessGates");
        long passing =
                gates.stream()
                        .filter(gate ->
                                TableCells.conditionStatus(pod, gate.path("conditionType").asText())
                                        .equals("True"))
                        .count();
        return gates.isEmpty() ? TableCells.NONE : passing + "/" + gates.size();
    }

    private static String nodeStatus(Document node) {
        String status =
                switch (TableCells.conditionStatus(node, "Ready")) {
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
                                .filter(label -> label.startsWith(ROLE_LABEL_PREFIX))
                                .map(label -> label.substring(ROLE_LABEL_PREFIX.length()))
                                .sorted()
                                .toList()));
    }

    private static String nodeInfo(Document node, String field) {
        String value = node.text("status", "nodeInfo", field);
        return value.isEmpty() ? TableCells.UNKNOWN : value;
    }

    private static String address(Document node, String type) {
        for (JsonNode address : node.at("status", "addresses")) {
            if (address.path("type").asText().equals(type)) {
                return address.path("address").asText();
            }
        }
        return TableCells.NONE;
    }
}
