package dev.portolan.autoscaling;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.interpreters.quantity.Quantity;
import dev.portolan.model.autoscale.AutoscalerMetric;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;

import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The status of a HorizontalPodAutoscaler before and after a decision. Usage changes with every
 * sample, so {@link #needsWrite} keeps small changes out of the log. Pure.
 */
record AutoscalerStatus(JsonNode stored, ObjectNode next) {
    /** The longest time for which the stored metrics may differ slightly from the measured ones. */
    static final Duration REFRESH_INTERVAL = Duration.ofMinutes(5);

    private static final BigDecimal MILLI_PER_KIBIBYTE = BigDecimal.valueOf(1_024_000);

    /**
     * As in Kubernetes, a condition that the decision does not set stays as it is. Without a
     * target, the others mean nothing and are dropped.
     */
    static AutoscalerStatus of(Document autoscaler, ScalingDecision decision, Instant now) {
        JsonNode stored = autoscaler.at("status");
        String time = now.truncatedTo(ChronoUnit.SECONDS).toString();
        ObjectNode next = Json.mapper().createObjectNode();
        if (decision.changesCount()) {
            next.put("lastScaleTime", time);
        } else if (stored.has("lastScaleTime")) {
            next.set("lastScaleTime", stored.get("lastScaleTime"));
        }
        next.put("currentReplicas", decision.current()).put("desiredReplicas", decision.desired());
        if (!decision.metrics().isEmpty()) {
            next.putArray("currentMetrics").addAll(decision.metrics());
        }
        boolean keepsOthers =
                decision.conditions().stream()
                        .noneMatch(condition ->
                                condition.reason().equals(AutoscalerReconciler.FAILED_GET_SCALE));
        ArrayNode conditions = next.putArray("conditions");
        for (AutoscalerCondition.Type type : AutoscalerCondition.Type.values()) {
            Optional<JsonNode> old =
                    stored.path("conditions")
                            .valueStream()
                            .filter(condition ->
                                    condition.path("type").asText().equals(type.name()))
                            .findFirst();
            decision.conditions().reversed().stream()
                    .filter(condition -> condition.type() == type)
                    .findFirst()
                    .map(condition -> toJson(condition, old, time))
                    .or(() -> old.filter(_ -> keepsOthers))
                    .ifPresent(conditions::add);
        }
        return new AutoscalerStatus(stored, next);
    }

    /**
     * Returns an entry of {@code currentMetrics}. That of a failed metric is blank, because clients
     * match them by index.
     */
    static JsonNode metricStatus(AutoscalerMetric metric, ReplicaCalculator.Result result) {
        ObjectNode status = Json.mapper().createObjectNode();
        if (!(result instanceof ReplicaCalculator.Proposal proposal)) {
            return status.put("type", "");
        }
        ObjectNode source =
                status.put("type", metric.source().name())
                        .putObject(metric.source().field())
                        .setAll(metric.identity().mutableCopy());
        ObjectNode current =
                source.putObject("current")
                        .put(
                                metric.isUtilization()
                                        ? "averageValue"
                                        : metric.targetType().field(),
                                quantity(metric, proposal.milli()));
        if (metric.isUtilization()) {
            current.put("averageUtilization", proposal.utilization());
        }
        return status;
    }

    /** Memory gets a binary suffix if that is exact. */
    private static String quantity(AutoscalerMetric metric, long milli) {
        String text =
                metric.name().equals("memory")
                        ? BigDecimal.valueOf(milli).divide(MILLI_PER_KIBIBYTE).toPlainString()
                                + "Ki"
                        : milli + "m";
        return Quantity.canonical(text, Quantity.MILLI_SCALE).orElseThrow();
    }

    /** Returns true if a condition has a new reason, which is when its warnings are recorded. */
    boolean hasNewReason() {
        return !stored.path("conditions")
                .findValuesAsText("reason")
                .equals(next.path("conditions").findValuesAsText("reason"));
    }

    /**
     * Returns true if a count or a condition has changed, or a metric has moved by a tenth of its
     * target. Smaller changes wait for the {@link #REFRESH_INTERVAL}.
     *
     * @param age the time since the status was last written
     */
    boolean needsWrite(List<AutoscalerMetric> metrics, Duration age) {
        if (stored.equals(next)) {
            return false;
        }
        return age.compareTo(REFRESH_INTERVAL) >= 0
                || Stream.of("currentReplicas", "desiredReplicas", "lastScaleTime", "conditions")
                        .anyMatch(field -> !stored.path(field).equals(next.path(field)))
                || stored.path("currentMetrics").size() != next.path("currentMetrics").size()
                || IntStream.range(0, metrics.size()).anyMatch(i -> hasMoved(metrics.get(i), i));
    }

    private boolean hasMoved(AutoscalerMetric metric, int index) {
        OptionalDouble before = valueIn(stored, metric, index);
        OptionalDouble after = valueIn(next, metric, index);
        return (before.isPresent() && after.isPresent())
                ? Math.abs(after.getAsDouble() - before.getAsDouble())
                        >= ReplicaCalculator.TOLERANCE * metric.target()
                : before.isPresent() != after.isPresent();
    }

    private static OptionalDouble valueIn(JsonNode status, AutoscalerMetric metric, int index) {
        JsonNode value =
                status.path("currentMetrics")
                        .path(index)
                        .path(metric.source().field())
                        .path("current")
                        .path(metric.targetType().field());
        return value.isMissingNode() || value.isNull()
                ? OptionalDouble.empty()
                : OptionalDouble.of(
                        Quantity.parse(value.asText()).doubleValue()
                                * (metric.isUtilization() ? 1 : 1000));
    }

    private static JsonNode toJson(
            AutoscalerCondition condition, Optional<JsonNode> old, String now) {
        String status = condition.isTrue() ? "True" : "False";
        String since =
                old.filter(before -> before.path("status").asText().equals(status))
                        .map(before -> before.path("lastTransitionTime").asText(now))
                        .orElse(now);
        return Json.mapper()
                .createObjectNode()
                .put("type", condition.type().name())
                .put("status", status)
                .put("lastTransitionTime", since)
                .put("reason", condition.reason())
                .put("message", condition.message());
    }
}
