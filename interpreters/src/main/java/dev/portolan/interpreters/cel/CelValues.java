package dev.portolan.interpreters.cel;

import com.google.common.primitives.UnsignedLong;

import dev.cel.common.values.CelByteString;
import dev.cel.common.values.NullValue;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Equality, order and lookup of CEL values, charged by the elements that they visit. */
final class CelValues {
    private static final int MAX_DEPTH = 500;

    /** The result of {@code type(x)}. */
    record TypeValue(String name) implements OpaqueValue {
        @Override
        public String typeName() {
            return "type";
        }
    }

    private CelValues() {}

    static String typeName(Object value) {
        return switch (value) {
            case String _ -> "string";
            case Long _ -> "int";
            case Boolean _ -> "bool";
            case Double _ -> "double";
            case UnsignedLong _ -> "uint";
            case CelByteString _ -> "bytes";
            case Instant _ -> "google.protobuf.Timestamp";
            case Duration _ -> "google.protobuf.Duration";
            case NullValue _ -> "null_type";
            case OpaqueValue opaque -> opaque.typeName();
            case Optional<?> _ -> "optional_type";
            case List<?> _ -> "list";
            case Map<?, ?> _ -> "map";
            default -> throw new IllegalArgumentException("not a CEL value: " + value.getClass());
        };
    }

    static void checkDepth(int depth) {
        if (depth > MAX_DEPTH) {
            throw new CelException("a value is nested more than " + MAX_DEPTH + " levels deep");
        }
    }

    /** Returns the number of characters or bytes in a value, or 0 if it is of another type. */
    static int textLength(Object value) {
        return switch (value) {
            case String text -> text.length();
            case CelByteString bytes -> bytes.size();
            case UrlFunctions.Url url -> url.text().length();
            default -> 0;
        };
    }

    static boolean equal(Object left, Object right, CelBudget budget) {
        return equal(left, right, budget, 0);
    }

    private static boolean equal(Object left, Object right, CelBudget budget, int depth) {
        checkDepth(depth);
        budget.charge(1);
        return switch (left) {
            case Number a when right instanceof Number b ->
                    !isNaN(a) && !isNaN(b) && compareNumbers(a, b) == 0;
            case List<?> a ->
                    right instanceof List<?> b
                            && a.size() == b.size()
                            && equalLists(a, b, budget, depth + 1);
            case Map<?, ?> a ->
                    right instanceof Map<?, ?> b
                            && a.size() == b.size()
                            && equalMaps(a, b, budget, depth + 1);
            case Optional<?> a when a.isPresent() ->
                    right instanceof Optional<?> b
                            && b.isPresent()
                            && equal(a.get(), b.get(), budget, depth + 1);
            default -> {
                budget.chargeText(Math.max(textLength(left), textLength(right)));
                yield left.equals(right);
            }
        };
    }

    private static boolean equalLists(List<?> left, List<?> right, CelBudget budget, int depth) {
        int same = 0;
        while (same < left.size() && equal(left.get(same), right.get(same), budget, depth)) {
            same++;
        }
        if (same == left.size()
                || !(left instanceof JsonValues.JsonList list)
                || list.isOrdered()) {
            return same == left.size();
        }
        List<?> rest = right.subList(same, right.size());
        return left.subList(same, left.size()).stream()
                .allMatch(element ->
                        rest.stream().anyMatch(other -> equal(element, other, budget, depth)));
    }

    private static boolean equalMaps(Map<?, ?> left, Map<?, ?> right, CelBudget budget, int depth) {
        for (Map.Entry<?, ?> entry : left.entrySet()) {
            Object other = lookUp(right, entry.getKey(), budget);
            if (other == null && JsonValues.hasNullField(right, entry.getKey())) {
                other = NullValue.NULL_VALUE;
            }
            if (other == null || !equal(entry.getValue(), other, budget, depth)) {
                return false;
            }
        }
        return true;
    }

    static int indexOf(List<?> list, Object value, CelBudget budget) {
        for (int i = 0; i < list.size(); i++) {
            if (equal(list.get(i), value, budget)) {
                return i;
            }
        }
        return -1;
    }

    /** Returns the value of a key, or null. Numbers of different types are the same key. */
    static @Nullable Object lookUp(Map<?, ?> map, Object key, CelBudget budget) {
        budget.chargeText(textLength(key));
        Object value = map.get(key instanceof Double ? key : checkKey(key));
        if (value == null
                && key instanceof Number number
                && number.doubleValue() == (double) number.longValue()) {
            value = map.get(number.longValue());
            return value != null || number.longValue() < 0
                    ? value
                    : map.get(UnsignedLong.valueOf(number.longValue()));
        }
        return value;
    }

    /** Refuses a key that is not a scalar, because hashing it would be work without a charge. */
    static Object checkKey(Object key) {
        if (key instanceof String
                || key instanceof Long
                || key instanceof Boolean
                || key instanceof UnsignedLong) {
            return key;
        }
        throw new CelException("unsupported key type: " + typeName(key));
    }

    static int compare(Object left, Object right, CelBudget budget) {
        budget.charge(1);
        budget.chargeText(Math.min(textLength(left), textLength(right)));
        return switch (left) {
            case Number a when right instanceof Number b -> compareNumbers(a, b);
            case String a when right instanceof String b -> a.compareTo(b);
            case Boolean a when right instanceof Boolean b -> a.compareTo(b);
            case Instant a when right instanceof Instant b -> a.compareTo(b);
            case Duration a when right instanceof Duration b -> a.compareTo(b);
            case CelByteString a when right instanceof CelByteString b ->
                    CelByteString.unsignedLexicographicalComparator().compare(a, b);
            default -> throw CelException.noSuchOverload();
        };
    }

    private static int compareNumbers(Number left, Number right) {
        if (isNaN(left) || isNaN(right)) {
            throw new CelException("NaN values cannot be ordered");
        }
        if (left instanceof Double || right instanceof Double) {
            // Adding zero turns -0.0 into 0.0.
            return Double.compare(left.doubleValue() + 0.0, right.doubleValue() + 0.0);
        }
        boolean leftHuge = left instanceof UnsignedLong && left.longValue() < 0;
        boolean rightHuge = right instanceof UnsignedLong && right.longValue() < 0;
        return leftHuge == rightHuge
                ? Long.compare(left.longValue(), right.longValue())
                : Boolean.compare(leftHuge, rightHuge);
    }

    private static boolean isNaN(Number number) {
        return number instanceof Double real && real.isNaN();
    }
}
