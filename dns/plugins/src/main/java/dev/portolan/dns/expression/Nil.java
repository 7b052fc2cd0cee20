package dev.portolan.dns.expression;

/** Go's {@code nil}, which expressions and templates use in place of Java's null. */
public enum Nil {
    NIL;

    @Override
    public String toString() {
        return "nil";
    }
}
