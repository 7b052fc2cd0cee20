package dev.portolan.api.schema.structural;

import static dev.portolan.api.schema.structural.StructuralSchema.LIST_MAP_KEYS;
import static dev.portolan.api.schema.structural.StructuralSchema.LIST_TYPE;
import static dev.portolan.api.schema.structural.StructuralSchema.MAP_TYPE;
import static dev.portolan.api.schema.structural.StructuralSchema.PRESERVE_UNKNOWN;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;

import dev.portolan.interpreters.cel.CelException;

import org.jspecify.annotations.Nullable;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The validation of the schemas of one CustomResourceDefinition, which share one budget. As in
 * Kubernetes, defaults are checked only in a structural schema, and rules are compiled only in a
 * valid one. Not thread-safe.
 */
public final class SchemaChecker {
    private static final List<String> TYPES =
            List.of("array", "boolean", "integer", "number", "object", "string");
    private static final List<String> UNSUPPORTED =
            List.of(
                    "id",
                    "additionalItems",
                    "patternProperties",
                    "definitions",
                    "dependencies",
                    "$ref");

    /** Every item of a map list is searched for each key. */
    private static final int MAX_MAP_KEYS = 32;

    private final FieldErrors errors;
    private final WorkBudget budget = new WorkBudget();
    private final SortedSet<String> unknownFormats = new TreeSet<>();
    private final RuleChecker rules;
    private final RuleEvaluator rulesForDefaults;

    public SchemaChecker(FieldErrors errors) {
        this.errors = errors;
        this.rules = new RuleChecker(errors);
        this.rulesForDefaults = new RuleEvaluator(errors);
    }

    /** Adds the errors of a schema, which stands at {@code path} in its definition. */
    public void check(StructuralSchema root, ValuePath path) {
        int before = errors.size();
        try {
            if (root.is("nullable")) {
                errors.forbidden(path.field("nullable"), "nullable cannot be true at the root");
            }
            boolean isSupported = checkKeywords(root, path);
            int afterKeywords = errors.size();
            if (isSupported) {
                new StructureChecker(errors).check(root, path);
            }
            boolean isStructural =
                    isSupported && errors.size() == afterKeywords && checkPatterns(root, path);
            boolean rulesCompile = errors.size() == before && rules.compile(root, path);
            if (isStructural) {
                checkDefaults(root, path, rulesCompile);
            }
        } catch (WorkBudget.ExceededException e) {
            errors.forbidden(path, String.valueOf(e.getMessage()));
        }
    }

    /** Returns a warning for each string format that is not validated. */
    public List<String> warnings() {
        return unknownFormats.stream()
                .map(format -> "unrecognized format \"" + format + "\"")
                .toList();
    }

    /** Returns false if the schema has a keyword that no structural schema can express. */
    private boolean checkKeywords(StructuralSchema schema, ValuePath path) {
        JsonNode json = schema.json();
        List<String> unsupported = UNSUPPORTED.stream().filter(json::has).toList();
        unsupported.forEach(name -> errors.forbidden(path.field(name), name + " is not supported"));
        if (json.path("items").isArray()) {
            errors.forbidden(path.field("items"), "items must be a schema object and not an array");
        }
        checkType(schema, path);
        checkMapType(schema, path);
        checkListType(schema, path);
        if (json.has(PRESERVE_UNKNOWN) && !schema.is(PRESERVE_UNKNOWN)) {
            errors.invalid(
                    path.field(PRESERVE_UNKNOWN),
                    json.path(PRESERVE_UNKNOWN),
                    "must be true or undefined");
        }
        rules.checkFields(schema, path);
        boolean isSupported =
                unsupported.isEmpty()
                        && !json.path("items").isArray()
                        && json.path(PRESERVE_UNKNOWN).asBoolean(true);
        for (StructuralSchema.Child child : schema.children(path, true)) {
            isSupported &= checkKeywords(child.schema(), child.path());
        }
        return isSupported;
    }

    private void checkType(StructuralSchema schema, ValuePath path) {
        JsonNode json = schema.json();
        if (!schema.type().isEmpty() && !TYPES.contains(schema.type())) {
            errors.unsupported(path.field("type"), json.path("type"), TYPES);
        }
        String format = json.path("format").asText();
        if (schema.type().equals("string") && !format.isEmpty() && !StringFormats.isKnown(format)) {
            unknownFormats.add(format);
        }
        if (schema.type().equals("null")) {
            errors.forbidden(
                    path.field("type"),
                    "type cannot be set to null, use nullable as an alternative");
        }
        if (schema.is("uniqueItems")) {
            errors.forbidden(
                    path.field("uniqueItems"),
                    "uniqueItems cannot be set to true since the runtime complexity becomes"
                            + " quadratic");
        }
        if (json.has("additionalProperties")
                && !schema.is("additionalProperties")
                && !schema.properties().isEmpty()) {
            errors.forbidden(
                    path.field("additionalProperties"),
                    "additionalProperties and properties are mutual exclusive");
        }
    }

    private void checkMapType(StructuralSchema schema, ValuePath path) {
        JsonNode mapType = schema.json().path(MAP_TYPE);
        if (!mapType.isMissingNode()) {
            requireValue(
                    schema,
                    "type",
                    "object",
                    path,
                    "must be object if " + MAP_TYPE + " is specified");
            requireOneOf(mapType, List.of("atomic", "granular"), path.field(MAP_TYPE));
        }
    }

    private void checkListType(StructuralSchema schema, ValuePath path) {
        JsonNode listType = schema.json().path(LIST_TYPE);
        if (!schema.json().path(LIST_MAP_KEYS).isEmpty()) {
            requireValue(
                    schema,
                    LIST_TYPE,
                    "map",
                    path,
                    "must be map if " + LIST_MAP_KEYS + " is non-empty");
        }
        if (listType.isMissingNode()) {
            return;
        }
        requireValue(
                schema, "type", "array", path, "must be array if " + LIST_TYPE + " is specified");
        requireOneOf(listType, List.of("atomic", "set", "map"), path.field(LIST_TYPE));
        StructuralSchema items = schema.items();
        if (listType.asText().equals("map")) {
            checkMapList(schema, items, path);
        } else if (listType.asText().equals("set") && items != null) {
            checkSetItems(items, path.field("items"));
        }
        if (items != null
                && items.is("nullable")
                && Set.of("set", "map").contains(listType.asText())) {
            errors.forbidden(
                    path.field("items").field("nullable"),
                    "cannot be nullable when " + LIST_TYPE + " is " + listType.asText());
        }
    }

    private void checkSetItems(StructuralSchema items, ValuePath path) {
        String rule = "must be atomic as item of a list with " + LIST_TYPE + "=set";
        if (items.type().equals("array") && !items.listType().equals("atomic")) {
            errors.invalid(path.field(LIST_TYPE), items.json().path(LIST_TYPE), rule);
        }
        if (items.type().equals("object")
                && !items.json().path(MAP_TYPE).asText().equals("atomic")) {
            errors.invalid(path.field(MAP_TYPE), items.json().path(MAP_TYPE), rule);
        }
    }

    private void checkMapList(
            StructuralSchema list, @Nullable StructuralSchema items, ValuePath path) {
        JsonNode keys = list.json().path(LIST_MAP_KEYS);
        if (keys.isEmpty()) {
            errors.required(
                    path.field(LIST_MAP_KEYS), "must not be empty if " + LIST_TYPE + " is map");
        }
        if (keys.size() > MAX_MAP_KEYS) {
            errors.tooMany(path.field(LIST_MAP_KEYS), keys.size(), MAX_MAP_KEYS);
        }
        if (items == null) {
            errors.required(path.field("items"), "must have a schema if " + LIST_TYPE + " is map");
            return;
        }
        if (!items.type().equals("object")) {
            errors.invalid(
                    path.field("items").field("type"),
                    items.json().path("type"),
                    "must be object if parent array's " + LIST_TYPE + " is map");
            return;
        }
        Set<String> required = new HashSet<>();
        items.json().path("required").forEach(name -> required.add(name.asText()));
        Set<String> seen = new HashSet<>();
        for (JsonNode key : keys) {
            StructuralSchema field = items.properties().get(key.asText());
            if (field == null) {
                errors.invalid(
                        path.field(LIST_MAP_KEYS),
                        keys,
                        "entries must all be names of item properties");
            } else {
                ValuePath fieldPath = path.field("items").field("properties").key(key.asText());
                checkMapKey(field, required.contains(key.asText()), fieldPath);
            }
            if (!seen.add(key.asText())) {
                errors.invalid(
                        path.field(LIST_MAP_KEYS), keys, "must not contain duplicate entries");
            }
        }
    }

    private void checkMapKey(StructuralSchema key, boolean isRequired, ValuePath path) {
        String reason = "this property is in " + LIST_MAP_KEYS + ", so it ";
        if (key.type().equals("array") || key.type().equals("object")) {
            errors.invalid(
                    path.field("type"),
                    key.json().path("type"),
                    "must be a scalar type if parent array's " + LIST_TYPE + " is map");
        }
        if (!isRequired && !key.json().hasNonNull("default")) {
            errors.required(
                    path.field("default"),
                    reason + "must have a default or be a required property");
        }
        if (key.is("nullable")) {
            errors.forbidden(path.field("nullable"), reason + "cannot be nullable");
        }
    }

    private void requireValue(
            StructuralSchema schema, String keyword, String expected, ValuePath path, String rule) {
        JsonNode actual = schema.json().path(keyword);
        if (actual.asText().isEmpty()) {
            errors.required(path.field(keyword), rule);
        } else if (!actual.asText().equals(expected)) {
            errors.invalid(path.field(keyword), actual, rule);
        }
    }

    private void requireOneOf(JsonNode value, List<String> supported, ValuePath path) {
        if (!supported.contains(value.asText())) {
            errors.unsupported(path, value, supported);
        }
    }

    private boolean checkPatterns(StructuralSchema schema, ValuePath path) {
        boolean valid = true;
        JsonNode pattern = schema.json().path("pattern");
        try {
            if (!pattern.isMissingNode()) {
                var _ = budget.matches(pattern.asText(), "");
            }
        } catch (CelException e) {
            errors.invalid(
                    path.field("pattern"),
                    pattern,
                    "must be a valid regular expression, but isn't: " + e.getMessage());
            valid = false;
        }
        for (StructuralSchema.Child child : schema.children(path, true)) {
            valid &= checkPatterns(child.schema(), child.path());
        }
        return valid;
    }

    private void checkDefaults(StructuralSchema schema, ValuePath path, boolean withRules) {
        JsonNode value = schema.json().path("default");
        if (!value.isMissingNode() && !value.isNull()) {
            ValuePath at = path.field("default");
            int before = errors.size();
            JsonNode pruned = value.deepCopy();
            if (!Pruning.prune(schema, pruned).isEmpty()) {
                errors.invalid(at, value, "must not have unknown fields");
            }
            ObjectValidator.checkEmbeddedResources(schema, value, at, errors);
            new ValueValidator(errors, budget).check(schema, value, MissingNode.getInstance(), at);
            if (withRules && errors.size() == before) {
                rulesForDefaults.check(schema, value, MissingNode.getInstance(), at);
            }
        }
        for (StructuralSchema.Child child : schema.children(path, false)) {
            // Kubernetes does not check the defaults below a map.
            if (!child.schema().equals(schema.additionalProperties())) {
                checkDefaults(child.schema(), child.path(), withRules);
            }
        }
    }
}
