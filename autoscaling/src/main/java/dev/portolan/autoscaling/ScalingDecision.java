package dev.portolan.autoscaling;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.ImmutableMap;

import io.soabase.recordbuilder.core.RecordBuilder;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The outcome of one autoscaler in one pass.
 *
 * @param reason the reason for a change, as the event words it
 * @param recommendation the count to remember for the stabilization windows
 * @param metrics the entries of {@code status.currentMetrics}, in the order of the spec
 * @param conditions the conditions to set; of two with one type, the later counts
 * @param warnings the messages of Warning events by reason, to record in order if a condition
 *     changes
 */
@RecordBuilder
record ScalingDecision(
        int current,
        int desired,
        String reason,
        int recommendation,
        List<JsonNode> metrics,
        List<AutoscalerCondition> conditions,
        Map<String, String> warnings)
        implements ScalingDecisionBuilder.With {
    ScalingDecision {
        metrics = List.copyOf(metrics);
        conditions = List.copyOf(conditions);
        warnings = ImmutableMap.copyOf(warnings);
    }

    /**
     * Keeps the count. It is also the recommendation, so a stabilization window starts anew once
     * scaling resumes.
     */
    static ScalingDecision keep(int current, AutoscalerCondition condition) {
        return rescale(current, current, "").with(condition);
    }

    /** Changes the count without regard to metrics. */
    static ScalingDecision rescale(int current, int desired, String reason) {
        return new ScalingDecision(
                current,
                desired,
                reason,
                desired,
                List.of(),
                List.of(AutoscalerCondition.SUCCEEDED_GET_SCALE),
                Map.of());
    }

    ScalingDecision with(AutoscalerCondition condition) {
        return withConditions(Stream.concat(conditions.stream(), Stream.of(condition)).toList());
    }

    ScalingDecision withWarning(String warningReason, String message) {
        Map<String, String> extended = new LinkedHashMap<>(warnings);
        extended.put(warningReason, message);
        return withWarnings(extended);
    }

    boolean changesCount() {
        return desired != current;
    }
}
