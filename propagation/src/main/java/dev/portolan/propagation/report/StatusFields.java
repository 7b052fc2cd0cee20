package dev.portolan.propagation.report;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.resource.Condition;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;

import java.util.Collection;
import java.util.stream.Stream;

/** Writes status fields in the form that Kubernetes' controllers use. */
final class StatusFields {
    private StatusFields() {}

    /** Sets a count, or removes it if it is zero. */
    static void putCount(ObjectNode status, String field, int count) {
        if (count == 0) {
            status.remove(field);
        } else {
            status.put(field, count);
        }
    }

    /** Sets a condition in place, and keeps its transition time if its status is unchanged. */
    static void putCondition(ObjectNode status, Condition condition) {
        ArrayNode conditions = status.withArrayProperty("conditions");
        ObjectNode next = Json.tree(condition);
        for (int i = 0; i < conditions.size(); i++) {
            JsonNode old = conditions.get(i);
            if (old.path("type").asText().equals(condition.type())) {
                if (old.path("status").asText().equals(condition.status())
                        && old.has("lastTransitionTime")) {
                    next.set("lastTransitionTime", old.get("lastTransitionTime"));
                }
                conditions.set(i, next);
                return;
            }
        }
        conditions.add(next);
    }

    /**
     * Returns a timestamp of the template and of each copy. Kubernetes' timestamps sort as text.
     */
    static Stream<String> timestamps(ObjectNode status, Collection<Document> copies, String field) {
        return Stream.concat(
                        Stream.of(status.path(field).asText()),
                        copies.stream().map(copy -> copy.text("status", field)))
                .filter(time -> !time.isEmpty());
    }
}
