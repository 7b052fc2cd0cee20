package dev.portolan.api.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.schema.Schema.ArraySchema;
import dev.portolan.api.schema.Schema.ObjectSchema;
import dev.portolan.api.schema.Schema.Scalar;
import dev.portolan.api.schema.ValidationReport.Cause;
import dev.portolan.api.schema.ValidationReport.Problem;
import dev.portolan.api.schema.structural.ValuePath;
import dev.portolan.model.resource.MessageText;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Validates an object against its schema and reports all problems together. A null field counts as
 * absent, as in Kubernetes. Has no side effects.
 */
public final class SchemaValidator {
    /** The maximum number of problems in a report, and separately of unknown fields. */
    public static final int MAX_PROBLEMS = 100;

    /** Controllers copy these maps into hash tables that take quadratic time for colliding keys. */
    private static final Set<String> SIZE_LIMITED_MAPS =
            Set.of(
                    "labels",
                    "annotations",
                    "matchLabels",
                    "nodeSelector",
                    "selector",
                    "requests",
                    "limits");

    private static final int MAX_MAP_ENTRIES = 1000;

    private final List<String> unknownFields = new ArrayList<>();
    private final List<Problem> problems = new ArrayList<>();

    private final boolean typesOnly;

    private SchemaValidator(boolean typesOnly) {
        this.typesOnly = typesOnly;
    }

    /** Returns the unknown fields and invalid values in {@code value}. */
    public static ValidationReport validate(Schema schema, JsonNode value) {
        return run(new SchemaValidator(false), schema, value);
    }

    /**
     * Like {@link #validate}, but accepts absent required fields, duplicate list items and any
     * size.
     */
    public static ValidationReport validateTypes(Schema schema, JsonNode value) {
        return run(new SchemaValidator(true), schema, value);
    }

    private static ValidationReport run(SchemaValidator validator, Schema schema, JsonNode value) {
        validator.check(schema, value, ValuePath.ROOT);
        return new ValidationReport(validator.unknownFields, validator.problems);
    }

    private void check(Schema schema, JsonNode value, ValuePath path) {
        switch (schema.resolved()) {
            case Scalar scalar -> checkScalar(scalar, value, path);
            case ObjectSchema objectSchema -> checkObject(objectSchema, value, path);
            case ArraySchema arraySchema -> checkList(arraySchema, value, path);
            case Schema.Any ignored -> {}
            case Schema.Ref ref -> throw new IllegalStateException("unresolved " + ref);
        }
    }

    private void checkScalar(Scalar scalar, JsonNode value, ValuePath path) {
        var violation = ScalarValidator.validate(scalar, value);
        if (violation.isPresent()) {
            addProblem(path, violation.get().cause(), violation.get().message());
        } else if (value.isTextual() && !scalar.length().equals(Schema.Size.ANY)) {
            String text = value.asText();
            checkSize(scalar.length(), text.codePointCount(0, text.length()), "character", path);
        }
    }

    private void checkSize(Schema.Size allowed, int size, String unit, ValuePath path) {
        if (typesOnly || (size >= allowed.minimum() && size <= allowed.maximum())) {
            return;
        }
        String bound =
                size < allowed.minimum()
                        ? "at least " + MessageText.count(allowed.minimum(), unit)
                        : "at most " + MessageText.count(allowed.maximum(), unit);
        addProblem(
                path,
                Cause.FieldValueInvalid,
                "Invalid value: must have " + bound + ", but has " + size);
    }

    private void checkObject(ObjectSchema objectSchema, JsonNode value, ValuePath path) {
        if (!(value instanceof ObjectNode object)) {
            addProblem(
                    path,
                    Cause.FieldValueTypeInvalid,
                    ScalarValidator.typeMessage("an object", value));
            return;
        }
        boolean isMap = objectSchema.fields().isEmpty();
        for (Map.Entry<String, JsonNode> entry : object.properties()) {
            String name = entry.getKey();
            ValuePath fieldPath = isMap ? path.key(name) : path.field(name);
            if (objectSchema.field(name).isEmpty()) {
                if (unknownFields.size() < MAX_PROBLEMS) {
                    unknownFields.add(fieldPath.withoutKeys().toString());
                }
            } else if (entry.getValue().size() > MAX_MAP_ENTRIES
                    && SIZE_LIMITED_MAPS.contains(name)) {
                addProblem(
                        fieldPath,
                        Cause.FieldValueTooMany,
                        "Too many: must have at most " + MAX_MAP_ENTRIES + " entries");
            } else if (!entry.getValue().isNull()) {
                check(objectSchema.field(name).get(), entry.getValue(), fieldPath);
            }
        }
        for (String name : objectSchema.required()) {
            if (!typesOnly && !object.hasNonNull(name)) {
                addProblem(path.field(name), Cause.FieldValueRequired, "Required value");
            }
        }
    }

    private void checkList(ArraySchema arraySchema, JsonNode value, ValuePath path) {
        if (!(value instanceof ArrayNode array)) {
            addProblem(
                    path,
                    Cause.FieldValueTypeInvalid,
                    ScalarValidator.typeMessage("a list", value));
            return;
        }
        for (int i = 0; i < array.size(); i++) {
            check(arraySchema.items(), array.get(i), path.index(i));
        }
        checkSize(arraySchema.size(), array.size(), "item", path);
        checkDuplicates(arraySchema, array, path);
    }

    private void checkDuplicates(ArraySchema arraySchema, ArrayNode array, ValuePath path) {
        if (typesOnly
                || arraySchema.listType() == ArraySchema.ListType.ATOMIC
                || array.size() < 2) {
            return;
        }
        // Strings are comparable, which keeps the set fast when hash codes collide.
        Set<String> seenKeys = new HashSet<>();
        for (int i = 0; i < array.size(); i++) {
            JsonNode itemKey = ListItemKeys.keyOf(arraySchema, array.get(i));
            if (!itemKey.isMissingNode() && !seenKeys.add(itemKey.toString())) {
                addProblem(path.index(i), Cause.FieldValueDuplicate, "Duplicate value: " + itemKey);
            }
        }
    }

    private void addProblem(ValuePath path, Cause cause, String message) {
        if (problems.size() < MAX_PROBLEMS) {
            problems.add(new Problem(path.toString(), cause, message));
        }
    }
}
