package dev.portolan.dns.template;

import static java.util.Map.entry;

import dev.portolan.dns.expression.GoValueFormat;
import dev.portolan.dns.expression.Nil;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntPredicate;

/** The functions that a Go template may call. Immutable. */
public final class GoTemplateFunctions {
    /**
     * Go's predefined functions, except {@code call} and escaping functions such as {@code html}
     * and {@code js}.
     */
    public static final GoTemplateFunctions BUILT_IN =
            new GoTemplateFunctions(
                    Map.ofEntries(
                            entry("and", args -> shortCircuit(args, false)),
                            entry("or", args -> shortCircuit(args, true)),
                            entry("not", args -> !TemplateExecution.isTrue(singleArgument(args))),
                            entry("len", args -> length(singleArgument(args))),
                            entry("index", args -> index(args.all())),
                            entry("slice", args -> slice(args.all())),
                            entry("print", args -> GoPrinter.print(args.all())),
                            entry("println", args -> GoPrinter.println(args.all())),
                            entry("printf", args -> GoPrinter.printf(args.all())),
                            entry("eq", GoTemplateFunctions::equalsAny),
                            entry("ne", GoTemplateFunctions::differ),
                            entry("lt", args -> compare(args, order -> order < 0)),
                            entry("le", args -> compare(args, order -> order <= 0)),
                            entry("gt", args -> compare(args, order -> order > 0)),
                            entry("ge", args -> compare(args, order -> order >= 0))));

    private final Map<String, Body> bodies;

    private GoTemplateFunctions(Map<String, Body> bodies) {
        this.bodies = Map.copyOf(bodies);
    }

    /** The implementation of a function. */
    @FunctionalInterface
    interface Body {
        Object call(TemplateExecution.Arguments arguments);
    }

    /**
     * Returns a copy with an additional function.
     *
     * @param body receives the evaluated arguments, and throws {@link TemplateException} if they
     *     are invalid
     */
    public GoTemplateFunctions withFunction(String name, Function<List<Object>, Object> body) {
        Map<String, Body> extended = new HashMap<>(bodies);
        extended.put(name, arguments -> body.apply(arguments.all()));
        return new GoTemplateFunctions(extended);
    }

    Optional<Body> find(String name) {
        return Optional.ofNullable(bodies.get(name));
    }

    /**
     * Returns the first argument with the given truth value, or else the last one. Later arguments
     * are not evaluated.
     */
    private static Object shortCircuit(TemplateExecution.Arguments arguments, boolean stopOn) {
        Object value = Nil.NIL;
        for (int i = 0; i < arguments.count(); i++) {
            value = arguments.get(i);
            if (TemplateExecution.isTrue(value) == stopOn) {
                return value;
            }
        }
        return value;
    }

    private static Object singleArgument(TemplateExecution.Arguments arguments) {
        if (arguments.count() != 1) {
            throw new TemplateException("expected 1 argument, got " + arguments.count());
        }
        return arguments.get(0);
    }

    private static Object length(Object value) {
        return switch (value) {
            case String text -> (long) text.length();
            case List<?> list -> (long) list.size();
            case Map<?, ?> map -> (long) map.size();
            default -> throw new TemplateException("len expects a string, list or map");
        };
    }

    /**
     * Implements {@code index}, as in {@code index .Match 1}. A missing map key yields an empty
     * string.
     */
    private static Object index(List<Object> arguments) {
        if (arguments.isEmpty()) {
            throw new TemplateException("index expects at least 1 argument");
        }
        Object value = arguments.getFirst();
        for (Object key : arguments.subList(1, arguments.size())) {
            value =
                    switch (value) {
                        case List<?> list -> list.get(checkIndex(key, list.size() - 1));
                        case String text -> (long) text.charAt(checkIndex(key, text.length() - 1));
                        case Map<?, ?> _ when !(key instanceof String) ->
                                throw new TemplateException("a map has only string keys");
                        case Map<?, ?> map -> Optional.<Object>ofNullable(map.get(key)).orElse("");
                        default ->
                                throw new TemplateException("index expects a string, list or map");
                    };
        }
        return value;
    }

    private static Object slice(List<Object> arguments) {
        Object value = arguments.isEmpty() ? Nil.NIL : arguments.getFirst();
        int size = ((Long) length(value)).intValue();
        int from = arguments.size() > 1 ? checkIndex(arguments.get(1), size) : 0;
        int to = arguments.size() > 2 ? checkIndex(arguments.get(2), size) : size;
        if (from > to) {
            throw new TemplateException("invalid slice index: " + from + " > " + to);
        }
        return switch (value) {
            case String text -> text.substring(from, to);
            case List<?> list -> list.subList(from, to);
            default -> throw new TemplateException("slice expects a string or list");
        };
    }

    private static int checkIndex(Object key, int maxIndex) {
        if (key instanceof Long index && index >= 0 && index <= maxIndex) {
            return index.intValue();
        }
        throw new TemplateException("index out of range: " + GoValueFormat.format(key));
    }

    private static Object equalsAny(TemplateExecution.Arguments arguments) {
        if (arguments.count() < 2) {
            throw new TemplateException("eq expects at least 2 arguments");
        }
        Object value = arguments.get(0);
        for (int i = 1; i < arguments.count(); i++) {
            if (areEqual(value, arguments.get(i))) {
                return true;
            }
        }
        return false;
    }

    private static boolean areEqual(Object a, Object b) {
        if (a == Nil.NIL || b == Nil.NIL) {
            return a.equals(b);
        }
        if (!a.getClass().equals(b.getClass())) {
            throw new TemplateException("incompatible types for comparison");
        }
        return a.equals(b);
    }

    private static Object differ(TemplateExecution.Arguments arguments) {
        requireTwo(arguments);
        return !areEqual(arguments.get(0), arguments.get(1));
    }

    private static void requireTwo(TemplateExecution.Arguments arguments) {
        if (arguments.count() != 2) {
            throw new TemplateException(
                    "a comparison expects 2 arguments, got " + arguments.count());
        }
    }

    private static Object compare(TemplateExecution.Arguments arguments, IntPredicate predicate) {
        requireTwo(arguments);
        Object left = arguments.get(0);
        Object right = arguments.get(1);
        if (left instanceof Long a && right instanceof Long b) {
            return predicate.test(a.compareTo(b));
        }
        if (left instanceof Double a && right instanceof Double b) {
            return predicate.test(a.compareTo(b));
        }
        if (left instanceof String a && right instanceof String b) {
            return predicate.test(a.compareTo(b));
        }
        throw new TemplateException("incompatible types for comparison");
    }
}
