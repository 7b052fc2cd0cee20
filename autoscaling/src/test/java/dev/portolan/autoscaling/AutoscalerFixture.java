package dev.portolan.autoscaling;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import com.google.common.collect.Maps;
import com.google.common.collect.Streams;

import dev.portolan.model.autoscale.Autoscaler;
import dev.portolan.model.autoscale.AutoscalerMetric;
import dev.portolan.model.autoscale.ObservedPod;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.metrics.MetricResult;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.view.ResourceMetricsSource.PodUsage;
import dev.portolan.model.view.ResourceMetricsSource.Usage;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Builds autoscalers and the usage of workloads from short texts. */
final class AutoscalerFixture {
    static final Instant NOW = Instant.parse("2026-05-01T12:00:00Z");
    static final String CPU_50 =
            "{'type': 'Resource', 'resource': {'name': 'cpu', 'target': {'type': 'Utilization',"
                    + " 'averageUtilization': 50}}}";
    static final ScalingHistory NO_HISTORY =
            new ScalingHistory(List.of(), List.of(), Optional.empty());

    private static final Pattern POD = Pattern.compile("([a-z]*)(\\d*)(?:/(\\d+))?");

    private AutoscalerFixture() {}

    /**
     * Returns an autoscaler from 1 to 100 replicas. The fields, in JSON with single quotes, replace
     * those of its spec.
     */
    static Autoscaler autoscaler(String fields) {
        return Autoscaler.read(
                Document.parse(
                        "{'spec': {'scaleTargetRef': {'kind': 'Deployment', 'name': 'web'}, 'maxReplicas': 100, 'metrics': [%s]%s}}"
                                .formatted(CPU_50, fields.isEmpty() ? "" : ", " + fields)
                                .replace('\'', '"')));
    }

    /**
     * Parses members, separated by semicolons, such as {@code 2: 80 40/200; 1: lost}. Each has its
     * share and its pods. A pod is a state, its usage in millicores, and its request if that is not
     * 100.
     */
    static WorkloadUsage workload(int replicas, String text) {
        List<WorkloadUsage.Member> members = new ArrayList<>();
        for (String member : Splitter.on(';').trimResults().split(text)) {
            List<String> words = Splitter.onPattern("[: ]+").omitEmptyStrings().splitToList(member);
            int share = Integer.parseInt(words.getFirst());
            boolean isLost = words.contains("lost");
            members.add(
                    new WorkloadUsage.Member(
                            new ClusterName("m" + members.size()),
                            share,
                            share,
                            isLost
                                    ? List.of()
                                    : Streams.mapWithIndex(
                                                    words.stream().skip(1), AutoscalerFixture::pod)
                                            .toList(),
                            Optional.empty(),
                            Optional.of("a member is not Ready").filter(_ -> isLost)));
        }
        return new WorkloadUsage(replicas, members, Map.of());
    }

    /**
     * Adds a result for each of an autoscaler's queries: a series for each pod, with its {@link
     * #jobs}.
     */
    static WorkloadUsage withResults(WorkloadUsage workload, Autoscaler autoscaler) {
        List<MetricResult.Sample> samples = new ArrayList<>();
        for (WorkloadUsage.Member member : workload.members()) {
            member.pods()
                    .forEach(pod ->
                            jobs(pod)
                                    .ifPresent(jobs ->
                                            samples.add(
                                                    new MetricResult.Sample(
                                                            member.name().value(),
                                                            pod.state().name(),
                                                            jobs.doubleValue()))));
        }
        MetricResult result =
                samples.isEmpty()
                        ? new MetricResult.Unavailable("no value")
                        : new MetricResult.Samples(samples);
        return new WorkloadUsage(
                workload.placedReplicas(),
                workload.members(),
                Maps.toMap(
                        autoscaler.metrics().stream()
                                .flatMap(metric -> metric.query().stream())
                                .toList(),
                        _ -> result));
    }

    /** Returns a pod's value of any custom metric, which equals its usage in millicores. */
    static Optional<Long> jobs(WorkloadUsage.Pod pod) {
        return pod.sample()
                .map(sample -> sample.containers().get("main").cpuNanocores() / 1_000_000);
    }

    /** Returns the metric {@code jobs}, of the type Pods, Object or External. */
    static String jobsMetric(String type, AutoscalerMetric.TargetType targetType, int target) {
        return "{'type': '%s', '%s': {%s'metric': {'name': 'jobs'}, 'target': {'type': '%s', '%s': '%d'}}}"
                .formatted(
                        type,
                        type.toLowerCase(Locale.ROOT),
                        type.equals("Object")
                                ? "'describedObject': {'apiVersion': 'v1', 'kind': 'Service',"
                                        + " 'name': 'APP'}, "
                                : "",
                        targetType,
                        targetType.field(),
                        target);
    }

    private static WorkloadUsage.Pod pod(String text, long index) {
        Matcher parts = POD.matcher(text);
        assertThat(parts.matches()).as(text).isTrue();
        String state = parts.group(1);
        Instant started =
                NOW.minusSeconds(Set.of("starting", "warming").contains(state) ? 60 : 3600);
        Instant changed =
                switch (state) {
                    case "warming", "failing" -> NOW.minusSeconds(10);
                    default -> started;
                };
        long request = parts.group(3) == null ? 100 : Long.parseLong(parts.group(3));
        var observed =
                new ObservedPod(
                        index == 0 ? "web" : "web-" + index,
                        state.equals("terminating"),
                        state.equals("pending"),
                        Optional.of(started),
                        Set.of("starting", "failing", "neverready").contains(state),
                        Optional.of(changed),
                        state.equals("sidecar") || state.equals("partial")
                                ? Map.of(
                                        "main",
                                        Map.of("cpu", request),
                                        "proxy",
                                        Map.of("cpu", 100L))
                                : Map.of("main", request == 0 ? Map.of() : Map.of("cpu", request)),
                        state.equals("podlevel") ? Map.of("cpu", 400L) : Map.of());
        return new WorkloadUsage.Pod(
                observed,
                Optional.of(parts.group(2))
                        .filter(usage -> !usage.isEmpty())
                        .map(usage -> {
                            var used =
                                    new Usage(
                                            Long.parseLong(usage) * 1_000_000,
                                            Long.parseLong(usage) << 20);
                            return new PodUsage(
                                    Namespace.of("shop"),
                                    "web",
                                    NOW.minusSeconds(state.equals("stale") ? 600 : 0),
                                    Duration.ofSeconds(15),
                                    state.equals("sidecar")
                                            ? Map.of("main", used, "proxy", new Usage(0, 0))
                                            : Map.of("main", used));
                        }));
    }
}
