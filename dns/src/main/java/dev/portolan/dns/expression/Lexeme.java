package dev.portolan.dns.expression;

/**
 * A lexical token of an expression.
 * @param text the source text, or a string literal's content without quotes
 * @param value the parsed value of a number or string literal
 * @param at the zero-based offset in the source text
 */
record Lexeme(Type type, String text, Object value, int at) {
    enum Type {
        NAME,
        NUMBER,
        STRING,
        SIGN,
        END
    }

    /**
 * Returns true if this token is the given symbol or keyword.
 */
    boolean is(String sign) {
        return (type == Type.SIGN || type == Type.NAME) && text.equals(sign);
    }

    @Override
    public String toString() {
        return type == Type.END ? "end of input" : "'" + text + "'";
    }
}
