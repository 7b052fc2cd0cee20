package dev.portolan.members.summary;

import com.google.common.collect.Multiset;

import dev.portolan.model.cluster.NodeShape;
import dev.portolan.model.quantity.ResourceVector;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Summarizes a member's nodes as a histogram of {@link NodeShape}s: nodes of one pool with equal
 * allocatable and free capacity. Up to {@link #MAX_EXACT_SHAPES} shapes, the histogram is exact.
 * Beyond that, as many of the shapes that no other of their pool exceeds stay exact, because they
 * decide whether a pod fits at all. The others are replaced by the means of similar ones, which
 * preserves the totals except for rounding. A mean has the NUMA nodes of its middle shape. Pure.
 */
final class CapacityHistogram {
    private static final int MAX_EXACT_SHAPES = 64;

    /** Rounding adds at most one shape for each pool. */
    static final int MAX_SHAPES = 2 * MAX_EXACT_SHAPES;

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
        List<NodeShape> histogram = new ArrayList<>();
        int exactLeft = MAX_EXACT_SHAPES;
        int poolsLeft = byPool.size();
        for (List<NodeShape> shapes : byPool.values()) {
            int maxBuckets = Math.ceilDiv(shapes.size() * MAX_EXACT_SHAPES, distinct);
            shapes.sort(LARGEST_FIRST);
            List<NodeShape> largest =
                    takeLargest(shapes, distinct <= MAX_EXACT_SHAPES ? 0 : exactLeft / poolsLeft--);
            exactLeft -= largest.size();
            histogram.addAll(largest);
            buckets(shapes, maxBuckets).map(CapacityHistogram::mean).forEach(histogram::add);
        }
        return List.copyOf(histogram);
    }

    /**
     * Removes and returns the shapes that take a pod which fits on no earlier one (the Pareto
     * front).
     */
    private static List<NodeShape> takeLargest(List<NodeShape> sorted, int limit) {
        List<NodeShape> largest = new ArrayList<>();
        for (Iterator<NodeShape> shapes = sorted.iterator();
                shapes.hasNext() && largest.size() < limit; ) {
            NodeShape shape = shapes.next();
            ResourceVector free = shape.free();
            var pod =
                    new ResourceVector(
                            free.cpu(), free.memory(), free.ephemeralStorage(), 1, free.extended());
            if (free.pods() > 0 && largest.stream().noneMatch(other -> other.free().covers(pod))) {
                largest.add(shape);
                shapes.remove();
            }
        }
        return largest;
    }

    /** The buckets grow with each step, because the emptiest nodes decide whether a pod fits. */
    private static Stream<List<NodeShape>> buckets(List<NodeShape> sorted, int maxBuckets) {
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
