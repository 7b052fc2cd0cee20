package dev.portolan.dns.template;

import static java.util.Map.entry;

import dev.portolan.dns.expression.GoText;
import dev.portolan.dns.expression.Nil;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntPredicate;

/**
 * The functions that a Go template may call. Immutable.
 */
public final class Functions {
    /**
 * Go's predefined functions, except {@code call} and escaping functions such as {@code html} and {@code js}.
 */
    public static final Functions COMMON =
            new Functions(
                    Map.ofEntries(
                            entry("and", args -> firstThat(args, false)),
                            entry("or", args -> firstThat(args, true)),
                            entry("not", args -> !Filling.isTrue(only(args))),
                            entry("len", args -> length(only(args))),
                            entry("index", args -> index(args.all())),
                            entry("slice", args -> slice(args.all())),
                            entry("print", args -> GoFormat.print(args.all())),
                            entry("println", args -> GoFormat.println(args.all())),
                            entry("printf", args -> GoFormat.format(args.all())),
                            entry("eq", Functions::equalsAny),
                            entry("ne", args -> !areEqual(args.get(0), args.get(1))),
                            entry("lt", args -> compares(args, order -> order < 0)),
                            entry("le", args -> compares(args, order -> order <= 0)),
                            entry("gt", args -> compares(args, order -> order > 0)),
                            entry("ge", args -> compares(args, order -> order >= 0))));

    private final Map<String, Body> bodies;

    private Functions(Map<String, Body> bodies) {
        this.bodies = Map.copyOf(bodies);
    }

    /**
 * The implementation of a function.
 */
    @FunctionalInterface
    interface Body {
        Object call(Filling.Arguments arguments);
    }

    /**
 * Returns a copy with an additional function.
 * @param body receives the evaluated arguments, and throws {@link TemplateException} if they are invalid
 */
    public Functions and(String name, Function<List<Object>, Object> body) {
        Map<String, Body> more = new HashMap<>(bodies);
        more.put(name, arguments -> body.apply(arguments.all()));
        return new Functions(more);
    }

    Optional<Body> named(String name) {
        return Optional.ofNullable(bodies.get(name));
    }

    /**
 * Returns the first argument with the given truth value, or else the last one. Later arguments are not evaluated.
 */
    private static Object firstThat(Filling.Arguments arguments, boolean wanted) {
        Object value = Nil.NIL;
        for (int i = 0; i < arguments.count(); i++) {
            value = arguments.get(i);
            if (Filling.isTrue(value) == wanted) {
                return value;
            }
        }
        return value;
    }

    private static Object only(Filling.Arguments arguments) {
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
 * Implements {@code index}, as in {@code index .Match 1}. A missing map key yields an empty string.
 */
    private static Object index(List<Object> arguments) {
        if (arguments.isEmpty()) {
            throw new TemplateException("index expects at least 1 argument");
        }
        Object value = arguments.getFirst();
        for (Object key : arguments.subList(1, arguments.size())) {
            value =
                    switch (value) {
                        case List<?> list -> list.get(position(key, list.size() - 1));
                        case String text -> (long) text.charAt(position(key, text.length() - 1));
                        case Map<?, ?> map -> Optional.<Object>ofNullable(map.get(key)).orElse("");
                        default -> throw new TemplateException("index expects a string, list or map");
                    };
        }
        return value;
    }

    private static Object slice(List<Object> arguments) {
        Object value = arguments.isEmpty() ? Nil.NIL : arguments.getFirst();
        int size = ((Long) length(value)).intValue();
        int from = arguments.size() > 1 ? position(arguments.get(1), size) : 0;
        int to = arguments.size() > 2 ? position(arguments.get(2), size) : size;
        if (from > to) {
            throw new TemplateException("invalid slice index: " + from + " > " + to);
        }
        return switch (value) {
            case String text -> text.substring(from, to);
            case List<?> list -> list.subList(from, to);
            default -> throw new TemplateException("slice expects a string or list");
        };
    }

    private static int position(Object key, int last) {
        if (key instanceof Long index && index >= 0 && index <= last) {
            return index.intValue();
        }
        throw new TemplateException("index out of range: " + GoText.of(key));
    }

    private static Object equalsAny(Filling.Arguments arguments) {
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

    private static boolean areEqual(Object one, Object other) {
        if (one == Nil.NIL || other == Nil.NIL) {
            return one.equals(other);
        }
        if (!one.getClass().equals(other.getClass())) {
            throw new TemplateException("incompatible types for comparison");
        }
        return one.equals(other);
    }

    private static Object compares(Filling.Arguments arguments, IntPredicate wanted) {
        if (arguments.count() != 2) {
            throw new TemplateException("a comparison expects 2 arguments, got " + arguments.count());
        }
        Object left = arguments.get(0);
        Object right = arguments.get(1);
        if (left instanceof Long one && right instanceof Long other) {
            return wanted.test(one.compareTo(other));
        }
        if (left instanceof Double one && right instanceof Double other) {
            return wanted.test(one.compareTo(other));
        }
        if (left instanceof String one && right instanceof String other) {
            return wanted.test(one.compareTo(other));
        }
        throw new TemplateException("incompatible types for comparison");
    }
}
