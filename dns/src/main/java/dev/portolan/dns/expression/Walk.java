package dev.portolan.dns.expression;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The higher-order functions of expr-lang, which evaluate a closure for each element of a list.
 */
enum Walk {
    ANY,
    ALL,
    NONE,
    ONE,
    COUNT,
    FILTER,
    MAP;

    static Optional<Walk> named(String name) {
        for (Walk walk : values()) {
            if (walk.name().toLowerCase(Locale.ROOT).equals(name)) {
                return Optional.of(walk);
            }
        }
        return Optional.empty();
    }

    Kind result() {
        return switch (this) {
            case ANY, ALL, NONE, ONE -> Kind.BOOL;
            case COUNT -> Kind.INT;
            case FILTER, MAP -> Kind.LIST;
        };
    }

    /**
 * Applies the function. {@code any}, {@code all} and {@code none} short-circuit.
 */
    <C> Object over(List<?> elements, Node<C> each, Scope<C> outer) {
        List<Object> kept = new ArrayList<>();
        long index = 0;
        for (Object element : elements) {
            var scope = new Scope<>(outer.context(), element, index++);
            if (this == MAP) {
                kept.add(each.value(scope));
                continue;
            }
            boolean holds = each.isTrue(scope);
            if (holds && this == ANY) {
                return true;
            }
            if ((holds && this == NONE) || (!holds && this == ALL)) {
                return false;
            }
            if (holds) {
                kept.add(element);
            }
        }
        return switch (this) {
            case ANY -> false;
            case ALL, NONE -> true;
            case ONE -> kept.size() == 1;
            case COUNT -> (long) kept.size();
            case FILTER, MAP -> kept;
        };
    }
}
