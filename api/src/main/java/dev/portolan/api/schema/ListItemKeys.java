package dev.portolan.api.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.schema.Schema.ArraySchema;
import dev.portolan.api.schema.Schema.ObjectSchema;

import java.util.Optional;
import java.util.TreeSet;

/**
 * Computes the key that identifies an item in a list whose {@code x-kubernetes-list-type} is {@code
 * map} or {@code set}.
 */
public final class ListItemKeys {
    private ListItemKeys() {}

    /**
     * Returns an item's key. In a set this is the item itself. In a map list it is an object of the
     * key fields, sorted by name and defaulted. Returns a missing node for an atomic list, or if
     * the item has no key field.
     */
    public static JsonNode keyOf(ArraySchema arraySchema, JsonNode item) {
        return switch (arraySchema.listType()) {
            case SET -> item;
            case ATOMIC -> MissingNode.getInstance();
            case MAP -> mapKeyOf(arraySchema, item);
        };
    }

    private static JsonNode mapKeyOf(ArraySchema arraySchema, JsonNode item) {
        ObjectNode keys = JsonNodeFactory.instance.objectNode();
        for (String name : new TreeSet<>(arraySchema.keys())) {
            JsonNode value = item.path(name);
            if (value.isMissingNode() || value.isNull()) {
                defaultOf(arraySchema, name)
                        .ifPresent(defaultValue -> keys.set(name, defaultValue));
            } else {
                keys.set(name, value);
            }
        }
        return keys.isEmpty() ? MissingNode.getInstance() : keys;
    }

    private static Optional<JsonNode> defaultOf(ArraySchema arraySchema, String key) {
        if (arraySchema.items().resolved() instanceof ObjectSchema objectSchema) {
            SchemaField field = objectSchema.fields().get(key);
            return field == null ? Optional.empty() : field.defaultValue();
        }
        return Optional.empty();
    }
}
