package dev.portolan.autoscaling;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.autoscaling.ReplicaCalculator.Failure;
import dev.portolan.autoscaling.ReplicaCalculator.Proposal;
import dev.portolan.model.autoscale.Autoscaler;
import dev.portolan.model.autoscale.AutoscalerMetric;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Decides the replica count of one federated HorizontalPodAutoscaler, as kube-controller-manager
 * 1.34 does. The one difference is that any missing sample prevents a scale-down. Pure.
 *
 * @param autoscaler the spec, with the bounds that a schedule has raised
 * @param current the template's replica count
 */
record AutoscalerStep(
        Autoscaler autoscaler,
        int current,
        WorkloadUsage workload,
        ScalingHistory history,
        Instant now) {
    private record Measured(AutoscalerMetric metric, Proposal proposal) {}

    private record Failed(AutoscalerMetric metric, String message) {}

    ScalingDecision decide() {
        for (WorkloadUsage.Member member : workload.members()) {
            if (member.autoscaler().isPresent()) {
                return standBack(
                        "ScaledByMember",
                        "HorizontalPodAutoscaler %s in member %s scales %s there; this autoscaler waits until that one is deleted"
                                .formatted(
                                        member.autoscaler().get(),
                                        member.name(),
                                        autoscaler.target()));
            }
        }
        if (current == 0) {
            return ScalingDecision.keep(current, AutoscalerCondition.SCALING_DISABLED);
        }
        if (current > autoscaler.maxReplicas()) {
            return ScalingDecision.rescale(
                    current,
                    autoscaler.maxReplicas(),
                    "Current number of replicas above Spec.MaxReplicas");
        }
        if (current < autoscaler.minReplicas()) {
            return ScalingDecision.rescale(
                    current,
                    autoscaler.minReplicas(),
                    "Current number of replicas below Spec.MinReplicas");
        }
        return fromMetrics();
    }

    /**
     * Keeps the count because several autoscalers, given as {@code namespace/name}, have the same
     * target.
     */
    ScalingDecision ambiguous(List<String> autoscalers) {
        return standBack(
                "AmbiguousSelector",
                "pods of %s are controlled by multiple HPAs: [%s]"
                        .formatted(autoscaler.target(), String.join(" ", autoscalers)));
    }

    /**
     * Gives the template the count that the autoscaler's copies have reached, before they are
     * deleted.
     */
    ScalingDecision takeOverFromMembers() {
        for (WorkloadUsage.Member member : workload.members()) {
            if (member.autoscaler().isEmpty() && member.problem().isPresent()) {
                return ScalingDecision.keep(
                        current,
                        AutoscalerCondition.inactive(
                                Autoscaler.PER_MEMBER_REASON,
                                "the copies go on scaling until all their counts are known: "
                                        + member.problem().get()));
            }
        }
        int reached =
                Math.clamp(
                        workload.replicasOfCopies(),
                        autoscaler.minReplicas(),
                        autoscaler.maxReplicas());
        String reason = "Taking over from the autoscalers in the members";
        String message = "the copies of this autoscaler are being deleted from the members";
        return ScalingDecision.rescale(current, current == 0 ? 0 : reached, reason)
                .with(AutoscalerCondition.inactive("TakingOver", message));
    }

    private ScalingDecision standBack(String reason, String message) {
        return ScalingDecision.keep(current, AutoscalerCondition.inactive(reason, message))
                .withWarning(reason, message);
    }

    /**
     * The metric that asks for the most replicas decides. One that fails might have asked for more.
     */
    private ScalingDecision fromMetrics() {
        List<Measured> measured = new ArrayList<>();
        List<Failed> failed = new ArrayList<>();
        List<JsonNode> statuses = new ArrayList<>();
        for (AutoscalerMetric metric : autoscaler.metrics()) {
            ReplicaCalculator.Result result =
                    ReplicaCalculator.calculate(metric, workload, current, now);
            statuses.add(AutoscalerStatus.metricStatus(metric, result));
            switch (result) {
                case Proposal proposal -> measured.add(new Measured(metric, proposal));
                case Failure(String message) -> failed.add(new Failed(metric, message));
            }
        }
        Optional<Measured> highest =
                measured.stream()
                        .max(Comparator.comparingInt(entry -> entry.proposal().replicas()));
        if (highest.isEmpty()
                || (!failed.isEmpty() && highest.get().proposal().replicas() < current)) {
            return failure(failed).withMetrics(statuses);
        }
        Optional<String> gap =
                measured.stream().flatMap(entry -> entry.proposal().gap().stream()).findFirst();
        return limited(highest.get(), gap).withMetrics(statuses);
    }

    private ScalingDecision limited(Measured highest, Optional<String> gap) {
        boolean isHeld = gap.isPresent() && highest.proposal().replicas() < current;
        int proposed = isHeld ? current : highest.proposal().replicas();
        var limits = new ScalingLimits(autoscaler, history, current, now);
        ScalingLimits.Limited stabilized = limits.stabilize(proposed);
        ScalingLimits.Limited desired = limits.limit(stabilized.replicas());
        String name = describe(highest.metric());
        var decision =
                new ScalingDecision(
                        current,
                        desired.replicas(),
                        proposed > current
                                ? name + " above target"
                                : proposed < current ? "All metrics below target" : "",
                        proposed,
                        List.of(),
                        List.of(
                                stabilized.condition(),
                                AutoscalerCondition.active(
                                        "ValidMetricFound",
                                        "the HPA was able to successfully calculate a replica count"
                                                + " from "
                                                + name),
                                desired.condition()),
                        Map.of());
        if (!isHeld || current == autoscaler.minReplicas()) {
            return decision;
        }
        String message =
                "the replica count is not lowered while metrics are missing: " + gap.orElseThrow();
        return decision.with(AutoscalerCondition.limited("MissingMetrics", message))
                .withWarning("MissingMetrics", message);
    }

    private ScalingDecision failure(List<Failed> failed) {
        Failed first = failed.getFirst();
        AutoscalerMetric metric = first.metric();
        String reason = "FailedGet" + metric.source() + "Metric";
        String subject =
                switch (metric.source()) {
                    case Resource -> metric.name() + " resource";
                    case ContainerResource -> metric.container() + " container";
                    case Pods, Object -> metric.source().field();
                    case External -> metric.name() + " external";
                };
        String message = "the HPA was unable to compute the replica count: " + first.message();
        return ScalingDecision.keep(current, AutoscalerCondition.inactive(reason, message))
                .withWarning(reason, first.message())
                .withWarning(
                        "FailedComputeMetricsReplicas",
                        "invalid metrics (%d invalid out of %d), first error is: failed to get %s metric value: %s"
                                .formatted(
                                        failed.size(),
                                        autoscaler.metrics().size(),
                                        subject,
                                        first.message()));
    }

    private static String describe(AutoscalerMetric metric) {
        String unit = metric.isUtilization() ? " utilization (percentage of request)" : "";
        return switch (metric.source()) {
            case Resource -> metric.name() + " resource" + unit;
            case ContainerResource -> metric.name() + " container resource" + unit;
            case Pods, External -> metric.source().field() + " metric " + metric.name();
            case Object ->
                    metric.identity().text("describedObject", "kind") + " metric " + metric.name();
        };
    }
}
