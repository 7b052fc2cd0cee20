package dev.portolan.api.admission.dynamic;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;

import dev.portolan.api.admission.match.AdmissionExpression;
import dev.portolan.api.admission.policy.AdmissionPolicy;
import dev.portolan.api.admission.webhook.Webhook;
import dev.portolan.api.protocol.StatusCause;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceType;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** The check that the expressions of an admission policy or a webhook configuration compile. */
public final class ExpressionCheck {
    /** Bounds the time that a write takes, and that each node needs to compile the object again. */
    private static final int MAX_EXPRESSIONS = 1_000;

    private static final int MAX_CHARACTERS = 200_000;

    private ExpressionCheck() {}

    /** Returns the errors of the compiler. The object may be of any type, and otherwise invalid. */
    public static List<StatusCause> causes(
            ResourceType type, Document object, Optional<Document> old) {
        String field = object.has("webhooks") ? "webhooks" : "spec";
        return !type.group().equals(ResourceType.ADMISSION_GROUP)
                        || old.filter(stored -> stored.at(field).equals(object.at(field)))
                                .isPresent()
                ? List.of()
                : problems(type, object, field);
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
            // An invalid selector cannot be read.
            Document unselective =
                    object.edit(root -> root.withObject("/spec").remove("matchConstraints"));
            checkPolicy(AdmissionPolicy.compile(unselective), causes);
        }
        List<JsonNode> webhooks = object.items("webhooks");
        for (int i = 0; i < webhooks.size(); i++) {
            check(
                    "webhooks[" + i + "].matchConditions[%d].expression",
                    Webhook.conditionsOf(webhooks.get(i)).expressions(),
                    Optional::of,
                    causes);
        }
        return List.copyOf(causes);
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
            // A blank expression is reported as missing.
            if (problem.isPresent() && !expression.orElseThrow().text().isEmpty()) {
                TextNode text = TextNode.valueOf(expression.orElseThrow().text());
                causes.add(StatusCause.invalid(path.formatted(i), text + ": " + problem.get()));
            }
        }
    }
}
