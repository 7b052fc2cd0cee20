package dev.portolan.chaos.api;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;

import dev.portolan.api.schema.Schema;

import java.util.List;
import java.util.Map;

/**
 * Generates and mutates objects according to their schema, so that most of them pass validation.
 */
final class ObjectMutator {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
    private static final Schema ANY = new Schema.Any(false);
    private static final List<String> NUMBERS =
            List.of(
                    "1",
                    "0",
                    "-1",
                    "2",
                    "100",
                    "0.5",
                    "1.0",
                    "2147483647",
                    "-2147483648",
                    "9223372036854775807",
                    "1e308",
                    "1e999999999",
                    "99999999999999999999");

    private final FuzzChoices choose;

    ObjectMutator(FuzzChoices choose) {
        this.choose = choose;
    }

    /** Returns a value with its required fields, or sometimes one of another type. */
    JsonNode generate(Schema schema) {
        return switch (choose.oneIn(23) ? ANY : schema.resolved()) {
            case Schema.Structure structure -> {
                ObjectNode object = NODES.objectNode();
                structure
                        .required()
                        .forEach(name ->
                                object.set(name, generate(structure.field(name).orElse(ANY))));
                while (choose.oneIn(2)) {
                    mutate(structure, object);
                }
                yield object;
            }
            case Schema.Sequence list -> NODES.arrayNode().add(generate(list.items()));
            case Schema.Scalar scalar -> scalar(scalar);
            default -> anything();
        };
    }

    /** Makes one change somewhere in an object. */
    void mutate(Schema schema, ObjectNode object) {
        Schema.Structure structure =
                schema.resolved() instanceof Schema.Structure known
                        ? known
                        : Schema.Structure.map(ANY, false);
        List<String> names =
                choose.oneIn(2) ? names(object) : List.copyOf(structure.fields().keySet());
        String name = names.isEmpty() ? choose.text() : choose.of(names);
        Schema field = structure.field(name).orElse(ANY);
        switch (choose.below(16)) {
            case 11 -> object.remove(name);
            case 12 -> object.set(name, generate(field));
            case 13 ->
                    object.set(
                            choose.of(List.of("$setElementOrder/", "$deleteFromPrimitiveList/"))
                                    + name,
                            generate(field));
            case 14 -> object.set(choose.of(List.of("$patch", "$retainKeys")), anything());
            default -> object.set(name, changed(field, object.path(name)));
        }
    }

    /**
 * Returns a JSON pointer that usually resolves within the value.
 */
    String pointer(JsonNode value) {
        if (value.isEmpty() || choose.oneIn(5)) {
            return choose.oneIn(3) ? "/" + choose.text() : "";
        }
        if (value.isArray()) {
            int index = choose.below(value.size());
            return "/" + index + pointer(value.get(index));
        }
        String name = choose.of(names(value));
        return "/" + name + pointer(value.get(name));
    }

    JsonNode anything() {
        return switch (choose.below(8)) {
            case 1 -> number();
            case 2 -> NODES.nullNode();
            case 3 -> NODES.objectNode();
            case 4 -> NODES.arrayNode();
            case 5 -> NODES.objectNode().set(choose.text(), anything());
            case 6 -> NODES.arrayNode().add(anything()).add(anything());
            default -> NODES.textNode(choose.text());
        };
    }

    private JsonNode changed(Schema schema, JsonNode value) {
        if (value instanceof ObjectNode object) {
            mutate(schema, object);
            return object;
        }
        if (value instanceof ArrayNode array && schema.resolved() instanceof Schema.Sequence list) {
            int index = choose.below(array.size() + 1);
            if (index == array.size()) {
                return array.insert(choose.below(index + 1), generate(list.items()));
            }
            array.set(index, changed(list.items(), array.get(index)));
            return array;
        }
        return generate(schema);
    }

    private JsonNode scalar(Schema.Scalar scalar) {
        return switch (scalar.type()) {
            case STRING ->
                    NODES.textNode(
                            scalar.allowed().isEmpty()
                                    ? choose.text()
                                    : choose.of(scalar.allowed()));
            case INTEGER, NUMBER -> number();
            case BOOLEAN -> NODES.booleanNode(choose.oneIn(2));
            case INT_OR_STRING, QUANTITY ->
                    choose.oneIn(2) ? NODES.textNode(choose.text()) : number();
        };
    }

    private JsonNode number() {
        return NODES.rawValueNode(new RawValue(choose.of(NUMBERS)));
    }

    private static List<String> names(JsonNode object) {
        return object.properties().stream().map(Map.Entry::getKey).toList();
    }
}
