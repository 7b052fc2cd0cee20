package dev.portolan.interpreters.cel;

import com.google.common.primitives.UnsignedLong;

import dev.cel.common.values.CelByteString;
import dev.cel.common.values.NullValue;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The functions that cel-java's extensions declare: those of optionals, and of {@code sortBy}. */
final class ExtensionFunctions {
    private static final Set<Object> ZERO_VALUES =
            Set.of(
                    false,
                    0L,
                    0.0,
                    UnsignedLong.ZERO,
                    "",
                    CelByteString.EMPTY,
                    Duration.ZERO,
                    NullValue.NULL_VALUE);

    private ExtensionFunctions() {}

    /** Returns the result, or nothing if the function is not one of these. */
    static Optional<Object> call(String function, List<Object> arguments, CelBudget budget) {
        Object first = arguments.isEmpty() ? NullValue.NULL_VALUE : arguments.getFirst();
        return Optional.ofNullable(
                switch (function) {
                    case "optional.none" -> Optional.empty();
                    case "optional.of" -> Optional.of(first);
                    case "optional.ofNonZeroValue" ->
                            isZero(first) ? Optional.empty() : Optional.of(first);
                    case "hasValue" -> Evaluation.optional(first).isPresent();
                    case "value" ->
                            Evaluation.optional(first)
                                    .orElseThrow(
                                            () -> new CelException("optional.none() dereference"));
                    case "first" -> list(first).stream().findFirst();
                    case "last" -> list(first).reversed().stream().findFirst();
                    case "optional.unwrap", "unwrapOpt" -> {
                        budget.allocateElements(list(first).size());
                        yield list(first).stream()
                                .flatMap(element -> Evaluation.optional(element).stream())
                                .toList();
                    }
                    case "@sortByAssociatedKeys" ->
                            ListFunctions.sortByKeys(
                                    list(first), list(arguments.getLast()), budget);
                    default -> null;
                });
    }

    private static boolean isZero(Object value) {
        return switch (value) {
            case List<?> list -> list.isEmpty();
            case Map<?, ?> map -> map.isEmpty();
            case Optional<?> _, OpaqueValue _ -> false;
            default -> CelValues.textLength(value) == 0 && ZERO_VALUES.contains(value);
        };
    }

    private static List<?> list(Object value) {
        if (value instanceof List<?> list) {
            return list;
        }
        throw CelException.noSuchOverload();
    }
}
