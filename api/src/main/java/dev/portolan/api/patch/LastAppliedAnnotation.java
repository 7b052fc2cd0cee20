package dev.portolan.api.patch;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.schema.Schema;

import java.util.List;

/**
 * Support for migrating from client-side to server-side apply. Client-side apply records its
 * configuration in an annotation. The field manager {@code kubectl} may take over those fields
 * without conflicts, and its applies keep the annotation current.
 */
final class LastAppliedAnnotation {
    static final String ANNOTATION = "kubectl.kubernetes.io/last-applied-configuration";
    static final String KUBECTL_MANAGER = "kubectl";

    private LastAppliedAnnotation() {}

    /**
     * Returns the fields that still have the value recorded in the annotation, plus the annotation
     * itself. The set is empty without a valid annotation.
     */
    static FieldSet fields(Schema schema, JsonNode live) {
        JsonNode text = live.path("metadata").path("annotations").path(ANNOTATION);
        JsonNode config = EmbeddedJson.parse(text.asText());
        if (!text.isTextual() || !config.isObject()) {
            return FieldSet.EMPTY;
        }
        FieldSet annotation =
                FieldSet.of(
                        List.of(
                                List.of(
                                        PathElement.field("metadata"),
                                        PathElement.field("annotations"),
                                        PathElement.field(ANNOTATION))));
        FieldDiff drift = FieldDiffer.compare(schema, config, live);
        return FieldSetCollector.collect(schema, config)
                .difference(drift.modified())
                .difference(drift.removed())
                .union(annotation);
    }

    /** Writes {@code config} to the annotation if the object already has it. */
    static void updateIfPresent(ObjectNode object, JsonNode config) {
        if (object.path("metadata").path("annotations") instanceof ObjectNode annotations
                && annotations.has(ANNOTATION)) {
            annotations.put(ANNOTATION, config + "\n");
        }
    }
}
