package dev.portolan.api.schema.structural;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.interpreters.cel.ValueType;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * One node of the {@code openAPIV3Schema} of an applied definition. Rules are compiled on first
 * use, so a kind that nobody writes costs little. Thread-safe.
 *
 * @see <a
 *     href="https://kubernetes.io/docs/tasks/extend-kubernetes/custom-resources/custom-resource-definitions/#specifying-a-structural-schema">Structural
 *     schemas</a>
 */
public final class StructuralSchema {
    static final String PRESERVE_UNKNOWN = "x-kubernetes-preserve-unknown-fields";
    static final String EMBEDDED = "x-kubernetes-embedded-resource";
    static final String INT_OR_STRING = "x-kubernetes-int-or-string";
    static final String LIST_TYPE = "x-kubernetes-list-type";
    static final String LIST_MAP_KEYS = "x-kubernetes-list-map-keys";
    static final String MAP_TYPE = "x-kubernetes-map-type";
    static final String RULES = "x-kubernetes-validations";

    /** The fields that every resource has, whether or not its schema declares them. */
    static final Set<String> RESOURCE_FIELDS = Set.of("apiVersion", "kind", "metadata");

    /** The keywords that combine lists of schemas. */
    private static final List<String> JUNCTORS = List.of("allOf", "anyOf", "oneOf");

    private final JsonNode json;
    private final boolean isResource;
    private final Map<String, StructuralSchema> properties;
    private final List<String> defaultedProperties;
    private final @Nullable StructuralSchema additionalProperties;
    private final @Nullable StructuralSchema items;
    private final Map<String, List<StructuralSchema>> junctors;
    private final boolean hasRulesBelow;

    private volatile @Nullable ValueType celType;
    private volatile @Nullable List<ValidationRule> rules;

    private StructuralSchema(JsonNode json, boolean isRoot) {
        this.json = json;
        this.isResource = isRoot || is(EMBEDDED);
        Map<String, StructuralSchema> declared = new LinkedHashMap<>();
        json.path("properties").forEachEntry((name, child) -> declared.put(name, child(child)));
        this.properties = declared.isEmpty() ? Map.of() : declared;
        this.defaultedProperties =
                declared.keySet().stream()
                        .filter(name -> json.path("properties").path(name).hasNonNull("default"))
                        .toList();
        this.additionalProperties = optionalChild("additionalProperties");
        this.items = optionalChild("items");
        Map<String, List<StructuralSchema>> combined = new HashMap<>();
        for (String keyword : JUNCTORS) {
            if (!json.path(keyword).isEmpty()) {
                combined.put(
                        keyword,
                        json.path(keyword).valueStream().map(StructuralSchema::child).toList());
            }
        }
        if (json.path("not").isObject()) {
            combined.put("not", List.of(child(json.path("not"))));
        }
        this.junctors = Map.copyOf(combined);
        this.hasRulesBelow =
                !json.path(RULES).isEmpty()
                        || Stream.concat(
                                        declared.values().stream(),
                                        Stream.of(additionalProperties, items))
                                .anyMatch(child -> child != null && child.hasRulesBelow);
    }

    /** Reads the schema of a whole object. Accepts any JSON; see {@link SchemaChecker}. */
    public static StructuralSchema of(JsonNode openApiV3Schema) {
        return new StructuralSchema(openApiV3Schema, true);
    }

    private static StructuralSchema child(JsonNode json) {
        return new StructuralSchema(json, false);
    }

    private @Nullable StructuralSchema optionalChild(String keyword) {
        return json.path(keyword).isObject() ? child(json.path(keyword)) : null;
    }

    /** Returns the schema as it was written. Callers must not modify it. */
    public JsonNode json() {
        return json;
    }

    /** Returns the schema of a declared or additional field, or null for an unknown field. */
    public @Nullable StructuralSchema field(String name) {
        StructuralSchema declared = properties.get(name);
        return declared == null ? additionalProperties : declared;
    }

    public String type() {
        return json.path("type").asText();
    }

    boolean is(String keyword) {
        return json.path(keyword).booleanValue();
    }

    /** Returns true for the root and for an embedded resource. */
    boolean isResource() {
        return isResource;
    }

    Map<String, StructuralSchema> properties() {
        return properties;
    }

    List<String> defaultedProperties() {
        return defaultedProperties;
    }

    @Nullable StructuralSchema additionalProperties() {
        return additionalProperties;
    }

    @Nullable StructuralSchema items() {
        return items;
    }

    /** Returns the schemas under {@code allOf}, {@code anyOf}, {@code oneOf} or {@code not}. */
    List<StructuralSchema> junctor(String keyword) {
        return junctors.getOrDefault(keyword, List.of());
    }

    String listType() {
        return json.path(LIST_TYPE).asText("atomic");
    }

    /** Returns true if this node or one below it has CEL rules. */
    boolean hasRulesBelow() {
        return hasRulesBelow;
    }

    /** A nested schema, with its path in the definition. */
    record Child(StructuralSchema schema, ValuePath path) {}

    /** Returns the schemas of fields and items, and if requested those of the junctors. */
    List<Child> children(ValuePath path, boolean withJunctors) {
        List<Child> children = new ArrayList<>(withJunctors ? junctors(path) : List.of());
        properties.forEach((name, field) ->
                children.add(new Child(field, path.field("properties").key(name))));
        if (additionalProperties != null) {
            children.add(new Child(additionalProperties, path.field("additionalProperties")));
        }
        if (items != null) {
            children.add(new Child(items, path.field("items")));
        }
        return children;
    }

    List<Child> junctors(ValuePath path) {
        List<Child> children = new ArrayList<>();
        for (String keyword : JUNCTORS) {
            List<StructuralSchema> schemas = junctor(keyword);
            for (int i = 0; i < schemas.size(); i++) {
                children.add(new Child(schemas.get(i), path.field(keyword).index(i)));
            }
        }
        junctor("not").forEach(schema -> children.add(new Child(schema, path.field("not"))));
        return children;
    }

    /** Returns the path of a field of this object, or of an entry of this map. */
    ValuePath pathOf(String name, ValuePath parent) {
        return properties.containsKey(name) ? parent.field(name) : parent.key(name);
    }

    ValueType celType() {
        ValueType type = celType;
        if (type == null) {
            type = ValidationRule.typeOf(this);
            celType = type;
        }
        return type;
    }

    List<ValidationRule> rules() {
        List<ValidationRule> compiled = rules;
        if (compiled == null) {
            compiled = ValidationRule.compileAll(this);
            rules = compiled;
        }
        return compiled;
    }

    /** Returns the value that identifies an item of this set or map list. */
    JsonNode keyOf(JsonNode item) {
        if (!listType().equals("map") || !(item instanceof ObjectNode object)) {
            return item;
        }
        ObjectNode key = object.objectNode();
        for (JsonNode name : json.path(LIST_MAP_KEYS)) {
            item.optional(name.asText()).ifPresent(value -> key.set(name.asText(), value));
        }
        return key;
    }

    /**
     * Returns a lookup of an item's earlier value, which is a missing node if there is none. Only
     * the items of a map list can be matched with earlier ones.
     */
    Function<JsonNode, JsonNode> earlierItems(JsonNode oldList) {
        if (!listType().equals("map") || !oldList.isArray()) {
            return _ -> MissingNode.getInstance();
        }
        Map<String, JsonNode> byKey = new HashMap<>();
        oldList.forEach(item -> byKey.putIfAbsent(keyOf(item).toString(), item));
        return item -> byKey.getOrDefault(keyOf(item).toString(), MissingNode.getInstance());
    }
}
