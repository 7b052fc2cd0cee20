package dev.portolan.dns.expression;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Evaluates {@code a.b} and {@code a[i]} on the maps, lists and strings of an expression.
 */
final class Parts {
    private Parts() {}

    /**
 * Returns an element, or nil for a missing map key.
 * @param key a map key or an index; a negative index counts from the end
 * @throws ExpressionException if the index is out of range or the value cannot be indexed
 */
    static Object of(Object whole, Object key) {
        return switch (whole) {
            case Map<?, ?> map -> Optional.<Object>ofNullable(map.get(key)).orElse(Nil.NIL);
            case List<?> list when key instanceof Long index ->
                    list.get(checked(index, list.size()));
            case String text when key instanceof Long index -> {
                int at = checked(index, text.length());
                yield text.substring(at, at + 1);
            }
            default ->
                    throw new ExpressionException(
                            "cannot index " + Kind.of(whole) + " with " + GoText.of(key));
        };
    }

    private static int checked(long index, int size) {
        long at = index < 0 ? size + index : index;
        if (at < 0 || at >= size) {
            throw new ExpressionException("index " + index + " is out of range for length " + size);
        }
        return (int) at;
    }
}
