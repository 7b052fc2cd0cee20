package dev.portolan.interpreters.cel;

import com.fasterxml.jackson.databind.JsonNode;

import dev.cel.common.CelAbstractSyntaxTree;
import dev.cel.common.ast.CelExpr;
import dev.cel.common.ast.CelReference;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A compiled expression. Immutable and thread-safe.
 *
 * <p>A variable's value is a {@link JsonNode}, a string, long, double or boolean, an {@link
 * OpaqueValue}, or a list or map of these. An {@link Optional} may hold one, and a {@link Supplier}
 * computes one at each use. Every {@code evaluate} method throws {@link CelException} if the
 * expression fails, and {@link CelException.BudgetExceeded} if it costs too much.
 */
public final class CelProgram {
    private final String text;
    private final CelExpr root;
    private final ValueType resultType;
    private final String resultTypeName;
    private final Set<String> references;
    private final Map<String, ValueType> variables;
    private final Map<String, List<CelOverload>> functions;

    CelProgram(
            String text,
            CelAbstractSyntaxTree checked,
            Map<String, ValueType> variables,
            Map<String, List<CelOverload>> functions) {
        this.text = text;
        this.root = checked.getExpr();
        this.resultType = DeclaredTypes.nearest(checked.getResultType());
        this.resultTypeName = checked.getResultType().name();
        this.references =
                checked.getReferenceMap().values().stream()
                        .map(CelReference::name)
                        .filter(variables::containsKey)
                        .collect(Collectors.toUnmodifiableSet());
        this.variables = variables;
        this.functions = functions;
    }

    /**
     * Returns the type that the check inferred, or {@link ValueType#DYN} if there is no such type.
     */
    public ValueType resultType() {
        return resultType;
    }

    /**
     * Returns CEL's name for the inferred type, such as {@code bool}, {@code dyn} or {@code
     * null_type}.
     */
    public String resultTypeName() {
        return resultTypeName;
    }

    /** Returns true if the expression names a variable. */
    public boolean references(String variable) {
        return references.contains(variable);
    }

    /** Returns the result as a CEL value, which may be the value of another program's variable. */
    public Object evaluate(Map<String, ?> values, CelBudget budget) {
        return budget.limitToOneExpression(
                () -> new Evaluation(values, variables, functions, budget).evaluate(root));
    }

    public boolean evaluateBoolean(Map<String, ?> values, CelBudget budget) {
        return expect(Boolean.class, "bool", evaluate(values, budget));
    }

    public String evaluateString(Map<String, ?> values, CelBudget budget) {
        return expect(String.class, "string", evaluate(values, budget));
    }

    /** Returns a copy of the result as JSON. An empty optional is null, and a quantity a string. */
    public JsonNode evaluateJson(Map<String, ?> values, CelBudget budget) {
        return budget.limitToOneExpression(
                () -> JsonValues.toJson(evaluate(values, budget), budget, 0));
    }

    private static <T> T expect(Class<T> type, String name, Object result) {
        if (!type.isInstance(result)) {
            throw new CelException(
                    "must evaluate to " + name + " but got " + CelValues.typeName(result));
        }
        return type.cast(result);
    }

    @Override
    public String toString() {
        return text;
    }
}
