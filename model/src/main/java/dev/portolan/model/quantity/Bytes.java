package dev.portolan.model.quantity;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;

import dev.portolan.interpreters.quantity.Quantity;
import dev.portolan.model.schema.OpenApi;

/** An amount of memory or storage in bytes. A difference may be negative. */
@OpenApi(format = "quantity")
public record Bytes(long value) implements Comparable<Bytes> {
    public static final Bytes ZERO = new Bytes(0);
    private static final String[] UNITS = {"", "Ki", "Mi", "Gi", "Ti", "Pi"};

    public static Bytes ofMebi(long mebibytes) {
        return new Bytes(Math.multiplyExact(mebibytes, 1L << 20));
    }

    public static Bytes ofGibi(long gibibytes) {
        return new Bytes(Math.multiplyExact(gibibytes, 1L << 30));
    }

    /**
     * Parses a Kubernetes quantity such as {@code 512Mi}.
     *
     * @throws IllegalArgumentException if it is invalid or too large
     */
    @JsonCreator
    public static Bytes parse(String quantity) {
        return new Bytes(Quantity.parseWhole(quantity));
    }

    @Override
    public int compareTo(Bytes other) {
        return Long.compare(value, other.value);
    }

    /**
     * Returns the exact quantity with the largest binary suffix that divides it, such as {@code
     * 512Mi}.
     */
    @JsonValue
    @Override
    public String toString() {
        long scaled = value;
        int unit = 0;
        while (scaled != 0 && scaled % 1024 == 0 && unit < UNITS.length - 1) {
            scaled /= 1024;
            unit++;
        }
        return scaled + UNITS[unit];
    }
}
