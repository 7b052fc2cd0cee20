package dev.portolan.autoscaling;

import com.google.common.collect.Maps;

import dev.portolan.model.autoscale.Autoscaler;
import dev.portolan.model.autoscale.AutoscalerMetric;
import dev.portolan.model.autoscale.MemberWorkloads;
import dev.portolan.model.autoscale.ObservedPod;
import dev.portolan.model.autoscale.ScaleClient;
import dev.portolan.model.autoscale.ScaleTarget;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.metrics.MetricQuery;
import dev.portolan.model.metrics.MetricResult;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.view.ResourceMetricsSource.MemberUsage;
import dev.portolan.model.view.ResourceMetricsSource.PodUsage;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.stream.Stream;

/** The members' pods, and the reads of their usage, for one decision of an autoscaler. */
final class FleetUsage {
    private final Map<ClusterName, MemberWorkloads> members;
    private final Map<ClusterName, CompletableFuture<MemberUsage>> reads = new HashMap<>();
    private final Map<ClusterName, CompletableFuture<List<ObservedPod>>> podReads = new HashMap<>();
    private final Map<MetricQuery, CompletableFuture<MetricResult>> queries = new HashMap<>();

    private FleetUsage(Map<ClusterName, MemberWorkloads> members) {
        this.members = members;
    }

    /**
     * Starts an autoscaler's queries, and for a resource metric the reads of the Ready members that
     * run its target.
     */
    static FleetUsage read(AutoscalingLoop.Ports ports, StoredObject autoscaler) {
        var fleet = new FleetUsage(ports.members().get());
        try {
            var target = ScaleTarget.of(autoscaler.content());
            ResourceKey template =
                    ports.scales().get(autoscaler.key().namespace(), target).object().key();
            List<AutoscalerMetric> metrics =
                    Autoscaler.isFederated(autoscaler)
                            ? Autoscaler.read(autoscaler.content()).metrics()
                            : List.of();
            metrics.stream()
                    .flatMap(metric -> metric.query().stream())
                    .distinct()
                    .forEach(query ->
                            fleet.queries.put(
                                    query,
                                    ports.queries()
                                            .query(
                                                    query,
                                                    autoscaler.key().namespace(),
                                                    Optional.empty())));
            boolean needsUsage = metrics.stream().anyMatch(metric -> metric.source().isResource());
            fleet.members.forEach((name, member) -> {
                if (!metrics.isEmpty() && member.hasCopy(template)) {
                    fleet.podReads.put(name, member.readPods(template));
                }
                if (needsUsage && member.hasCopy(template)) {
                    fleet.reads.put(name, ports.metrics().apply(name));
                }
            });
        } catch (ScaleClient.ScaleException e) {
            // The autoscaler's condition reports it.
        }
        return fleet;
    }

    /** Returns a future that completes when all reads have succeeded or failed. */
    CompletableFuture<Void> completion() {
        return CompletableFuture.allOf(
                Stream.of(reads, podReads, queries)
                        .flatMap(futures -> futures.values().stream())
                        .toArray(CompletableFuture<?>[]::new));
    }

    /**
     * Returns the pods of a template. A member that has neither a share nor a reachable copy is
     * left out.
     */
    WorkloadUsage of(ScaleClient.Scale scale, Optional<Placement> placement) {
        ResourceKey template = scale.object().key();
        // A custom kind without an interpreter is copied as it is, so each member runs the
        // template's count.
        boolean hasShares =
                placement.filter(placed -> placed.spec().request().pods() > 0).isPresent();
        Map<ClusterName, Integer> shares = new TreeMap<>();
        for (var share : placement.map(placed -> placed.spec().clusters()).orElse(List.of())) {
            shares.put(share.cluster(), hasShares ? share.replicas() : scale.replicas());
        }
        shares.values().removeIf(share -> share == 0);
        members.forEach((name, member) -> {
            if (member.hasCopy(template)) {
                shares.putIfAbsent(name, 0);
            }
        });
        return new WorkloadUsage(
                hasShares ? placement.orElseThrow().spec().replicas() : scale.replicas(),
                shares.entrySet().stream()
                        .map(share -> partOf(share.getKey(), share.getValue(), template))
                        .toList(),
                Maps.transformValues(
                        Maps.filterValues(queries, Future::isDone), Future::resultNow));
    }

    private WorkloadUsage.Member partOf(ClusterName name, int share, ResourceKey template) {
        MemberWorkloads member = members.get(name);
        if (member == null) {
            return new WorkloadUsage.Member(
                    name,
                    share,
                    share,
                    List.of(),
                    Optional.empty(),
                    Optional.of("member " + name + " is not Ready"));
        }
        Future<MemberUsage> read = reads.get(name);
        Optional<String> failure =
                read == null ? Optional.empty() : failureOf(read, name, "metrics");
        Map<ResourceKey, PodUsage> samples =
                read == null || failure.isPresent() ? Map.of() : read.resultNow().pods();
        MemberWorkloads.Copy copy = member.copyOf(template);
        Future<List<ObservedPod>> podRead =
                podReads.getOrDefault(name, CompletableFuture.completedFuture(List.of()));
        Optional<String> unread = failureOf(podRead, name, "pods");
        List<WorkloadUsage.Pod> pods = new ArrayList<>();
        for (ObservedPod pod : unread.isEmpty() ? podRead.resultNow() : List.<ObservedPod>of()) {
            var key = new ResourceKey(ResourceType.PODS, template.namespace(), pod.name());
            pods.add(new WorkloadUsage.Pod(pod, Optional.ofNullable(samples.get(key))));
        }
        // A summary lacks the pods of a namespace that exceeds its memory budget.

        Optional<String> unseen =
                podReads.containsKey(name) && copy.readyReplicas() > pods.size()
                        ? Optional.of(
                                "member "
                                        + name
                                        + " has ready replicas whose pods are not observed")
                        : Optional.empty();
        return new WorkloadUsage.Member(
                name,
                share,
                copy.autoscaledReplicas().orElse(share),
                pods,
                copy.autoscaler(),
                failure.filter(_ -> !pods.isEmpty()).or(() -> unread).or(() -> unseen));
    }

    private static Optional<String> failureOf(Future<?> read, ClusterName member, String subject) {
        return switch (read.state()) {
            case SUCCESS -> Optional.empty();
            case FAILED -> Optional.of("member " + read.exceptionNow().getMessage());
            case CANCELLED, RUNNING ->
                    Optional.of("member " + member + " did not send its " + subject + " in time");
        };
    }
}
