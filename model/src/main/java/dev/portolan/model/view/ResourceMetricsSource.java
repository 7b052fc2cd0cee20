package dev.portolan.model.view;

import static java.util.stream.Collectors.toMap;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.resource.ImmutableCopy;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/**
 * The current CPU and memory usage in member clusters. Thread-safe. Calls block, and throw {@link
 * MemberException} if the member is unreachable or has no source of metrics.
 */
public interface ResourceMetricsSource {
    /** Returns a member's usage. The result may be cached for a few seconds. */
    MemberUsage usage(ClusterName member) throws InterruptedException;

    /**
     * The usage of all nodes and pods of a member.
     *
     * @param problems the reasons why some nodes and their pods are missing
     */
    record MemberUsage(
            List<NodeUsage> nodes, Map<ResourceKey, PodUsage> pods, List<String> problems) {
        public MemberUsage {
            nodes = List.copyOf(nodes);
            pods = ImmutableCopy.of(pods);
            problems = List.copyOf(problems);
        }

        public MemberUsage(List<NodeUsage> nodes, List<PodUsage> pods, List<String> problems) {
            this(
                    nodes,
                    pods.stream().collect(toMap(PodUsage::key, pod -> pod, (_, last) -> last)),
                    problems);
        }
    }

    /** The usage of a node, with the time of the sample. */
    record NodeUsage(String name, Instant time, Usage usage) {}

    /**
     * The usage of a pod by container name, with the time of the sample.
     *
     * @param window the interval before that time over which the CPU usage is averaged
     */
    record PodUsage(
            Namespace namespace,
            String name,
            Instant time,
            Duration window,
            Map<String, Usage> containers) {
        public PodUsage {
            containers = ImmutableCopy.of(containers);
        }

        ResourceKey key() {
            return new ResourceKey(ResourceType.PODS, namespace, name);
        }
    }

    /** A recent average of CPU usage, and the working set. */
    record Usage(long cpuNanocores, long memoryBytes) {}
}
