package dev.portolan.chaos.simulation;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.ConnectionMode;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.NodeShape;
import dev.portolan.model.cluster.Taint;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.propagation.apply.MemberReplicaCounts;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A model of a member cluster, reduced to the parts that affect placement. Pods are assigned to
 * nodes first-fit and become ready after a short delay. A pod stays pending while no node has
 * capacity. A workload is identified by the key of its template, which is the Deployment stored in
 * the control cluster.
 */
final class MemberModel {
    static final List<String> PROVIDERS = List.of("aws", "azure", "onprem");

    private static final Duration POD_STARTUP_TIME = Duration.ofSeconds(2);

    final ClusterName name;
    final List<NodeModel> nodes = new ArrayList<>();
    final Map<ClusterName, Double> latencyMillis = new TreeMap<>();
    final String provider;
    List<Taint> taints = List.of();
    boolean reachable = true;

    /** The start of the current outage, or {@link Instant#MAX} while the member is reachable. */
    Instant unreachableSince = Instant.MAX;

    private final Map<ResourceKey, Integer> desiredReplicas = new TreeMap<>();
    private ResourceVector peakAllocatable = ResourceVector.ZERO;

    MemberModel(ClusterName name, String provider) {
        this.name = name;
        this.provider = provider;
    }

    /** Returns the keys of all workloads propagated to this member. */
    Set<ResourceKey> templates() {
        return Set.copyOf(desiredReplicas.keySet());
    }

    Optional<MemberReplicaCounts> copy(ResourceKey template, Instant now) {
        Integer replicas = desiredReplicas.get(template);
        return replicas == null
                ? Optional.empty()
                : Optional.of(new MemberReplicaCounts(replicas, readyPods(template, now)));
    }

    int readyPods(ResourceKey template, Instant now) {
        return (int) pods(template).filter(pod -> !pod.readyAt().isAfter(now)).count();
    }

    /** Returns the total requests of a workload's pods. */
    ResourceVector observedUsage(ResourceKey template) {
        return pods(template)
                .map(NodeModel.Pod::request)
                .reduce(ResourceVector.ZERO, ResourceVector::plus);
    }

    /**
     * Sets a workload's replica count, stops surplus pods, and starts as many missing pods as fit.
     */
    void scale(ResourceKey template, int replicas, ResourceVector request, Instant now) {
        desiredReplicas.put(template, replicas);
        int running = (int) pods(template).count();
        for (; running > replicas; running--) {
            stopNewestPod(template);
        }
        for (NodeModel node : nodes) {
            while (running < replicas && node.free().covers(request)) {
                node.pods.add(new NodeModel.Pod(template, request, now.plus(POD_STARTUP_TIME)));
                running++;
            }
        }
    }

    void delete(ResourceKey template) {
        desiredReplicas.remove(template);
        nodes.forEach(node -> node.pods.removeIf(pod -> pod.template().equals(template)));
    }

    /** Drops all workloads and pods. */
    void crash() {
        desiredReplicas.clear();
        nodes.forEach(node -> node.pods.clear());
    }

    ResourceVector allocatable() {
        return nodes.stream()
                .map(node -> node.allocatable)
                .reduce(ResourceVector.ZERO, ResourceVector::plus);
    }

    void addNode(ResourceVector allocatable) {
        nodes.add(new NodeModel(allocatable));
        peakAllocatable = peakAllocatable.max(allocatable());
    }

    /** Returns the largest allocatable amount that the member ever had, for each resource. */
    ResourceVector peakAllocatable() {
        return peakAllocatable;
    }

    ResourceVector unmanagedUsage() {
        return nodes.stream()
                .map(node -> node.unmanagedUsage)
                .reduce(ResourceVector.ZERO, ResourceVector::plus);
    }

    List<NodeShape> nodeShapes() {
        return nodes.stream()
                .map(node -> new NodeShape(node.allocatable, node.free(), 1, 0))
                .toList();
    }

    MemberCluster.Spec spec() {
        return new MemberCluster.Spec(
                "https://" + name + ".example.com:6443",
                Optional.empty(),
                provider,
                name + "-region",
                List.of(),
                taints,
                Map.of(),
                Optional.empty(),
                List.of(),
                Optional.empty(),
                Optional.empty(),
                "",
                ConnectionMode.Push,
                "",
                /* suspend= */ false,
                List.of(),
                Optional.empty(),
                Optional.empty());
    }

    private Stream<NodeModel.Pod> pods(ResourceKey template) {
        return nodes.stream()
                .flatMap(node -> node.pods.stream())
                .filter(pod -> pod.template().equals(template));
    }

    /** Stops the newest pod, so that unready pods go before ready ones, as in a ReplicaSet. */
    private void stopNewestPod(ResourceKey template) {
        NodeModel.Pod newest =
                pods(template).max(Comparator.comparing(NodeModel.Pod::readyAt)).orElseThrow();
        for (NodeModel node : nodes) {
            if (node.pods.remove(newest)) {
                return;
            }
        }
    }
}
