package dev.portolan.dns.expression;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Evaluates {@code a.b} and {@code a[i]} on the maps, lists and strings of an expression. */
final class ElementAccess {
    private ElementAccess() {}

    /**
     * Returns an element, or nil for a missing map key.
     *
     * @param key a map key or an index; a negative index counts from the end
     * @throws ExpressionException if the index is out of range or the value cannot be indexed
     */
    static Object get(Object container, Object key) {
        return switch (container) {
            case Map<?, ?> map -> Optional.<Object>ofNullable(map.get(key)).orElse(Nil.NIL);
            case List<?> list when key instanceof Long index ->
                    list.get(resolveIndex(index, list.size()));
            case String text when key instanceof Long index -> {
                int position = resolveIndex(index, text.length());
                yield text.substring(position, position + 1);
            }
            default ->
                    throw new ExpressionException(
                            "cannot index "
                                    + ValueKind.of(container)
                                    + " with "
                                    + GoValueFormat.format(key));
        };
    }

    private static int resolveIndex(long index, int size) {
        long position = index < 0 ? size + index : index;
        if (position < 0 || position >= size) {
            throw new ExpressionException("index " + index + " is out of range for length " + size);
        }
        return (int) position;
    }
}
