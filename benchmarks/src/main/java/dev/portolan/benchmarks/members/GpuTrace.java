package dev.portolan.benchmarks.members;

import com.google.common.base.Splitter;

import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.workload.PodRequest;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/**
 * Alibaba's GPU trace of 2023, as Nodes and bare Pods that never end. A share of a GPU counts as a
 * whole one.
 */
record GpuTrace(List<Document> nodes, List<Document> pods) {
    static final String GPU = "example.com/gpu";

    /** Reads every n-th node and pod. */
    static GpuTrace read(Path directory, int step) throws IOException {
        return new GpuTrace(
                rows(directory.resolve("openb_node_list_all_node.csv"), step)
                        .map(GpuTrace::node)
                        .toList(),
                rows(directory.resolve("openb_pod_list_gpuspec33.csv"), step)
                        .map(GpuTrace::pod)
                        .toList());
    }

    private static Stream<List<String>> rows(Path file, int step) throws IOException {
        return Files.readAllLines(file).stream()
                .skip(1)
                .gather(Gatherers.windowFixed(step))
                .map(lines -> Splitter.on(',').splitToList(lines.getFirst()));
    }

    private static Document node(List<String> row) {
        return Document.parse(
                """
                {"apiVersion": "v1", "kind": "Node", "metadata": {"name": "%s", "labels": {"model": "%s"}},
                 "status": {"allocatable": {%s, "pods": "110"}, "conditions": [{"type": "Ready", "status": "True"}]}}
                """
                        .formatted(row.get(0), row.get(4), amounts(row)));
    }

    private static Document pod(List<String> row) {
        String affinity =
                row.get(5).isEmpty()
                        ? ""
                        : """
                        "affinity": {"nodeAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": {"nodeSelectorTerms": [
                          {"matchExpressions": [{"key": "model", "operator": "In", "values": %s}]}]}}},
                        """
                                .formatted(Json.array(Splitter.on('|').splitToList(row.get(5))));
        return Document.parse(
                """
                {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "%s"},
                 "spec": {%s "containers": [{"name": "main", "image": "task", "resources": {"limits": {%s}}}]}}
                """
                        .formatted(row.get(0), affinity, amounts(row)));
    }

    private static String amounts(List<String> row) {
        return "\"cpu\": \"%sm\", \"memory\": \"%sMi\", \"%s\": \"%s\""
                .formatted(row.get(1), row.get(2), GPU, row.get(3));
    }

    /**
     * @param bindings the node of each pod that has one
     */
    long allocatedGpus(Map<String, String> bindings) {
        return pods.stream()
                .filter(pod -> bindings.containsKey(pod.name()))
                .mapToLong(pod -> PodRequest.of(pod.at("spec")).amount(GPU))
                .sum();
    }

    /** Counts the pods without a node for which some node has room. */
    long needlesslyWaiting(Map<String, String> bindings) {
        Map<String, ResourceVector> free = new HashMap<>();
        nodes.forEach(node ->
                free.put(
                        node.name(),
                        ResourceVector.parse(
                                ObjectFields.stringMap(node.at("status", "allocatable")))));
        pods.forEach(pod ->
                free.computeIfPresent(
                        bindings.getOrDefault(pod.name(), ""),
                        (_, room) -> room.minus(PodRequest.of(pod.at("spec")))));
        return pods.stream()
                .filter(pod -> !bindings.containsKey(pod.name()))
                .filter(pod -> hasRoom(pod, free))
                .count();
    }

    private boolean hasRoom(Document pod, Map<String, ResourceVector> free) {
        ResourceVector request = PodRequest.of(pod.at("spec"));
        List<String> models = ObjectFields.strings(pod.at("spec").findPath("values"));
        return nodes.stream()
                .filter(node ->
                        models.isEmpty()
                                || models.contains(node.text("metadata", "labels", "model")))
                .anyMatch(node ->
                        free.getOrDefault(node.name(), ResourceVector.ZERO).covers(request));
    }
}
