package dev.portolan.interpreters.cel;

import dev.portolan.interpreters.quantity.Quantity;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Comparator;

/** Kubernetes' quantity library. */
final class QuantityFunctions {
    private static final int NANO_DIGITS = 9;

    /** Keeps the arithmetic on a quantity as cheap as one operation. */
    private static final int MAX_EXPONENT = 100;

    /** A quantity, rounded up to billionths as in Kubernetes. */
    record Amount(BigDecimal value) implements OpaqueValue {
        Amount {
            value = value.setScale(NANO_DIGITS, RoundingMode.UP).stripTrailingZeros();
        }

        @Override
        public String typeName() {
            return "Quantity";
        }
    }

    private QuantityFunctions() {}

    static void addTo(CelLibrary library) {
        library.addComparisons("Quantity", Amount.class, Comparator.comparing(Amount::value));
        library.addParser("quantity(string): Quantity", a -> parse(a.text(0)));
        library.addSyntaxTest("isQuantity(string): bool", a -> parse(a.text(0)));
        library.add("sign(Quantity): int", a -> (long) value(a, 0).signum());
        library.add("Quantity.sign(): int", a -> (long) value(a, 0).signum());
        library.add("Quantity.isInteger(): bool", a -> isInteger(value(a, 0)));
        library.add("Quantity.asInteger(): int", a -> asInteger(value(a, 0)));
        library.add("Quantity.asApproximateFloat(): double", a -> value(a, 0).doubleValue());
        library.add(
                "Quantity.add(Quantity): Quantity", a -> new Amount(value(a, 0).add(value(a, 1))));
        library.add("Quantity.add(int): Quantity", a -> new Amount(value(a, 0).add(value(a, 1))));
        library.add(
                "Quantity.sub(Quantity): Quantity",
                a -> new Amount(value(a, 0).subtract(value(a, 1))));
        library.add(
                "Quantity.sub(int): Quantity", a -> new Amount(value(a, 0).subtract(value(a, 1))));
    }

    static Amount parse(String text) {
        BigDecimal value;
        try {
            value = Quantity.parse(text);
        } catch (IllegalArgumentException e) {
            throw new CelException(String.valueOf(e.getMessage()));
        }
        if (Math.abs(value.scale()) > MAX_EXPONENT) {
            throw new CelException("the exponent of a quantity is at most " + MAX_EXPONENT);
        }
        return new Amount(value);
    }

    private static BigDecimal value(CelOverload.Arguments a, int index) {
        return a.get(index) instanceof Amount amount
                ? amount.value()
                : BigDecimal.valueOf(a.integer(index));
    }

    private static long asInteger(BigDecimal value) {
        if (!isInteger(value)) {
            throw new CelException("cannot convert value to integer");
        }
        return value.longValue();
    }

    private static boolean isInteger(BigDecimal value) {
        return value.scale() <= 0 && value.toBigInteger().bitLength() < Long.SIZE;
    }
}
