package dev.portolan.model.placement;

import com.google.common.collect.Maps;

import dev.portolan.model.cluster.ClusterName;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Consecutive ordinals of a StatefulSet's pods. A member's copy can run only one such range.
 *
 * @param end exclusive; raised to {@code start} if it is lower
 */
public record OrdinalRange(long start, long end) {
    public OrdinalRange {
        end = Math.max(start, end);
    }

    public static OrdinalRange of(long start, int count) {
        return new OrdinalRange(start, start + count);
    }

    public int size() {
        return Math.toIntExact(end - start);
    }

    public OrdinalRange intersect(OrdinalRange other) {
        return new OrdinalRange(Math.max(start, other.start), Math.min(end, other.end));
    }

    /** Returns true if one of the ranges contains the other. */
    public boolean nestsWith(OrdinalRange other) {
        return intersect(other).size() == Math.min(size(), other.size());
    }

    /**
     * Splits this range among members. Those that run pods keep their order, and the others go
     * where they displace few pods.
     *
     * @param shares at most {@link #size} replicas in all, in the order in which new members get
     *     their ordinals
     */
    public Map<ClusterName, OrdinalRange> split(
            List<ClusterReplicas> shares, Map<ClusterName, OrdinalRange> running) {
        Function<ClusterReplicas, OrdinalRange> before =
                share -> running.getOrDefault(share.cluster(), of(start, 0));
        Deque<ClusterReplicas> staying = new ArrayDeque<>();
        Deque<ClusterReplicas> joining = new ArrayDeque<>();
        shares.stream()
                .filter(share -> share.replicas() > 0)
                .sorted(Comparator.comparingLong(share -> before.apply(share).start))
                .forEach(share -> (before.apply(share).size() > 0 ? staying : joining).add(share));
        Map<ClusterName, OrdinalRange> ranges = new TreeMap<>();
        long next = start;
        int remaining = ClusterReplicas.total(shares);
        while (remaining > 0) {
            boolean joins =
                    staying.isEmpty()
                            || (!joining.isEmpty()
                                    && before.apply(staying.element())
                                            .gainsByShift(
                                                    of(next, staying.element().replicas()),
                                                    joining.element().replicas()));
            ClusterReplicas share = (joins ? joining : staying).remove();
            // The ordinals of unplaced replicas stay free, so that the pods above them keep theirs.
            long first = Math.max(next, Math.min(before.apply(share).start, end - remaining));
            ranges.put(share.cluster(), of(first, share.replicas()));
            next = first + share.replicas();
            remaining -= share.replicas();
        }
        return ranges;
    }

    private boolean gainsByShift(OrdinalRange successor, int distance) {
        OrdinalRange shifted = of(successor.start + distance, successor.size());
        return shifted.start <= start || intersect(shifted).size() > intersect(successor).size();
    }

    /**
     * Returns the value of {@link Placement.Spec#ordinals} for the members' parts of this range.
     */
    public Map<ClusterName, Long> startsOf(Map<ClusterName, OrdinalRange> parts) {
        return start == 0 && parts.values().stream().allMatch(part -> part.start == 0)
                ? Map.of()
                : Map.copyOf(Maps.transformValues(parts, OrdinalRange::start));
    }
}
