package dev.portolan.model.policy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.DoubleNode;

import dev.portolan.interpreters.cel.CelBudget;
import dev.portolan.interpreters.cel.CelEnvironment;
import dev.portolan.interpreters.cel.CelException;
import dev.portolan.interpreters.cel.CelProgramCache;
import dev.portolan.model.metrics.MetricQuery;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.LabelSelector;
import dev.portolan.model.schema.OpenApi;
import dev.portolan.model.schema.Required;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * A condition that a workload's copy must meet for its member to be healthy in a rollout.
 *
 * <p>Thread-safe.
 *
 * @param name the name under which messages refer to the gate
 * @param expression a boolean CEL expression. The variable object is the member's copy, with its
 *     status. With a query, the only variable is value, and each series must pass
 * @param query a PromQL expression. It sees the series of the workload's namespace in one member,
 *     and $workload stands for the workload's name
 * @param server the PrometheusServer for the query. Defaults to the one named default
 */
public record HealthGate(
        @Required @OpenApi(maxLength = 63) String name,
        @Required String expression,
        String query,
        @OpenApi(maxLength = 253) String server) {
    private static final int MAX_CHARACTERS = 500;

    /** The cost of one evaluation, which the leader pays for every member of the current wave. */
    private static final long MAX_UNITS = 5_000;

    private static final int MAX_CACHED_CHARACTERS = 200_000;
    private static final String OBJECT = "object";
    private static final String VALUE = "value";
    private static final CelProgramCache OBJECT_PROGRAMS = programsOver(OBJECT);
    private static final CelProgramCache VALUE_PROGRAMS = programsOver(VALUE);

    public HealthGate {
        if (query.isEmpty() && !server.isEmpty()) {
            throw new IllegalArgumentException("server needs a query");
        }
        if (expression.length() > MAX_CHARACTERS) {
            throw new IllegalArgumentException(
                    "expression may have at most " + MAX_CHARACTERS + " characters");
        }
        try {
            String type = programsFor(query).compile(expression).resultTypeName();
            if (!List.of("bool", "dyn").contains(type)) {
                throw new IllegalArgumentException("expression must evaluate to bool, not " + type);
            }
        } catch (CelException e) {
            throw new IllegalArgumentException("expression is invalid: " + e.getMessage(), e);
        }
    }

    public boolean hasQuery() {
        return !query.isEmpty();
    }

    /** Returns the query for the named workload. */
    public MetricQuery queryFor(String workload) {
        return new MetricQuery(
                server, query.replace("$workload", workload), LabelSelector.EVERYTHING);
    }

    /** Returns the reason why the copy does not pass a gate without a query. */
    public Optional<String> objection(Document copy) {
        return evaluate(Map.of(OBJECT, copy.node()), "");
    }

    /** Returns the reason why a value of the query does not pass. */
    public Optional<String> objection(double value) {
        return evaluate(
                Map.of(VALUE, DoubleNode.valueOf(value)),
                String.format(Locale.ROOT, " for the value %.3g", value));
    }

    /** An expression that fails does not pass. */
    private Optional<String> evaluate(Map<String, JsonNode> variables, String detail) {
        try {
            return programsFor(query)
                            .compile(expression)
                            .evaluateJson(variables, new CelBudget(MAX_UNITS))
                            .booleanValue()
                    ? Optional.empty()
                    : Optional.of("gate " + name + " is not true" + detail);
        } catch (CelException e) {
            return Optional.of("gate " + name + " cannot be evaluated: " + e.getMessage());
        }
    }

    private static CelProgramCache programsFor(String query) {
        return query.isEmpty() ? OBJECT_PROGRAMS : VALUE_PROGRAMS;
    }

    private static CelProgramCache programsOver(String variable) {
        return new CelProgramCache(
                CelEnvironment.kubernetes().withVariable(variable), MAX_CACHED_CHARACTERS);
    }
}
