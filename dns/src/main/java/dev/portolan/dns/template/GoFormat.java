package dev.portolan.dns.template;

import dev.portolan.dns.expression.GoText;
import dev.portolan.dns.expression.Nil;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * Implements the template functions {@code print}, {@code println} and {@code printf} like Go's {@code fmt} package.
 */
final class GoFormat {
    /**
 * The limit on width and precision. A DNS record cannot be longer.
 */
    private static final int WIDEST = 0xffff;

    private final String format;
    private final List<Object> values;
    private final StringBuilder text = new StringBuilder();
    private int at;
    private int next = 1;

    private GoFormat(String format, List<Object> values) {
        this.format = format;
        this.values = values;
    }

    /**
 * Formats the value of an action, printing nil as Go templates do.
 */
    static String written(Object value) {
        return value == Nil.NIL ? "<no value>" : GoText.of(value);
    }

    /**
 * Concatenates the values, with a space between two neighbors if neither is a string.
 */
    static String print(List<Object> values) {
        var text = new StringBuilder();
        for (int i = 0; i < values.size(); i++) {
            if (i > 0
                    && !(values.get(i) instanceof String)
                    && !(values.get(i - 1) instanceof String)) {
                text.append(' ');
            }
            text.append(GoText.of(values.get(i)));
        }
        return text.toString();
    }

    static String println(List<Object> values) {
        return values.stream().map(GoText::of).collect(Collectors.joining(" ", "", "\n"));
    }

    /**
 * Formats the remaining arguments according to the first. As in Go, a mismatched verb produces text such as {@code %!d(string=a)}.
 */
    static String format(List<Object> arguments) {
        if (arguments.isEmpty() || !(arguments.getFirst() instanceof String format)) {
            throw new TemplateException("printf expects a format string");
        }
        return new GoFormat(format, arguments).format();
    }

    private String format() {
        while (at < format.length()) {
            char c = format.charAt(at++);
            if (c == '%') {
                verb();
            } else {
                text.append(c);
            }
        }
        if (next < values.size()) {
            text.append("%!(EXTRA ");
            text.append(
                    values.subList(next, values.size()).stream()
                            .map(value -> type(value) + "=" + GoText.of(value))
                            .collect(Collectors.joining(", ")));
            text.append(')');
        }
        return text.toString();
    }

    private void verb() {
        int start = at;
        while (at < format.length() && "+-# 0".indexOf(format.charAt(at)) >= 0) {
            at++;
        }
        String flags = format.substring(start, at);
        int width = number(0);
        int precision = -1;
        if (at < format.length() && format.charAt(at) == '.') {
            at++;
            precision = number(0);
        }
        if (at >= format.length()) {
            text.append("%!(NOVERB)");
            return;
        }
        char verb = format.charAt(at++);
        if (verb == '%') {
            text.append('%');
        } else if (next >= values.size()) {
            text.append("%!").append(verb).append("(MISSING)");
        } else {
            Object value = values.get(next++);
            pad(converted(verb, flags, precision, value), flags, width, value);
        }
    }

    private int number(int start) {
        int number = start;
        while (at < format.length() && Character.isDigit(format.charAt(at))) {
            number = Math.min(WIDEST, number * 10 + format.charAt(at++) - '0');
        }
        return number;
    }

    private static String converted(char verb, String flags, int precision, Object value) {
        return switch (value) {
            case Object any when verb == 'v' -> GoText.of(any);
            case String string -> string(verb, flags, precision, string);
            case Long number -> whole(verb, flags, number);
            case Double number when "eEfFgG".indexOf(verb) >= 0 ->
                    precision < 0 && "gG".indexOf(verb) >= 0
                            ? GoText.of(number)
                            : ("%." + (precision < 0 ? 6 : precision) + Character.toLowerCase(verb))
                                    .formatted(number);
            case Boolean truth when verb == 't' -> truth.toString();
            default -> mismatch(verb, value);
        };
    }

    private static String string(char verb, String flags, int precision, String value) {
        String cut =
                precision >= 0 && precision < value.length()
                        ? value.substring(0, precision)
                        : value;
        byte[] bytes = cut.getBytes(StandardCharsets.UTF_8);
        return switch (verb) {
            case 's' -> cut;
            case 'q' -> '"' + cut.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
            case 'x' -> (flags.contains("#") ? "0x" : "") + HexFormat.of().formatHex(bytes);
            case 'X' ->
                    (flags.contains("#") ? "0X" : "")
                            + HexFormat.of().withUpperCase().formatHex(bytes);
            default -> mismatch(verb, value);
        };
    }

    private static String whole(char verb, String flags, long value) {
        String sign = value < 0 ? "-" : flags.contains("+") ? "+" : "";
        String prefix = flags.contains("#") ? "0" + verb : "";
        return switch (verb) {
            case 'd' -> sign + Long.toString(Math.abs(value));
            case 'x' -> sign + prefix + Long.toString(Math.abs(value), 16);
            case 'X' -> sign + prefix + Long.toString(Math.abs(value), 16).toUpperCase(Locale.ROOT);
            case 'o' -> sign + Long.toString(Math.abs(value), 8);
            case 'b' -> sign + Long.toString(Math.abs(value), 2);
            case 'c' -> Character.toString((int) value);
            default -> mismatch(verb, value);
        };
    }

    private static String mismatch(char verb, Object value) {
        return "%!" + verb + "(" + type(value) + "=" + GoText.of(value) + ")";
    }

    private static String type(Object value) {
        return switch (value) {
            case String text -> "string";
            case Long number -> "int";
            case Double number -> "float64";
            case Boolean truth -> "bool";
            default -> "value";
        };
    }

    private void pad(String converted, String flags, int width, Object value) {
        int missing = width - converted.length();
        if (missing <= 0) {
            text.append(converted);
        } else if (flags.contains("-")) {
            text.append(converted).repeat(' ', missing);
        } else if (flags.contains("0") && value instanceof Number) {
            int digits = converted.startsWith("-") || converted.startsWith("+") ? 1 : 0;
            text.append(converted, 0, digits)
                    .repeat('0', missing)
                    .append(converted, digits, converted.length());
        } else {
            text.repeat(' ', missing).append(converted);
        }
    }
}
