package dev.portolan.dns.expression;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The higher-order functions of expr-lang, which evaluate a closure for each element of a list. */
enum ListFunction {
    ANY,
    ALL,
    NONE,
    ONE,
    COUNT,
    FILTER,
    MAP;

    static Optional<ListFunction> find(String name) {
        for (ListFunction function : values()) {
            if (function.name().toLowerCase(Locale.ROOT).equals(name)) {
                return Optional.of(function);
            }
        }
        return Optional.empty();
    }

    ValueKind resultKind() {
        return switch (this) {
            case ANY, ALL, NONE, ONE -> ValueKind.BOOL;
            case COUNT -> ValueKind.INT;
            case FILTER, MAP -> ValueKind.LIST;
        };
    }

    /** Applies the function. {@code any}, {@code all} and {@code none} short-circuit. */
    <C> Object apply(List<?> elements, ExpressionNode<C> closure, EvaluationScope<C> outer) {
        List<Object> results = new ArrayList<>();
        long index = 0;
        for (Object element : elements) {
            var scope = new EvaluationScope<>(outer.context(), element, index++);
            if (this == MAP) {
                results.add(closure.evaluate(scope));
                continue;
            }
            boolean matches = closure.isTrue(scope);
            if (matches && this == ANY) {
                return true;
            }
            if ((matches && this == NONE) || (!matches && this == ALL)) {
                return false;
            }
            if (matches) {
                results.add(element);
            }
        }
        return switch (this) {
            case ANY -> false;
            case ALL, NONE -> true;
            case ONE -> results.size() == 1;
            case COUNT -> (long) results.size();
            case FILTER, MAP -> results;
        };
    }
}
