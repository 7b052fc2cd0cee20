package dev.portolan.dns.template;

import dev.portolan.dns.expression.GoValueFormat;
import dev.portolan.dns.expression.Nil;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * Implements the template functions {@code print}, {@code println} and {@code printf} like Go's
 * {@code fmt} package.
 */
final class GoPrinter {
    /** The limit on width and precision. A DNS record cannot be longer. */
    private static final int MAX_WIDTH = 0xffff;

    private static final int REPLACEMENT_CHARACTER = 0xfffd;

    private final String format;
    private final List<Object> values;
    private final StringBuilder text = new StringBuilder();
    private int position;
    private int nextValue = 1;

    private GoPrinter(String format, List<Object> values) {
        this.format = format;
        this.values = values;
    }

    /** Formats the value of an action, printing nil as Go templates do. */
    static String actionOutput(Object value) {
        return value == Nil.NIL ? "<no value>" : GoValueFormat.format(value);
    }

    /** Concatenates the values, with a space between two neighbors if neither is a string. */
    static String print(List<Object> values) {
        var text = new StringBuilder();
        for (int i = 0; i < values.size(); i++) {
            if (i > 0
                    && !(values.get(i) instanceof String)
                    && !(values.get(i - 1) instanceof String)) {
                text.append(' ');
            }
            text.append(GoValueFormat.format(values.get(i)));
        }
        return text.toString();
    }

    static String println(List<Object> values) {
        return values.stream()
                .map(GoValueFormat::format)
                .collect(Collectors.joining(" ", "", "\n"));
    }

    /**
     * Formats the remaining arguments according to the first. As in Go, a mismatched verb produces
     * text such as {@code %!d(string=a)}.
     */
    static String printf(List<Object> arguments) {
        if (arguments.isEmpty() || !(arguments.getFirst() instanceof String format)) {
            throw new TemplateException("printf expects a format string");
        }
        return new GoPrinter(format, arguments).format();
    }

    private String format() {
        while (position < format.length()) {
            char c = format.charAt(position++);
            if (c == '%') {
                appendVerb();
            } else {
                text.append(c);
            }
        }
        if (nextValue < values.size()) {
            text.append("%!(EXTRA ");
            text.append(
                    values.subList(nextValue, values.size()).stream()
                            .map(value -> goTypeName(value) + "=" + GoValueFormat.format(value))
                            .collect(Collectors.joining(", ")));
            text.append(')');
        }
        return text.toString();
    }

    private void appendVerb() {
        int start = position;
        while (position < format.length() && "+-# 0".indexOf(format.charAt(position)) >= 0) {
            position++;
        }
        String flags = format.substring(start, position);
        int width = scanNumber(0);
        int precision = -1;
        if (position < format.length() && format.charAt(position) == '.') {
            position++;
            precision = scanNumber(0);
        }
        if (position >= format.length()) {
            text.append("%!(NOVERB)");
            return;
        }
        char verb = format.charAt(position++);
        if (verb == '%') {
            text.append('%');
        } else if (nextValue >= values.size()) {
            text.append("%!").append(verb).append("(MISSING)");
        } else {
            Object value = values.get(nextValue++);
            appendPadded(formatValue(verb, flags, precision, value), flags, width, value);
        }
    }

    private int scanNumber(int start) {
        int number = start;
        while (position < format.length() && Character.isDigit(format.charAt(position))) {
            number = Math.min(MAX_WIDTH, number * 10 + format.charAt(position++) - '0');
        }
        return number;
    }

    private static String formatValue(char verb, String flags, int precision, Object value) {
        return switch (value) {
            case Object any when verb == 'v' -> GoValueFormat.format(any);
            case String string -> formatString(verb, flags, precision, string);
            case Long number -> formatInteger(verb, flags, number);
            case Double number when "eEfFgG".indexOf(verb) >= 0 ->
                    precision < 0 && "gG".indexOf(verb) >= 0
                            ? GoValueFormat.format(number)
                            : String.format(
                                    Locale.ROOT,
                                    "%."
                                            + (precision < 0 ? 6 : precision)
                                            + Character.toLowerCase(verb),
                                    number);
            case Boolean bool when verb == 't' -> bool.toString();
            default -> badVerb(verb, value);
        };
    }

    private static String formatString(char verb, String flags, int precision, String value) {
        String truncated =
                precision >= 0 && precision < value.length()
                        ? value.substring(0, precision)
                        : value;
        byte[] bytes = truncated.getBytes(StandardCharsets.UTF_8);
        return switch (verb) {
            case 's' -> truncated;
            case 'q' -> '"' + truncated.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
            case 'x' -> (flags.contains("#") ? "0x" : "") + HexFormat.of().formatHex(bytes);
            case 'X' ->
                    (flags.contains("#") ? "0X" : "")
                            + HexFormat.of().withUpperCase().formatHex(bytes);
            default -> badVerb(verb, value);
        };
    }

    private static String formatInteger(char verb, String flags, long value) {
        String symbol = value < 0 ? "-" : flags.contains("+") ? "+" : "";
        String prefix = flags.contains("#") ? "0" + verb : "";
        return switch (verb) {
            case 'd' -> symbol + Long.toString(Math.abs(value));
            case 'x' -> symbol + prefix + Long.toString(Math.abs(value), 16);
            case 'X' ->
                    symbol + prefix + Long.toString(Math.abs(value), 16).toUpperCase(Locale.ROOT);
            case 'o' -> symbol + Long.toString(Math.abs(value), 8);
            case 'b' -> symbol + Long.toString(Math.abs(value), 2);
            case 'c' ->
                    Character.toString(
                            value < 0 || value > Character.MAX_CODE_POINT
                                    ? REPLACEMENT_CHARACTER
                                    : (int) value);
            default -> badVerb(verb, value);
        };
    }

    private static String badVerb(char verb, Object value) {
        return "%!" + verb + "(" + goTypeName(value) + "=" + GoValueFormat.format(value) + ")";
    }

    private static String goTypeName(Object value) {
        return switch (value) {
            case String text -> "string";
            case Long number -> "int";
            case Double number -> "float64";
            case Boolean bool -> "bool";
            default -> "value";
        };
    }

    private void appendPadded(String formatted, String flags, int width, Object value) {
        int padding = width - formatted.length();
        if (padding <= 0) {
            text.append(formatted);
        } else if (flags.contains("-")) {
            text.append(formatted).repeat(' ', padding);
        } else if (flags.contains("0") && value instanceof Number) {
            int signLength = formatted.startsWith("-") || formatted.startsWith("+") ? 1 : 0;
            text.append(formatted, 0, signLength)
                    .repeat('0', padding)
                    .append(formatted, signLength, formatted.length());
        } else {
            text.repeat(' ', padding).append(formatted);
        }
    }
}
