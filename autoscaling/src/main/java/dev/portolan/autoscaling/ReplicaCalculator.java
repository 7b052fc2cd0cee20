package dev.portolan.autoscaling;

import com.google.common.collect.HashBasedTable;
import com.google.common.collect.ImmutableTable;
import com.google.common.collect.Table;

import dev.portolan.model.autoscale.AutoscalerMetric;
import dev.portolan.model.autoscale.ObservedPod;
import dev.portolan.model.metrics.MetricResult;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Computes the replica count that one metric asks for, from the pods of all members as if they ran
 * in one cluster. Pure.
 *
 * @see <a
 *     href="https://kubernetes.io/docs/tasks/run-application/horizontal-pod-autoscale/#algorithm-details">Algorithm
 *     details</a>
 */
final class ReplicaCalculator {
    /** The default of kube-controller-manager's {@code --horizontal-pod-autoscaler-tolerance}. */
    static final double TOLERANCE = 0.1;

    /** The outcome for one metric. */
    sealed interface Result {}

    /**
     * @param milli the average usage of the measured pods, or the total for a target of the type
     *     Value, in thousandths of the unit
     * @param utilization their usage in percent of their requests; 0 for a target that is an
     *     average value
     * @param gap the reason why some pods are not measured; the count must then not be lowered
     */
    record Proposal(int replicas, long milli, int utilization, Optional<String> gap)
            implements Result {}

    /** A metric that cannot be computed, with Kubernetes' message. */
    record Failure(String message) implements Result {}

    private ReplicaCalculator() {}

    static Result calculate(
            AutoscalerMetric metric, WorkloadUsage workload, int current, Instant now) {
        if (metric.query().isEmpty()) {
            return fromPods(
                    metric,
                    workload,
                    current,
                    () -> new PodTally(metric, ImmutableTable.of(), now));
        }
        return switch (workload.results().get(metric.query().get())) {
            case null -> unavailable(metric, "its query has not completed");
            case MetricResult.Unavailable(String reason) -> unavailable(metric, reason);
            case MetricResult.Samples(var samples) ->
                    fromSamples(metric, samples, workload, current, now);
        };
    }

    /** The series of one pod add up, and so do all series of an Object or External metric. */
    private static Result fromSamples(
            AutoscalerMetric metric,
            List<MetricResult.Sample> samples,
            WorkloadUsage workload,
            int current,
            Instant now) {
        Table<String, String, Double> byPod = HashBasedTable.create();
        double total = 0;
        for (MetricResult.Sample sample : samples) {
            if (!sample.isNumber() && metric.source() == AutoscalerMetric.Source.Pods) {
                continue; // The pod counts as one without a sample.
            }
            if (sample.value() < 0 || !Double.isFinite(sample.value())) {
                return unavailable(metric, "a value is negative, infinite or NaN");
            }
            double milli = Math.rint(sample.value() * 1e3);
            byPod.row(sample.member()).merge(sample.pod(), milli, Double::sum);
            total += milli;
        }
        return metric.source() == AutoscalerMetric.Source.Pods
                ? fromPods(metric, workload, current, () -> new PodTally(metric, byPod, now))
                : fromTotal(metric, total, workload, current);
    }

    /** A lost member may hide a part of the total, so it prevents a scale-down. */
    private static Result fromTotal(
            AutoscalerMetric metric, double total, WorkloadUsage workload, int current) {
        boolean isAverage = metric.targetType() == AutoscalerMetric.TargetType.AverageValue;
        int pods = 0;
        long shares = 0;
        for (WorkloadUsage.Member member : workload.members()) {
            List<ObservedPod> live =
                    member.pods().stream()
                            .map(WorkloadUsage.Pod::state)
                            .filter(pod -> !pod.isTerminating())
                            .toList();
            int ready =
                    (int) live.stream().filter(pod -> !pod.isPending() && !pod.isUnready()).count();
            // A duplicate without a ready pod may never take its part of the load.
            if (ready > 0 || !workload.isDuplicated()) {
                pods += isAverage ? live.size() : ready;
                shares += member.share();
            }
        }
        if (pods == 0) {
            return unavailable(metric, "the target has no ready pod");
        }
        double value = isAverage ? total / pods : total;
        double ratio = value / metric.target();
        double neededPods = isAverage ? total / metric.target() : ratio * pods;
        int needed = (int) Math.ceil(neededPods / podsPerReplica(workload, shares));
        int replicas = current;
        if (ratio > 1 + TOLERANCE) {
            replicas = Math.max(current, needed);
        } else if (ratio < 1 - TOLERANCE) {
            replicas = Math.min(current, needed);
        }
        return new Proposal(
                replicas,
                (long) Math.ceil(value),
                0,
                workload.members().stream()
                        .flatMap(member -> member.problem().stream())
                        .findFirst());
    }

    private static Failure unavailable(AutoscalerMetric metric, String reason) {
        return new Failure("unable to get metric " + metric.name() + ": " + reason);
    }

    private static Result fromPods(
            AutoscalerMetric metric,
            WorkloadUsage workload,
            int current,
            Supplier<PodTally> newTally) {
        PodTally all = newTally.get();
        workload.members().forEach(all::add);
        if (metric.query().isPresent() && !all.hasSample) {
            return unavailable(
                    metric,
                    "no series has the labels of a pod and its member; keep both, as in sum by"
                            + " (member, pod)");
        }
        Optional<String> problem = problem(metric, all);
        if (problem.isPresent()) {
            return new Failure(
                    "failed to get %s %s: %s"
                            .formatted(
                                    metric.name(),
                                    metric.isUtilization() ? "utilization" : "usage",
                                    problem.get()));
        }
        return new Proposal(
                workload.isDuplicated()
                        ? replicasPerMember(metric, workload, current, newTally)
                        : replicas(metric, all, 1, current),
                (long) (all.usage / all.measured),
                metric.isUtilization() ? (int) (all.usage * 100 / all.measuredRequests) : 0,
                all.gap);
    }

    private static Optional<String> problem(AutoscalerMetric metric, PodTally tally) {
        boolean isMeasurable =
                metric.query().isPresent()
                        || metric.name().equals("cpu")
                        || metric.name().equals("memory");
        if (!isMeasurable || !tally.hasSample) {
            return Optional.of(
                    "unable to get metrics for resource %s: no metrics returned from resource metrics API%s"
                            .formatted(
                                    metric.name(),
                                    tally.gap.map(gap -> " (" + gap + ")").orElse("")));
        }
        if (tally.measured == 0) {
            return Optional.of("did not receive metrics for targeted pods (pods might be unready)");
        }
        return tally.missingRequest.or(() ->
                metric.isUtilization() && tally.measuredRequests == 0
                        ? Optional.of("no metrics returned matched known pods")
                        : Optional.empty());
    }

    /**
     * Each member runs the template's count, so the pods that the load needs are shared among the
     * members. A member without a measured pod is not expected to take a part, because it may never
     * serve.
     */
    private static int replicasPerMember(
            AutoscalerMetric metric,
            WorkloadUsage workload,
            int current,
            Supplier<PodTally> newTally) {
        PodTally serving = newTally.get();
        long shares = 0;
        for (WorkloadUsage.Member member : workload.members()) {
            PodTally own = newTally.get();
            own.add(member);
            if (own.measured > 0) {
                serving.add(member);
                shares += member.share();
            }
        }
        return replicas(metric, serving, podsPerReplica(workload, shares), current);
    }

    private static double podsPerReplica(WorkloadUsage workload, long servingShares) {
        return Math.max(1, servingShares / (double) Math.max(1, workload.placedReplicas()));
    }

    /**
     * Above the target, pods without a usable sample count as idle, which damps a scale-up. A load
     * above the target never lowers the count, although replicas that are unplaced or not yet
     * created have no pods.
     */
    private static int replicas(
            AutoscalerMetric metric, PodTally tally, double podsPerReplica, int current) {
        int pods = tally.measured;
        double ratio = ratio(metric, tally.usage, pods, tally.measuredRequests);
        boolean isAbove = ratio > 1;
        if (isAbove) {
            pods += tally.unmeasured;
            ratio =
                    ratio(
                            metric,
                            tally.usage,
                            pods,
                            tally.measuredRequests + tally.unmeasuredRequests);
        }
        if (ratio <= 1 + TOLERANCE && (isAbove || ratio >= 1 - TOLERANCE)) {
            return current;
        }
        int needed = (int) Math.ceil(ratio * (pods / podsPerReplica));
        return isAbove ? Math.max(current, needed) : needed;
    }

    /** Kubernetes divides integers here, which decides the count at the boundaries. */
    private static double ratio(AutoscalerMetric metric, double usage, int pods, double requests) {
        return Math.floor(metric.isUtilization() ? usage * 100 / requests : usage / pods)
                / metric.target();
    }
}
