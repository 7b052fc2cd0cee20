package dev.portolan.api.validation;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.base.Splitter;

import dev.portolan.interpreters.cel.CelException;
import dev.portolan.interpreters.cel.DeviceSelector;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The checks of DeviceClasses, ResourceClaims, their templates, and their use in pods. */
final class DeviceChecks {
    static final Map<String, Rule> BY_NAME =
            Map.of(
                    "deviceRequest",
                    DeviceChecks::request,
                    "deviceSelector",
                    DeviceChecks::selector,
                    "deviceClaim",
                    DeviceChecks::claim,
                    "claimSource",
                    DeviceChecks::claimSource,
                    "claimReferences",
                    DeviceChecks::claimReferences,
                    "claimStatus",
                    DeviceChecks::status,
                    "driverData",
                    DeviceChecks::driverData);

    private static final int MAX_DRIVER_DATA_BYTES = 10 * 1024;

    private DeviceChecks() {}

    private static void request(Field request) {
        String rule = "exactly one of `exactly` or `firstAvailable` is required";
        boolean isExact = request.get("exactly").isPresent();
        if (isExact != request.get("firstAvailable").isEmpty()) {
            if (isExact) {
                request.invalid(rule);
            } else {
                request.required(rule);
            }
        }
    }

    private static void claimSource(Field claim) {
        if (claim.has("resourceClaimName") == claim.has("resourceClaimTemplateName")) {
            claim.invalid(
                    "must specify exactly one of: `resourceClaimName`,"
                            + " `resourceClaimTemplateName`");
        }
    }

    private static void claimReferences(Field spec) {
        Set<String> declared =
                spec.get("resourceClaims").items().stream()
                        .map(claim -> claim.get("name").text())
                        .collect(Collectors.toSet());
        for (Field container : PodChecks.containers(spec)) {
            // An empty request stands for all of the claim's.
            Map<String, Set<String>> used = new HashMap<>();
            for (Field claim : container.get("resources.claims").items()) {
                String name = claim.get("name").text();
                String request = claim.get("request").text();
                Set<String> requests = used.computeIfAbsent(name, _ -> new HashSet<>());
                if (requests.contains("")
                        || (request.isEmpty() && !requests.isEmpty())
                        || !requests.add(request)) {
                    claim.withText(name).duplicate();
                }
                if (!name.isEmpty() && !declared.contains(name)) {
                    claim.withText(name).notFound();
                }
            }
        }
    }

    private static void selector(Field expression) {
        try {
            DeviceSelector.validate(expression.text());
        } catch (CelException e) {
            expression.invalid("compilation failed: " + e.getMessage());
        }
    }

    private static void claim(Field claim) {
        referToRequests(
                claim,
                Stream.concat(
                        requestsOf(claim.get("constraints")), requestsOf(claim.get("config"))));
    }

    private static void status(Field status) {
        Field allocation = status.get("allocation.devices");
        referToRequests(
                status.root().get("spec.devices"),
                Stream.concat(
                        allocation.get("results").items().stream()
                                .map(result -> result.get("request")),
                        requestsOf(allocation.get("config"))));
        Set<String> allocated = AllocatedDevices.of(status.value());
        Set<String> seen = new HashSet<>();
        for (Field device : status.get("devices").items()) {
            String id = AllocatedDevices.idOf(device.value());
            if (!allocated.contains(id)) {
                device.invalid("must be an allocated device in the claim");
            }
            if (!seen.add(id)) {
                device.at(device.get("deviceID")).duplicate();
            }
        }
        Field consumers = status.get("reservedFor");
        if (status.root().get("metadata").has("deletionTimestamp")
                && !consumersIn(consumers.old()).containsAll(consumersIn(consumers.value()))) {
            consumers.forbidden("new entries may not be added while the claim is being deleted");
        }
    }

    private static Set<String> consumersIn(JsonNode list) {
        return list.valueStream()
                .map(item -> AllocatedDevices.keyOf(item, "apiGroup", "resource", "name", "uid"))
                .collect(Collectors.toSet());
    }

    private static Stream<Field> requestsOf(Field list) {
        return list.items().stream().flatMap(item -> item.get("requests").items().stream());
    }

    private static void referToRequests(Field claim, Stream<Field> references) {
        Map<String, Set<String>> subrequests = new HashMap<>();
        for (Field request : claim.get("requests").items()) {
            subrequests.put(
                    request.get("name").text(),
                    request.get("firstAvailable").items().stream()
                            .map(option -> option.get("name").text())
                            .collect(Collectors.toSet()));
        }
        references.forEach(reference -> {
            List<String> parts = Splitter.on('/').limit(2).splitToList(reference.text());
            Set<String> options = subrequests.get(parts.getFirst());
            if (options == null || (parts.size() > 1 && !options.contains(parts.getLast()))) {
                reference.invalid("must name a request of the claim, or REQUEST/SUBREQUEST");
            }
        });
    }

    private static void driverData(Field data) {
        if (data.value().toString().getBytes(StandardCharsets.UTF_8).length
                > MAX_DRIVER_DATA_BYTES) {
            data.tooLong(MAX_DRIVER_DATA_BYTES);
        } else if (!data.value().isObject()) {
            data.invalid("must be a JSON object");
        }
    }
}
