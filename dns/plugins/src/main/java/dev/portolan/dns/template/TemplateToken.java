package dev.portolan.dns.template;

/**
 * A lexical token inside a Go template action.
 *
 * @param text a symbol, or a name without its leading dot or dollar sign
 * @param value the parsed value of a literal
 * @param adjacent whether no white space precedes the token, as with the second field of {@code
 *     .A.B}
 * @param position the zero-based offset in the template
 */
record TemplateToken(Type type, String text, Object value, boolean adjacent, int position) {
    enum Type {
        NAME,
        FIELD,
        VARIABLE,
        DOT,
        LITERAL,
        SYMBOL
    }

    boolean is(String symbol) {
        return type == Type.SYMBOL && text.equals(symbol);
    }
}
