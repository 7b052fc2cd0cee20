package dev.portolan.scheduler;

import com.google.common.collect.Sets;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.placement.OrdinalRange;
import dev.portolan.model.workload.Workload;
import dev.portolan.scheduler.divide.ReplicaAllocation;
import dev.portolan.scheduler.explain.ClusterRanking;
import dev.portolan.scheduler.filter.FilterResult;
import dev.portolan.scheduler.fleet.ClusterPreferences;
import dev.portolan.scheduler.fleet.SchedulingContext;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntUnaryOperator;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Divides a StatefulSet whose pods have claims, so that no pod changes its ordinal. As in
 * Kubernetes, a scale-down removes the highest ordinals. Free ordinals go to the members whose
 * ranges they adjoin, or to members without a range. For one decision and thread.
 */
final class OrdinalDivision {
    private final ClusterRanking ranking;
    private final SchedulingContext context;
    private final ReplicaAllocation preferred;
    private final ReplicaAllocation unpinned;
    private final OrdinalRange wanted;
    private final ClusterPreferences preferences;
    private final Map<ClusterName, OrdinalRange> ranges = new TreeMap<>();

    /** The replicas that capacity and quotas admit, and that have no member yet. */
    private int unassigned;

    private OrdinalDivision(
            ClusterRanking ranking, ReplicaAllocation preferred, ReplicaAllocation unpinned) {
        this.ranking = ranking;
        this.preferred = preferred;
        this.unpinned = unpinned;
        context = ranking.context();
        preferences = context.preferences();
        Workload workload = context.request().workload();
        wanted = OrdinalRange.of(workload.firstOrdinal(), workload.replicas());
        unassigned = preferred.placed();
    }

    /**
     * Returns the division that comes closest to the preferred one.
     *
     * @param unpinned the division without regard to volumes, which new ordinals follow
     * @param reserved disjoint ranges that contain the running ones
     */
    static OrdinalDivision best(
            ClusterRanking ranking,
            ReplicaAllocation preferred,
            ReplicaAllocation unpinned,
            Map<ClusterName, OrdinalRange> running,
            Map<ClusterName, OrdinalRange> reserved) {
        var staying = new OrdinalDivision(ranking, preferred, unpinned);
        staying.keep(
                running,
                c -> ranking.filterResults().get(c) == FilterResult.FORBID ? 0 : Integer.MAX_VALUE);
        if (ranking.context().request().mustStayWithVolumes()) {
            inOrder(reserved).forEach(own -> staying.resume(own.getKey(), own.getValue()));
            staying.fillAround(reserved);
            return staying;
        }
        staying.fillAround(Map.copyOf(staying.ranges));
        var leaving = new OrdinalDivision(ranking, preferred, unpinned);
        leaving.keep(running, leaving::limit);
        leaving.fillAround(Map.copyOf(leaving.ranges));
        return leaving.unassigned <= staying.unassigned || leaving.unplaced() < staying.unplaced()
                ? leaving
                : staying;
    }

    private static List<Map.Entry<ClusterName, OrdinalRange>> inOrder(
            Map<ClusterName, OrdinalRange> ranges) {
        return ranges.entrySet().stream()
                .sorted(Comparator.comparingLong(own -> own.getValue().start()))
                .toList();
    }

    private void keep(Map<ClusterName, OrdinalRange> running, IntUnaryOperator limit) {
        for (var own : inOrder(running)) {
            int c = context.fleet().indexOf(own.getKey());
            OrdinalRange kept = own.getValue().intersect(wanted);
            if (c >= 0) {
                add(c, kept.start(), Math.min(kept.size(), limit.applyAsInt(c)));
            }
        }
    }

    private void resume(ClusterName member, OrdinalRange reserved) {
        int c = context.fleet().indexOf(member);
        if (c >= 0) {
            OrdinalRange own = reserved.intersect(wanted);
            OrdinalRange live = ranges.getOrDefault(member, OrdinalRange.of(own.start(), 0));
            add(c, live.end(), Math.clamp(own.end() - live.end(), 0, room(c)));
            int below = Math.clamp(live.start() - own.start(), 0, room(c));
            add(c, live.start() - below, below);
        }
    }

    private void fillAround(Map<ClusterName, OrdinalRange> taken) {
        long next = wanted.start();
        for (var own : inOrder(taken)) {
            fill(new OrdinalRange(next, own.getValue().start()).intersect(wanted), taken.keySet());
            next = own.getValue().end();
        }
        fill(new OrdinalRange(next, wanted.end()).intersect(wanted), taken.keySet());
    }

    /**
     * Gives each free ordinal to the possible member that is furthest below its preferred share.
     */
    private void fill(OrdinalRange gap, Set<ClusterName> holders) {
        if (gap.size() == 0) {
            return;
        }
        List<Integer> takers = new ArrayList<>(neighbour(range -> range.end() == gap.start()));
        takers.addAll(newcomers(Sets.union(holders, ranges.keySet())));
        List<Integer> above = neighbour(range -> range.start() == gap.end());
        takers.addAll(above);
        int[] gains = new int[context.clusterCount()];
        int[] room = new int[gains.length];
        int[] surplus = new int[gains.length];
        var open =
                new PriorityQueue<>(
                        Comparator.<Integer>comparingInt(c -> surplus[c] + gains[c])
                                .thenComparingInt(c -> c));
        for (int c : takers) {
            room[c] = room(c);
            surplus[c] = share(c) - unpinned.share(c);
            open.add(c);
        }
        int free = Math.min(gap.size(), unassigned);
        while (free > 0 && !open.isEmpty()) {
            int c = open.remove();
            if (gains[c] < room[c]) {
                gains[c]++;
                free--;
                open.add(c);
            }
        }
        long next = gap.start();
        for (int c : takers) {
            add(c, above.contains(c) ? gap.end() - gains[c] : next, gains[c]);
            next += gains[c];
        }
    }

    private List<Integer> neighbour(Predicate<OrdinalRange> adjoins) {
        return ranges.entrySet().stream()
                .filter(own -> adjoins.test(own.getValue()))
                .map(own -> context.fleet().indexOf(own.getKey()))
                .toList();
    }

    private List<Integer> newcomers(Set<ClusterName> holders) {
        int maxClusters = context.request().policy().spec().maxClusters();
        return Arrays.stream(unpinned.chosen())
                .filter(c -> !holders.contains(context.member(c).name()))
                .limit(
                        maxClusters == 0
                                ? Integer.MAX_VALUE
                                : Math.max(0, maxClusters - holders.size()))
                .boxed()
                .toList();
    }

    /** Adds ordinals that adjoin the member's range. */
    private void add(int c, long start, int count) {
        int added = Math.min(count, unassigned);
        if (added > 0) {
            ranges.merge(
                    context.member(c).name(),
                    OrdinalRange.of(start, added),
                    (own, _) -> OrdinalRange.of(Math.min(own.start(), start), own.size() + added));
            unassigned -= added;
        }
    }

    private int room(int c) {
        return Math.clamp((long) limit(c) - share(c), 0, unassigned);
    }

    private int limit(int c) {
        int allowed = preferences.max(c);
        return Math.max(preferred.share(c), Math.min(allowed, ranking.maxReplicas(c)));
    }

    private int share(int c) {
        OrdinalRange own = ranges.get(context.member(c).name());
        return own == null ? 0 : own.size();
    }

    /** The replicas of a lost member stay assigned, but count as unplaced. */
    private int unplaced() {
        return wanted.size()
                - IntStream.range(0, context.clusterCount())
                        .filter(c ->
                                context.fleet().isReady(c)
                                        || ranking.filterResults().get(c).keepsReplicas())
                        .map(this::share)
                        .sum();
    }

    Map<ClusterName, OrdinalRange> ranges() {
        return ranges;
    }

    /** Returns the shares; the preferred allocation itself if it has the same. */
    ReplicaAllocation allocation() {
        if (IntStream.range(0, context.clusterCount())
                .allMatch(c -> share(c) == preferred.share(c))) {
            return preferred;
        }
        var result = new ReplicaAllocation(context.clusterCount());
        IntStream.range(0, context.clusterCount()).forEach(c -> result.add(c, share(c)));
        result.addBlockedByQuota(preferred.blockedByQuota());
        result.setUnplaced(unplaced());
        return result;
    }
}
