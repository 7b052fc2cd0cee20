package dev.portolan.api.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.schema.Schema.ArraySchema;
import dev.portolan.api.schema.Schema.ObjectSchema;
import dev.portolan.model.resource.Document;

import java.util.Map;

/** Schema-driven defaulting and pruning, applied to an object before it is stored. */
public final class SchemaDefaults {
    private SchemaDefaults() {}

    /**
     * Returns the object with defaults for absent fields whose parent exists. Built-in Kubernetes
     * kinds are returned unchanged, because they are propagated to member clusters as authored.
     */
    public static Document apply(ServedKind kind, Document object) {
        return kind.origin() == ServedKind.Origin.CUSTOM && kind.applied().isEmpty()
                ? object.edit(root -> applyDefaults(kind.schema(), root))
                : object;
    }

    /** Returns the object without the fields that its schema does not define. */
    public static Document prune(ServedKind kind, Document object) {
        return object.edit(root -> prune(kind.schema(), root));
    }

    private static void applyDefaults(Schema schema, JsonNode value) {
        switch (schema.resolved()) {
            case ObjectSchema objectSchema when value instanceof ObjectNode object ->
                    applyFieldDefaults(objectSchema, object);
            case ArraySchema arraySchema when value.isArray() ->
                    value.forEach(item -> applyDefaults(arraySchema.items(), item));
            default -> {}
        }
    }

    private static void applyFieldDefaults(ObjectSchema objectSchema, ObjectNode object) {
        objectSchema
                .fields()
                .forEach((name, field) -> {
                    JsonNode value = object.path(name);
                    if (value.isMissingNode() || value.isNull()) {
                        field.defaultValue()
                                .ifPresent(
                                        defaultValue -> object.set(name, defaultValue.deepCopy()));
                    }
                });
        for (Map.Entry<String, JsonNode> entry : object.properties()) {
            objectSchema
                    .field(entry.getKey())
                    .ifPresent(field -> applyDefaults(field, entry.getValue()));
        }
    }

    private static void prune(Schema schema, JsonNode value) {
        switch (schema.resolved()) {
            case ObjectSchema objectSchema when value instanceof ObjectNode object -> {
                object.properties().removeIf(entry -> objectSchema.field(entry.getKey()).isEmpty());
                object.forEachEntry(
                        (name, child) -> prune(objectSchema.field(name).orElseThrow(), child));
            }
            case ArraySchema arraySchema when value.isArray() ->
                    value.forEach(item -> prune(arraySchema.items(), item));
            default -> {}
        }
    }
}
