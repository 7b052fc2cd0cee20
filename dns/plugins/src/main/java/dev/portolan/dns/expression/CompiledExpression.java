package dev.portolan.dns.expression;

/**
 * A parsed and type-checked expr-lang expression. Immutable and thread-safe.
 *
 * @param <C> the evaluation context, such as a DNS request
 */
public final class CompiledExpression<C> {
    private final String text;
    private final ExpressionNode<C> root;

    private CompiledExpression(String text, ExpressionNode<C> root) {
        this.text = text;
        this.root = root;
    }

    /**
     * Parses and type-checks an expression.
     *
     * @throws ExpressionException with the position of a syntax error, unknown name or type
     *     mismatch
     */
    public static <C> CompiledExpression<C> compile(
            String text, ExpressionEnvironment<C> environment) {
        return new CompiledExpression<>(text, ExpressionParser.parse(text, environment));
    }

    /** Returns the static type of the result. */
    public ValueKind kind() {
        return root.kind();
    }

    /**
     * Evaluates the expression.
     *
     * @return a value of one of the Java types listed in {@link ValueKind}
     * @throws ExpressionException if evaluation fails for this context
     */
    public Object evaluate(C context) {
        return root.evaluate(new EvaluationScope<>(context, Nil.NIL, 0));
    }

    /**
     * Returns true if the expression evaluates to true. Other values and evaluation errors count as
     * false.
     */
    public boolean isTrue(C context) {
        try {
            return Boolean.TRUE.equals(evaluate(context));
        } catch (ExpressionException e) {
            return false;
        }
    }

    /** Returns the source text. */
    @Override
    public String toString() {
        return text;
    }
}
