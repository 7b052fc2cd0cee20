package dev.portolan.dns.expression;

/** Thrown when an expression fails to compile, or fails to evaluate for a query. */
public final class ExpressionException extends RuntimeException {
    /**
     * Creates an evaluation error. The stack trace is omitted because this can happen on every
     * query.
     */
    public ExpressionException(String message) {
        super(message, null, false, false);
    }

    /**
     * Creates a compile error.
     *
     * @param position the zero-based offset in the source text
     */
    ExpressionException(String message, String text, int position) {
        super(message + " at character " + (position + 1) + " of: " + text);
    }
}
