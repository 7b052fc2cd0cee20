package dev.portolan.api.schema;

import java.util.List;

/**
 * The result of validating an object against its schema.
 *
 * @param unknownFields the paths of fields that the schema does not define, such as {@code
 *     spec.clusterz}
 * @param problems the values that violate the schema
 */
public record ValidationReport(List<String> unknownFields, List<Problem> problems) {
    public ValidationReport {
        unknownFields = List.copyOf(unknownFields);
        problems = List.copyOf(problems);
    }

    /**
     * An invalid or missing value.
     *
     * @param field the field path, such as {@code
     *     spec.template.spec.containers[0].resources.requests[cpu]}
     * @param message a description of the error and of the expected value
     */
    public record Problem(String field, Cause cause, String message) {}

    /** The cause types of a Kubernetes Status, spelled as on the wire. */
    public enum Cause {
        FieldValueRequired,
        FieldValueInvalid,
        FieldValueNotSupported,
        FieldValueDuplicate,
        FieldValueTooMany,
        FieldValueTypeInvalid
    }

    public boolean isClean() {
        return unknownFields.isEmpty() && problems.isEmpty();
    }

    /** Returns one warning per unknown field, for {@code fieldValidation=Warn}. */
    public List<String> warnings() {
        return unknownFields.stream().map(path -> "unknown field \"" + path + "\"").toList();
    }
}
