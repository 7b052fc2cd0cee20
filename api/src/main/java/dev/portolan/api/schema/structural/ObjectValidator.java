package dev.portolan.api.schema.structural;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.api.protocol.StatusCause;
import dev.portolan.model.resource.LabelSyntax;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;

/** The validation of a pruned and defaulted object against all parts of its schema. */
public final class ObjectValidator {
    /** After one of these errors, a rule could see a value of an unexpected type or size. */
    private static final Set<String> ERRORS_THAT_BLOCK_RULES =
            Set.of(
                    "FieldValueNotSupported",
                    "FieldValueRequired",
                    "FieldValueTooLong",
                    "FieldValueTooMany",
                    "FieldValueTypeInvalid");

    private ObjectValidator() {}

    /**
     * Adds the errors of an object to {@code errors}.
     *
     * @param old the stored object; a missing node for a create
     * @return warnings about failed rules whose values have not changed
     * @throws WorkBudget.ExceededException if the validation is too expensive
     */
    public static List<String> validate(
            StructuralSchema schema, JsonNode object, JsonNode old, FieldErrors errors) {
        new ValueValidator(errors, new WorkBudget()).check(schema, object, old, ValuePath.ROOT);
        checkEmbeddedResources(schema, object, ValuePath.ROOT, errors);
        // As in Kubernetes, an object that already has duplicates may keep them.
        FieldErrors duplicates = duplicatesIn(schema, object);
        if (!duplicates.isEmpty() && duplicatesIn(schema, old).isEmpty()) {
            errors.addAll(duplicates);
        }
        if (!schema.hasRulesBelow()) {
            return List.of();
        }
        if (errors.causes().stream()
                .map(StatusCause::reason)
                .anyMatch(ERRORS_THAT_BLOCK_RULES::contains)) {
            errors.add(
                    "FieldValueInvalid",
                    ValuePath.ROOT,
                    () ->
                            "Invalid value: null: some validation rules were not checked because"
                                    + " the object was invalid; correct the existing errors to"
                                    + " complete validation");
            return List.of();
        }
        RuleEvaluator rules = new RuleEvaluator(errors);
        rules.check(schema, object, old, ValuePath.ROOT);
        return rules.warnings();
    }

    private record Located(JsonNode value, ValuePath path) {}

    private static void walk(
            StructuralSchema schema, Located at, BiConsumer<StructuralSchema, Located> visitor) {
        visitor.accept(schema, at);
        for (Map.Entry<String, JsonNode> entry : at.value().properties()) {
            StructuralSchema field = schema.field(entry.getKey());
            if (field != null && entry.getValue().isContainerNode()) {
                ValuePath path = schema.pathOf(entry.getKey(), at.path());
                walk(field, new Located(entry.getValue(), path), visitor);
            }
        }
        StructuralSchema items = schema.items();
        for (int i = 0; items != null && at.value().has(i); i++) {
            walk(items, new Located(at.value().get(i), at.path().index(i)), visitor);
        }
    }

    private static FieldErrors duplicatesIn(StructuralSchema root, JsonNode object) {
        FieldErrors errors = new FieldErrors();
        walk(
                root,
                new Located(object, ValuePath.ROOT),
                (schema, at) -> {
                    if (!at.value().isArray() || schema.listType().equals("atomic")) {
                        return;
                    }
                    Map<String, Integer> counts = new HashMap<>();
                    for (int i = 0; i < at.value().size(); i++) {

                        JsonNode key = schema.keyOf(at.value().get(i));
                        if (counts.merge(key.toString(), 1, Integer::sum) == 2) {
                            errors.duplicate(at.path().index(i), key);
                        }
                    }
                });
        return errors;
    }

    static void checkEmbeddedResources(
            StructuralSchema root, JsonNode value, ValuePath path, FieldErrors errors) {
        walk(
                root,
                new Located(value, path),
                (schema, at) -> {
                    if (schema.is(StructuralSchema.EMBEDDED) && at.value().isObject()) {
                        checkEmbeddedResource(at.value(), at.path(), errors);
                    }
                });
    }

    private static void checkEmbeddedResource(JsonNode object, ValuePath path, FieldErrors errors) {
        for (String field : List.of("apiVersion", "kind")) {
            JsonNode value = object.path(field);
            if (value.isMissingNode()) {
                errors.required(path.field(field), "");
            } else if (!value.isTextual()) {
                errors.invalid(path.field(field), value, "must be a string");
            } else if (value.asText().isEmpty()) {
                errors.invalid(path.field(field), value, "must not be empty");
            }
        }
        String apiVersion = object.path("apiVersion").asText();
        if (apiVersion.indexOf('/') != apiVersion.lastIndexOf('/')) {
            errors.invalid(
                    path.field("apiVersion"),
                    object.path("apiVersion"),
                    "unexpected GroupVersion string: " + apiVersion);
        }
        JsonNode kind = object.path("kind");
        if (kind.isTextual() && !kind.asText().isEmpty() && !StringFormats.isKind(kind.asText())) {
            errors.invalid(path.field("kind"), kind, StringFormats.KIND_RULE);
        }
        checkMetadata(object.path("metadata"), path.field("metadata"), errors);
    }

    private static void checkMetadata(JsonNode metadata, ValuePath path, FieldErrors errors) {
        if (metadata.isValueNode() && !metadata.isNull()) {
            errors.invalid(path, metadata, "must be an object");
        }
        String name = metadata.path("name").asText();
        if (name.contains("/") || name.contains("%") || name.equals(".") || name.equals("..")) {
            errors.invalid(path.field("name"), metadata.path("name"), "must be a path segment");
        }
        metadata.path("labels")
                .forEachEntry((key, value) -> {
                    if (!LabelSyntax.isKey(key)
                            || !value.isTextual()
                            || !LabelSyntax.isValue(value.asText())) {
                        errors.invalid(path.field("labels"), value, key + " is not a valid label");
                    }
                });
    }
}
