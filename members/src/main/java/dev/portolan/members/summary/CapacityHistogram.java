package dev.portolan.members.summary;

import com.google.common.collect.Multiset;

import dev.portolan.model.cluster.NodeShape;
import dev.portolan.model.quantity.ResourceVector;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Summarizes a member's nodes as a histogram of {@link NodeShape}s: nodes of one pool with equal
 * allocatable and free capacity. Up to {@link #MAX_EXACT_SHAPES} shapes, the histogram is exact.
 * Beyond that, similar shapes of a pool are replaced by their mean, which preserves the totals
 * except for rounding and exceeds the limit by at most one shape per pool. A mean has the NUMA
 * nodes of its middle shape. Pure.
 */
final class CapacityHistogram {
    static final int MAX_EXACT_SHAPES = 64;

    private static final Comparator<NodeShape> LARGEST_FIRST =
            Comparator.comparingLong((NodeShape shape) ->
                            shape.free().extended().values().stream()
                                    .mapToLong(Long::longValue)
                                    .sum())
                    .thenComparing(shape -> shape.free().cpu())
                    .thenComparing(shape -> shape.free().memory())
                    .thenComparing(NodeShape::toString)
                    .reversed();

    private CapacityHistogram() {}

    /**
     * @param nodes one shape for each node
     */
    static List<NodeShape> of(Multiset<NodeShape> nodes) {
        Map<Integer, List<NodeShape>> byPool = new TreeMap<>();
        nodes.forEachEntry((node, count) ->
                byPool.computeIfAbsent(node.pool(), _ -> new ArrayList<>())
                        .add(
                                new NodeShape(
                                        node.allocatable(),
                                        node.free(),
                                        count,
                                        node.pool(),
                                        node.numa())));
        int distinct = nodes.elementSet().size();
        return byPool.values().stream()
                .flatMap(shapes ->
                        buckets(shapes, Math.ceilDiv(shapes.size() * MAX_EXACT_SHAPES, distinct)))
                .map(CapacityHistogram::mean)
                .toList();
    }

    /** The buckets grow with each step, because the emptiest nodes decide whether a pod fits. */
    private static Stream<List<NodeShape>> buckets(List<NodeShape> shapes, int maxBuckets) {
        List<NodeShape> sorted = shapes.stream().sorted(LARGEST_FIRST).toList();
        int count = Math.min(maxBuckets, sorted.size());
        IntUnaryOperator start =
                bucket -> bucket + (sorted.size() - count) * bucket * bucket / (count * count);
        return IntStream.range(0, count)
                .mapToObj(bucket ->
                        sorted.subList(start.applyAsInt(bucket), start.applyAsInt(bucket + 1)));
    }

    private static NodeShape mean(List<NodeShape> shapes) {
        ResourceVector allocatable = ResourceVector.ZERO;
        ResourceVector free = ResourceVector.ZERO;
        int count = 0;
        for (NodeShape shape : shapes) {
            allocatable = allocatable.plus(shape.allocatable().times(shape.count()));
            free = free.plus(shape.free().times(shape.count()));
            count += shape.count();
        }
        return new NodeShape(
                allocatable.dividedBy(count),
                free.dividedBy(count),
                count,
                shapes.getFirst().pool(),
                shapes.get(shapes.size() / 2).numa());
    }
}
