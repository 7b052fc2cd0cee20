package dev.portolan.interpreters.cel;

import com.google.common.collect.Lists;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** Kubernetes' list library, and CEL's extensions for lists and sets. */
final class ListFunctions {
    private ListFunctions() {}

    static void addTo(CelLibrary library) {
        library.add("list<A>.isSorted(): bool", a -> isSorted(a.list(0), a.budget()));
        library.add("list<A>.sum(): A", ListFunctions::sum);
        library.add("list<A>.min(): A", a -> extreme(a, "min", -1));
        library.add("list<A>.max(): A", a -> extreme(a, "max", 1));
        library.add(
                "list<A>.indexOf(A): int",
                a -> (long) CelValues.indexOf(a.list(0), a.get(1), a.budget()));
        library.add("list<A>.lastIndexOf(A): int", ListFunctions::lastIndexOf);
        library.add("list<A>.slice(int, int): list<A>", ListFunctions::slice);
        library.add("list<A>.reverse(): list<A>", a -> copy(Lists.reverse(a.list(0)), a.budget()));
        library.add("list<A>.sort(): list<A>", a -> sortByKeys(a.list(0), a.list(0), a.budget()));
        library.add("list<A>.distinct(): list<A>", ListFunctions::distinct);
        library.add(
                "list<list<A>>.flatten(): list<A>",
                a -> flatten(a.list(0), 1, new ArrayList<>(), a.budget()));
        library.add(
                "list<dyn>.flatten(int): list<dyn>",
                a -> flatten(a.list(0), a.integer(1), new ArrayList<>(), a.budget()));
        library.add("lists::range(int): list<int>", a -> range(a.integer(0), a.budget()));
        library.add(
                "sets::contains(list<A>, list<A>): bool",
                a -> containsAll(a.list(0), a.list(1), a.budget()));
        library.add(
                "sets::equivalent(list<A>, list<A>): bool",
                a ->
                        containsAll(a.list(0), a.list(1), a.budget())
                                && containsAll(a.list(1), a.list(0), a.budget()));
        library.add(
                "sets::intersects(list<A>, list<A>): bool",
                a -> !a.list(0).isEmpty() && containsAny(a.list(0), a.list(1), a.budget()));
    }

    private static Object sum(CelOverload.Arguments a) {
        a.budget().charge(a.list(0).size());
        return a.list(0).stream()
                .map(Object.class::cast)
                .reduce((sum, next) -> {
                    if (!(next instanceof Number || next instanceof Duration)) {
                        throw CelException.noSuchOverload();
                    }
                    return StandardFunctions.call("_+_", a.budget(), sum, next);
                })
                .orElse(0L);
    }

    private static Object extreme(CelOverload.Arguments a, String name, int sign) {
        return a.list(0).stream()
                .map(Object.class::cast)
                .reduce((best, next) ->
                        Integer.signum(CelValues.compare(next, best, a.budget())) == sign
                                ? next
                                : best)
                .orElseThrow(() -> new CelException(name + " called on empty list"));
    }

    private static boolean isSorted(List<?> list, CelBudget budget) {
        return IntStream.range(1, list.size())
                .allMatch(i -> CelValues.compare(list.get(i - 1), list.get(i), budget) <= 0);
    }

    private static long lastIndexOf(CelOverload.Arguments a) {
        int fromEnd = CelValues.indexOf(Lists.reverse(a.list(0)), a.get(1), a.budget());
        return fromEnd < 0 ? -1L : a.list(0).size() - 1L - fromEnd;
    }

    private static List<Long> range(long end, CelBudget budget) {
        budget.allocateElements(Math.max(0, end));
        return LongStream.range(0, end).boxed().toList();
    }

    private static Object slice(CelOverload.Arguments a) {
        long start = a.integer(1);
        long end = a.integer(2);
        String problem =
                start < 0 || end < 0
                        ? "negative indexes not supported"
                        : start > end
                                ? "start index must be less than or equal to end index"
                                : end > a.list(0).size()
                                        ? "list is length " + a.list(0).size()
                                        : "";
        if (!problem.isEmpty()) {
            throw new CelException("cannot slice(" + start + ", " + end + "), " + problem);
        }
        return copy(a.list(0).subList((int) start, (int) end), a.budget());
    }

    private static List<?> copy(List<?> list, CelBudget budget) {
        budget.allocateElements(list.size());
        return List.copyOf(list);
    }

    static List<?> sortByKeys(List<?> list, List<?> keys, CelBudget budget) {
        budget.allocateElements(list.size());
        if (keys.stream().map(CelValues::typeName).distinct().count() > 1) {
            throw new CelException("list elements must have the same type");
        }
        return IntStream.range(0, list.size())
                .boxed()
                .sorted((left, right) -> CelValues.compare(keys.get(left), keys.get(right), budget))
                .map(list::get)
                .toList();
    }

    private static Object distinct(CelOverload.Arguments a) {
        a.budget().allocateElements(a.list(0).size());
        List<Object> distinct = new ArrayList<>();
        for (Object element : a.list(0)) {
            if (CelValues.indexOf(distinct, element, a.budget()) < 0) {
                distinct.add(element);
            }
        }
        return distinct;
    }

    private static List<Object> flatten(
            List<?> list, long levels, List<Object> flat, CelBudget budget) {
        if (levels < 0) {
            throw new CelException("level must be non-negative");
        }
        CelValues.checkDepth((int) Math.min(levels, Integer.MAX_VALUE));
        budget.allocateElements(list.size());
        for (Object element : list) {
            if (levels > 0 && element instanceof List<?> nested) {
                var _ = flatten(nested, levels - 1, flat, budget);
            } else {
                flat.add(element);
            }
        }
        return flat;
    }

    private static boolean containsAll(List<?> list, List<?> elements, CelBudget budget) {
        return elements.stream().allMatch(element -> CelValues.indexOf(list, element, budget) >= 0);
    }

    private static boolean containsAny(List<?> list, List<?> elements, CelBudget budget) {
        return elements.stream().anyMatch(element -> CelValues.indexOf(list, element, budget) >= 0);
    }
}
