package dev.portolan.model.workload;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Iterables;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * One request of a pod's ResourceClaim or ResourceClaimTemplate (KEP-4381).
 *
 * @param options at least one; any will do
 */
public record DeviceRequest(List<Option> options) {
    /** Bounds the work of a decision. Further requests are left to the member's scheduler. */
    private static final int MAX_REQUESTS = 32;

    /**
     * @param count the devices that each pod takes for itself; 0 if they are shared
     */
    public record Option(String deviceClass, List<String> selectors, int count) {}

    public DeviceRequest {
        options = List.copyOf(options);
    }

    /** Returns the requests of those claims of a pod that exist. */
    public static List<DeviceRequest> of(
            JsonNode podSpec,
            Namespace namespace,
            Function<ResourceKey, Optional<Document>> objects) {
        List<DeviceRequest> requests = new ArrayList<>();
        for (JsonNode claim : Iterables.limit(podSpec.path("resourceClaims"), MAX_REQUESTS)) {
            boolean isShared = claim.hasNonNull("resourceClaimName");
            var key =
                    isShared
                            ? new ResourceKey(
                                    ResourceType.RESOURCE_CLAIMS,
                                    namespace,
                                    claim.path("resourceClaimName").asText())
                            : new ResourceKey(
                                    ResourceType.RESOURCE_CLAIM_TEMPLATES,
                                    namespace,
                                    claim.path("resourceClaimTemplateName").asText());
            objects
                    .apply(key)
                    .map(object -> isShared ? object.at("spec") : object.at("spec", "spec"))
                    .stream()
                    .flatMap(spec -> spec.at("/devices/requests").valueStream())
                    .limit((long) MAX_REQUESTS - requests.size())
                    .forEach(request -> requests.add(read(request, isShared)));
        }
        return requests;
    }

    private static DeviceRequest read(JsonNode request, boolean isShared) {
        JsonNode listed = request.path("firstAvailable");
        return new DeviceRequest(
                (listed.isEmpty() ? Stream.of(request.path("exactly")) : listed.valueStream())
                        .map(option ->
                                new Option(
                                        option.path("deviceClassName").asText(),
                                        selectorsOf(option),
                                        isShared || option.path("adminAccess").asBoolean()
                                                ? 0
                                                : Math.clamp(
                                                        option.path("count").asLong(1),
                                                        1,
                                                        Integer.MAX_VALUE)))
                        .toList());
    }

    /** Returns the expressions of a request, or of the spec of a DeviceClass. */
    public static List<String> selectorsOf(JsonNode parent) {
        return parent.path("selectors")
                .valueStream()
                .map(selector -> selector.at("/cel/expression").asText())
                .toList();
    }
}
