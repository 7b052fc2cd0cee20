package dev.portolan.api.defaults;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.IntNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;

import dev.portolan.api.schema.BundledYaml;
import dev.portolan.api.schema.Schema;
import dev.portolan.api.schema.Schema.ArraySchema;
import dev.portolan.api.schema.Schema.ObjectSchema;
import dev.portolan.api.schema.Schema.Scalar;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.interpreters.quantity.Quantity;
import dev.portolan.model.object.ObjectFields;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** The compiler of {@code defaults.yaml}. It compiles each kind once, on first use. Thread-safe. */
final class DefaultsTable {
    private static final JsonNode TABLE = BundledYaml.load(DefaultsTable.class, "defaults.yaml");
    private static final Set<String> KEEP_EMPTY = names("keepEmpty");
    private static final Set<String> OMIT_EMPTY = names("omitEmpty");
    private static final Set<String> OPTIONAL_OBJECTS = names("optionalObjects");
    private static final Set<String> KEEP_ZERO = names("keepZero");
    private static final Set<String> OMIT_ZERO = names("omitZero");
    private static final Set<String> WITHOUT_GENERATION = names("withoutGeneration");

    /** The groups whose kinds have a handler of their own, and are served as stored. */
    private static final Set<String> OTHER_GROUPS =
            Set.of("apiextensions.k8s.io", "metrics.k8s.io");

    private static final Map<String, ObjectDefaults> KINDS = new ConcurrentHashMap<>();

    private static final Map<String, ObjectNode> EMPTY_OBJECTS = new ConcurrentHashMap<>();

    private DefaultsTable() {}

    static boolean covers(ServedKind kind) {
        return !OTHER_GROUPS.contains(kind.group());
    }

    static boolean hasGeneration(ServedKind kind) {
        return !WITHOUT_GENERATION.contains(kind.kind());
    }

    static ObjectDefaults of(ServedKind kind) {
        return KINDS.computeIfAbsent(kind.definitionName(), name -> compile(name, kind.schema()));
    }

    static ObjectNode emptyObject(ServedKind kind) {
        return EMPTY_OBJECTS.computeIfAbsent(
                kind.definitionName(),
                _ -> {
                    ObjectNode object = JsonNodeFactory.instance.objectNode();
                    of(kind).applyTo(object);
                    retainFixedObjects(object);
                    return object;
                });
    }

    private static void retainFixedObjects(ObjectNode object) {
        boolean isPodSpec = object.has("dnsPolicy");
        object.properties()
                .removeIf(field ->
                        field.getValue().isObject()
                                ? OPTIONAL_OBJECTS.contains(field.getKey())
                                : field.getValue().isBoolean()
                                        || !(field.getValue().isNull()
                                                || isZero(field.getValue())));
        object.forEach(child -> {
            if (child instanceof ObjectNode nested) {
                retainFixedObjects(nested);
            }
        });
        if (isPodSpec) {
            object.putArray("containers");
        }
    }

    private static ObjectDefaults compile(String definition, Schema schema) {
        JsonNode entry = TABLE.required("definitions").path(definition);
        Map<String, UnaryOperator<JsonNode>> fields = new HashMap<>();
        ObjectNode zeroValues = JsonNodeFactory.instance.objectNode();
        // A status is the report of a controller, and is served as that controller wrote it.
        if (schema.resolved() instanceof ObjectSchema object && !definition.endsWith("Status")) {
            object.fields()
                    .forEach((name, field) -> {
                        fields.put(name, field(definition, name, field.schema()));
                        if (object.required().contains(name)
                                && !KEEP_EMPTY.contains(name)
                                && field.schema().resolved() instanceof Scalar scalar) {
                            zeroValue(scalar).ifPresent(zero -> zeroValues.set(name, zero));
                        }
                    });
        }
        if (entry.get("set") instanceof ObjectNode values) {
            zeroValues.setAll(values);
        }
        return new ObjectDefaults(
                fields,
                zeroValues,
                entry.path("when"),
                entry.has("compute")
                        ? ComputedDefaults.named(entry.get("compute").asText())
                        : object -> {});
    }

    /** Returns the function from a field's value to its served value, or to a missing node. */
    private static UnaryOperator<JsonNode> field(String definition, String name, Schema schema) {
        if (name.equals("managedFields")) {
            return UnaryOperator.identity();
        }
        String qualified = definition + "." + name;
        UnaryOperator<JsonNode> convert = value(schema, Quantity.NANO_SCALE);
        boolean omitsEmpty =
                OMIT_EMPTY.contains(qualified)
                        || !(KEEP_EMPTY.contains(name) || KEEP_EMPTY.contains(qualified));
        boolean omitsZero =
                (OMIT_ZERO.contains(name) || OMIT_ZERO.contains(qualified))
                        && !KEEP_ZERO.contains(qualified);
        Predicate<JsonNode> isOmitted =
                switch (schema.resolved()) {
                    case Scalar _ when omitsZero -> DefaultsTable::isZero;
                    case Scalar scalar when scalar.type() == Scalar.Type.STRING && omitsEmpty ->
                            DefaultsTable::isZero;
                    case ArraySchema _ when omitsEmpty -> JsonNode::isEmpty;
                    case ObjectSchema map when map.additionalProperties().isPresent() ->
                            JsonNode::isEmpty;
                    default -> value -> false;
                };
        return value -> isOmitted.test(value) ? MissingNode.getInstance() : convert.apply(value);
    }

    private static UnaryOperator<JsonNode> value(Schema schema, int quantityScale) {
        return switch (schema.resolved()) {
            case Scalar scalar when scalar.type() == Scalar.Type.QUANTITY ->
                    value -> canonicalQuantity(value, quantityScale);
            // Go decodes a null in a map of strings as an empty string.
            case Scalar scalar when scalar.type() == Scalar.Type.STRING ->
                    value -> value.isNull() ? TextNode.valueOf("") : value;
            case ArraySchema list -> items(value(list.items(), quantityScale));
            case ObjectSchema map when map.additionalProperties().isPresent() ->
                    entries(value(map.additionalProperties().get(), Quantity.MILLI_SCALE));
            case ObjectSchema _ when schema instanceof Schema.Ref ref -> {
                ObjectDefaults defaults = compile(ref.name(), ref);
                yield value -> {
                    if (value instanceof ObjectNode object) {
                        defaults.applyTo(object);
                    }
                    return value;
                };
            }
            default -> UnaryOperator.identity();
        };
    }

    private static UnaryOperator<JsonNode> items(UnaryOperator<JsonNode> convert) {
        return value -> {
            for (int i = 0; value instanceof ArrayNode list && i < list.size(); i++) {
                list.set(i, convert.apply(list.get(i)));
            }
            return value;
        };
    }

    private static UnaryOperator<JsonNode> entries(UnaryOperator<JsonNode> convert) {
        return value -> {
            value.properties().forEach(entry -> entry.setValue(convert.apply(entry.getValue())));
            return value;
        };
    }

    private static JsonNode canonicalQuantity(JsonNode value, int scale) {
        return Quantity.canonical(value.asText(), scale)
                .<JsonNode>map(TextNode::valueOf)
                .orElse(value);
    }

    private static boolean isZero(JsonNode value) {
        return value.isTextual()
                ? value.textValue().isEmpty()
                : (value.isNumber() || value.isBoolean()) && value.asDouble() == 0;
    }

    private static Optional<JsonNode> zeroValue(Scalar scalar) {
        return switch (scalar.type()) {
            case STRING -> Optional.of(TextNode.valueOf(""));
            case INTEGER, INT_OR_STRING -> Optional.of(IntNode.valueOf(0));
            case NUMBER, BOOLEAN, QUANTITY -> Optional.empty();
        };
    }

    private static Set<String> names(String list) {
        return Set.copyOf(ObjectFields.strings(TABLE.required(list)));
    }
}
