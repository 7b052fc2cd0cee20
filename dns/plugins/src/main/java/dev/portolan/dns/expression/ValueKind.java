package dev.portolan.dns.expression;

import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The static type of an expression, and the Java type that represents its values. */
public enum ValueKind {
    /** A type that is not known until evaluation. */
    ANY,
    /** A {@link Boolean}. */
    BOOL,
    /** A {@link Long}. */
    INT,
    /** A {@link Double}. */
    FLOAT,
    /** A {@link String}. */
    STRING,
    /** A {@link List}. */
    LIST,
    /** A {@link Map} with string keys. */
    MAP,
    /** {@link Nil}. */
    NIL;

    /** Returns true if this kind is accepted for the expected one. Integers widen to floats. */
    boolean isAssignableTo(ValueKind expected) {
        return this == expected
                || this == ANY
                || expected == ANY
                || (this == INT && expected == FLOAT);
    }

    boolean mayBeNumber() {
        return this == INT || this == FLOAT || this == ANY;
    }

    static ValueKind of(Object value) {
        return switch (value) {
            case Boolean bool -> BOOL;
            case Long number -> INT;
            case Double number -> FLOAT;
            case String text -> STRING;
            case List<?> list -> LIST;
            case Map<?, ?> map -> MAP;
            default -> NIL;
        };
    }

    /** Returns the lower-case name used in error messages. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
