package dev.portolan.api.admission.match;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.interpreters.cel.CelEnvironment;
import dev.portolan.interpreters.cel.CelException;
import dev.portolan.interpreters.cel.CelProgram;
import dev.portolan.interpreters.cel.ValueType;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * An expression of a policy or a webhook. One that does not compile, as can happen after a
 * downgrade, fails when it is evaluated, so that the failure policy decides. Immutable.
 */
public final class AdmissionExpression {
    private static final ValueType TEXT = ValueType.Scalar.STRING;
    private static final ValueType TEXTS = new ValueType.ListOf(TEXT, true);
    private static final ValueType KIND =
            new ValueType.ObjectOf(Map.of("group", TEXT, "version", TEXT, "kind", TEXT));
    private static final ValueType RESOURCE =
            new ValueType.ObjectOf(Map.of("group", TEXT, "version", TEXT, "resource", TEXT));
    private static final ValueType USER =
            new ValueType.ObjectOf(
                    Map.of(
                            "username",
                            TEXT,
                            "uid",
                            TEXT,
                            "groups",
                            TEXTS,
                            "extra",
                            new ValueType.MapOf(TEXTS)));
    private static final ValueType REQUEST =
            new ValueType.ObjectOf(
                    Map.ofEntries(
                            Map.entry("kind", KIND),
                            Map.entry("resource", RESOURCE),
                            Map.entry("subResource", TEXT),
                            Map.entry("requestKind", KIND),
                            Map.entry("requestResource", RESOURCE),
                            Map.entry("requestSubResource", TEXT),
                            Map.entry("name", TEXT),
                            Map.entry("namespace", TEXT),
                            Map.entry("operation", TEXT),
                            Map.entry("userInfo", USER),
                            Map.entry("dryRun", ValueType.Scalar.BOOL),
                            Map.entry("options", ValueType.DYN)));
    private static final ValueType METADATA =
            new ValueType.ObjectOf(
                    Map.ofEntries(
                            Map.entry("name", TEXT),
                            Map.entry("generateName", TEXT),
                            Map.entry("namespace", TEXT),
                            Map.entry("uid", TEXT),
                            Map.entry("labels", new ValueType.MapOf(TEXT)),
                            Map.entry("annotations", new ValueType.MapOf(TEXT)),
                            Map.entry("creationTimestamp", ValueType.DYN),
                            Map.entry("deletionTimestamp", ValueType.DYN),
                            Map.entry("deletionGracePeriodSeconds", ValueType.Scalar.INT),
                            Map.entry("generation", ValueType.Scalar.INT),
                            Map.entry("resourceVersion", TEXT),
                            Map.entry("finalizers", TEXTS)));
    private static final ValueType NAMESPACE =
            new ValueType.ObjectOf(
                    Map.of(
                            "metadata",
                            METADATA,
                            "spec",
                            new ValueType.ObjectOf(Map.of("finalizers", TEXTS)),
                            "status",
                            new ValueType.ObjectOf(
                                    Map.of("phase", TEXT, "conditions", ValueType.DYN))));

    /** The variables of every admission expression. */
    public static final CelEnvironment ENVIRONMENT =
            CelEnvironment.kubernetes()
                    .withVariable("object")
                    .withVariable("oldObject")
                    .withVariable("request", REQUEST)
                    .withVariable("namespaceObject", NAMESPACE);

    private final String text;
    private final Optional<CelProgram> program;
    private final Optional<String> problem;

    private AdmissionExpression(
            String text, Optional<CelProgram> program, Optional<String> problem) {
        this.text = text;
        this.program = program;
        this.problem = problem;
    }

    /** Adds the variable {@code authorizer} and its functions. */
    public static CelEnvironment withAuthorizer(CelEnvironment environment) {
        return environment
                .withFunctions(AuthorizerFunctions::addTo)
                .withVariable("authorizer", new ValueType.Opaque(AuthorizerFunctions.AUTHORIZER))
                .withVariable(
                        "authorizer.requestResource",
                        new ValueType.Opaque(AuthorizerFunctions.RESOURCE_CHECK));
    }

    /**
     * Compiles an expression.
     *
     * @param resultTypes the names of the types that it may have; none to allow all
     */
    public static AdmissionExpression compile(
            CelEnvironment environment, JsonNode source, String... resultTypes) {
        String text = source.asText().strip();
        try {
            CelProgram program = environment.compileStrictly(text);
            if (resultTypes.length == 0
                    || List.of(resultTypes).contains(program.resultTypeName())) {
                return new AdmissionExpression(text, Optional.of(program), Optional.empty());
            }
            String expected =
                    resultTypes.length == 1
                            ? resultTypes[0]
                            : "one of [" + String.join(" ", resultTypes) + "]";
            return new AdmissionExpression(
                    text,
                    Optional.empty(),
                    Optional.of(
                            "must evaluate to "
                                    + expected
                                    + " but got "
                                    + program.resultTypeName()));
        } catch (CelException e) {
            return new AdmissionExpression(
                    text, Optional.empty(), Optional.of("compilation failed: " + e.getMessage()));
        }
    }

    public String text() {
        return text;
    }

    /** Returns the reason that the expression does not compile. */
    public Optional<String> problem() {
        return problem;
    }

    public ValueType resultType() {
        return program.map(CelProgram::resultType).orElse(ValueType.DYN);
    }

    /**
     * Returns the compiled form.
     *
     * @throws CelException if there is none
     */
    public CelProgram program() {
        return program.orElseThrow(
                () -> new CelException("compilation error: " + problem.orElseThrow()));
    }

    /** Words the failure of an evaluation as Kubernetes does. */
    public String describe(CelException failure) {
        return "expression '" + text + "' resulted in error: " + failure.getMessage();
    }
}
