package dev.portolan.api.patch;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.BigIntegerNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.schema.ListItemKeys;
import dev.portolan.api.schema.Schema.ArraySchema;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * One element of a field path in FieldsV1 encoding: {@code f:name} for a field, {@code k:{...}} for
 * a list item by its keys, {@code v:...} for a set value, or {@code i:n} for an index.
 */
record PathElement(String encoded) implements Comparable<PathElement> {
    private static final String FIELD_PREFIX = "f:";

    static PathElement field(String name) {
        return new PathElement(FIELD_PREFIX + name);
    }

    /** Returns the element that identifies a list item, or empty if the item has no identity. */
    static Optional<PathElement> item(ArraySchema list, JsonNode item) {
        JsonNode identity = ListItemKeys.keyOf(list, item);
        if (identity.isMissingNode() || identity.isNull()) {
            return Optional.empty();
        }
        String prefix = list.listType() == ArraySchema.ListType.MAP ? "k:" : "v:";
        return Optional.of(new PathElement(prefix + canonical(identity)));
    }

    boolean isField() {
        return encoded.startsWith(FIELD_PREFIX);
    }

    boolean isKey() {
        return encoded.startsWith("k:");
    }

    String withoutPrefix() {
        return encoded.substring(2);
    }

    /** Formats the element for messages: {@code .name}, {@code [name="web"]} or {@code ["a"]}. */
    String display() {
        if (isField()) {
            return "." + withoutPrefix();
        }
        return isKey() ? "[" + displayKeys(withoutPrefix()) + "]" : "[" + withoutPrefix() + "]";
    }

    private static String displayKeys(String json) {
        return EmbeddedJson.parse(json)
                .propertyStream()
                .map(key -> key.getKey() + "=" + key.getValue())
                .collect(Collectors.joining(","));
    }

    @Override
    public int compareTo(PathElement other) {
        return encoded.compareTo(other.encoded);
    }

    /**
     * Normalizes a value so that equal values serialize identically: fields are sorted, and 1.0
     * becomes 1.
     */
    static JsonNode canonical(JsonNode value) {
        if (value instanceof ObjectNode object) {
            ObjectNode sorted = JsonNodeFactory.instance.objectNode();
            Map<String, JsonNode> fields = new TreeMap<>();
            object.properties().forEach(e -> fields.put(e.getKey(), canonical(e.getValue())));
            fields.forEach(sorted::set);
            return sorted;
        }
        if (value instanceof ArrayNode array) {
            ArrayNode items = JsonNodeFactory.instance.arrayNode();
            array.forEach(item -> items.add(canonical(item)));
            return items;
        }
        boolean isIntegral =
                value.isFloatingPointNumber()
                        && value.decimalValue().stripTrailingZeros().scale() <= 0;
        return isIntegral ? BigIntegerNode.valueOf(value.bigIntegerValue()) : value;
    }
}
