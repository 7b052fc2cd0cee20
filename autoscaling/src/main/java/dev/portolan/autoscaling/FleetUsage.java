package dev.portolan.autoscaling;

import dev.portolan.model.autoscale.MemberWorkloads;
import dev.portolan.model.autoscale.ScaleClient;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.view.ResourceMetricsSource;
import dev.portolan.model.view.ResourceMetricsSource.MemberUsage;
import dev.portolan.model.view.ResourceMetricsSource.PodUsage;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * The members' pods and samples in one pass, indexed so that each autoscaler costs only its own
 * pods. Immutable.
 */
final class FleetUsage {
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(10);

    /** The samples of one member by pod, or the reason why there are none. */
    private record Samples(Map<ResourceKey, PodUsage> byPod, Optional<String> failure) {
        static final Samples NONE = new Samples(Map.of(), Optional.empty());

        static Samples of(MemberUsage usage) {
            Map<ResourceKey, PodUsage> byPod = new HashMap<>();
            usage.pods()
                    .forEach(pod ->
                            byPod.put(
                                    new ResourceKey(ResourceType.PODS, pod.namespace(), pod.name()),
                                    pod));
            return new Samples(byPod, Optional.empty());
        }

        static Samples failed(String reason) {
            return new Samples(Map.of(), Optional.of(reason));
        }
    }

    private final Map<ClusterName, MemberWorkloads> members;
    private final Map<ClusterName, Samples> samples;

    private FleetUsage(
            Map<ClusterName, MemberWorkloads> members, Map<ClusterName, Samples> samples) {
        this.members = members;
        this.samples = samples;
    }

    /**
     * Reads the usage of each member that has a copy of one of the targets, once and in parallel.
     *
     * @param members the Ready members
     */
    static FleetUsage read(
            Map<ClusterName, MemberWorkloads> members,
            Collection<ResourceKey> targets,
            ResourceMetricsSource source)
            throws InterruptedException {
        List<ClusterName> names =
                members.entrySet().stream()
                        .filter(member -> targets.stream().anyMatch(member.getValue()::hasCopy))
                        .map(Map.Entry::getKey)
                        .toList();
        List<Callable<Samples>> reads =
                names.stream()
                        .<Callable<Samples>>map(name -> () -> Samples.of(source.usage(name)))
                        .toList();
        Map<ClusterName, Samples> samples = new HashMap<>();
        try (ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<Samples>> results =
                    executor.invokeAll(reads, READ_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            for (int i = 0; i < names.size(); i++) {
                Future<Samples> result = results.get(i);
                samples.put(
                        names.get(i),
                        switch (result.state()) {
                            case SUCCESS -> result.resultNow();
                            case FAILED ->
                                    Samples.failed("member " + result.exceptionNow().getMessage());
                            case CANCELLED, RUNNING ->
                                    Samples.failed(
                                            "member "
                                                    + names.get(i)
                                                    + " did not send its metrics in time");
                        });
            }
        }
        return new FleetUsage(members, samples);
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
        placement.ifPresent(placed ->
                placed.spec()
                        .clusters()
                        .forEach(share ->
                                shares.put(
                                        share.cluster(),
                                        hasShares ? share.replicas() : scale.replicas())));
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
                        .toList());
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
        Samples measured = samples.getOrDefault(name, Samples.NONE);
        MemberWorkloads.Copy copy = member.copyOf(template);
        List<WorkloadUsage.Pod> pods =
                copy.pods().stream()
                        .map(pod ->
                                new WorkloadUsage.Pod(
                                        pod,
                                        Optional.ofNullable(
                                                measured.byPod()
                                                        .get(
                                                                new ResourceKey(
                                                                        ResourceType.PODS,
                                                                        template.namespace(),
                                                                        pod.name())))))
                        .toList();
        // The informer cache drops the pods of a namespace that exceeds its memory budget.

        Optional<String> unseen =
                copy.readyReplicas() > pods.size()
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
                measured.failure().filter(_ -> !pods.isEmpty()).or(() -> unseen));
    }
}
