package dev.portolan.api.admission.dynamic;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;

import dev.portolan.api.admission.match.AdmissionExpression;
import dev.portolan.api.admission.match.AdmissionRequest;
import dev.portolan.api.admission.policy.AdmissionPolicy;
import dev.portolan.api.admission.webhook.Webhook;
import dev.portolan.api.protocol.ApiErrors;
import dev.portolan.api.protocol.ApiException;
import dev.portolan.api.protocol.StatusCause;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceType;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** The check that the expressions of an admission policy or a webhook configuration compile. */
final class ExpressionCheck {
    /** Bounds the time that a write takes, and that each node needs to compile the object again. */
    private static final int MAX_EXPRESSIONS = 1_000;

    private static final int MAX_CHARACTERS = 200_000;

    private ExpressionCheck() {}

    /**
     * Checks a write of an admission kind.
     *
     * @throws ApiException 422 with the errors of the compiler
     */
    static void require(AdmissionRequest request) {
        if (request.object().get() instanceof ObjectNode object) {
            String field = object.has("webhooks") ? "webhooks" : "spec";
            List<StatusCause> causes =
                    object.path(field).equals(request.oldObject().get().path(field))
                            ? List.of()
                            : problems(request.key().type(), Document.wrap(object), field);
            if (!causes.isEmpty()) {
                throw ApiErrors.invalid(
                        request.kind().group(),
                        request.kind().kind(),
                        request.key().name(),
                        causes);
            }
        }
    }

    private static List<StatusCause> problems(ResourceType type, Document object, String field) {
        List<String> sources =
                Stream.of("expression", "messageExpression", "valueExpression")
                        .flatMap(name -> object.at(field).findValuesAsText(name).stream())
                        .toList();
        if (sources.size() > MAX_EXPRESSIONS
                || sources.stream().mapToInt(String::length).sum() > MAX_CHARACTERS) {
            return List.of(
                    StatusCause.forbidden(
                            field,
                            "may have at most "
                                    + MAX_EXPRESSIONS
                                    + " expressions with "
                                    + MAX_CHARACTERS
                                    + " characters together"));
        }
        List<StatusCause> causes = new ArrayList<>();
        if (type.equals(ResourceType.ADMISSION_POLICIES)) {
            checkPolicy(AdmissionPolicy.compile(object), causes);
        }
        List<JsonNode> webhooks = object.items("webhooks");
        for (int i = 0; i < webhooks.size(); i++) {
            check(
                    "webhooks[" + i + "].matchConditions[%d].expression",
                    Webhook.conditionsOf(webhooks.get(i)).expressions(),
                    Optional::of,
                    causes);
        }
        return causes;
    }

    private static void checkPolicy(AdmissionPolicy policy, List<StatusCause> causes) {
        check(
                "spec.matchConditions[%d].expression",
                policy.conditions().expressions(), Optional::of, causes);
        check(
                "spec.variables[%d].expression",
                policy.variables(), variable -> Optional.of(variable.expression()), causes);
        check(
                "spec.validations[%d].expression",
                policy.validations(), rule -> Optional.of(rule.expression()), causes);
        check(
                "spec.validations[%d].messageExpression",
                policy.validations(), AdmissionPolicy.Validation::messageExpression, causes);
        check(
                "spec.auditAnnotations[%d].valueExpression",
                policy.auditAnnotations(),
                annotation -> Optional.of(annotation.expression()),
                causes);
    }

    private static <T> void check(
            String path,
            List<T> items,
            Function<T, Optional<AdmissionExpression>> expressionOf,
            List<StatusCause> causes) {
        for (int i = 0; i < items.size(); i++) {
            Optional<AdmissionExpression> expression = expressionOf.apply(items.get(i));
            Optional<String> problem = expression.flatMap(AdmissionExpression::problem);
            if (problem.isPresent()) {
                TextNode text = TextNode.valueOf(expression.orElseThrow().text());
                causes.add(StatusCause.invalid(path.formatted(i), text + ": " + problem.get()));
            }
        }
    }
}
