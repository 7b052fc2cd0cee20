package dev.portolan.autoscaling;

import com.google.common.collect.Table;

import dev.portolan.model.autoscale.AutoscalerMetric;
import dev.portolan.model.autoscale.ObservedPod;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.view.ResourceMetricsSource.PodUsage;
import dev.portolan.model.view.ResourceMetricsSource.Usage;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The sums of one metric over pods, grouped as Kubernetes groups them: measured, unready, and
 * without a sample. Amounts are in thousandths of the unit. Not thread-safe.
 */
final class PodTally {
    /**
     * The default of kube-controller-manager's {@code
     * --horizontal-pod-autoscaler-cpu-initialization-period}.
     */
    private static final Duration CPU_INITIALIZATION_PERIOD = Duration.ofMinutes(5);

    /** The default of its {@code --horizontal-pod-autoscaler-initial-readiness-delay}. */
    private static final Duration INITIAL_READINESS_DELAY = Duration.ofSeconds(30);

    /** Three times the default resolution of metrics-server, which leaves room for clock skew. */
    private static final Duration MAX_SAMPLE_AGE = Duration.ofMinutes(3);

    private final AutoscalerMetric metric;
    private final Instant now;

    /** The values of a Pods metric, by member and pod. */
    private final Table<String, String, Double> queried;

    /** The usage of the measured pods. */
    double usage;

    int measured;
    double measuredRequests;

    /** The number of unready pods and pods without a sample. */
    int unmeasured;

    double unmeasuredRequests;

    /** The first reason why a pod that runs has no usable sample. */
    Optional<String> gap = Optional.empty();

    /** The first reason why a utilization cannot be computed. */
    Optional<String> missingRequest = Optional.empty();

    boolean hasSample;

    PodTally(AutoscalerMetric metric, Table<String, String, Double> queried, Instant now) {
        this.queried = queried;
        this.metric = metric;
        this.now = now;
    }

    /** Adds a member's pods. */
    void add(WorkloadUsage.Member member) {
        gap = gap.or(member::problem);
        for (WorkloadUsage.Pod pod : member.pods()) {
            if (!pod.state().isTerminating()) {
                add(member.name(), pod);
            }
        }
    }

    private void add(ClusterName member, WorkloadUsage.Pod pod) {
        double request = metric.isUtilization() ? request(member, pod.state()) : 0;
        Optional<PodUsage> sample = pod.sample().filter(found -> isUsable(found, pod.state()));
        Optional<Double> amount =
                metric.source().isResource()
                        ? sample.map(this::amount)
                        : Optional.ofNullable(queried.get(member.value(), pod.state().name()));
        hasSample |= amount.isPresent();
        if (amount.isPresent()
                && !pod.state().isPending()
                && !(isCpu() && isUnready(pod.state(), sample.orElseThrow()))) {
            measured++;
            measuredRequests += request;
            usage += amount.get();
            return;
        }
        unmeasured++;
        unmeasuredRequests += request;
        if (amount.isEmpty() && !pod.state().isPending()) {
            gap =
                    gap.or(() ->
                            Optional.of(
                                    "pod %s.%s has no recent sample"
                                            .formatted(pod.state().name(), member)));
        }
    }

    /** A sample that lacks one of the containers would understate the usage. */
    private boolean isUsable(PodUsage sample, ObservedPod pod) {
        Set<String> containers =
                metric.container().isEmpty()
                        ? pod.containerRequests().keySet()
                        : Set.of(metric.container());
        return sample.time().isAfter(now.minus(MAX_SAMPLE_AGE))
                && sample.containers().keySet().containsAll(containers);
    }

    /**
     * A starting pod often uses much more CPU than it will later, so its samples do not count at
     * first.
     */
    private boolean isUnready(ObservedPod pod, PodUsage sample) {

        if (pod.startedAt().isEmpty() || pod.readyChangedAt().isEmpty()) {
            return true;
        }
        Instant started = pod.startedAt().get();
        Instant changed = pod.readyChangedAt().get();
        return started.plus(CPU_INITIALIZATION_PERIOD).isAfter(now)
                ? pod.isUnready() || sample.time().isBefore(changed.plus(sample.window()))
                : pod.isUnready() && started.plus(INITIAL_READINESS_DELAY).isAfter(changed);
    }

    private double amount(PodUsage sample) {
        double sum = 0;
        for (Map.Entry<String, Usage> container : sample.containers().entrySet()) {
            if (isCounted(container.getKey())) {
                Usage used = container.getValue();
                sum += isCpu() ? Math.ceil(used.cpuNanocores() / 1e6) : used.memoryBytes() * 1e3;
            }
        }
        return sum;
    }

    private double request(ClusterName member, ObservedPod pod) {
        Long podLevel = pod.podRequests().get(metric.name());
        if (podLevel != null && metric.container().isEmpty()) {
            return podLevel.doubleValue();
        }
        double sum = 0;
        for (Map.Entry<String, Map<String, Long>> container : pod.containerRequests().entrySet()) {
            if (isCounted(container.getKey())) {
                Long request = container.getValue().get(metric.name());
                if (request != null) {
                    sum += request.doubleValue();
                } else if (missingRequest.isEmpty()) {
                    missingRequest =
                            Optional.of(
                                    "missing request for %s in container %s of Pod %s.%s"
                                            .formatted(
                                                    metric.name(),
                                                    container.getKey(),
                                                    pod.name(),
                                                    member));
                }
            }
        }
        return sum;
    }

    private boolean isCounted(String container) {
        return metric.container().isEmpty() || metric.container().equals(container);
    }

    private boolean isCpu() {
        return metric.source().isResource() && metric.name().equals("cpu");
    }
}
