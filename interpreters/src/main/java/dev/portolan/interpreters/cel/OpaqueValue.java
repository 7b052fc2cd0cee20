package dev.portolan.interpreters.cel;

/** A value of a library's own type, such as a quantity. CEL compares it with {@code equals}. */
public interface OpaqueValue {
    /** Returns the name by which signatures refer to the type. */
    String typeName();
}
