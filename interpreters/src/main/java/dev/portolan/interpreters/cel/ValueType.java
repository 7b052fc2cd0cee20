package dev.portolan.interpreters.cel;

import java.util.Map;

/**
 * The declared type of a variable. It drives the type check, and the conversion of JSON: a string
 * that is declared as {@link Scalar#TIMESTAMP} is a timestamp in the expression.
 */
public sealed interface ValueType {
    /** Any value. The expression is checked when it runs. */
    ValueType DYN = Scalar.DYN;

    /** Returns the type of a string with an OpenAPI format. */
    static ValueType ofString(String format) {
        return switch (format) {
            case "byte" -> Scalar.BYTES;
            case "duration" -> Scalar.DURATION;
            case "date", "date-time" -> Scalar.TIMESTAMP;
            default -> Scalar.STRING;
        };
    }

    /** The types without parts. JSON holds bytes in base64 and timestamps as RFC 3339 has them. */
    enum Scalar implements ValueType {
        DYN,
        BOOL,
        INT,
        DOUBLE,
        STRING,
        BYTES,
        TIMESTAMP,
        DURATION
    }

    /**
     * A list.
     *
     * @param ordered false if equality ignores the order, as for the list types set and map
     */
    record ListOf(ValueType elements, boolean ordered) implements ValueType {}

    /** A map with string keys. */
    record MapOf(ValueType values) implements ValueType {}

    /**
     * An object with fixed fields, by their JSON names. An expression escapes a name as in
     * Kubernetes: {@code x__dash__y} for {@code x-y}, {@code __namespace__} for a reserved word.
     */
    record ObjectOf(Map<String, ValueType> fields) implements ValueType {
        public ObjectOf {
            fields = Map.copyOf(fields);
        }
    }

    /** A type that only functions can look into. Its values implement {@link OpaqueValue}. */
    record Opaque(String name) implements ValueType {}

    /** A value that may be absent, given as a {@link java.util.Optional}. */
    record OptionalOf(ValueType value) implements ValueType {}
}
