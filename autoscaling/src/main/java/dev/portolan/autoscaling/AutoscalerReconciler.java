package dev.portolan.autoscaling;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.autoscale.Autoscaler;
import dev.portolan.model.autoscale.ScaleClient.Scale;
import dev.portolan.model.autoscale.ScaleClient.ScaleException;
import dev.portolan.model.autoscale.ScalingSchedule;
import dev.portolan.model.control.EventSink;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.workload.WorkloadRef;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Carries out the decisions for one HorizontalPodAutoscaler, and holds its history for one term.
 * Not thread-safe.
 */
final class AutoscalerReconciler {
    static final String FAILED_GET_SCALE = "FailedGetScale";

    private static final AutoscalerCondition PER_MEMBER =
            AutoscalerCondition.inactive(
                    Autoscaler.PER_MEMBER_REASON,
                    "the annotation "
                            + Autoscaler.PER_MEMBER_ANNOTATION
                            + " leaves scaling to this autoscaler's copies in the members; a policy"
                            + " must select it");

    private final AutoscalingLoop.Ports ports;
    private Optional<ScalingHistory> history = Optional.empty();
    private Instant statusWrittenAt;

    /**
     * The inputs of one decision.
     *
     * @param sameTarget all autoscalers with this one's target, as {@code namespace/name}
     * @param scheduled the rules of a ScalingSchedule that are in effect for this autoscaler
     */
    record Input(
            StoredObject object,
            List<String> sameTarget,
            List<ScalingSchedule.Rule> scheduled,
            FleetUsage fleet,
            ScaleWriter writer,
            Instant now) {}

    AutoscalerReconciler(AutoscalingLoop.Ports ports, Instant now) {
        this.ports = ports;
        this.statusWrittenAt = now;
    }

    /** Scales the target if needed, and returns the status to write, if any. */
    Optional<ObjectNode> reconcile(Input input) {
        Document content = input.object().content();
        Autoscaler spec = Autoscaler.read(content);
        Optional<ScalingDecision> decision = decideAndScale(spec, input);
        if (decision.isEmpty()) {
            return Optional.empty();
        }
        AutoscalerStatus status = AutoscalerStatus.of(content, decision.get(), input.now());
        if (status.hasNewReason()) {
            EventSink events = ports.events();
            Map<String, String> warnings = decision.get().warnings();
            warnings.forEach((reason, message) ->
                    events.record(input.object(), EventSink.Severity.Warning, reason, message));
        }
        if (!status.needsWrite(spec.metrics(), Duration.between(statusWrittenAt, input.now()))) {
            return Optional.empty();
        }
        statusWrittenAt = input.now();
        return Optional.of(status.next());
    }

    private Optional<ScalingDecision> decideAndScale(Autoscaler spec, Input input) {
        boolean isPerMember = Autoscaler.isPerMember(input.object().content());
        Scale scale;
        try {
            scale = ports.scales().get(input.object().key().namespace(), spec.target());
        } catch (ScaleException e) {
            history = Optional.empty();
            // A copy may target an object that exists only in the members.
            if (isPerMember) {
                return Optional.of(ScalingDecision.keep(0, PER_MEMBER));
            }
            String message =
                    "the HPA controller was unable to get the target's current scale: "
                            + e.getMessage();
            return Optional.of(
                    ScalingDecision.keep(0, AutoscalerCondition.unable(FAILED_GET_SCALE, message))
                            .withWarning(FAILED_GET_SCALE, String.valueOf(e.getMessage())));
        }
        WorkloadUsage workload = input.fleet().of(scale, placement(scale.object()));
        if (isPerMember) {
            history = Optional.empty();
            return Optional.of(ScalingDecision.keep(workload.replicasOfCopies(), PER_MEMBER));
        }
        Instant now = input.now();
        Optional<String> lastScale =
                input.object().content().optionalText("status", "lastScaleTime");
        ScalingHistory before =
                history.orElseGet(() ->
                        ScalingHistory.start(scale.replicas(), lastScale.map(Instant::parse), now));
        Autoscaler raised = raised(spec, input.scheduled());
        ScalingDecision decision =
                decide(new AutoscalerStep(raised, scale.replicas(), workload, before, now), input);
        history = Optional.of(before.withRecommendation(decision.recommendation(), now));
        return decision.changesCount() ? rescale(scale, decision, input) : Optional.of(decision);
    }

    private static ScalingDecision decide(AutoscalerStep step, Input input) {
        if (Autoscaler.wasPerMember(input.object().content())) {
            return step.takeOverFromMembers();
        }
        return input.sameTarget().size() > 1 ? step.ambiguous(input.sameTarget()) : step.decide();
    }

    private Optional<ScalingDecision> rescale(Scale scale, ScalingDecision decision, Input input) {
        String reason =
                decision.reason()
                        + input.scheduled().stream()
                                .map(rule -> " (scheduled rule " + rule.name() + " is active)")
                                .collect(Collectors.joining());
        try {
            if (!input.writer().write(input.object(), scale, decision.desired(), reason)) {
                return Optional.empty();
            }
        } catch (ScaleException e) {
            return Optional.of(
                    ScalingDecision.keep(
                                    decision.current(),
                                    AutoscalerCondition.unable(
                                            "FailedUpdateScale",
                                            "the HPA controller was unable to update the target"
                                                    + " scale: "
                                                    + e.getMessage()))
                            .withMetrics(decision.metrics())
                            .withWarning(
                                    "FailedRescale",
                                    "New size: %d; reason: %s; error: %s"
                                            .formatted(
                                                    decision.desired(), reason, e.getMessage())));
        }
        history =
                history.map(past ->
                        past.withChange(decision.desired() - decision.current(), input.now()));
        return Optional.of(
                decision.with(
                        AutoscalerCondition.able(
                                "SucceededRescale",
                                "the HPA controller was able to update the target scale to "
                                        + decision.desired())));
    }

    private static Autoscaler raised(Autoscaler spec, List<ScalingSchedule.Rule> rules) {
        Autoscaler raised = spec;
        for (ScalingSchedule.Rule rule : rules) {
            raised = raised.withBoundsAtLeast(rule.minReplicas(), rule.maxReplicas());
        }
        return raised;
    }

    private Optional<Placement> placement(StoredObject template) {

        return ports.store()
                .localContent(Placement.key(WorkloadRef.of(template)))
                .map(Placement::read);
    }
}
