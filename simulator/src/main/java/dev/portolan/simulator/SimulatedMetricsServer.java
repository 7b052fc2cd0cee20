package dev.portolan.simulator;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.protocol.ApiResponse;
import dev.portolan.api.protocol.NonResourceRoute;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.view.ResourceMetricsSource.Usage;

import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Serves the lists of all pods and all nodes of {@code metrics.k8s.io}, from a {@link PodLoad}. A
 * node uses the sum of its pods. Thread-safe.
 */
public final class SimulatedMetricsServer {
    private static final String API_VERSION = "metrics.k8s.io/v1beta1";

    private final ResourceStore store;
    private final InstantSource clock;
    private volatile PodLoad load = PodLoad.DEFAULT;

    public SimulatedMetricsServer(ResourceStore store, InstantSource clock) {
        this.store = store;
        this.clock = clock;
    }

    void setLoad(PodLoad newLoad) {
        load = newLoad;
    }

    public List<NonResourceRoute> routes() {
        return List.of(
                new NonResourceRoute("/apis/" + API_VERSION + "/pods", false, _ -> pods()),
                new NonResourceRoute("/apis/" + API_VERSION + "/nodes", false, _ -> nodes()));
    }

    private ApiResponse pods() {
        ObjectNode list = newList("PodMetricsList");
        String now = now();
        for (StoredObject pod : all(ResourceType.PODS)) {
            Map<String, Usage> samples = samples(pod.content());
            if (!samples.isEmpty()) {
                ObjectNode item = addItem(list, pod, now);
                item.withObjectProperty("metadata").put("namespace", pod.key().namespace().name());
                ArrayNode containers = item.putArray("containers");
                samples.forEach(
                        (name, usage) -> putUsage(containers.addObject().put("name", name), usage));
            }
        }
        return ApiResponse.json(200, list);
    }

    private ApiResponse nodes() {
        Map<String, Usage> byNode = new HashMap<>();
        for (StoredObject pod : all(ResourceType.PODS)) {
            for (Usage usage : samples(pod.content()).values()) {
                byNode.merge(
                        pod.content().text("spec", "nodeName"), usage, SimulatedMetricsServer::sum);
            }
        }
        ObjectNode list = newList("NodeMetricsList");
        for (StoredObject node : all(ResourceType.NODES)) {
            putUsage(
                    addItem(list, node, now()),
                    byNode.getOrDefault(node.key().name(), new Usage(0, 0)));
        }
        return ApiResponse.json(200, list);
    }

    private Map<String, Usage> samples(Document pod) {
        Map<String, Usage> samples = new LinkedHashMap<>();
        if (pod.text("status", "phase").equals("Running")) {
            List<JsonNode> containers = new ArrayList<>(pod.items("spec", "containers"));
            pod.items("spec", "initContainers").stream()
                    .filter(init -> init.path("restartPolicy").asText().equals("Always"))
                    .forEach(containers::add);
            for (JsonNode container : containers) {
                load.usage(pod, container)
                        .ifPresent(usage -> samples.put(container.path("name").asText(), usage));
            }
        }
        return samples;
    }

    private List<StoredObject> all(ResourceType type) {
        return store.listLocal(type, Namespace.NONE);
    }

    private String now() {
        return clock.instant().truncatedTo(ChronoUnit.SECONDS).toString();
    }

    private static Usage sum(Usage left, Usage right) {
        return new Usage(
                left.cpuNanocores() + right.cpuNanocores(),
                left.memoryBytes() + right.memoryBytes());
    }

    private static ObjectNode newList(String kind) {
        ObjectNode list = Json.object(API_VERSION, kind);
        list.putArray("items");
        return list;
    }

    private static ObjectNode addItem(ObjectNode list, StoredObject subject, String time) {
        ObjectNode item = list.withArrayProperty("items").addObject();
        item.putObject("metadata").put("name", subject.key().name());
        return item.put("timestamp", time).put("window", "1s");
    }

    private static void putUsage(ObjectNode parent, Usage usage) {
        parent.putObject("usage")
                .put("cpu", usage.cpuNanocores() + "n")
                .put("memory", Long.toString(usage.memoryBytes()));
    }
}
