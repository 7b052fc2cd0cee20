package dev.portolan.model.policy;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;

import dev.cel.common.ast.CelExpr;
import dev.portolan.interpreters.cel.CelBudget;
import dev.portolan.interpreters.cel.CelEnvironment;
import dev.portolan.interpreters.cel.CelException;
import dev.portolan.interpreters.cel.CelProgram;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.Taint;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A condition on a member cluster in the Common Expression Language, such as {@code
 * cluster.labels['tier'] == 'gold' && cluster.allocatable.cpu > 64}.
 *
 * <p>The variable {@code cluster} has {@code name}, {@code labels}, {@code provider}, {@code
 * region}, {@code zones}, {@code taints} (their keys), {@code version} (of Kubernetes) and {@code
 * allocatable}, in cores, bytes and whole units. An expression that fails for a cluster, for
 * example on a missing label or on too many extended resources, is false for it. {@link
 * ExpressionCost} estimates the cost beforehand, which the scheduler needs to share its time
 * between tenants. Immutable and thread-safe.
 *
 * @see <a href="https://github.com/google/cel-spec">cel-spec</a>
 */
public final class ClusterExpression {
    /** The highest {@link #cost} of all expressions of one object together. */
    public static final int MAX_COST = 10_000;

    static final String VARIABLE = "cluster";
    private static final int MAX_CHARACTERS = 2_000;

    private static final double MILLICORES_PER_CORE = 1000;

    /** The highest cost on a cluster with more or longer labels than the estimate assumes. */
    private static final int MAX_RUNTIME_COST = 10 * MAX_COST;

    private static final int MAX_CACHED_CHARACTERS = 200_000;

    private static final CelEnvironment CEL = CelEnvironment.standard().withVariable(VARIABLE);

    /**
     * Compiled programs by source text. A program takes far more memory than its text, so stored
     * policies keep only the text.
     */
    private static final Cache<String, Compiled> PROGRAM_CACHE =
            CacheBuilder.newBuilder()
                    .maximumWeight(MAX_CACHED_CHARACTERS)
                    .weigher((String text, Compiled _) -> text.length())
                    .build();

    private record Compiled(CelExpr parsed, int cost, Optional<CelProgram> program) {}

    private final String text;
    private final int cost;

    /**
     * Compiles an expression.
     *
     * @throws IllegalArgumentException with the position and the reason, if the text does not
     *     compile
     */
    @JsonCreator
    public ClusterExpression(String text) {
        if (text.length() > MAX_CHARACTERS) {
            throw new IllegalArgumentException(
                    "an expression may have at most "
                            + MAX_CHARACTERS
                            + " characters, not "
                            + text.length());
        }
        this.text = text;
        this.cost = compileCached(text).cost();
    }

    /**
     * Returns the estimated cost for one typical cluster, in the units of {@link ExpressionCost}.
     */
    public int cost() {
        return cost;
    }

    /**
     * Returns true if the expression is true for a cluster.
     *
     * @throws ExpressionCostException if it costs too much; this depends on the text and the
     *     cluster's labels and spec alone
     */
    public boolean matches(MemberCluster member) {
        Compiled compiled = compileCached(text);
        if (compiled.program().isEmpty()
                || ExpressionCost.of(compiled.parsed(), inputSize(member)) > MAX_RUNTIME_COST) {
            throw tooCostly(member);
        }
        try {
            return Boolean.TRUE.equals(
                    compiled.program()
                            .get()
                            .evaluate(
                                    Map.of(VARIABLE, clusterVariable(member)),
                                    new CelBudget(CelBudget.EXPRESSION_UNITS)));
        } catch (CelException e) {
            return false;
        }
    }

    private ExpressionCostException tooCostly(MemberCluster member) {
        return new ExpressionCostException(
                "a CEL expression exceeds the cost limit on cluster "
                        + member.name()
                        + "; nest fewer macros: "
                        + text);
    }

    private static Compiled compileCached(String text) {
        Compiled compiled = PROGRAM_CACHE.getIfPresent(text);
        if (compiled == null) {
            compiled = compile(text);
            PROGRAM_CACHE.put(text, compiled);
        }
        return compiled;
    }

    private static Compiled compile(String text) {
        try {
            CelExpr parsed = CEL.parse(text);
            // The estimate comes first: types, and so the type check, can grow exponentially too.
            int cost = ExpressionCost.of(parsed, ExpressionCost.InputSize.TYPICAL);
            return new Compiled(
                    parsed,
                    cost,
                    cost > MAX_COST ? Optional.empty() : Optional.of(CEL.compile(text)));
        } catch (CelException e) {
            throw new IllegalArgumentException(
                    "\"" + text + "\" is not a valid CEL expression: " + e.getMessage(), e);
        }
    }

    /** Leaves out what the member reports, with which it could fail the expressions of everyone. */
    private static ExpressionCost.InputSize inputSize(MemberCluster member) {
        List<Collection<String>> collections =
                List.of(
                        member.labels().keySet(),
                        member.labels().values(),
                        member.spec().zones(),
                        member.spec().taints().stream().map(Taint::key).toList(),
                        List.of(
                                member.name().value(),
                                member.spec().provider(),
                                member.spec().region()));
        return new ExpressionCost.InputSize(
                collections.stream().mapToInt(Collection::size).max().orElseThrow(),
                collections.stream()
                        .flatMap(Collection::stream)
                        .mapToInt(String::length)
                        .max()
                        .orElseThrow());
    }

    private static Map<String, Object> clusterVariable(MemberCluster member) {
        var allocatable = member.status().allocatable();
        return Map.of(
                "name", member.name().value(),
                "labels", member.labels(),
                "provider", member.spec().provider(),
                "region", member.spec().region(),
                "zones", member.spec().zones(),
                "taints", member.spec().taints().stream().map(taint -> taint.key()).toList(),
                "version", member.status().kubernetesVersion(),
                "allocatable",
                        Map.of(
                                "cpu", allocatable.cpu().value() / MILLICORES_PER_CORE,
                                "memory", allocatable.memory().value(),
                                "pods", allocatable.pods(),
                                "extended", allocatable.extended()));
    }

    @JsonValue
    @Override
    public String toString() {
        return text;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ClusterExpression expression && expression.text.equals(text);
    }

    @Override
    public int hashCode() {
        return List.of(text).hashCode();
    }
}
