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

    private final FuzzChoices choices;

    ObjectMutator(FuzzChoices choices) {
        this.choices = choices;
    }

    /** Returns a value with its required fields, or sometimes one of another type. */
    JsonNode generate(Schema schema) {
        return switch (choices.oneIn(23) ? ANY : schema.resolved()) {
            case Schema.ObjectSchema objectSchema -> {
                ObjectNode object = NODES.objectNode();
                objectSchema
                        .required()
                        .forEach(name ->
                                object.set(name, generate(objectSchema.field(name).orElse(ANY))));
                while (choices.oneIn(2)) {
                    mutate(objectSchema, object);
                }
                yield object;
            }
            case Schema.ArraySchema list -> NODES.arrayNode().add(generate(list.items()));
            case Schema.Scalar scalar -> scalar(scalar);
            default -> anyValue();
        };
    }

    /** Makes one change somewhere in an object. */
    void mutate(Schema schema, ObjectNode object) {
        Schema.ObjectSchema objectSchema =
                schema.resolved() instanceof Schema.ObjectSchema known
                        ? known
                        : Schema.ObjectSchema.map(ANY, false);
        List<String> names =
                choices.oneIn(2) ? fieldNames(object) : List.copyOf(objectSchema.fields().keySet());
        String name = names.isEmpty() ? choices.text() : choices.pick(names);
        Schema field = objectSchema.field(name).orElse(ANY);
        switch (choices.nextInt(16)) {
            case 11 -> object.remove(name);
            case 12 -> object.set(name, generate(field));
            case 13 ->
                    object.set(
                            choices.pick(List.of("$setElementOrder/", "$deleteFromPrimitiveList/"))
                                    + name,
                            generate(field));
            case 14 -> object.set(choices.pick(List.of("$patch", "$retainKeys")), anyValue());
            default -> object.set(name, mutateValue(field, object.path(name)));
        }
    }

    /** Returns a JSON pointer that usually resolves within the value. */
    String pointer(JsonNode value) {
        if (value.isEmpty() || choices.oneIn(5)) {
            return choices.oneIn(3) ? "/" + choices.text() : "";
        }
        if (value.isArray()) {
            int index = choices.nextInt(value.size());
            return "/" + index + pointer(value.get(index));
        }
        String name = choices.pick(fieldNames(value));
        return "/" + name + pointer(value.get(name));
    }

    JsonNode anyValue() {
        return switch (choices.nextInt(8)) {
            case 1 -> number();
            case 2 -> NODES.nullNode();
            case 3 -> NODES.objectNode();
            case 4 -> NODES.arrayNode();
            case 5 -> NODES.objectNode().set(choices.text(), anyValue());
            case 6 -> NODES.arrayNode().add(anyValue()).add(anyValue());
            default -> NODES.textNode(choices.text());
        };
    }

    private JsonNode mutateValue(Schema schema, JsonNode value) {
        if (value instanceof ObjectNode object) {
            mutate(schema, object);
            return object;
        }
        if (value instanceof ArrayNode array
                && schema.resolved() instanceof Schema.ArraySchema list) {
            int index = choices.nextInt(array.size() + 1);
            if (index == array.size()) {
                return array.insert(choices.nextInt(index + 1), generate(list.items()));
            }
            array.set(index, mutateValue(list.items(), array.get(index)));
            return array;
        }
        return generate(schema);
    }

    private JsonNode scalar(Schema.Scalar scalar) {
        return switch (scalar.type()) {
            case STRING ->
                    NODES.textNode(
                            scalar.enumValues().isEmpty()
                                    ? choices.text()
                                    : choices.pick(scalar.enumValues()));
            case INTEGER, NUMBER -> number();
            case BOOLEAN -> NODES.booleanNode(choices.oneIn(2));
            case INT_OR_STRING, QUANTITY ->
                    choices.oneIn(2) ? NODES.textNode(choices.text()) : number();
        };
    }

    private JsonNode number() {
        return NODES.rawValueNode(new RawValue(choices.pick(NUMBERS)));
    }

    private static List<String> fieldNames(JsonNode object) {
        return object.properties().stream().map(Map.Entry::getKey).toList();
    }
}
