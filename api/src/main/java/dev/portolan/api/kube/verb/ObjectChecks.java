package dev.portolan.api.kube.verb;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.access.ObjectWrite;
import dev.portolan.api.access.WriteAuthorizer;
import dev.portolan.api.admission.Admission;
import dev.portolan.api.flow.RequestCost;
import dev.portolan.api.kube.protocol.ApiException;
import dev.portolan.api.kube.protocol.ApiRequest;
import dev.portolan.api.kube.protocol.Cause;
import dev.portolan.api.kube.protocol.Failures;
import dev.portolan.api.schema.Defaults;
import dev.portolan.api.schema.SchemaValidator;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.api.schema.ValidationReport;
import dev.portolan.model.resource.Document;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The stages that an object passes before it is stored: pruning of unknown fields, defaulting, metadata and schema validation, admission checks, and authorization of its content. Validation and admission each report their errors together.
 */
final class ObjectChecks {
    private final List<Admission> admissions;
    private final Admission.Others others;
    private final WriteAuthorizer authorizer;

    ObjectChecks(List<Admission> admissions, Admission.Others others, WriteAuthorizer authorizer) {
        this.admissions = List.copyOf(admissions);
        this.others = others;
        this.authorizer = authorizer;
    }

    /**
 * A submitted object without its unknown fields.
 * @param warnings one message per unknown field if {@code fieldValidation} is {@code Warn}
 */
    record Decoded(ObjectNode object, List<String> warnings) {}

    /**
 * Prunes the fields that the schema does not declare. Takes ownership of {@code object}.
 * @throws ApiException 400 for an unknown field if {@code fieldValidation} is {@code Strict}
 */
    Decoded decode(ServedKind kind, ObjectNode object, ApiRequest request) {
        ObjectLimits.require(object);
        RequestCost.awaitTurnFor(() -> Document.owning(object).weight());
        ValidationReport report = SchemaValidator.validate(kind.schema(), object);
        if (report.unknownFields().isEmpty()) {
            return new Decoded(object, List.of());
        }
        String mode = request.parameter("fieldValidation").orElse("Warn");
        List<String> warnings =
                switch (mode) {
                    case "Strict" -> throw Failures.badRequest(report.strictError());
                    case "Warn" -> report.warnings();
                    case "Ignore" -> List.of();
                    default ->
                            throw Failures.badRequest(
                                    "fieldValidation must be Strict, Warn or Ignore, not \""
                                            + mode
                                            + "\"");
                };
        return new Decoded(Defaults.prune(kind, Document.owning(object)).mutableCopy(), warnings);
    }

    /**
 * Defaults, validates and authorizes the object to be stored. Takes ownership of {@code object}.
 * @throws ApiException 422 with the validation errors, or 403 if the content needs permissions that the caller lacks
 */
    Checked check(
            Target target, ObjectNode object, Optional<Document> old, List<String> warningsBefore) {
        ServedKind kind = target.kind();
        List<Cause> causes = new ArrayList<>(NameRules.problems(kind, object.path("metadata")));
        Document document = Defaults.apply(kind, Document.owning(object));
        SchemaValidator.validate(kind.schema(), document.node()).problems().stream()
                .map(problem ->
                        new Cause(problem.cause().name(), problem.field(), problem.message()))
                .filter(cause ->
                        causes.stream().noneMatch(known -> known.field().equals(cause.field())))
                .forEach(causes::add);
        refuse(kind, document, causes);

        List<String> warnings = new ArrayList<>(warningsBefore);
        for (Admission admission : admissions) {
            Admission.Review review =
                    admission.review(new Admission.Input(kind, document, old, others));
            causes.addAll(review.causes());
            warnings.addAll(review.warnings());
        }
        refuse(kind, document, causes);
        Document authorized =
                authorizer.authorize(
                        new ObjectWrite(target.request().caller(), kind.type(), document, old),
                        warnings::add);
        return new Checked(authorized, warnings);
    }

    private static void refuse(ServedKind kind, Document document, List<Cause> causes) {
        if (!causes.isEmpty()) {
            throw Failures.invalid(kind.group(), kind.kind(), document.name(), causes);
        }
    }
}
