package dev.portolan.api.admission.policy;

import com.google.common.collect.Maps;

import dev.portolan.api.admission.match.AdmissionExpression;
import dev.portolan.interpreters.cel.CelBudget;
import dev.portolan.interpreters.cel.CelException;
import dev.portolan.model.resource.MessageText;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** One run of a policy's expressions, for one request and one parameter object. */
final class PolicyEvaluation {
    private static final int MAX_MESSAGE_CHARACTERS = 5 * 1024;

    /** Bounds the stack, since a variable is evaluated inside the expression that first uses it. */
    private static final int MAX_VARIABLE_DEPTH = 32;

    /**
     * A validation that is false, or an expression that failed.
     *
     * @param index the position among the validations
     */
    record Violation(int index, String message, String reason, boolean isError) {
        static Violation error(int index, String message) {
            return new Violation(index, message, "Invalid", true);
        }
    }

    /**
     * The findings of a run.
     *
     * @param annotations the audit annotations that have a value, by key
     * @param annotationErrors the failures of the others, which no action of a binding softens
     */
    record Findings(
            List<Violation> violations,
            Map<String, String> annotations,
            List<String> annotationErrors) {}

    private final AdmissionPolicy policy;
    private final Map<String, Object> inputs;
    private final CelBudget budget;

    /** The value or the {@link CelException} of each variable that was used, by position. */
    private final Map<Integer, Object> results = new HashMap<>();

    private int depth;

    PolicyEvaluation(AdmissionPolicy policy, Map<String, Object> inputs, CelBudget budget) {
        this.policy = policy;
        this.inputs = inputs;
        this.budget = budget;
    }

    Findings run() {
        var findings = new Findings(new ArrayList<>(), new LinkedHashMap<>(), new ArrayList<>());
        try {
            if (!policy.conditions().allHold(inputs, budget)) {
                return findings;
            }
        } catch (CelException e) {
            findings.violations().add(Violation.error(0, String.valueOf(e.getMessage())));
            return findings;
        }
        Map<String, Object> values = withVariables(policy.variables().size());
        for (int i = 0; i < policy.validations().size(); i++) {
            validate(i, values).ifPresent(findings.violations()::add);
        }
        policy.auditAnnotations().forEach(annotation -> annotate(annotation, values, findings));
        return findings;
    }

    private Optional<Violation> validate(int index, Map<String, Object> values) {
        AdmissionPolicy.Validation rule = policy.validations().get(index);
        try {
            if (rule.expression().program().evaluateBoolean(values, budget)) {
                return Optional.empty();
            }
        } catch (CelException e) {
            return Optional.of(Violation.error(index, rule.expression().describe(e)));
        }
        String message =
                rule.messageExpression()
                        .flatMap(expression -> message(expression, values))
                        .orElse(
                                rule.message().isEmpty()
                                        ? "failed expression: " + rule.expression().text()
                                        : rule.message());
        return Optional.of(new Violation(index, message, rule.reason(), false));
    }

    /** Returns empty if the expression gives no usable message, so that the fixed one is shown. */
    private Optional<String> message(AdmissionExpression expression, Map<String, Object> values) {
        try {
            return Optional.of(expression.program().evaluateString(values, budget).strip())
                    .filter(text ->
                            !text.isEmpty()
                                    && text.length() <= MAX_MESSAGE_CHARACTERS
                                    && !text.contains("\n"));
        } catch (CelException _) {
            return Optional.empty();
        }
    }

    private void annotate(
            AdmissionPolicy.Named annotation, Map<String, Object> values, Findings findings) {
        try {
            if (annotation.expression().program().evaluate(values, budget) instanceof String value
                    && !value.isBlank()) {
                findings.annotations()
                        .put(annotation.name(), MessageText.abbreviate(value.strip()));
            }
        } catch (CelException e) {
            findings.annotationErrors().add(annotation.expression().describe(e));
        }
    }

    /**
     * Returns the inputs with the first {@code count} variables, each evaluated at its first use.
     */
    private Map<String, Object> withVariables(int count) {
        Map<String, Integer> positions = new HashMap<>();
        for (int i = 0; i < count; i++) {
            positions.put(policy.variables().get(i).name(), i);
        }
        Map<String, Object> values = new HashMap<>(inputs);
        values.put("variables", Maps.transformValues(positions, this::variable));
        return values;
    }

    private Object variable(int position) {
        Object result = results.get(position);
        if (result == null) {
            result = evaluateVariable(position);
            results.put(position, result);
        }
        if (result instanceof CelException failure) {
            throw failure;
        }
        return result;
    }

    private Object evaluateVariable(int position) {
        AdmissionPolicy.Named variable = policy.variables().get(position);
        budget.charge(position);
        depth++;
        try {
            return depth > MAX_VARIABLE_DEPTH
                    ? new CelException(
                            "variables are nested more than " + MAX_VARIABLE_DEPTH + " levels deep")
                    : variable.expression().program().evaluate(withVariables(position), budget);
        } catch (CelException.BudgetExceeded e) {
            throw e;
        } catch (CelException e) {
            return new CelException(
                    "composited variable \""
                            + variable.name()
                            + "\" fails to evaluate: "
                            + e.getMessage());
        } finally {
            depth--;
        }
    }
}
