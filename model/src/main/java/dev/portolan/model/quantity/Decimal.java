package dev.portolan.model.quantity;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.interpreters.quantity.Quantity;
import dev.portolan.model.schema.OpenApi;

import java.math.BigDecimal;

/**
 * A non-negative number with a fraction in a spec, such as a price or a weight. It is written as a
 * {@link Quantity}, such as {@code 0.5} or {@code 500m}.
 *
 * <p>Kubernetes' API conventions forbid floats there.
 */
@OpenApi(format = "quantity")
public record Decimal(double value) {
    @JsonCreator(mode = JsonCreator.Mode.DISABLED)
    public Decimal {
        if (!(value >= 0 && Double.isFinite(value))) {
            throw new IllegalArgumentException("must not be negative, but is " + value);
        }
    }

    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    static Decimal read(JsonNode quantity) {
        return new Decimal(Quantity.parse(quantity.asText()).doubleValue());
    }

    @JsonValue
    @Override
    public String toString() {
        return BigDecimal.valueOf(value).stripTrailingZeros().toPlainString();
    }
}
