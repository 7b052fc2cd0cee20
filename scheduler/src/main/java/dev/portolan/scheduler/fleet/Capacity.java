package dev.portolan.scheduler.fleet;

import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.NodeShape;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.workload.NodeConstraints;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The free resources of a fleet's nodes, in arrays indexed by resource and then by node shape or cluster. A node shape stands for a number of nodes with the same resources.
 * 
 * <p>Amounts are integers below 2^53, so doubles represent them exactly and the divisions can be vectorized. Immutable.
 */
final class Capacity {
    static final int EPHEMERAL_STORAGE = 2;
    static final int PODS = 3;

    /**
 * The first resource indexes. Extended resources follow in name order.
 */
    private static final List<String> KNOWN = List.of("cpu", "memory", "ephemeral-storage", "pods");

    private final List<String> resources;

    /**
 * The index of each cluster's first node shape, followed by the total number of shapes.
 */
    private final int[] first;

    private final int[] nodes;
    private final double[][] onNode;
    private final double[][] free;
    private final double[][] offered;
    private final double[][] allocatable;

    private final List<List<NodeShape>> eligible = new ArrayList<>();
    private final List<Integer> withoutEligibleNodes = new ArrayList<>();

    /** Counts only the nodes that the constraints allow. */
    Capacity(List<MemberCluster> members, NodeConstraints constraints) {
        TreeSet<String> extended = new TreeSet<>();
        first = new int[members.size() + 1];
        for (int c = 0; c < members.size(); c++) {
            MemberCluster.Status status = members.get(c).status();
            List<NodeShape> shapes = eligibleShapes(status, constraints);
            eligible.add(shapes);
            if (shapes.isEmpty() && !status.nodePools().isEmpty()) {
                withoutEligibleNodes.add(c);
            }
            shapes.forEach(shape -> extended.addAll(shape.free().extended().keySet()));
            first[c + 1] = first[c] + shapes.size();
        }
        resources = Stream.concat(KNOWN.stream(), extended.stream()).toList();
        nodes = new int[first[members.size()]];
        onNode = new double[resources.size()][nodes.length];
        free = new double[resources.size()][members.size()];
        offered = new double[resources.size()][members.size()];
        allocatable = new double[resources.size()][members.size()];
        for (int c = 0; c < members.size(); c++) {
            MemberCluster.Status status = members.get(c).status();
            for (int s = first[c]; s < first[c + 1]; s++) {
                nodes[s] = eligible.get(c).get(s - first[c]).count();
            }
            ResourceVector usable =
                    eligible.get(c).size() == status.nodeShapes().size()
                            ? status.allocatable()
                            : eligible.get(c).stream()
                                    .map(shape -> shape.allocatable().times(shape.count()))
                                    .reduce(ResourceVector.ZERO, ResourceVector::plus);
            for (int r = 0; r < resources.size(); r++) {
                for (int s = first[c]; s < first[c + 1]; s++) {
                    onNode[r][s] = amount(eligible.get(c).get(s - first[c]).free(), r);
                    free[r][c] += onNode[r][s] * nodes[s];
                }
                allocatable[r][c] = amount(usable, r);
                offered[r][c] = amount(status.allocatable(), r) - amount(status.foreign(), r);
            }
        }
    }

    private static List<NodeShape> eligibleShapes(
            MemberCluster.Status status, NodeConstraints constraints) {
        return status.nodePools().isEmpty()
                ? status.nodeShapes()
                : status.nodeShapes().stream()
                        .filter(shape -> constraints.allows(status.poolOf(shape)))
                        .toList();
    }

    List<NodeShape> shapes(int cluster) {
        return eligible.get(cluster);
    }

    List<Integer> withoutEligibleNodes() {
        return Collections.unmodifiableList(withoutEligibleNodes);
    }

    /**
 * Returns the indexes of the resources that a pod requests, with -1 for a resource that no node has.
 */
    int[] requested(ResourceVector pod) {
        int[] requested = new int[KNOWN.size() + pod.extended().size()];
        int count = 0;
        for (int r = 0; r < KNOWN.size(); r++) {
            if (amount(pod, r) > 0) {
                requested[count] = r;
                count++;
            }
        }
        for (var entry : pod.extended().entrySet()) {
            if (entry.getValue() > 0) {
                requested[count] = resources.indexOf(entry.getKey());
                count++;
            }
        }
        return Arrays.copyOf(requested, count);
    }

    double amount(ResourceVector vector, int resource) {
        return switch (resource) {
            case 0 -> vector.cpu().value();
            case 1 -> vector.memory().value();
            case EPHEMERAL_STORAGE -> vector.ephemeralStorage().value();
            case PODS -> vector.pods();
            default -> vector.extended().getOrDefault(resources.get(resource), 0L);
        };
    }

    String name(int resource) {
        return resources.get(resource);
    }

    /**
 * Returns the total free amount on a cluster's eligible nodes.
 */
    double free(int resource, int cluster) {
        return free[resource][cluster];
    }

    /**
 * Returns the total allocatable amount on a cluster's eligible nodes.
 */
    double allocatable(int resource, int cluster) {
        return allocatable[resource][cluster];
    }

    /**
 * Returns the amount available to Portolan: allocatable minus the usage of pods that it did not place.
 */
    double offered(int resource, int cluster) {
        return offered[resource][cluster];
    }

    /**
 * Returns the number of pods that fit in each cluster, counted node by node.
 * @param requested at least one resource index, none of them -1
 * @param wanted the pod's request for each of these resources
 */
    long[] onNodes(int[] requested, double[] wanted) {
        double[] times = new double[nodes.length];
        double[] scarcest = onNode[requested[0]];
        for (int s = 0; s < times.length; s++) {
            times[s] = scarcest[s] / wanted[0];
        }
        for (int i = 1; i < requested.length; i++) {
            double[] next = onNode[requested[i]];
            double each = wanted[i];
            for (int s = 0; s < times.length; s++) {
                times[s] = Math.min(times[s], next[s] / each);
            }
        }
        long[] fits = new long[first.length - 1];
        for (int c = 0; c < fits.length; c++) {
            long sum = 0;
            for (int s = first[c]; s < first[c + 1]; s++) {
                sum += (long) nodes[s] * (int) Math.max(0, times[s]);
            }
            fits[c] = sum;
        }
        return fits;
    }

    /**
 * Estimates how many fewer pods fit on a cluster's nodes once other workloads' pending pods arrive. Only their total size is known. The estimate is optimistic: it assumes that they first fill the gaps that this pod cannot use.
 * @param requested see {@link #onNodes}
 */
    long takenBy(ResourceVector others, int cluster, int[] requested, double[] wanted) {
        double pods = others.pods();
        double cpu = others.cpu().value() / pods;
        double memory = others.memory().value() / pods;
        double elsewhere = 0;
        for (int s = first[cluster]; s < first[cluster + 1]; s++) {
            double own = Double.POSITIVE_INFINITY;
            for (int i = 0; i < requested.length; i++) {
                own = Math.min(own, onNode[requested[i]][s] / wanted[i]);
            }
            own = Math.floor(Math.max(0, own));
            if (own > 1) {
                // The pod is small relative to the nodes, so the check of total capacity suffices.
                return 0;
            }
            double times = pods;
            for (int i = 0; i < requested.length; i++) {
                double each = requested[i] == 0 ? cpu : requested[i] == 1 ? memory : 0;
                double left = onNode[requested[i]][s] - own * wanted[i];
                times = each > 0 ? Math.min(times, left / each) : times;
            }
            elsewhere += nodes[s] * Math.floor(Math.max(0, times));
        }
        double share = 0;
        for (int i = 0; i < requested.length; i++) {
            double each = requested[i] == 0 ? cpu : requested[i] == 1 ? memory : 0;
            share = Math.max(share, each / wanted[i]);
        }
        return (long) Math.ceil(Math.max(0, pods - elsewhere) * Math.min(1, share));
    }
}
