package dev.portolan.dns.expression;

/**
 * A lexical token of an expression.
 *
 * @param text the source text, or a string literal's content without quotes
 * @param value the parsed value of a number or string literal
 * @param position the zero-based offset in the source text
 */
record ExpressionToken(Type type, String text, Object value, int position) {
    enum Type {
        NAME,
        NUMBER,
        STRING,
        SYMBOL,
        END
    }

    /** Returns true if this token is the given symbol or keyword. */
    boolean is(String symbol) {
        return (type == Type.SYMBOL || type == Type.NAME) && text.equals(symbol);
    }

    @Override
    public String toString() {
        return type == Type.END ? "end of input" : "'" + text + "'";
    }
}
