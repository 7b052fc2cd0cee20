package dev.portolan.propagation.observe;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.autoscale.MemberWorkloads;
import dev.portolan.model.autoscale.ObservedPod;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.quantity.Quantity;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.ResourceKey;

import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The workloads of a Ready member, from informer caches that are in sync.
 *
 * @param cachedPods the pods that have not terminated, by their top-level owner
 */
record CachedWorkloads(MemberView view, Map<ResourceKey, List<Document>> cachedPods)
        implements MemberWorkloads {
    private static final List<String> MEASURED_RESOURCES = List.of("cpu", "memory");

    @Override
    public boolean hasCopy(ResourceKey template) {
        return view.managedObjects().containsKey(template);
    }

    @Override
    public Copy copyOf(ResourceKey template) {
        if (!hasCopy(template)) {
            return Copy.NONE;
        }
        return new Copy(
                cachedPods.getOrDefault(template, List.of()).stream()
                        .map(CachedWorkloads::read)
                        .toList(),
                Optional.ofNullable(view.workloads().get(template))
                        .map(WorkloadReport::ready)
                        .orElse(0),
                Optional.ofNullable(view.facts().autoscalers().get(template)),
                view.autoscaledReplicas(template));
    }

    /**
     * Adds the requests for {@link #read} to the cached form of a pod spec. The caller has checked
     * their number and size.
     */
    static void cacheRequests(JsonNode spec, ObjectNode cachedSpec) {
        ObjectNode containers = cachedSpec.putObject("containerRequests");
        Stream.concat(
                        spec.path("containers").valueStream(),
                        spec.path("initContainers")
                                .valueStream()
                                .filter(init ->
                                        init.path("restartPolicy").asText().equals("Always")))
                .forEach(container ->
                        containers.set(
                                container.path("name").asText(),
                                requests(container.path("resources"))));
        if (spec.path("resources").has("requests")) {
            cachedSpec.set("podRequests", requests(spec.path("resources")));
        }
    }

    private static ObjectNode requests(JsonNode resources) {
        ObjectNode amounts = Json.mapper().createObjectNode();
        for (String resource : MEASURED_RESOURCES) {
            String quantity =
                    resources
                            .path("requests")
                            .path(resource)
                            .asText(resources.path("limits").path(resource).asText());
            if (!quantity.isEmpty()) {
                amounts.put(resource, Quantity.parseMilli(quantity));
            }
        }
        return amounts;
    }

    /** Reads a pod in the form of {@link CachedFields}. */
    private static ObservedPod read(Document pod) {
        Optional<JsonNode> ready = ObjectFields.condition(pod, "Ready");
        Map<String, Map<String, Long>> containers = new LinkedHashMap<>();
        pod.at("spec", "containerRequests")
                .forEachEntry((name, requests) -> containers.put(name, amounts(requests)));
        return new ObservedPod(
                pod.name(),
                ObjectFields.isTerminating(pod),
                pod.optionalText("status", "phase").orElse("Pending").equals("Pending"),
                pod.optionalText("status", "startTime").map(Instant::parse),
                ready.filter(condition -> condition.path("status").asText().equals("False"))
                        .isPresent(),
                ready.map(condition -> condition.path("lastTransitionTime").textValue())
                        .map(Instant::parse),
                Collections.unmodifiableMap(containers),
                amounts(pod.at("spec", "podRequests")));
    }

    private static Map<String, Long> amounts(JsonNode requests) {
        return requests.propertyStream()
                .collect(
                        Collectors.toUnmodifiableMap(
                                Map.Entry::getKey, entry -> entry.getValue().asLong()));
    }
}
