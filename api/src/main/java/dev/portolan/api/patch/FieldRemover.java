package dev.portolan.api.patch;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.schema.Schema;
import dev.portolan.api.schema.Schema.ArraySchema;
import dev.portolan.api.schema.Schema.ObjectSchema;

import java.util.Map;
import java.util.Optional;

/**
 * A walker that removes a {@link FieldSet} from a value. Server-side apply uses it to prune fields
 * that are no longer applied.
 */
final class FieldRemover {
    private FieldRemover() {}

    /**
     * Returns a copy of the value without the given paths. A nested map or list that loses all its
     * entries becomes null; an emptied root becomes an empty object.
     */
    static JsonNode remove(Schema schema, JsonNode value, FieldSet toRemove) {
        JsonNode remaining = visit(schema, value, toRemove);
        return remaining.isNull() ? JsonNodeFactory.instance.objectNode() : remaining;
    }

    private static JsonNode visit(Schema schema, JsonNode value, FieldSet toRemove) {
        ValueShape shape = ValueShape.of(schema).of(value);
        ObjectSchema map = shape.map();
        ArraySchema list = shape.list();
        if (map != null) {
            return map.isAtomic() || !(value instanceof ObjectNode object)
                    ? NullNode.getInstance()
                    : removeFields(map, object, toRemove);
        }
        if (list == null) {
            return value;
        }
        return list.isAtomic() || !(value instanceof ArrayNode array)
                ? NullNode.getInstance()
                : removeItems(list, array, toRemove);
    }

    private static JsonNode removeFields(ObjectSchema map, ObjectNode value, FieldSet toRemove) {
        ObjectNode remaining = JsonNodeFactory.instance.objectNode();
        for (Map.Entry<String, JsonNode> entry : value.properties()) {
            PathElement element = PathElement.field(entry.getKey());
            if (toRemove.contains(element)) {
                continue;
            }
            FieldSet nestedPaths = toRemove.child(element);
            Schema schema = map.field(entry.getKey()).orElse(new Schema.Any(false));
            remaining.set(
                    entry.getKey(),
                    nestedPaths.isEmpty()
                            ? entry.getValue().deepCopy()
                            : visit(schema, entry.getValue(), nestedPaths));
        }
        return remaining.isEmpty() ? NullNode.getInstance() : remaining;
    }

    private static JsonNode removeItems(ArraySchema list, ArrayNode value, FieldSet toRemove) {
        ArrayNode remaining = JsonNodeFactory.instance.arrayNode();
        for (JsonNode item : value) {
            Optional<PathElement> element = PathElement.item(list, item);
            if (element.filter(toRemove::contains).isPresent()) {
                continue;
            }
            FieldSet nestedPaths = element.map(toRemove::child).orElse(FieldSet.EMPTY);
            remaining.add(
                    nestedPaths.isEmpty()
                            ? item.deepCopy()
                            : visit(list.items(), item, nestedPaths));
        }
        return remaining.isEmpty() ? NullNode.getInstance() : remaining;
    }
}
