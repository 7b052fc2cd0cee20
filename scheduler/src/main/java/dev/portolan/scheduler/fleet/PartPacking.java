package dev.portolan.scheduler.fleet;

import com.google.common.collect.Maps;

import dev.portolan.model.cluster.MemberNodes;
import dev.portolan.model.cluster.NodePool;
import dev.portolan.model.cluster.NodeShape;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.workload.NodeConstraints;
import dev.portolan.model.workload.PodExclusions;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Counts the replicas of several pods that fit on a cluster's nodes, by first fit. The part with
 * the least room to spare goes first. Pure.
 */
final class PartPacking {
    private PartPacking() {}

    /** Equal nodes. */
    private record Bin(NodePool pool, ResourceVector free, long nodes) {
        long podsPerNode(NodeConstraints.Part part) {
            int limit =
                    part.constraints().exclusiveTopologies().contains(PodExclusions.HOST)
                            ? 1
                            : Integer.MAX_VALUE;
            return part.constraints().allows(pool)
                    ? Math.min(limit, free.fitCount(part.request()))
                    : 0;
        }

        Bin after(NodeConstraints.Part part, long podsEach, long count) {
            return new Bin(pool, free.minus(part.request().times(podsEach)), count);
        }
    }

    /**
     * @param room returns the resources of a node that count as free
     * @param pending the reserved pods of other workloads that have no node yet; they count as
     *     equal ones
     */
    static long count(
            List<NodeConstraints.Part> parts,
            MemberNodes nodes,
            Function<NodeShape, ResourceVector> room,
            ResourceVector pending) {
        // Nodes with devices are used last.
        List<Bin> reported =
                nodes.shapes().stream()
                        .map(shape ->
                                new Bin(nodes.poolOf(shape), room.apply(shape), shape.count()))
                        .sorted(Comparator.comparingInt(bin -> bin.free().extended().size()))
                        .toList();
        var arriving =
                new NodeConstraints.Part(
                        1, pending.dividedBy(Math.max(1, pending.pods())), NodeConstraints.NONE);
        List<Bin> bins = pack(List.of(arriving), pending.pods(), reported).orElse(reported);
        Map<NodeConstraints.Part, Long> alone =
                Maps.toMap(
                        parts,
                        part ->
                                bins.stream()
                                                .mapToLong(
                                                        bin -> bin.nodes() * bin.podsPerNode(part))
                                                .sum()
                                        / part.count());
        List<NodeConstraints.Part> order =
                parts.stream()
                        .sorted(Comparator.comparingLong(part -> alone.getOrDefault(part, 0L)))
                        .toList();
        long fitting = 0;
        long tooMany = Collections.min(alone.values()) + 1;
        while (tooMany - fitting > 1) {
            long replicas = (fitting + tooMany) / 2;
            if (pack(order, replicas, bins).isPresent()) {
                fitting = replicas;
            } else {
                tooMany = replicas;
            }
        }
        return fitting;
    }

    /** Returns the room that is left; empty if the replicas do not fit. */
    private static Optional<List<Bin>> pack(
            List<NodeConstraints.Part> parts, long replicas, List<Bin> empty) {
        List<Bin> bins = empty;
        for (NodeConstraints.Part part : parts) {
            long missing = replicas * part.count();
            List<Bin> next = new ArrayList<>();
            for (Bin bin : bins) {
                long each = missing == 0 ? 0 : bin.podsPerNode(part);
                long pods = Math.min(missing, each * bin.nodes());
                if (pods == 0) {
                    next.add(bin);
                    continue;
                }
                long used = Math.ceilDiv(pods, each);
                Stream.of(
                                bin.after(part, each, used - 1),
                                bin.after(part, pods - each * (used - 1), 1),
                                bin.after(part, 0, bin.nodes() - used))
                        .filter(split -> split.nodes() > 0)
                        .forEach(next::add);
                missing -= pods;
            }
            if (missing > 0) {
                return Optional.empty();
            }
            bins = next;
        }
        return Optional.of(bins);
    }
}
