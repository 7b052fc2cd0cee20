package dev.portolan.propagation.report;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.resource.Document;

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
