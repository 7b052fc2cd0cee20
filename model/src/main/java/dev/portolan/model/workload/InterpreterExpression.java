package dev.portolan.model.workload;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.interpreters.cel.CelBudget;
import dev.portolan.interpreters.cel.CelEnvironment;
import dev.portolan.interpreters.cel.CelException;
import dev.portolan.interpreters.cel.CelProgramCache;
import dev.portolan.model.resource.DocumentException;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The CEL expressions of a {@link ResourceInterpreter}, with their result types and cost limit.
 * Thread-safe.
 */
enum InterpreterExpression {
    POD_TEMPLATE("spec.podTemplate", "map"),
    PARTS("spec.parts", "list"),
    REQUESTS("spec.requests", "map"),
    DEPENDENCIES("spec.dependencies", "list"),
    READY_REPLICAS("spec.readyReplicas", "int"),
    HEALTHY("spec.healthy", "bool"),
    FINISHED("spec.finished", "bool"),
    STATUS("spec.status", "map"),
    STATEFUL_SET("spec.statefulSet", "map"),
    UNPROTECTABLE("spec.unprotectable", "string");

    static final String OBJECT = "object";
    static final String COPIES = "copies";

    /**
     * The cost of one evaluation. The leader's loops run these expressions on tenants' objects, so
     * it is a fiftieth of what admission allows.
     */
    private static final long MAX_UNITS = 20_000;

    private static final int MAX_CACHED_CHARACTERS = 1_000_000;
    private static final CelEnvironment ENVIRONMENT =
            CelEnvironment.kubernetes().withVariable(OBJECT).withVariable(COPIES);

    /** Compiled programs by source text, so that a decoded interpreter is a plain value. */
    private static final CelProgramCache PROGRAMS =
            new CelProgramCache(ENVIRONMENT, MAX_CACHED_CHARACTERS);

    private final String field;
    private final String resultType;

    InterpreterExpression(String field, String resultType) {
        this.field = field;
        this.resultType = resultType;
    }

    String field() {
        return field;
    }

    /**
     * Throws a {@link DocumentException} if the expression does not compile, or has the wrong type.
     */
    void validate(ResourceInterpreter.Spec spec) {
        try {
            text(spec)
                    .map(PROGRAMS::compile)
                    .ifPresent(program -> {
                        if (this != STATUS && program.references(COPIES)) {
                            throw new CelException("only spec.status can use the variable copies");
                        }
                        if (!List.of(resultType, "dyn").contains(program.resultTypeName())) {
                            throw wrongType(program.resultTypeName());
                        }
                    });
        } catch (CelException e) {
            throw new DocumentException(field, String.valueOf(e.getMessage()));
        }
    }

    /**
     * Returns the result, or empty if the expression is not set.
     *
     * @throws CelException if it fails, costs too much or returns the wrong type
     */
    Optional<JsonNode> evaluate(ResourceInterpreter.Spec spec, Map<String, JsonNode> variables) {
        return text(spec)
                .map(text -> {
                    JsonNode result =
                            PROGRAMS.compile(text)
                                    .evaluateJson(variables, new CelBudget(MAX_UNITS));
                    if (!hasResultType(result)) {
                        throw wrongType(result.getNodeType().name().toLowerCase(Locale.ROOT));
                    }
                    return result;
                });
    }

    private Optional<String> text(ResourceInterpreter.Spec spec) {
        return switch (this) {
            case POD_TEMPLATE -> spec.podTemplate();
            case PARTS -> spec.parts();
            case FINISHED -> spec.finished();
            case REQUESTS -> spec.requests();
            case DEPENDENCIES -> spec.dependencies();
            case READY_REPLICAS -> spec.readyReplicas();
            case HEALTHY -> spec.healthy();
            case STATUS -> spec.status();
            case STATEFUL_SET -> spec.statefulSet();
            case UNPROTECTABLE -> spec.unprotectable();
        };
    }

    private boolean hasResultType(JsonNode result) {
        return switch (this) {
            case POD_TEMPLATE, REQUESTS, STATUS, STATEFUL_SET -> result.isObject();
            case UNPROTECTABLE -> result.isTextual();
            case PARTS, DEPENDENCIES -> result.isArray();
            case READY_REPLICAS -> result.isIntegralNumber();
            case HEALTHY, FINISHED -> result.isBoolean();
        };
    }

    private CelException wrongType(String actual) {
        return new CelException("must evaluate to " + resultType + ", not " + actual);
    }
}
