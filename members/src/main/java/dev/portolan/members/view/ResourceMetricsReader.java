package dev.portolan.members.view;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;

import dev.portolan.members.connect.MemoryAllowance;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.view.ResourceMetricsSource;
import dev.portolan.model.view.ResourceMetricsSource.MemberUsage;
import dev.portolan.model.view.ResourceMetricsSource.NodeUsage;
import dev.portolan.model.view.ResourceMetricsSource.PodUsage;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Reads resource usage from a member's metrics-server or, if it has none that works, from its
 * kubelets. A kubelet's summary has the CPU rate, which its {@code /metrics/resource} would give
 * only from two samples. Each member is read at most once within the maximum age, however many
 * users ask.
 */
public final class ResourceMetricsReader implements ResourceMetricsSource {
    private static final Duration KUBELET_TIMEOUT = Duration.ofSeconds(4);
    private static final int CONCURRENT_KUBELETS = 32;

    /** Kubernetes' own limits for a cluster. */
    private static final int MAX_NODES = 5_000;

    private static final int MAX_PODS = 150_000;

    private static final String METRICS_API = "apis/metrics.k8s.io/v1beta1/";

    private final MemberLink.Source links;
    private final Cache<ClusterName, CompletableFuture<MemberUsage>> recent;

    public ResourceMetricsReader(MemberLink.Source links, Duration maxAge) {
        this.recent = CacheBuilder.newBuilder().expireAfterWrite(maxAge).build();
        this.links = links;
    }

    @Override
    public MemberUsage usage(ClusterName member) throws InterruptedException {
        try {
            return read(member).get();
        } catch (ExecutionException e) {
            throw (MemberException) Objects.requireNonNull(e.getCause());
        }
    }

    /** As {@link #usage}, without blocking. Callers share the future, and must not cancel it. */
    public CompletableFuture<MemberUsage> read(ClusterName member) {
        return recent.asMap().computeIfAbsent(member, this::startRead);
    }

    /**
     * Reads on a thread of its own, so that a caller that gives up does not cancel the read for the
     * others.
     */
    private CompletableFuture<MemberUsage> startRead(ClusterName member) {
        var result = new CompletableFuture<MemberUsage>();
        Thread.ofVirtual()
                .name("metrics-" + member)
                .start(() -> {
                    try {
                        MemberLink link = links.to(member);
                        var allowance = new MemoryAllowance(member, "the list of metrics");
                        result.complete(fromBestSource(link, allowance));
                    } catch (MemberException e) {
                        result.completeExceptionally(e);
                    } catch (InterruptedException | RuntimeException e) {
                        result.completeExceptionally(
                                new MemberException(
                                        member,
                                        MemberException.Reason.REFUSED,
                                        "invalid metrics: " + e,
                                        e));
                    }
                });
        return result;
    }

    private static MemberUsage fromBestSource(MemberLink link, MemoryAllowance allowance)
            throws InterruptedException {
        String prefix;
        try (JsonResponse response = link.get(METRICS_API + "nodes").withDeadline()) {
            if (response.isSuccess()) {
                return fromMetricsServer(link, response, allowance);
            }
            prefix =
                    response.status() == 404
                            ? ""
                            : "metrics-server is unavailable (%s), and there are "
                                    .formatted(response.errorMessage());
        }
        return fromKubelets(link, prefix, allowance);
    }

    private static MemberUsage fromMetricsServer(
            MemberLink link, JsonResponse nodeList, MemoryAllowance allowance)
            throws InterruptedException {
        List<NodeUsage> nodes = new ArrayList<>();
        List<PodUsage> pods = new ArrayList<>();
        nodeList.forEachItem(
                "items",
                Set.of(),
                item -> {
                    NodeUsage node = UsageParser.nodeMetrics(item);
                    charge(allowance, node.name());
                    add(nodes, node, MAX_NODES);
                });
        try (JsonResponse response = link.get(METRICS_API + "pods").withDeadline()) {
            link.requireSuccess(response);
            response.forEachItem(
                    "items",
                    Set.of(),
                    item -> add(pods, charged(allowance, UsageParser.podMetrics(item)), MAX_PODS));
        }
        return new MemberUsage(nodes, pods, List.of());
    }

    private static MemberUsage fromKubelets(
            MemberLink link, String problemPrefix, MemoryAllowance allowance)
            throws InterruptedException {
        List<String> names = new ArrayList<>();
        try (JsonResponse response = link.get("api/v1/nodes?resourceVersion=0").withDeadline()) {
            link.requireSuccess(response);
            response.forEachItem(
                    "items",
                    Set.of(),
                    node -> {
                        String name = node.at("/metadata/name").asText();
                        charge(allowance, name);
                        add(names, name, MAX_NODES);
                    });
        }
        List<NodeUsage> nodes = new ArrayList<>();
        List<PodUsage> pods = new ArrayList<>();
        List<String> problems = new ArrayList<>();
        List<Callable<MemberUsage>> reads =
                names.stream()
                        .<Callable<MemberUsage>>map(name ->
                                () -> fromKubelet(link, name, MAX_PODS / names.size(), allowance))
                        .toList();
        try (var executor =
                Executors.newFixedThreadPool(CONCURRENT_KUBELETS, Thread.ofVirtual().factory())) {
            List<Future<MemberUsage>> results =
                    executor.invokeAll(reads, KUBELET_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            for (int i = 0; i < names.size(); i++) {
                Future<MemberUsage> result = results.get(i);
                if (result.state() == Future.State.SUCCESS) {
                    nodes.addAll(result.resultNow().nodes());
                    pods.addAll(result.resultNow().pods().values());
                } else {
                    problems.add(
                            problemPrefix
                                    + "no metrics from node "
                                    + MessageText.abbreviate(names.get(i))
                                    + ": "
                                    + (result.isCancelled()
                                            ? "no answer in time"
                                            : MessageText.abbreviate(
                                                    String.valueOf(
                                                            result.exceptionNow().getMessage()))));
                }
            }
        }
        return new MemberUsage(nodes, pods, problems);
    }

    private static MemberUsage fromKubelet(
            MemberLink link, String node, int maxPods, MemoryAllowance allowance)
            throws InterruptedException {
        String path = MemberObjectReader.path(ResourceKey.of(ResourceType.NODES, node));
        try (JsonResponse response =
                link.get(path + "/proxy/stats/summary?only_cpu_and_memory=true")) {
            link.requireSuccess(response);
            List<PodUsage> pods = new ArrayList<>();
            Document summary =
                    response.forEachItem(
                            "pods",
                            Set.of("node"),
                            item ->
                                    UsageParser.podSummary(item)
                                            .ifPresent(pod ->
                                                    add(pods, charged(allowance, pod), maxPods)));
            return new MemberUsage(
                    UsageParser.nodeSummary(node, summary.at("node")).stream().toList(),
                    pods,
                    List.of());
        }
    }

    private static PodUsage charged(MemoryAllowance allowance, PodUsage pod) {
        charge(allowance, pod.namespace().name() + pod.name());
        pod.containers().keySet().forEach(container -> charge(allowance, container));
        return pod;
    }

    private static void charge(MemoryAllowance allowance, String name) {
        allowance.charge(MemoryAllowance.entryBytes(name));
    }

    private static <T> void add(List<T> items, T item, int limit) {
        if (items.size() >= limit) {
            throw new IllegalArgumentException("the response has more than " + limit + " items");
        }
        items.add(item);
    }
}
