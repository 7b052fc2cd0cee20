package dev.portolan.interpreters.cel;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Ascii;
import com.google.common.primitives.UnsignedLong;

import dev.cel.common.values.CelByteString;
import dev.cel.common.values.NullValue;

import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** One call of {@code string.format}, in version 2 of CEL's string extension. */
final class StringFormat {
    private static final Pattern CLAUSE = Pattern.compile("%(?:\\.(\\d{1,2}))?(.?)");
    private static final int DEFAULT_PRECISION = 6;
    private static final int CLAUSE_UNITS = 10;
    private static final String ESCAPED = "\u0007\b\f\n\r\t\u000b\\\"";
    private static final String ESCAPES = "abfnrtv\\\"";

    private final CelBudget budget;

    StringFormat(CelBudget budget) {
        this.budget = budget;
    }

    String format(String template, List<?> arguments) {
        budget.allocateText(template.length());
        Iterator<?> remaining = arguments.iterator();
        return CLAUSE.matcher(template)
                .replaceAll(clause -> {
                    budget.charge(CLAUSE_UNITS);
                    if (clause.group().equals("%%")) {
                        return "%";
                    }
                    if (!remaining.hasNext()) {
                        throw new CelException("index " + arguments.size() + " out of range");
                    }
                    int precision =
                            clause.group(1) == null
                                    ? DEFAULT_PRECISION
                                    : Integer.parseInt(clause.group(1));
                    return Matcher.quoteReplacement(
                            charged(clause(clause.group(2), precision, remaining.next())));
                });
    }

    private String clause(String verb, int precision, Object value) {
        boolean whole = value instanceof Long || value instanceof UnsignedLong;
        return switch (verb) {
            case "s" ->
                    value instanceof List<?> || value instanceof Map<?, ?>
                            ? literal(value, 0)
                            : plain(value);
            case String _ when verb.equals("d") && whole -> value.toString();
            case String _ when verb.equals("o") && whole ->
                    new BigInteger(value.toString()).toString(8);
            case String _ when verb.equals("b") && whole ->
                    new BigInteger(value.toString()).toString(2);
            case String _ when verb.equals("b") && value instanceof Boolean bool ->
                    bool ? "1" : "0";
            case String _ when verb.equals("f") && value instanceof Double real ->
                    String.format(Locale.US, "%,." + precision + "f", real);
            case String _ when verb.equals("e") && value instanceof Double real ->
                    String.format(Locale.US, "%." + precision + "e", real);
            case "x" -> hex(value);
            case "X" -> Ascii.toUpperCase(hex(value));
            default -> throw cannotFormat(verb, value);
        };
    }

    private static String hex(Object value) {
        return switch (value) {
            case Long _, UnsignedLong _ -> new BigInteger(value.toString()).toString(16);
            case String text -> HexFormat.of().formatHex(text.getBytes(UTF_8));
            case CelByteString bytes -> HexFormat.of().formatHex(bytes.toByteArray());
            default -> throw cannotFormat("x", value);
        };
    }

    private static CelException cannotFormat(String verb, Object value) {
        return new CelException(
                "error during formatting: %"
                        + verb
                        + " cannot format "
                        + CelValues.typeName(value));
    }

    private String plain(Object value) {
        return switch (value) {
            case NullValue _ -> "null";
            case CelValues.TypeValue type -> type.name();
            default -> StandardFunctions.text(StandardFunctions.call("string", budget, value));
        };
    }

    private String literal(Object value, int depth) {
        CelValues.checkDepth(depth);
        budget.allocateElements(1);
        return charged(
                switch (value) {
                    case List<?> list ->
                            list.stream()
                                    .map(element -> literal(element, depth + 1))
                                    .collect(Collectors.joining(", ", "[", "]"));
                    case Map<?, ?> map ->
                            map.entrySet().stream()
                                    .map(entry ->
                                            literal(entry.getKey(), depth)
                                                    + ":"
                                                    + literal(entry.getValue(), depth + 1))
                                    .sorted()
                                    .collect(Collectors.joining(", ", "{", "}"));
                    case String text -> quote(text);
                    case Double real -> String.format(Locale.US, "%.6f", real);
                    case CelByteString _ -> "b" + quote(plain(value));
                    case Instant _ -> "timestamp(" + quote(plain(value)) + ")";
                    case Duration _ -> "duration(" + quote(plain(value)) + ")";
                    default -> plain(value);
                });
    }

    private String charged(String text) {
        budget.allocateText(text.length());
        return text;
    }

    static String quote(String text) {
        var quoted = new StringBuilder("\"");
        for (int i = 0; i < text.length(); i++) {
            int escape = ESCAPED.indexOf(text.charAt(i));
            if (escape < 0) {
                quoted.append(text.charAt(i));
            } else {
                quoted.append('\\').append(ESCAPES.charAt(escape));
            }
        }
        return quoted.append('"').toString();
    }
}
