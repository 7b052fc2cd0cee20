package dev.portolan.api.admission.match;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.interpreters.cel.CelBudget;
import dev.portolan.interpreters.cel.CelEnvironment;
import dev.portolan.interpreters.cel.CelException;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The CEL conditions that narrow the requests of a policy or a webhook. */
public record MatchConditions(List<AdmissionExpression> expressions) {
    public MatchConditions {
        expressions = List.copyOf(expressions);
    }

    public static MatchConditions compile(CelEnvironment environment, JsonNode conditions) {
        return new MatchConditions(
                conditions
                        .valueStream()
                        .map(condition ->
                                AdmissionExpression.compile(
                                        environment, condition.path("expression"), "bool"))
                        .toList());
    }

    /**
     * Returns true if every condition is true.
     *
     * @throws CelException if a condition fails, and none is false
     */
    public boolean allHold(Map<String, ?> variables, CelBudget budget) {
        List<String> failures = new ArrayList<>();
        for (AdmissionExpression condition : expressions) {
            try {
                if (!condition.program().evaluateBoolean(variables, budget)) {
                    return false;
                }
            } catch (CelException e) {
                failures.add(condition.describe(e));
            }
        }
        if (!failures.isEmpty()) {
            throw new CelException(
                    failures.size() == 1 ? failures.getFirst() : failures.toString());
        }
        return true;
    }
}
