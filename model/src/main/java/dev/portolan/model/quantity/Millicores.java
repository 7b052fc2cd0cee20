package dev.portolan.model.quantity;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;

import dev.portolan.interpreters.quantity.Quantity;

/** An amount of CPU in thousandths of a core. A difference may be negative. */
public record Millicores(long value) implements Comparable<Millicores> {
    public static final Millicores ZERO = new Millicores(0);

    public static Millicores ofCores(long cores) {
        return new Millicores(Math.multiplyExact(cores, 1000));
    }

    /**
     * Parses a Kubernetes quantity such as {@code 250m}.
     *
     * @throws IllegalArgumentException if it is invalid or too large
     */
    @JsonCreator
    public static Millicores parse(String quantity) {
        return new Millicores(Quantity.parseMilli(quantity));
    }

    @Override
    public int compareTo(Millicores other) {
        return Long.compare(value, other.value);
    }

    /** Returns the Kubernetes quantity, such as {@code 2} or {@code 250m}. */
    @JsonValue
    @Override
    public String toString() {
        return value % 1000 == 0 ? Long.toString(value / 1000) : value + "m";
    }
}
