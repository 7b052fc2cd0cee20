package dev.portolan.interpreters.quantity;

import com.google.common.base.CharMatcher;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The parser of Kubernetes quantities: decimal numbers with a binary (Ki … Ei), decimal (n, u, m, k
 * … E) or exponent (e3) suffix.
 *
 * @see <a
 *     href="https://kubernetes.io/docs/reference/kubernetes-api/common-definitions/quantity/">Quantity</a>
 */
public final class Quantity {
    /** The decimal places that Kubernetes keeps in a list of resources. */
    public static final int MILLI_SCALE = 3;

    /** The decimal places that Kubernetes keeps in any other quantity. */
    public static final int NANO_SCALE = 9;

    private static final List<String> DECIMAL_SUFFIXES =
            List.of("n", "u", "m", "", "k", "M", "G", "T", "P", "E");
    private static final Pattern SYNTAX =
            Pattern.compile(
                    "([+-]?(?:\\d+(?:\\.\\d*)?|\\.\\d+))(?:([eE][+-]?\\d{1,4})|(Ki|Mi|Gi|Ti|Pi|Ei|n|u|m|k|M|G|T|P|E))?");
    private static final String PREFIX_LETTERS = "KMGTPE";

    /** Bounds the parsing time, which is quadratic in the number of digits. */
    private static final int MAX_LENGTH = 64;

    private static final Map<String, BigDecimal> FACTORS = factors();
    private static final CharMatcher DIGITS = CharMatcher.inRange('0', '9');

    private Quantity() {}

    /**
     * Returns the exact value.
     *
     * @throws IllegalArgumentException if {@code text} is not a quantity
     */
    public static BigDecimal parse(String text) {
        if (text.length() > MAX_LENGTH) {
            throw new IllegalArgumentException(
                    "a quantity has at most " + MAX_LENGTH + " characters, not " + text.length());
        }
        // Nearly all quantities are a whole number and a suffix, and need no pattern.
        String unit = DIGITS.trimLeadingFrom(text);
        if (unit.length() < text.length() && FACTORS.containsKey(unit)) {
            return new BigDecimal(text.substring(0, text.length() - unit.length()))
                    .multiply(factor(unit));
        }
        Matcher matcher = SYNTAX.matcher(text);
        if (!matcher.matches()) {
            throw new IllegalArgumentException(
                    "\""
                            + text
                            + "\" is not a quantity: write a number with an optional suffix, such"
                            + " as 250m, 1.5, 512Mi or 2G");
        }
        String exponent = matcher.group(2);
        if (exponent != null) {
            return new BigDecimal(matcher.group(1) + exponent);
        }
        BigDecimal number = new BigDecimal(matcher.group(1));
        String suffix = matcher.group(3);
        return suffix == null ? number : number.multiply(factor(suffix));
    }

    /**
     * Returns the value in thousandths, rounded up as in Kubernetes.
     *
     * @throws IllegalArgumentException if {@code text} is not a quantity or is too large
     */
    public static long parseMilli(String text) {
        return toLong(text, parse(text).movePointRight(3));
    }

    /**
     * Returns the value in whole units, rounded up as in Kubernetes.
     *
     * @throws IllegalArgumentException if {@code text} is not a quantity or is too large
     */
    public static long parseWhole(String text) {
        return toLong(text, parse(text));
    }

    /**
     * Returns the text that Kubernetes serves for a quantity, such as {@code 500m} for {@code 0.5}
     * and {@code 1Gi} for {@code 1024Mi}; empty if {@code text} is not a quantity.
     *
     * @param scale the number of decimal places to round up to
     */
    public static Optional<String> canonical(String text, int scale) {
        Matcher matcher = SYNTAX.matcher(text);
        if (text.length() > MAX_LENGTH || !matcher.matches()) {
            return Optional.empty();
        }
        BigDecimal value = roundUp(parse(text), scale).stripTrailingZeros();
        if (value.signum() == 0) {
            return Optional.of("0");
        }
        if (text.endsWith("i") && value.scale() <= 0 && value.abs().compareTo(factor("Ki")) >= 0) {
            BigInteger whole = value.toBigInteger();
            int power = Math.min(whole.getLowestSetBit() / 10, PREFIX_LETTERS.length());
            String suffix = power == 0 ? "" : PREFIX_LETTERS.charAt(power - 1) + "i";
            return Optional.of(whole.shiftRight(10 * power) + suffix);
        }
        int exponent = 3 * Math.floorDiv(-value.scale(), 3);
        int index = (exponent + NANO_SCALE) / 3;
        boolean hasSuffix =
                exponent == 0 || (matcher.group(2) == null && index < DECIMAL_SUFFIXES.size());
        return Optional.of(
                value.scaleByPowerOfTen(-exponent).toPlainString()
                        + (hasSuffix ? DECIMAL_SUFFIXES.get(index) : "e" + exponent));
    }

    private static BigDecimal roundUp(BigDecimal value, int scale) {
        if (value.scale() <= scale) {
            return value;
        }
        // Rounding 1e-9999 by division would compute a number of 10,000 digits.
        return value.scale() - value.precision() >= scale
                ? BigDecimal.valueOf(value.signum(), scale)
                : value.setScale(scale, RoundingMode.UP);
    }

    private static long toLong(String text, BigDecimal value) {
        try {
            return value.setScale(0, RoundingMode.UP).longValueExact();
        } catch (ArithmeticException e) {
            throw new IllegalArgumentException("\"" + text + "\" is too large for a quantity", e);
        }
    }

    private static BigDecimal factor(String suffix) {
        return Objects.requireNonNull(FACTORS.get(suffix));
    }

    private static Map<String, BigDecimal> factors() {
        Map<String, BigDecimal> factors = new HashMap<>();
        for (int i = 0; i < DECIMAL_SUFFIXES.size(); i++) {
            factors.put(DECIMAL_SUFFIXES.get(i), BigDecimal.ONE.movePointRight(3 * i - NANO_SCALE));
        }
        for (int i = 0; i < PREFIX_LETTERS.length(); i++) {
            factors.put(PREFIX_LETTERS.charAt(i) + "i", BigDecimal.valueOf(1L << (10 * (i + 1))));
        }
        return Map.copyOf(factors);
    }
}
