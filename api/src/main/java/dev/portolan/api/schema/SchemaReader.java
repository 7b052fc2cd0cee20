package dev.portolan.api.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.schema.Schema.ArraySchema;
import dev.portolan.api.schema.Schema.ObjectSchema;
import dev.portolan.api.schema.Schema.Scalar;
import dev.portolan.api.schema.SchemaField.MergeRule;
import dev.portolan.model.object.ObjectFields;

import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/**
 * Parses a {@link Schema} from OpenAPI v3 with the Kubernetes extensions that
 * CustomResourceDefinitions use, such as {@code x-kubernetes-list-type}.
 */
final class SchemaReader {
    private static final String REF_PREFIX = "#/components/schemas/";
    private final Function<String, Schema> resolver;
    private final boolean readsConstraints;

    /**
     * @param resolver looks up a schema by definition name; called when a reference is first
     *     resolved
     */
    SchemaReader(Function<String, Schema> resolver) {
        this(resolver, true);
    }

    private SchemaReader(Function<String, Schema> resolver, boolean readsConstraints) {
        this.resolver = resolver;
        this.readsConstraints = readsConstraints;
    }

    /**
     * Returns a reader for applied definitions, which ignores the constraints of values. Their
     * patterns are untrusted RE2 syntax, and must never reach the JDK's backtracking matcher.
     */
    static SchemaReader forMerging() {
        return new SchemaReader(KubernetesSchemas::schema, false);
    }

    /**
     * Parses a schema.
     *
     * @throws IllegalArgumentException if {@code node} is not a structural schema
     */
    Schema read(JsonNode node) {
        if (node.has("$ref")) {
            return readRef(node.get("$ref").asText(), node);
        }
        if (node.path("allOf").size() == 1 && node.path("allOf").get(0).has("$ref")) {
            return readRef(node.path("allOf").get(0).get("$ref").asText(), node);
        }
        if (node.path("x-kubernetes-int-or-string").asBoolean()) {
            return readScalar(Scalar.Type.INT_OR_STRING, node);
        }
        String type = node.path("type").asText();
        String format = node.path("format").asText();
        return switch (type) {
            case "string" ->
                    switch (format) {
                        case "int-or-string" -> readScalar(Scalar.Type.INT_OR_STRING, node);
                        case "quantity" -> readScalar(Scalar.Type.QUANTITY, node);
                        default -> readScalar(Scalar.Type.STRING, node);
                    };
            case "integer" -> readScalar(Scalar.Type.INTEGER, node);
            case "number" -> readScalar(Scalar.Type.NUMBER, node);
            case "boolean" -> readScalar(Scalar.Type.BOOLEAN, node);
            case "array" -> readArray(node);
            case "object" -> readObject(node);
            case "" -> new Schema.Any(!preservesUnknown(node));
            default -> throw new IllegalArgumentException("unknown type \"" + type + "\"");
        };
    }

    private Schema readRef(String ref, JsonNode node) {
        String name = ref.startsWith(REF_PREFIX) ? ref.substring(REF_PREFIX.length()) : ref;
        Optional<Boolean> atomic =
                node.has("x-kubernetes-map-type")
                        ? Optional.of(isAtomicMap(node))
                        : Optional.empty();
        return new Schema.Ref(name, () -> resolver.apply(name), atomic);
    }

    private Scalar readScalar(Scalar.Type type, JsonNode node) {
        if (!readsConstraints) {
            return Scalar.of(type);
        }
        List<String> enumValues = ObjectFields.strings(node.path("enum"));
        return new Scalar(
                type,
                node.path("format").asText(),
                enumValues,
                pattern(node.path("pattern")),
                number(node.path("minimum")),
                number(node.path("maximum")),
                size(node, "Length"));
    }

    private Schema.Size size(JsonNode node, String unit) {
        return readsConstraints
                ? new Schema.Size(
                        node.path("min" + unit).asInt(),
                        node.path("max" + unit).asInt(Integer.MAX_VALUE))
                : Schema.Size.ANY;
    }

    private static Optional<Pattern> pattern(JsonNode node) {
        try {
            return node.isTextual()
                    ? Optional.of(Pattern.compile(node.asText()))
                    : Optional.empty();
        } catch (PatternSyntaxException e) {
            throw new IllegalArgumentException("pattern: " + e.getMessage(), e);
        }
    }

    private static Optional<BigDecimal> number(JsonNode node) {
        return node.isNumber() ? Optional.of(node.decimalValue()) : Optional.empty();
    }

    private Schema readArray(JsonNode node) {
        List<String> keys = ObjectFields.strings(node.path("x-kubernetes-list-map-keys"));
        ArraySchema.ListType listType =
                switch (node.path("x-kubernetes-list-type").asText("atomic")) {
                    case "map" -> ArraySchema.ListType.MAP;
                    case "set" -> ArraySchema.ListType.SET;
                    default -> ArraySchema.ListType.ATOMIC;
                };
        return new ArraySchema(read(node.path("items")), listType, keys, size(node, "Items"));
    }

    private Schema readObject(JsonNode node) {
        JsonNode properties = node.path("properties");
        JsonNode additional = node.path("additionalProperties");
        if (properties.isEmpty() && !additional.isObject() && additional.asBoolean(true)) {
            return preservesUnknown(node) || !node.has("properties")
                    ? ObjectSchema.map(new Schema.Any(isAtomicMap(node)), isAtomicMap(node))
                    : readProperties(node, Optional.empty());
        }
        if (additional.booleanValue() || node.path("x-kubernetes-embedded-resource").asBoolean()) {
            return readProperties(node, Optional.of(new Schema.Any(false)));
        }
        if (additional.isObject()) {
            return readProperties(node, Optional.of(read(additional)));
        }
        return readProperties(
                node,
                preservesUnknown(node) ? Optional.of(new Schema.Any(false)) : Optional.empty());
    }

    private ObjectSchema readProperties(JsonNode node, Optional<Schema> additional) {
        LinkedHashMap<String, SchemaField> fields = new LinkedHashMap<>();
        for (Map.Entry<String, JsonNode> entry : node.path("properties").properties()) {
            fields.put(entry.getKey(), readField(entry.getKey(), entry.getValue()));
        }
        LinkedHashSet<String> required = new LinkedHashSet<>();
        node.path("required").forEach(name -> required.add(name.asText()));
        return new ObjectSchema(fields, required, additional, isAtomicMap(node));
    }

    private SchemaField readField(String name, JsonNode node) {
        try {
            return new SchemaField(
                    read(node),
                    node.path("description").asText(),
                    node.hasNonNull("default")
                            ? Optional.of(node.get("default"))
                            : Optional.empty(),
                    mergeRule(node));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(name + ": " + e.getMessage(), e);
        }
    }

    private static MergeRule mergeRule(JsonNode node) {
        List<String> strategies =
                List.of(node.path("x-kubernetes-patch-strategy").asText().split(","));
        MergeRule.Strategy strategy =
                strategies.contains("merge")
                        ? MergeRule.Strategy.MERGE
                        : strategies.contains("replace")
                                ? MergeRule.Strategy.REPLACE
                                : MergeRule.Strategy.DEFAULT;
        return new MergeRule(
                strategy,
                strategies.contains("retainKeys"),
                node.path("x-kubernetes-patch-merge-key").asText());
    }

    private static boolean isAtomicMap(JsonNode node) {
        return node.path("x-kubernetes-map-type").asText().equals("atomic");
    }

    private static boolean preservesUnknown(JsonNode node) {
        return node.path("x-kubernetes-preserve-unknown-fields").asBoolean();
    }

    /** Returns a thread-safe lookup by name that parses each definition on first use. */
    static Function<String, Schema> cachingResolver(ObjectNode schemas) {
        Map<String, Schema> cache = new ConcurrentHashMap<>();
        return new Function<>() {
            @Override
            public Schema apply(String name) {
                Schema schema = cache.get(name);
                if (schema == null) {
                    JsonNode node = schemas.get(name);
                    if (node == null) {
                        throw new IllegalArgumentException("no definition named " + name);
                    }
                    schema = new SchemaReader(this).read(node);
                    cache.put(name, schema);
                }
                return schema;
            }
        };
    }
}
