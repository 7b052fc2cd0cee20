package dev.portolan.model.policy;

import dev.portolan.model.cel.CelBudget;
import dev.portolan.model.cel.CelEnvironment;
import dev.portolan.model.cel.CelException;
import dev.portolan.model.cel.CelProgramCache;
import dev.portolan.model.resource.Document;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A condition that a workload's copy must meet for its member to be healthy in a rollout.
 * Thread-safe.
 *
 * @param expression a boolean CEL expression over {@code object}, the copy with its status
 */
public record HealthGate(String name, String expression) {
    private static final int MAX_CHARACTERS = 500;

    /** The cost of one evaluation, which the leader pays for every member of the current wave. */
    private static final long MAX_UNITS = 5_000;

    private static final int MAX_CACHED_CHARACTERS = 200_000;
    private static final String OBJECT = "object";
    private static final CelEnvironment CEL = CelEnvironment.kubernetes().withVariable(OBJECT);
    private static final CelProgramCache PROGRAMS = new CelProgramCache(CEL, MAX_CACHED_CHARACTERS);

    public HealthGate {
        if (expression.length() > MAX_CHARACTERS) {
            throw new IllegalArgumentException(
                    "expression may have at most " + MAX_CHARACTERS + " characters");
        }
        try {
            String type = PROGRAMS.compile(expression).resultTypeName();
            if (!List.of("bool", "dyn").contains(type)) {
                throw new IllegalArgumentException("expression must evaluate to bool, not " + type);
            }
        } catch (CelException e) {
            throw new IllegalArgumentException("expression is invalid: " + e.getMessage(), e);
        }
    }

    /** Returns the reason why the copy does not pass. An expression that fails does not pass. */
    public Optional<String> objection(Document copy) {
        try {
            return PROGRAMS.compile(expression)
                            .evaluateJson(Map.of(OBJECT, copy.node()), new CelBudget(MAX_UNITS))
                            .booleanValue()
                    ? Optional.empty()
                    : Optional.of("gate " + name + " is not true");
        } catch (CelException e) {
            return Optional.of("gate " + name + " cannot be evaluated: " + e.getMessage());
        }
    }
}
