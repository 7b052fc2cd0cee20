package dev.portolan.model.policy;

import dev.portolan.model.quantity.DurationParser;
import dev.portolan.model.resource.Document;

import java.time.Duration;
import java.util.Optional;

/**
 * A policy's {@code spec.failover}: replicas leave a Ready member in which none of them is ready.
 *
 * @param unhealthyAfter the time for which a member may have no ready replica
 */
public record FailoverRule(String unhealthyAfter) {
    public static final Duration MIN_TOLERANCE = Duration.ofSeconds(10);
    public static final Duration MAX_TOLERANCE = Duration.ofDays(1);

    public FailoverRule {
        unhealthyAfter = unhealthyAfter.isEmpty() ? "5m" : unhealthyAfter;
        Duration tolerance = DurationParser.parse(unhealthyAfter);
        if (tolerance.compareTo(MIN_TOLERANCE) < 0 || tolerance.compareTo(MAX_TOLERANCE) > 0) {
            throw new IllegalArgumentException(
                    "unhealthyAfter must be between 10s and 24h, but is " + unhealthyAfter);
        }
    }

    /**
     * Decodes the rule of a placement policy; empty if it has none.
     *
     * @throws dev.portolan.model.resource.DocumentException if it is invalid
     */
    public static Optional<FailoverRule> read(Document policy) {
        return policy.has("spec", "failover")
                ? Optional.of(policy.read(FailoverRule.class, "spec", "failover"))
                : Optional.empty();
    }

    public Duration tolerance() {
        return DurationParser.parse(unhealthyAfter);
    }
}
