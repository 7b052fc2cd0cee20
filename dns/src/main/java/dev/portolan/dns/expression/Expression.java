package dev.portolan.dns.expression;

/**
 * A parsed and type-checked expr-lang expression. Immutable and thread-safe.
 * @param <C> the evaluation context, such as a DNS request
 */
public final class Expression<C> {
    private final String text;
    private final Node<C> root;

    private Expression(String text, Node<C> root) {
        this.text = text;
        this.root = root;
    }

    /**
 * Parses and type-checks an expression.
 * @throws ExpressionException with the position of a syntax error, unknown name or type mismatch
 */
    public static <C> Expression<C> compile(String text, Vocabulary<C> vocabulary) {
        return new Expression<>(text, Parser.parse(text, vocabulary));
    }

    /**
 * Returns the static type of the result.
 */
    public Kind kind() {
        return root.kind();
    }

    /**
 * Evaluates the expression.
 * @return a value of one of the Java types listed in {@link Kind}
 * @throws ExpressionException if evaluation fails for this context
 */
    public Object evaluate(C context) {
        return root.value(new Scope<>(context, Nil.NIL, 0));
    }

    /**
 * Returns true if the expression evaluates to true. Other values and evaluation errors count as false.
 */
    public boolean holds(C context) {
        try {
            return Boolean.TRUE.equals(evaluate(context));
        } catch (ExpressionException e) {
            return false;
        }
    }

    /**
 * Returns the source text.
 */
    @Override
    public String toString() {
        return text;
    }
}
