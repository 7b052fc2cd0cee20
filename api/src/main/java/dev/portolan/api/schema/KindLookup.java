package dev.portolan.api.schema;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.api.schema.ValidationReport.Problem;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.workload.NewerField;

import java.util.List;
import java.util.Optional;

/**
 * A lookup of served kinds: in a fixed {@link KindRegistry}, or in a {@link KindCatalog} that
 * follows the stored CustomResourceDefinitions.
 */
public interface KindLookup {
    /** Returns the kind that a manifest's {@code apiVersion} and {@code kind} refer to. */
    Optional<ServedKind> byKind(String apiVersion, String kind);

    /** Returns the preferred version of a type. */
    Optional<ServedKind> byType(ResourceType type);

    /**
     * Returns the field of an object that needs the newest Kubernetes, if it has one from {@link
     * NewerSchemas}.
     */
    default Optional<NewerField> newestField(ServedKind kind, JsonNode object) {
        return Optional.empty();
    }

    /** Returns the first value of an object that a client could not decode, with its path. */
    default Optional<String> typeError(ResourceType type, Document object) {
        return byType(type)
                .flatMap(kind -> {
                    List<Problem> problems =
                            SchemaValidator.validateTypes(kind.schema(), object.node()).problems();
                    return problems.stream()
                            .filter(problem ->
                                    problems.size() == SchemaValidator.MAX_PROBLEMS
                                            || switch (problem.cause()) {
                                                // The entries of a map that has too many are not
                                                // checked.
                                                case FieldValueTypeInvalid, FieldValueTooMany ->
                                                        true;
                                                // A sum of valid counts may exceed a CRD's bounds.
                                                case FieldValueInvalid -> kind.applied().isEmpty();
                                                default -> false;
                                            })
                            .map(problem -> problem.field() + ": " + problem.message())
                            .findFirst();
                });
    }
}
