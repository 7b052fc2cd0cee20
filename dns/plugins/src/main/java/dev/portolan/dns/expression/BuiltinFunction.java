package dev.portolan.dns.expression;

import static dev.portolan.dns.expression.ValueKind.ANY;
import static dev.portolan.dns.expression.ValueKind.BOOL;
import static dev.portolan.dns.expression.ValueKind.FLOAT;
import static dev.portolan.dns.expression.ValueKind.INT;
import static dev.portolan.dns.expression.ValueKind.LIST;
import static dev.portolan.dns.expression.ValueKind.STRING;

import static java.util.Map.entry;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.DoubleUnaryOperator;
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
                    entry("len", of(INT, BuiltinFunction::length, ANY)),
                    entry("int", of(INT, BuiltinFunction::toInt, ANY)),
                    entry("float", of(FLOAT, BuiltinFunction::toFloat, ANY)),
                    entry("string", of(STRING, args -> GoValueFormat.format(args.getFirst()), ANY)),
                    entry("lower", unaryString(text -> text.toLowerCase(Locale.ROOT))),
                    entry("upper", unaryString(text -> text.toUpperCase(Locale.ROOT))),
                    entry("trim", of(STRING, BuiltinFunction::trim, STRING, STRING).lastOptional()),
                    entry("trimPrefix", binaryString(STRING, BuiltinFunction::trimPrefix)),
                    entry("trimSuffix", binaryString(STRING, BuiltinFunction::trimSuffix)),
                    entry("hasPrefix", binaryString(BOOL, String::startsWith)),
                    entry("hasSuffix", binaryString(BOOL, String::endsWith)),
                    entry("indexOf", binaryString(INT, (text, part) -> (long) text.indexOf(part))),
                    entry(
                            "lastIndexOf",
                            binaryString(INT, (text, part) -> (long) text.lastIndexOf(part))),
                    entry("repeat", of(STRING, BuiltinFunction::repeat, STRING, INT)),
                    entry("replace", of(STRING, BuiltinFunction::replace, STRING, STRING, STRING)),
                    entry("split", of(LIST, BuiltinFunction::split, STRING, STRING)),
                    entry("join", of(STRING, BuiltinFunction::join, LIST, STRING).lastOptional()),
                    entry("first", of(ANY, args -> elementOrNil(listArgument(args), 0), LIST)),
                    entry("last", of(ANY, args -> elementOrNil(listArgument(args), -1), LIST)),
                    entry("abs", of(ANY, BuiltinFunction::abs, FLOAT)),
                    entry("floor", rounding(Math::floor)),
                    entry("ceil", rounding(Math::ceil)),
                    entry("round", rounding(number -> (double) Math.round(number))),
                    entry("min", firstIf((first, second) -> first <= second)),
                    entry("max", firstIf((first, second) -> first >= second)));

    private static BuiltinFunction of(
            ValueKind result, Function<List<Object>, Object> body, ValueKind... parameters) {
        return new BuiltinFunction(List.of(parameters), parameters.length, result, body);
    }

    private BuiltinFunction lastOptional() {
        return new BuiltinFunction(parameters, parameters.size() - 1, result, body);
    }

    private static BuiltinFunction unaryString(Function<String, String> body) {
        return of(STRING, args -> body.apply(stringArgument(args, 0)), STRING);
    }

    private static BuiltinFunction binaryString(
            ValueKind result, BiFunction<String, String, Object> body) {
        return of(
                result,
                args -> body.apply(stringArgument(args, 0), stringArgument(args, 1)),
                STRING,
                STRING);
    }

    private static BuiltinFunction rounding(DoubleUnaryOperator body) {
        return of(FLOAT, args -> body.applyAsDouble(numberArgument(args, 0)), FLOAT);
    }

    /** Returns a function that chooses one of two numbers, and keeps its type. */
    private static BuiltinFunction firstIf(BiPredicate<Double, Double> test) {
        Function<List<Object>, Object> choose =
                args ->
                        args.get(
                                test.test(numberArgument(args, 0), numberArgument(args, 1))
                                        ? 0
                                        : 1);
        return of(ANY, choose, FLOAT, FLOAT);
    }

    private static Object abs(List<Object> args) {
        Object number = args.getFirst();
        return numberArgument(args, 0) < 0 ? InfixOperator.MINUS.apply(0L, number) : number;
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
        return CharMatcher.anyOf(cutset).trimFrom(text);
    }

    private static String trimPrefix(String text, String prefix) {
        return text.startsWith(prefix) ? text.substring(prefix.length()) : text;
    }

    private static String trimSuffix(String text, String suffix) {
        return text.endsWith(suffix) ? text.substring(0, text.length() - suffix.length()) : text;
    }

    private static Object replace(List<Object> args) {
        return stringArgument(args, 0).replace(stringArgument(args, 1), stringArgument(args, 2));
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
        return separator.isEmpty()
                ? text.codePoints().mapToObj(Character::toString).toList()
                : Splitter.on(separator).splitToList(text);
    }

    private static Object join(List<Object> args) {
        List<String> parts = listArgument(args).stream().map(GoValueFormat::format).toList();
        return String.join(args.size() > 1 ? stringArgument(args, 1) : "", parts);
    }

    private static Object elementOrNil(List<?> list, int index) {
        return list.isEmpty() ? Nil.NIL : list.get(index < 0 ? list.size() + index : index);
    }

    private static String stringArgument(List<Object> args, int index) {
        return InfixOperator.asString(args.get(index));
    }

    private static double numberArgument(List<Object> args, int index) {
        return InfixOperator.asNumber(args.get(index));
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
