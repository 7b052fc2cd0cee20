package dev.portolan.interpreters.cel;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.Iterators;
import com.google.common.primitives.UnsignedLong;

import dev.cel.common.values.CelByteString;
import dev.cel.common.values.NullValue;

import org.jspecify.annotations.Nullable;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.AbstractList;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.RandomAccess;
import java.util.Set;

/** The conversion between JSON and CEL values. Lists and maps are views, so nothing is copied. */
final class JsonValues {
    /**
     * Decoded bytes by the identity of their base64 text, so that a loop does not decode them
     * again.
     */
    private static final Cache<String, CelByteString> DECODED =
            CacheBuilder.newBuilder().weakKeys().weakValues().build();

    private JsonValues() {}

    /** Converts JSON. A variable may also be given as a CEL value, which is returned as it is. */
    static Object adapt(Object value, ValueType type) {
        return switch (value) {
            case JsonNode node -> of(node, type);
            case Optional<?> optional when type instanceof ValueType.OptionalOf of ->
                    optional.map(present -> adapt(present, of.value()));
            default -> value;
        };
    }

    private static Object of(JsonNode node, ValueType type) {
        return switch (node.getNodeType()) {
            case OBJECT -> new JsonMap(node, type);
            case ARRAY ->
                    new JsonList(
                            node, type instanceof ValueType.ListOf list ? list : JsonList.UNTYPED);
            case BOOLEAN -> node.booleanValue();
            case NUMBER -> number(node, type);
            case STRING -> text(node.textValue(), type);
            default -> NullValue.NULL_VALUE;
        };
    }

    private static Object number(JsonNode node, ValueType type) {
        boolean whole =
                node.isIntegralNumber()
                        || (type == ValueType.Scalar.INT && node.canConvertToExactIntegral());
        if (whole && type != ValueType.Scalar.DOUBLE && node.canConvertToLong()) {
            return node.longValue();
        }
        return node.doubleValue();
    }

    private static Object text(String text, ValueType type) {
        try {
            return switch (type) {
                case ValueType.Scalar.BYTES ->
                        DECODED.asMap()
                                .computeIfAbsent(
                                        text,
                                        _ -> CelByteString.of(Base64.getDecoder().decode(text)));
                case ValueType.Scalar.DURATION -> StandardFunctions.duration(text);
                case ValueType.Scalar.TIMESTAMP ->
                        text.contains("T")
                                ? OffsetDateTime.parse(text).toInstant()
                                : LocalDate.parse(text).atStartOfDay().toInstant(ZoneOffset.UTC);
                default -> text;
            };
        } catch (IllegalArgumentException | DateTimeException e) {
            throw new CelException(
                    "invalid " + type.toString().toLowerCase(Locale.ROOT) + ": " + text);
        }
    }

    static String escape(String jsonName) {
        return jsonName.replace("__", "__underscores__")
                .replace("-", "__dash__")
                .replace(".", "__dot__")
                .replace("/", "__slash__");
    }

    /** Returns the JSON name of the field that an expression calls {@code name}. */
    static String jsonName(ValueType.ObjectOf object, String name) {
        if (!name.contains("__")) {
            return name;
        }
        if (name.length() > 4 && name.startsWith("__") && name.endsWith("__")) {
            String word = name.substring(2, name.length() - 2);
            if (object.fields().containsKey(word)) {
                return word;
            }
        }
        return name.replace("__dash__", "-")
                .replace("__dot__", ".")
                .replace("__slash__", "/")
                .replace("__underscores__", "__");
    }

    /** Converts a result to JSON, and charges for its size. */
    static JsonNode toJson(Object value, CelBudget budget, int depth) {
        CelValues.checkDepth(depth);
        budget.allocateElements(1);
        JsonNodeFactory json = JsonNodeFactory.instance;
        return switch (value) {
            case NullValue _ -> json.nullNode();
            case Boolean bool -> json.booleanNode(bool);
            case Long number ->
                    number == number.intValue()
                            ? json.numberNode(number.intValue())
                            : json.numberNode(number.longValue());
            case UnsignedLong number -> json.numberNode(number.bigIntegerValue());
            case Double number when Double.isFinite(number) ->
                    json.numberNode(number.doubleValue());
            case String text -> {
                budget.allocateText(text.length());
                yield json.textNode(text);
            }
            case CelByteString bytes ->
                    toJson(Base64.getEncoder().encodeToString(bytes.toByteArray()), budget, depth);
            case Instant _, Duration _ ->
                    toJson(StandardFunctions.call("string", budget, value), budget, depth);
            case Optional<?> optional ->
                    optional.isEmpty()
                            ? json.nullNode()
                            : toJson(optional.get(), budget, depth + 1);
            case List<?> list -> {
                ArrayNode array = json.arrayNode();
                list.forEach(element -> array.add(toJson(element, budget, depth + 1)));
                yield array;
            }
            case Map<?, ?> map -> {
                ObjectNode object = json.objectNode();
                map.forEach((key, entry) ->
                        object.set(
                                toJson(key, budget, depth).asText(),
                                toJson(entry, budget, depth + 1)));
                yield object;
            }
            case QuantityFunctions.Amount amount ->
                    toJson(amount.value().toPlainString(), budget, depth);
            default ->
                    throw new CelException(
                            "a value of type " + CelValues.typeName(value) + " has no JSON form");
        };
    }

    /** Returns true for a field that is null, which an object lists but does not look up. */
    static boolean hasNullField(Map<?, ?> map, Object key) {
        return map instanceof JsonMap json
                && key instanceof String name
                && json.object.path(name).isNull();
    }

    /** A JSON array as a CEL list. */
    static final class JsonList extends AbstractList<Object> implements RandomAccess {
        private static final ValueType.ListOf UNTYPED = new ValueType.ListOf(ValueType.DYN, true);
        private final JsonNode array;
        private final ValueType.ListOf type;

        private JsonList(JsonNode array, ValueType.ListOf type) {
            this.array = array;
            this.type = type;
        }

        boolean isOrdered() {
            return type.ordered();
        }

        @Override
        public Object get(int index) {
            return of(array.get(index), type.elements());
        }

        @Override
        public int size() {
            return array.size();
        }
    }

    /** A JSON object as a CEL map. */
    private static final class JsonMap extends AbstractMap<Object, Object> {
        private final JsonNode object;
        private final ValueType type;

        JsonMap(JsonNode object, ValueType type) {
            this.object = object;
            this.type = type;
        }

        @Override
        public @Nullable Object get(Object key) {
            if (!(key instanceof String name)) {
                return null;
            }
            if (type instanceof ValueType.ObjectOf fields) {
                name = object.has(name) ? name : jsonName(fields, name);
                return object.hasNonNull(name) ? valueOf(name) : null;
            }
            return object.has(name) ? valueOf(name) : null;
        }

        private Object valueOf(String name) {
            return of(
                    object.get(name),
                    switch (type) {
                        case ValueType.ObjectOf fields ->
                                fields.fields().getOrDefault(name, ValueType.DYN);
                        case ValueType.MapOf map -> map.values();
                        default -> ValueType.DYN;
                    });
        }

        @Override
        public boolean containsKey(Object key) {
            return get(key) != null;
        }

        @Override
        public Set<Map.Entry<Object, Object>> entrySet() {
            return new AbstractSet<>() {
                @Override
                public Iterator<Map.Entry<Object, Object>> iterator() {
                    return Iterators.transform(
                            object.fieldNames(), name -> Map.entry(name, valueOf(name)));
                }

                @Override
                public int size() {
                    return object.size();
                }
            };
        }
    }
}
