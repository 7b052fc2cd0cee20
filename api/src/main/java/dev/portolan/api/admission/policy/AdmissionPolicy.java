package dev.portolan.api.admission.policy;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.api.admission.match.AdmissionExpression;
import dev.portolan.api.admission.match.MatchConditions;
import dev.portolan.api.admission.match.RequestMatcher;
import dev.portolan.interpreters.cel.CelEnvironment;
import dev.portolan.interpreters.cel.ValueType;
import dev.portolan.model.resource.Document;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A compiled ValidatingAdmissionPolicy.
 *
 * @param failsClosed true if the failure policy is {@code Fail}
 */
public record AdmissionPolicy(
        String name,
        RequestMatcher matcher,
        boolean failsClosed,
        Optional<ParamKind> paramKind,
        MatchConditions conditions,
        List<Named> variables,
        List<Validation> validations,
        List<Named> auditAnnotations) {

    /** The kind of a policy's parameters. */
    public record ParamKind(String apiVersion, String kind) {
        public static Optional<ParamKind> of(Document policy) {
            return policy.optionalText("spec", "paramKind", "kind")
                    .map(kind ->
                            new ParamKind(policy.text("spec", "paramKind", "apiVersion"), kind));
        }
    }

    /** A variable or an audit annotation. */
    public record Named(String name, AdmissionExpression expression) {}

    /**
     * One rule of a policy.
     *
     * @param message the fixed message, or empty
     * @param reason the reason in the Status of a denial
     */
    public record Validation(
            AdmissionExpression expression,
            Optional<AdmissionExpression> messageExpression,
            String message,
            String reason) {}

    /** Compiles a policy. Each expression keeps its own compilation error. */
    public static AdmissionPolicy compile(Document policy) {
        return compile(policy, ValueType.DYN, ValueType.DYN);
    }

    /** Compiles a policy for objects and parameters of the given types. */
    public static AdmissionPolicy compile(Document policy, ValueType object, ValueType params) {
        JsonNode spec = policy.at("spec");
        Optional<ParamKind> paramKind = ParamKind.of(policy);
        CelEnvironment typed =
                AdmissionExpression.ENVIRONMENT
                        .withVariable("object", object)
                        .withVariable("oldObject", object);
        CelEnvironment base = paramKind.isPresent() ? typed.withVariable("params", params) : typed;
        CelEnvironment authorizing = AdmissionExpression.withAuthorizer(base);
        List<Named> variables = new ArrayList<>();
        for (JsonNode variable : spec.path("variables")) {
            CelEnvironment scope = declare(authorizing, variables);
            var expression = AdmissionExpression.compile(scope, variable.path("expression"));
            variables.add(new Named(variable.path("name").asText(), expression));
        }
        CelEnvironment forRules = declare(authorizing, variables);
        CelEnvironment forMessages = declare(base, variables);
        return new AdmissionPolicy(
                policy.name(),
                RequestMatcher.ofMatchResources(spec.path("matchConstraints")),
                !spec.path("failurePolicy").asText().equals("Ignore"),
                paramKind,
                MatchConditions.compile(authorizing, spec.path("matchConditions")),
                List.copyOf(variables),
                spec.path("validations")
                        .valueStream()
                        .map(rule -> validation(rule, forRules, forMessages))
                        .toList(),
                spec.path("auditAnnotations")
                        .valueStream()
                        .map(annotation -> auditAnnotation(annotation, forRules))
                        .toList());
    }

    private static Named auditAnnotation(JsonNode annotation, CelEnvironment environment) {
        JsonNode text = annotation.path("valueExpression");
        var value = AdmissionExpression.compile(environment, text, "string", "null_type");
        return new Named(annotation.path("key").asText(), value);
    }

    private static CelEnvironment declare(CelEnvironment environment, List<Named> variables) {
        Map<String, ValueType> types = new HashMap<>();
        variables.forEach(
                variable -> types.put(variable.name(), variable.expression().resultType()));
        return environment.withVariable("variables", new ValueType.ObjectOf(types));
    }

    private static Validation validation(
            JsonNode rule, CelEnvironment forRules, CelEnvironment forMessages) {
        return new Validation(
                AdmissionExpression.compile(forRules, rule.path("expression"), "bool"),
                Optional.of(rule.path("messageExpression"))
                        .filter(source -> !source.asText("").isBlank())
                        .map(source -> AdmissionExpression.compile(forMessages, source, "string")),
                rule.path("message").asText("").strip(),
                rule.path("reason").asText("Invalid"));
    }
}
