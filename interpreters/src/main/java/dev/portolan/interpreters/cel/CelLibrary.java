package dev.portolan.interpreters.cel;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The functions of an environment, while a library adds its own. {@link CelOverload} describes the
 * signatures. Several libraries share a pattern: {@code url(text)} parses, and {@code isURL(text)}
 * tests. Not thread-safe.
 */
public final class CelLibrary {
    /** The cost of a parser, which may use a regular expression or throw an exception. */
    private static final int PARSE_UNITS = 20;

    private final Map<String, List<CelOverload>> functions;

    CelLibrary(Map<String, List<CelOverload>> inherited) {
        functions = new HashMap<>(inherited);
    }

    /** Adds an overload. A call uses the first one that accepts its arguments. */
    public void add(String signature, CelOverload.Body body) {
        var overload = new CelOverload(signature, body);
        functions.merge(
                overload.function(),
                List.of(overload),
                (old, added) -> Stream.concat(old.stream(), added.stream()).toList());
    }

    /** Adds an overload whose result is about as long as its first argument. */
    void addCopying(String signature, CelOverload.Body body) {
        add(
                signature,
                a -> {
                    a.budget().allocateText(a.text(0).length());
                    return body.apply(a);
                });
    }

    /** Adds an overload that returns what {@code parser} does. */
    void addParser(String signature, CelOverload.Body parser) {
        add(
                signature,
                a -> {
                    a.budget().charge(PARSE_UNITS);
                    a.budget().allocateText(CelValues.textLength(a.get(0)));
                    return parser.apply(a);
                });
    }

    /** Adds an overload that is true if {@code parser} accepts the arguments. */
    void addSyntaxTest(String signature, CelOverload.Body parser) {
        addParser(
                signature,
                a -> {
                    try {
                        var _ = parser.apply(a);
                        return true;
                    } catch (CelException.BudgetExceeded e) {
                        throw e;
                    } catch (CelException _) {
                        return false;
                    }
                });
    }

    /** Adds {@code isLessThan}, {@code isGreaterThan} and {@code compareTo} for a type. */
    <T> void addComparisons(String name, Class<T> type, Comparator<T> order) {
        Function<CelOverload.Arguments, Integer> sign =
                a -> Integer.signum(order.compare(a.get(0, type), a.get(1, type)));
        add(name + ".isLessThan(" + name + "): bool", a -> sign.apply(a) < 0);
        add(name + ".isGreaterThan(" + name + "): bool", a -> sign.apply(a) > 0);
        add(name + ".compareTo(" + name + "): int", a -> (long) sign.apply(a));
    }

    Map<String, List<CelOverload>> functions() {
        return functions;
    }
}
