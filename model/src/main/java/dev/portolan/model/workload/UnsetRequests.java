package dev.portolan.model.workload;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;

import dev.portolan.model.quantity.Bytes;
import dev.portolan.model.quantity.Millicores;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.ImmutableCopy;
import dev.portolan.model.resource.Json;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;

/**
 * The requests that a pod leaves to a LimitRange.
 *
 * @param containers for each resource that some container does not name, the number of those that
 *     run at once; 0 if they are all init containers
 * @param slack the amount by which the pod's request exceeds that of its running containers
 */
public record UnsetRequests(Map<String, Integer> containers, ResourceVector slack) {
    static final UnsetRequests NONE = new UnsetRequests(Map.of(), ResourceVector.ZERO);

    private static final List<String> RESOURCES = List.of("cpu", "memory", "ephemeral-storage");

    public UnsetRequests {
        containers = ImmutableCopy.of(containers);
    }

    static UnsetRequests of(JsonNode spec) {
        Map<String, Integer> unset = new HashMap<>();
        ArrayNode running = Json.mapper().createArrayNode();
        for (String list : List.of("initContainers", "containers")) {
            for (JsonNode container : spec.path(list)) {
                boolean runs =
                        list.equals("containers")
                                || container.path("restartPolicy").asText().equals("Always");
                if (runs) {
                    running.add(container);
                }
                JsonNode named = container.path("resources");
                for (String resource : RESOURCES) {
                    if (!named.path("requests").has(resource)
                            && !named.path("limits").has(resource)) {
                        unset.merge(resource, runs ? 1 : 0, Integer::sum);
                    }
                }
            }
        }
        boolean hasSlack = spec.has("initContainers") || spec.has("resources");
        return new UnsetRequests(
                unset,
                hasSlack
                        ? PodRequest.of(spec)
                                .minus(
                                        PodRequest.of(
                                                Json.mapper()
                                                        .createObjectNode()
                                                        .set("containers", running)))
                        : ResourceVector.ZERO);
    }

    /** Returns a pod's request once its containers have the defaults. */
    public ResourceVector fill(ResourceVector request, ResourceVector defaults) {
        ToLongFunction<String> filled =
                resource -> {
                    Integer count = containers.get(resource);
                    long each = defaults.amount(resource);
                    return count == null
                            ? 0
                            : Math.max(
                                    each,
                                    request.amount(resource)
                                            - slack.amount(resource)
                                            + count * each);
                };
        return request.max(
                new ResourceVector(
                        new Millicores(filled.applyAsLong("cpu")),
                        new Bytes(filled.applyAsLong("memory")),
                        new Bytes(filled.applyAsLong("ephemeral-storage")),
                        0,
                        Map.of()));
    }
}
