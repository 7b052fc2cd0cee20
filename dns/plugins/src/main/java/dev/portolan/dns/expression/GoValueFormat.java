package dev.portolan.dns.expression;

import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Formats values like Go's {@code %v} verb, so that output matches CoreDNS's. */
public final class GoValueFormat {
    /** A float with more integer digits than this is printed in exponent notation. */
    private static final int MAX_PLAIN_DIGITS = 21;

    private static final int MIN_PLAIN_EXPONENT = -4;

    private GoValueFormat() {}

    public static String format(Object value) {
        return switch (value) {
            case Double number -> format(number.doubleValue());
            case List<?> list ->
                    list.stream()
                            .map(GoValueFormat::format)
                            .collect(Collectors.joining(" ", "[", "]"));
            case Map<?, ?> map -> {
                Map<String, String> sorted = new TreeMap<>();
                map.forEach((key, element) -> sorted.put(format(key), format(element)));
                yield sorted.entrySet().stream()
                        .map(entry -> entry.getKey() + ":" + entry.getValue())
                        .collect(Collectors.joining(" ", "map[", "]"));
            }
            case Nil nil -> "<nil>";
            default -> value.toString();
        };
    }

    /** Formats a float with the fewest digits that identify it uniquely. */
    public static String format(double number) {
        if (Double.isNaN(number)) {
            return "NaN";
        }
        if (Double.isInfinite(number)) {
            return number > 0 ? "+Inf" : "-Inf";
        }
        BigDecimal exact = new BigDecimal(Double.toString(number)).stripTrailingZeros();
        int exponent = exact.precision() - exact.scale() - 1;
        if (exact.signum() == 0
                || (exponent >= MIN_PLAIN_EXPONENT && exponent < MAX_PLAIN_DIGITS)) {
            return exact.toPlainString();
        }
        String digits = exact.unscaledValue().abs().toString();
        String sign = exact.signum() < 0 ? "-" : "";
        String fraction = digits.length() > 1 ? "." + digits.substring(1) : "";
        return "%s%s%se%s%02d"
                .formatted(
                        sign,
                        digits.charAt(0),
                        fraction,
                        exponent < 0 ? "-" : "+",
                        Math.abs(exponent));
    }
}
