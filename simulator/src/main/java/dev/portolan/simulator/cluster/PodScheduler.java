package dev.portolan.simulator.cluster;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.LabelSelector;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The simulated kube-scheduler. Filters nodes by schedulability, node selector, required node
 * affinity and free capacity, then binds the pod to the node with the largest fraction of free CPU.
 */
final class PodScheduler implements SimulatedController {
    @Override
    public void reconcileAll(ControllerPass pass) {
        List<StoredObject> pods = pass.snapshot().list(ResourceType.PODS);
        List<StoredObject> pending =
                pods.stream()
                        .filter(pod -> PodFields.nodeName(pod).isEmpty() && PodFields.isActive(pod))
                        .toList();
        if (pending.isEmpty()) {
            return;
        }
        Map<String, NodeInfo> nodeInfos = nodeInfos(pass.snapshot().list(ResourceType.NODES), pods);
        for (StoredObject pod : pending) {
            ResourceVector request = PodFields.requests(pod.content());
            Optional<NodeInfo> best =
                    nodeInfos.values().stream()
                            .filter(nodeInfo -> nodeInfo.filterReason(pod, request).isEmpty())
                            .max(
                                    Comparator.comparingDouble(
                                            nodeInfo -> nodeInfo.freeCpuFraction(request)));
            if (best.isPresent()) {
                bind(pod, best.get().name(), pass);
                nodeInfos.computeIfPresent(
                        best.get().name(), (name, nodeInfo) -> nodeInfo.minus(request));
            } else {
                markUnschedulable(pod, nodeInfos, request, pass);
            }
        }
    }

    private static void bind(StoredObject pod, String node, ControllerPass pass) {
        pass.update(
                pod,
                root -> {
                    root.withObject("/spec").put("nodeName", node);
                    PodFields.setCondition(
                            root.withObject("/status"), "PodScheduled", true, "", "", pass.now());
                });
    }

    private static void markUnschedulable(
            StoredObject pod,
            Map<String, NodeInfo> nodeInfos,
            ResourceVector request,
            ControllerPass pass) {
        Map<String, Integer> reasonCounts = new TreeMap<>();
        nodeInfos
                .values()
                .forEach(nodeInfo ->
                        reasonCounts.merge(nodeInfo.filterReason(pod, request), 1, Integer::sum));
        var message = new StringBuilder("0/" + nodeInfos.size() + " nodes are available");
        reasonCounts.forEach(
                (reason, count) -> message.append(", ").append(count).append(' ').append(reason));
        pass.updateStatus(
                pod,
                status ->
                        PodFields.setCondition(
                                status.put("phase", "Pending"),
                                "PodScheduled",
                                false,
                                "Unschedulable",
                                message.toString().replaceFirst(", ", ": ") + ".",
                                pass.now()));
    }

    private static Map<String, NodeInfo> nodeInfos(
            List<StoredObject> nodes, List<StoredObject> pods) {
        Map<String, NodeInfo> nodeInfos = new LinkedHashMap<>();
        for (StoredObject node : nodes) {
            ResourceVector allocatable =
                    node.content().read(ResourceVector.class, "status", "allocatable");
            nodeInfos.put(node.key().name(), new NodeInfo(node, allocatable, allocatable));
        }
        for (StoredObject pod : pods) {
            if (!PodFields.isTerminal(pod)) {
                nodeInfos.computeIfPresent(
                        PodFields.nodeName(pod),
                        (name, nodeInfo) -> nodeInfo.minus(PodFields.requests(pod.content())));
            }
        }
        return nodeInfos;
    }

    /**
     * Returns true if a node's labels satisfy the pod's node selector and required node affinity.
     */
    static boolean matchesNode(JsonNode podSpec, Map<String, String> nodeLabels) {
        boolean selected =
                podSpec.path("nodeSelector").properties().stream()
                        .allMatch(label ->
                                label.getValue().asText().equals(nodeLabels.get(label.getKey())));
        JsonNode terms =
                podSpec.path("affinity")
                        .path("nodeAffinity")
                        .path("requiredDuringSchedulingIgnoredDuringExecution")
                        .path("nodeSelectorTerms");
        if (!selected || terms.isEmpty()) {
            return selected;
        }
        for (JsonNode term : terms) {
            if (Json.read(term, LabelSelector.class).matches(nodeLabels)) {
                return true;
            }
        }
        return false;
    }

    /** A node and its free capacity. */
    private record NodeInfo(StoredObject node, ResourceVector allocatable, ResourceVector free) {
        String name() {
            return node.key().name();
        }

        NodeInfo minus(ResourceVector request) {
            return new NodeInfo(node, allocatable, free.minus(request));
        }

        /** Returns the fraction of allocatable CPU that would remain after the request. */
        double freeCpuFraction(ResourceVector request) {
            return (double) (free.cpu().value() - request.cpu().value())
                    / Math.max(1, allocatable.cpu().value());
        }

        /**
         * Returns kube-scheduler's message for why the pod does not fit, or an empty string if it
         * fits.
         */
        String filterReason(StoredObject pod, ResourceVector request) {
            if (node.content().at("spec", "unschedulable").asBoolean()) {
                return "node(s) were unschedulable";
            }
            if (!matchesNode(pod.content().at("spec"), node.content().labels())) {
                return "node(s) didn't match Pod's node affinity/selector";
            }
            String insufficient = request.firstInsufficientResource(free);
            return insufficient.isEmpty()
                    ? ""
                    : insufficient.equals("pods")
                            ? "Too many pods"
                            : "Insufficient " + insufficient;
        }
    }
}
