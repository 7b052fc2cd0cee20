package dev.portolan.api.schema.column;

import static dev.portolan.api.schema.column.TableCells.join;
import static dev.portolan.api.schema.column.TableCells.orNone;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.Document;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;

/**
 * The computed table cells of APIServices, events, quotas, role bindings, ControllerRevisions and
 * autoscalers.
 */
final class ClusterColumns {
    private ClusterColumns() {}

    static String backend(Document apiService) {
        JsonNode service = apiService.at("spec", "service");
        return service.isObject()
                ? service.path("namespace").asText() + "/" + service.path("name").asText()
                : "Local";
    }

    static String availability(Document apiService) {
        return ObjectFields.condition(apiService, "Available")
                .map(condition -> {
                    String status = condition.path("status").asText();
                    String reason = condition.path("reason").asText();
                    return status.equals("True") || reason.isEmpty()
                            ? status
                            : status + " (" + reason + ")";
                })
                .orElse("Unknown");
    }

    static JsonNode lastSeen(Document event) {
        JsonNode series = event.at("series", "lastObservedTime");
        if (series.isTextual()) {
            return series;
        }
        JsonNode last = event.at("lastTimestamp");
        return last.isTextual() ? last : firstSeen(event);
    }

    static JsonNode firstSeen(Document event) {
        JsonNode first = event.at("firstTimestamp");
        if (first.isTextual()) {
            return first;
        }
        JsonNode time = event.at("eventTime");
        return time.isTextual() ? time : event.at("metadata", "creationTimestamp");
    }

    static long count(Document event) {
        return event.at("series", "count").asLong(event.at("count").asLong(1));
    }

    static String source(Document event) {
        String component = event.text("source", "component");
        String host = event.text("source", "host");
        if (component.isEmpty()) {
            return event.text("reportingComponent");
        }
        return host.isEmpty() ? component : component + ", " + host;
    }

    /**
     * Formats {@code resource: used/hard} for the quota's {@code limits.*} entries if {@code
     * limits} is true, or else for all other entries.
     */
    static String quotaUsage(Document quota, boolean limits) {
        List<String> parts = new ArrayList<>();
        TreeMap<String, String> hard = new TreeMap<>(quota.textMap("status", "hard"));
        if (hard.isEmpty()) {
            hard.putAll(quota.textMap("spec", "hard"));
        }
        hard.forEach((name, amount) -> {
            if (name.startsWith("limits.") == limits) {
                String used = quota.at("status", "used", name).asText("0");
                parts.add(name + ": " + used + "/" + amount);
            }
        });
        return String.join(", ", parts);
    }

    static String subjects(Document binding, String kind) {
        List<String> names = new ArrayList<>();
        for (JsonNode subject : binding.at("subjects")) {
            if (subject.path("kind").asText().equals(kind)) {
                String name = subject.path("name").asText();
                names.add(
                        kind.equals("ServiceAccount")
                                ? subject.path("namespace").asText() + "/" + name
                                : name);
            }
        }
        return String.join(", ", names);
    }

    static String owners(Document object) {
        return orNone(
                join(object.at("metadata", "ownerReferences"), ClusterColumns::objectReference));
    }

    /** Formats a reference as kubectl accepts it, such as {@code deployment/web}. */
    static String objectReference(JsonNode reference) {
        return reference.path("kind").asText("").toLowerCase(Locale.ROOT)
                + "/"
                + reference.path("name").asText("");
    }
}
