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
 *
 * @param parameters the kind of each parameter
 * @param minArguments the number of required arguments; the remaining ones are optional
 */
record BuiltinFunction(
        List<ValueKind> parameters,
        int minArguments,
        ValueKind result,
        Function<List<Object>, Object> body) {
    private static final String WHITE_SPACE = " \t\n\r\f\u000b";

    static final Map<String, BuiltinFunction> BY_NAME =
            Map.ofEntries(
                    entry("len", of(ValueKind.INT, BuiltinFunction::length, ValueKind.ANY)),
                    entry("int", of(ValueKind.INT, BuiltinFunction::toInt, ValueKind.ANY)),
                    entry("float", of(ValueKind.FLOAT, BuiltinFunction::toFloat, ValueKind.ANY)),
                    entry(
                            "string",
                            of(
                                    ValueKind.STRING,
                                    args -> GoValueFormat.format(args.getFirst()),
                                    ValueKind.ANY)),
                    entry("lower", unaryString(text -> text.toLowerCase(Locale.ROOT))),
                    entry("upper", unaryString(text -> text.toUpperCase(Locale.ROOT))),
                    entry(
                            "trim",
                            withOptionalArguments(
                                    ValueKind.STRING,
                                    1,
                                    BuiltinFunction::trim,
                                    ValueKind.STRING,
                                    ValueKind.STRING)),
                    entry(
                            "trimPrefix",
                            binaryString((text, affix) ->
                                    text.startsWith(affix)
                                            ? text.substring(affix.length())
                                            : text)),
                    entry(
                            "trimSuffix",
                            binaryString((text, affix) ->
                                    text.endsWith(affix)
                                            ? text.substring(0, text.length() - affix.length())
                                            : text)),
                    entry(
                            "hasPrefix",
                            of(
                                    ValueKind.BOOL,
                                    args ->
                                            stringArgument(args, 0)
                                                    .startsWith(stringArgument(args, 1)),
                                    ValueKind.STRING,
                                    ValueKind.STRING)),
                    entry(
                            "hasSuffix",
                            of(
                                    ValueKind.BOOL,
                                    args ->
                                            stringArgument(args, 0)
                                                    .endsWith(stringArgument(args, 1)),
                                    ValueKind.STRING,
                                    ValueKind.STRING)),
                    entry(
                            "indexOf",
                            of(
                                    ValueKind.INT,
                                    args ->
                                            (long)
                                                    stringArgument(args, 0)
                                                            .indexOf(stringArgument(args, 1)),
                                    ValueKind.STRING,
                                    ValueKind.STRING)),
                    entry(
                            "lastIndexOf",
                            of(
                                    ValueKind.INT,
                                    args ->
                                            (long)
                                                    stringArgument(args, 0)
                                                            .lastIndexOf(stringArgument(args, 1)),
                                    ValueKind.STRING,
                                    ValueKind.STRING)),
                    entry(
                            "repeat",
                            of(
                                    ValueKind.STRING,
                                    BuiltinFunction::repeat,
                                    ValueKind.STRING,
                                    ValueKind.INT)),
                    entry(
                            "replace",
                            of(
                                    ValueKind.STRING,
                                    args ->
                                            stringArgument(args, 0)
                                                    .replace(
                                                            stringArgument(args, 1),
                                                            stringArgument(args, 2)),
                                    ValueKind.STRING,
                                    ValueKind.STRING,
                                    ValueKind.STRING)),
                    entry(
                            "split",
                            of(
                                    ValueKind.LIST,
                                    BuiltinFunction::split,
                                    ValueKind.STRING,
                                    ValueKind.STRING)),
                    entry(
                            "join",
                            withOptionalArguments(
                                    ValueKind.STRING,
                                    1,
                                    BuiltinFunction::join,
                                    ValueKind.LIST,
                                    ValueKind.STRING)),
                    entry(
                            "first",
                            of(
                                    ValueKind.ANY,
                                    args -> elementOrNil(listArgument(args), 0),
                                    ValueKind.LIST)),
                    entry(
                            "last",
                            of(
                                    ValueKind.ANY,
                                    args -> elementOrNil(listArgument(args), -1),
                                    ValueKind.LIST)),
                    entry(
                            "abs",
                            of(
                                    ValueKind.ANY,
                                    args ->
                                            numberArgument(args, 0) < 0
                                                    ? InfixOperator.MINUS.apply(0L, args.getFirst())
                                                    : args.getFirst(),
                                    ValueKind.FLOAT)),
                    entry(
                            "floor",
                            of(
                                    ValueKind.FLOAT,
                                    args -> Math.floor(numberArgument(args, 0)),
                                    ValueKind.FLOAT)),
                    entry(
                            "ceil",
                            of(
                                    ValueKind.FLOAT,
                                    args -> Math.ceil(numberArgument(args, 0)),
                                    ValueKind.FLOAT)),
                    entry(
                            "round",
                            of(
                                    ValueKind.FLOAT,
                                    args -> (double) Math.round(numberArgument(args, 0)),
                                    ValueKind.FLOAT)),
                    entry(
                            "min",
                            of(
                                    ValueKind.ANY,
                                    args ->
                                            numberArgument(args, 0) <= numberArgument(args, 1)
                                                    ? args.get(0)
                                                    : args.get(1),
                                    ValueKind.FLOAT,
                                    ValueKind.FLOAT)),
                    entry(
                            "max",
                            of(
                                    ValueKind.ANY,
                                    args ->
                                            numberArgument(args, 0) >= numberArgument(args, 1)
                                                    ? args.get(0)
                                                    : args.get(1),
                                    ValueKind.FLOAT,
                                    ValueKind.FLOAT)));

    private static BuiltinFunction of(
            ValueKind result, Function<List<Object>, Object> body, ValueKind... parameters) {
        return new BuiltinFunction(List.of(parameters), parameters.length, result, body);
    }

    private static BuiltinFunction withOptionalArguments(
            ValueKind result,
            int minArguments,
            Function<List<Object>, Object> body,
            ValueKind... parameters) {
        return new BuiltinFunction(List.of(parameters), minArguments, result, body);
    }

    private static BuiltinFunction unaryString(Function<String, String> body) {
        return of(ValueKind.STRING, args -> body.apply(stringArgument(args, 0)), ValueKind.STRING);
    }

    private static BuiltinFunction binaryString(BinaryOperator<String> body) {
        return of(
                ValueKind.STRING,
                args -> body.apply(stringArgument(args, 0), stringArgument(args, 1)),
                ValueKind.STRING,
                ValueKind.STRING);
    }

    private static Object length(List<Object> args) {
        return switch (args.getFirst()) {
            case String text -> (long) text.codePointCount(0, text.length());
            case List<?> list -> (long) list.size();
            case Map<?, ?> map -> (long) map.size();
            default -> throw unsupportedArgument("len", args);
        };
    }

    private static Object toInt(List<Object> args) {
        return convert("int", args, Long::parseLong, Number::longValue);
    }

    private static Object toFloat(List<Object> args) {
        return convert("float", args, Double::parseDouble, Number::doubleValue);
    }

    private static Object convert(
            String name,
            List<Object> args,
            Function<String, Object> fromString,
            Function<Number, Object> fromNumber) {
        try {
            return switch (args.getFirst()) {
                case String text -> fromString.apply(text);
                case Number number -> fromNumber.apply(number);
                default -> throw unsupportedArgument(name, args);
            };
        } catch (NumberFormatException e) {
            throw new ExpressionException(name + ": \"" + args.getFirst() + "\" is not a number");
        }
    }

    private static Object trim(List<Object> args) {
        String text = stringArgument(args, 0);
        String cutset = args.size() > 1 ? stringArgument(args, 1) : WHITE_SPACE;
        int start = 0;
        int end = text.length();
        while (start < end && cutset.indexOf(text.charAt(start)) >= 0) {
            start++;
        }
        while (end > start && cutset.indexOf(text.charAt(end - 1)) >= 0) {
            end--;
        }
        return text.substring(start, end);
    }

    private static Object repeat(List<Object> args) {
        String text = stringArgument(args, 0);
        double times = numberArgument(args, 1);
        if (times < 0 || times * text.length() > 0xffff) {
            throw new ExpressionException(
                    "repeat: the count is negative or the result exceeds 65535 characters");
        }
        return text.repeat((int) times);
    }

    private static Object split(List<Object> args) {
        String text = stringArgument(args, 0);
        String separator = stringArgument(args, 1);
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
        List<String> parts = listArgument(args).stream().map(GoValueFormat::format).toList();
        return String.join(args.size() > 1 ? stringArgument(args, 1) : "", parts);
    }

    private static Object elementOrNil(List<?> list, int index) {
        return list.isEmpty() ? Nil.NIL : list.get(index < 0 ? list.size() + index : index);
    }

    private static String stringArgument(List<Object> args, int index) {
        if (args.get(index) instanceof String text) {
            return text;
        }
        throw new ExpressionException("expected a string, got " + ValueKind.of(args.get(index)));
    }

    private static double numberArgument(List<Object> args, int index) {
        if (args.get(index) instanceof Number number) {
            return number.doubleValue();
        }
        throw new ExpressionException("expected a number, got " + ValueKind.of(args.get(index)));
    }

    private static List<?> listArgument(List<Object> args) {
        if (args.getFirst() instanceof List<?> list) {
            return list;
        }
        throw new ExpressionException("expected a list, got " + ValueKind.of(args.getFirst()));
    }

    private static ExpressionException unsupportedArgument(String name, List<Object> args) {
        return new ExpressionException(
                name + ": unsupported argument of type " + ValueKind.of(args.getFirst()));
    }
}
