package dev.portolan.dns.expression;

import static java.util.Map.entry;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BinaryOperator;
import java.util.function.Function;

/**
 * A function of expr-lang's standard library, available in every expression.
 * @param parameters the kind of each parameter
 * @param needed the number of required arguments; the remaining ones are optional
 */
record Builtin(
        List<Kind> parameters, int needed, Kind result, Function<List<Object>, Object> body) {
    private static final String WHITE_SPACE = " \t\n\r\f\u000b";

    static final Map<String, Builtin> ALL =
            Map.ofEntries(
                    entry("len", of(Kind.INT, Builtin::length, Kind.ANY)),
                    entry("int", of(Kind.INT, Builtin::toInt, Kind.ANY)),
                    entry("float", of(Kind.FLOAT, Builtin::toFloat, Kind.ANY)),
                    entry("string", of(Kind.STRING, args -> GoText.of(args.getFirst()), Kind.ANY)),
                    entry("lower", ofText(text -> text.toLowerCase(Locale.ROOT))),
                    entry("upper", ofText(text -> text.toUpperCase(Locale.ROOT))),
                    entry(
                            "trim",
                            optional(Kind.STRING, 1, Builtin::trim, Kind.STRING, Kind.STRING)),
                    entry(
                            "trimPrefix",
                            ofTexts((text, part) ->
                                    text.startsWith(part) ? text.substring(part.length()) : text)),
                    entry(
                            "trimSuffix",
                            ofTexts((text, part) ->
                                    text.endsWith(part)
                                            ? text.substring(0, text.length() - part.length())
                                            : text)),
                    entry(
                            "hasPrefix",
                            of(
                                    Kind.BOOL,
                                    args -> text(args, 0).startsWith(text(args, 1)),
                                    Kind.STRING,
                                    Kind.STRING)),
                    entry(
                            "hasSuffix",
                            of(
                                    Kind.BOOL,
                                    args -> text(args, 0).endsWith(text(args, 1)),
                                    Kind.STRING,
                                    Kind.STRING)),
                    entry(
                            "indexOf",
                            of(
                                    Kind.INT,
                                    args -> (long) text(args, 0).indexOf(text(args, 1)),
                                    Kind.STRING,
                                    Kind.STRING)),
                    entry(
                            "lastIndexOf",
                            of(
                                    Kind.INT,
                                    args -> (long) text(args, 0).lastIndexOf(text(args, 1)),
                                    Kind.STRING,
                                    Kind.STRING)),
                    entry("repeat", of(Kind.STRING, Builtin::repeat, Kind.STRING, Kind.INT)),
                    entry(
                            "replace",
                            of(
                                    Kind.STRING,
                                    args -> text(args, 0).replace(text(args, 1), text(args, 2)),
                                    Kind.STRING,
                                    Kind.STRING,
                                    Kind.STRING)),
                    entry("split", of(Kind.LIST, Builtin::split, Kind.STRING, Kind.STRING)),
                    entry("join", optional(Kind.STRING, 1, Builtin::join, Kind.LIST, Kind.STRING)),
                    entry("first", of(Kind.ANY, args -> elementOr(list(args), 0), Kind.LIST)),
                    entry("last", of(Kind.ANY, args -> elementOr(list(args), -1), Kind.LIST)),
                    entry(
                            "abs",
                            of(
                                    Kind.ANY,
                                    args ->
                                            number(args, 0) < 0
                                                    ? Operator.MINUS.apply(0L, args.getFirst())
                                                    : args.getFirst(),
                                    Kind.FLOAT)),
                    entry("floor", of(Kind.FLOAT, args -> Math.floor(number(args, 0)), Kind.FLOAT)),
                    entry("ceil", of(Kind.FLOAT, args -> Math.ceil(number(args, 0)), Kind.FLOAT)),
                    entry(
                            "round",
                            of(
                                    Kind.FLOAT,
                                    args -> (double) Math.round(number(args, 0)),
                                    Kind.FLOAT)),
                    entry(
                            "min",
                            of(
                                    Kind.ANY,
                                    args ->
                                            number(args, 0) <= number(args, 1)
                                                    ? args.get(0)
                                                    : args.get(1),
                                    Kind.FLOAT,
                                    Kind.FLOAT)),
                    entry(
                            "max",
                            of(
                                    Kind.ANY,
                                    args ->
                                            number(args, 0) >= number(args, 1)
                                                    ? args.get(0)
                                                    : args.get(1),
                                    Kind.FLOAT,
                                    Kind.FLOAT)));

    private static Builtin of(
            Kind result, Function<List<Object>, Object> body, Kind... parameters) {
        return new Builtin(List.of(parameters), parameters.length, result, body);
    }

    private static Builtin optional(
            Kind result, int needed, Function<List<Object>, Object> body, Kind... parameters) {
        return new Builtin(List.of(parameters), needed, result, body);
    }

    private static Builtin ofText(Function<String, String> body) {
        return of(Kind.STRING, args -> body.apply(text(args, 0)), Kind.STRING);
    }

    private static Builtin ofTexts(BinaryOperator<String> body) {
        return of(
                Kind.STRING,
                args -> body.apply(text(args, 0), text(args, 1)),
                Kind.STRING,
                Kind.STRING);
    }

    private static Object length(List<Object> args) {
        return switch (args.getFirst()) {
            case String text -> (long) text.codePointCount(0, text.length());
            case List<?> list -> (long) list.size();
            case Map<?, ?> map -> (long) map.size();
            default -> throw wrong("len", args);
        };
    }

    private static Object toInt(List<Object> args) {
        return converted("int", args, Long::parseLong, Number::longValue);
    }

    private static Object toFloat(List<Object> args) {
        return converted("float", args, Double::parseDouble, Number::doubleValue);
    }

    private static Object converted(
            String name,
            List<Object> args,
            Function<String, Object> ofText,
            Function<Number, Object> ofNumber) {
        try {
            return switch (args.getFirst()) {
                case String text -> ofText.apply(text);
                case Number number -> ofNumber.apply(number);
                default -> throw wrong(name, args);
            };
        } catch (NumberFormatException e) {
            throw new ExpressionException(name + ": \"" + args.getFirst() + "\" is not a number");
        }
    }

    private static Object trim(List<Object> args) {
        String text = text(args, 0);
        String unwanted = args.size() > 1 ? text(args, 1) : WHITE_SPACE;
        int start = 0;
        int end = text.length();
        while (start < end && unwanted.indexOf(text.charAt(start)) >= 0) {
            start++;
        }
        while (end > start && unwanted.indexOf(text.charAt(end - 1)) >= 0) {
            end--;
        }
        return text.substring(start, end);
    }

    private static Object repeat(List<Object> args) {
        String text = text(args, 0);
        double times = number(args, 1);
        if (times < 0 || times * text.length() > 0xffff) {
            throw new ExpressionException("repeat: the count is negative or the result exceeds 65535 characters");
        }
        return text.repeat((int) times);
    }

    private static Object split(List<Object> args) {
        String text = text(args, 0);
        String separator = text(args, 1);
        List<Object> parts = new ArrayList<>();
        if (separator.isEmpty()) {
            text.codePoints().forEach(character -> parts.add(Character.toString(character)));
            return parts;
        }
        int start = 0;
        for (int end = text.indexOf(separator); end >= 0; end = text.indexOf(separator, start)) {
            parts.add(text.substring(start, end));
            start = end + separator.length();
        }
        parts.add(text.substring(start));
        return parts;
    }

    private static Object join(List<Object> args) {
        List<String> parts = list(args).stream().map(GoText::of).toList();
        return String.join(args.size() > 1 ? text(args, 1) : "", parts);
    }

    private static Object elementOr(List<?> list, int index) {
        return list.isEmpty() ? Nil.NIL : list.get(index < 0 ? list.size() + index : index);
    }

    private static String text(List<Object> args, int index) {
        if (args.get(index) instanceof String text) {
            return text;
        }
        throw new ExpressionException("expected a string, got " + Kind.of(args.get(index)));
    }

    private static double number(List<Object> args, int index) {
        if (args.get(index) instanceof Number number) {
            return number.doubleValue();
        }
        throw new ExpressionException("expected a number, got " + Kind.of(args.get(index)));
    }

    private static List<?> list(List<Object> args) {
        if (args.getFirst() instanceof List<?> list) {
            return list;
        }
        throw new ExpressionException("expected a list, got " + Kind.of(args.getFirst()));
    }

    private static ExpressionException wrong(String name, List<Object> args) {
        return new ExpressionException(name + ": unsupported argument of type " + Kind.of(args.getFirst()));
    }
}
