package dev.portolan.api.kube.verb;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.defaults.KindDefaults;
import dev.portolan.api.protocol.ApiErrors;
import dev.portolan.api.protocol.ApiRequest;
import dev.portolan.api.protocol.StatusCause;
import dev.portolan.api.schema.SchemaValidator;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.api.schema.ValidationReport;
import dev.portolan.api.validation.AdmissionCheck;
import dev.portolan.api.validation.KindValidator;
import dev.portolan.model.resource.Document;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** The validation of an object by its schema and, for a built-in kind, by {@link KindValidator}. */
final class ObjectValidation {
    private ObjectValidation() {}

    /**
     * Rejects a value that Kubernetes cannot decode, such as a string where a number belongs.
     *
     * @param report the result of {@link SchemaValidator#validateTypes}
     * @throws ApiException 422 for a patch and 400 otherwise, as in Kubernetes
     */
    static void requireDecodable(
            ServedKind kind, ObjectNode object, ValidationReport report, ApiRequest request) {
        String problems =
                report.problems().stream()
                        .filter(problem ->
                                problem.cause() != ValidationReport.Cause.FieldValueTooMany)
                        .map(problem -> problem.field() + ": " + problem.message())
                        .collect(Collectors.joining(", "));
        if (problems.isEmpty()) {
            return;
        }
        if (request.method().equals("PATCH")) {
            String name = object.path("metadata").path("name").asText();
            throw ApiErrors.invalid(
                    kind.group(),
                    kind.kind(),
                    name,
                    List.of(StatusCause.invalid("patch", problems)));
        }
        throw ApiErrors.badRequest(
                "%s in version \"%s\" cannot be handled as a %s: %s"
                        .formatted(kind.kind(), kind.version(), kind.kind(), problems));
    }

    /** Validates the served form of an object. The rules run only if all values have their type. */
    static AdmissionCheck.Review validate(
            ResourceRequest request, Document object, Optional<Document> old) {
        ServedKind kind = request.kind();
        boolean hasRules = KindValidator.covers(kind);
        ValidationReport report =
                hasRules
                        ? SchemaValidator.validateTypes(kind.schema(), object.node())
                        : SchemaValidator.validate(kind.schema(), object.node());
        List<StatusCause> causes =
                report.problems().stream()
                        .map(problem ->
                                new StatusCause(
                                        problem.cause().name(), problem.field(), problem.message()))
                        .toList();
        return hasRules && causes.isEmpty()
                ? KindValidator.validate(
                        request.requestedKind(),
                        KindDefaults.served(kind, object),
                        old.map(stored -> KindDefaults.served(kind, stored)))
                : new AdmissionCheck.Review(causes, List.of());
    }
}
