package dev.portolan.api.schema;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.schema.Schema.ArraySchema;
import dev.portolan.api.schema.Schema.ObjectSchema;
import dev.portolan.api.schema.Schema.Scalar;

import java.util.function.Consumer;

/**
 * Writes schemas as OpenAPI v3 with Kubernetes' extensions: the reverse of {@link SchemaReader}.
 */
final class SchemaWriter {
    private static final String REF_PREFIX = "#/components/schemas/";
    private final Consumer<Schema.Ref> onReference;

    /**
     * @param onReference called for each reference that is written
     */
    SchemaWriter(Consumer<Schema.Ref> onReference) {
        this.onReference = onReference;
    }

    ObjectNode write(Schema schema) {
        ObjectNode node = JsonNodeFactory.instance.objectNode();
        switch (schema) {
            case Scalar scalar -> writeScalar(scalar, node);
            case ObjectSchema objectSchema -> writeObject(objectSchema, node);
            case ArraySchema arraySchema -> writeArray(arraySchema, node);
            case Schema.Any any -> writeAny(any, node);
            case Schema.Ref ref -> writeRef(ref, node);
        }
        return node;
    }

    private static void writeScalar(Scalar scalar, ObjectNode node) {
        switch (scalar.type()) {
            case STRING -> node.put("type", "string");
            case INTEGER -> node.put("type", "integer");
            case NUMBER -> node.put("type", "number");
            case BOOLEAN -> node.put("type", "boolean");
            case INT_OR_STRING -> node.put("type", "string").put("format", "int-or-string");
            case QUANTITY -> node.put("type", "string");
        }
        if (!scalar.format().isEmpty() && !scalar.format().equals("quantity")) {
            node.put("format", scalar.format());
        }
        if (!scalar.enumValues().isEmpty()) {
            scalar.enumValues().forEach(node.putArray("enum")::add);
        }
        scalar.pattern().ifPresent(pattern -> node.put("pattern", pattern.pattern()));
        scalar.minimum().ifPresent(minimum -> node.put("minimum", minimum));
        scalar.maximum().ifPresent(maximum -> node.put("maximum", maximum));
        writeSize(scalar.length(), "Length", node);
    }

    static void writeSize(Schema.Size size, String unit, ObjectNode node) {
        if (size.minimum() > 0) {
            node.put("min" + unit, size.minimum());
        }
        if (size.maximum() < Integer.MAX_VALUE) {
            node.put("max" + unit, size.maximum());
        }
    }

    private void writeObject(ObjectSchema objectSchema, ObjectNode node) {
        node.put("type", "object");
        if (!objectSchema.fields().isEmpty()) {
            ObjectNode properties = node.putObject("properties");
            objectSchema.fields().forEach((name, field) -> properties.set(name, writeField(field)));
        }
        if (!objectSchema.required().isEmpty()) {
            objectSchema.required().forEach(node.putArray("required")::add);
        }
        objectSchema
                .additionalProperties()
                .ifPresent(values -> writeAdditionalProperties(objectSchema, values, node));
        if (objectSchema.isAtomic()) {
            node.put("x-kubernetes-map-type", "atomic");
        }
    }

    private void writeAdditionalProperties(
            ObjectSchema objectSchema, Schema values, ObjectNode node) {
        if (!(values instanceof Schema.Any)) {
            node.set("additionalProperties", write(values));
        } else if (!objectSchema.isAtomic()) {
            node.put("x-kubernetes-preserve-unknown-fields", true);
        }
    }

    private ObjectNode writeField(SchemaField field) {
        ObjectNode node = write(field.schema());
        if (!field.description().isEmpty()) {
            node.put("description", field.description());
        }
        field.defaultValue().ifPresent(value -> node.set("default", value));
        writeMergeRule(field.mergeRule(), node);
        return node;
    }

    private static void writeMergeRule(SchemaField.MergeRule rule, ObjectNode node) {
        String strategy =
                switch (rule.strategy()) {
                    case DEFAULT -> "";
                    case MERGE -> "merge";
                    case REPLACE -> "replace";
                };
        if (rule.retainsKeys()) {
            strategy = strategy.isEmpty() ? "retainKeys" : strategy + ",retainKeys";
        }
        if (!strategy.isEmpty()) {
            node.put("x-kubernetes-patch-strategy", strategy);
        }
        if (!rule.mergeKey().isEmpty()) {
            node.put("x-kubernetes-patch-merge-key", rule.mergeKey());
        }
    }

    private void writeArray(ArraySchema arraySchema, ObjectNode node) {
        node.put("type", "array");
        node.set("items", write(arraySchema.items()));
        writeSize(arraySchema.size(), "Items", node);
        switch (arraySchema.listType()) {
            case ATOMIC -> node.put("x-kubernetes-list-type", "atomic");
            case SET -> node.put("x-kubernetes-list-type", "set");
            case MAP -> {
                node.put("x-kubernetes-list-type", "map");
                arraySchema.keys().forEach(node.putArray("x-kubernetes-list-map-keys")::add);
            }
        }
    }

    private static void writeAny(Schema.Any any, ObjectNode node) {
        if (!any.isAtomic()) {
            node.put("x-kubernetes-preserve-unknown-fields", true);
        }
    }

    private void writeRef(Schema.Ref ref, ObjectNode node) {
        onReference.accept(ref);
        // OpenAPI 3.0 ignores siblings of $ref, so wrap the reference in allOf.
        node.putArray("allOf").addObject().put("$ref", REF_PREFIX + ref.name());
        ref.atomicOverride()
                .ifPresent(atomic ->
                        node.put("x-kubernetes-map-type", atomic ? "atomic" : "granular"));
    }
}
