package dev.portolan.autoscaling;

import dev.portolan.model.autoscale.Autoscaler;
import dev.portolan.model.autoscale.AutoscalerMetric;

import java.time.Instant;
import java.util.Optional;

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
     * @param averageMilli the average usage of the measured pods, in thousandths of the unit
     * @param utilization their usage in percent of their requests; 0 for a target that is an
     *     average value
     * @param gap the reason why some pods are not measured; the count must then not be lowered
     */
    record Proposal(int replicas, long averageMilli, int utilization, Optional<String> gap)
            implements Result {}

    /** A metric that cannot be computed, with Kubernetes' message. */
    record Failure(String message) implements Result {}

    private ReplicaCalculator() {}

    static Result calculate(
            AutoscalerMetric metric, WorkloadUsage workload, int current, Instant now) {
        if (!metric.source().isResource()) {
            return new Failure(
                    "unable to get metric %s: the control cluster serves no custom or external metrics API; to use the members' APIs, annotate the autoscaler with %s=true"
                            .formatted(metric.name(), Autoscaler.PER_MEMBER_ANNOTATION));
        }
        var all = new PodTally(metric, now);
        workload.members().forEach(all::add);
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
                        ? replicasPerMember(metric, workload, current, now)
                        : replicas(metric, all, 1, current),
                (long) (all.usage / all.measured),
                metric.isUtilization() ? (int) (all.usage * 100 / all.measuredRequests) : 0,
                all.gap);
    }

    private static Optional<String> problem(AutoscalerMetric metric, PodTally tally) {
        boolean isMeasurable = metric.name().equals("cpu") || metric.name().equals("memory");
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
            AutoscalerMetric metric, WorkloadUsage workload, int current, Instant now) {
        var serving = new PodTally(metric, now);
        long shares = 0;
        for (WorkloadUsage.Member member : workload.members()) {
            var own = new PodTally(metric, now);
            own.add(member);
            if (own.measured > 0) {
                serving.add(member);
                shares += member.share();
            }
        }
        return replicas(
                metric,
                serving,
                Math.max(1, shares / (double) Math.max(1, workload.placedReplicas())),
                current);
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
