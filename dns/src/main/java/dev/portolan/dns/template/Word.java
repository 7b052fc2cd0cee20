package dev.portolan.dns.template;

/**
 * A lexical token inside a Go template action.
 * @param text a symbol, or a name without its leading dot or dollar sign
 * @param value the parsed value of a literal
 * @param joined whether no white space precedes the token, as with the second field of {@code .A.B}
 * @param at the zero-based offset in the template
 */
record Word(Type type, String text, Object value, boolean joined, int at) {
    enum Type {
        NAME,
        FIELD,
        VARIABLE,
        DOT,
        LITERAL,
        SIGN
    }

    boolean is(String sign) {
        return type == Type.SIGN && text.equals(sign);
    }
}
