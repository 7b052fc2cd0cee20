package dev.portolan.api.validation;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Sets;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The devices that the status of a ResourceClaim allocates. */
public final class AllocatedDevices {
    private AllocatedDevices() {}

    /**
     * Removes from {@code status} the reports about the devices that only {@code old} allocates, so
     * that a scheduler can release a claim without its drivers.
     */
    public static void dropReleased(JsonNode old, JsonNode status) {
        if (status.get("devices") instanceof ArrayNode reports) {
            Set<String> released = Sets.difference(of(old), of(status));
            List<JsonNode> kept =
                    reports.valueStream()
                            .filter(report -> !released.contains(idOf(report)))
                            .toList();
            reports.removeAll().addAll(kept);
            if (kept.isEmpty()) {
                ((ObjectNode) status).remove("devices");
            }
        }
    }

    static Set<String> of(JsonNode status) {
        return status.at("/allocation/devices/results")
                .valueStream()
                .map(AllocatedDevices::idOf)
                .collect(Collectors.toSet());
    }

    static String idOf(JsonNode device) {
        return keyOf(device, "driver", "pool", "device", "shareID");
    }

    /** Joins fields into a string, because a hash set stays fast even if strings collide. */
    static String keyOf(JsonNode object, String... fields) {
        return Stream.of(fields)
                .map(field -> object.path(field).asText(""))
                .collect(Collectors.joining("\n"));
    }
}
