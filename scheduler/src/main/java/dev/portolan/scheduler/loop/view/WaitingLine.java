package dev.portolan.scheduler.loop.view;

import com.google.common.collect.BiMap;
import com.google.common.collect.HashBiMap;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.PlacementVerdict;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.workload.Priority;
import dev.portolan.model.workload.Workload;
import dev.portolan.scheduler.loop.cache.ClusterCache;
import dev.portolan.scheduler.loop.cache.WorkloadCache;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/**
 * The order of the workloads that wait for capacity: by priority, then the namespace with the
 * lowest dominant share, then age.
 *
 * <p>Order alone would starve a large Job, since a small one fits first. So a waiting Job takes the
 * <i>turn</i> in one member where runs end, and where it fits once they all have. The Jobs behind
 * it do not start there. Turns are not stored: a new leader assigns them after the next run has
 * ended. Not thread-safe.
 */
public final class WaitingLine {
    /** The time without the end of a run after which a member's turn lapses. */
    public static final Duration TURN_TIMEOUT = Duration.ofHours(1);

    private final ClusterCache cache;
    private final WorkloadCache workloads;
    private final ToDoubleFunction<Namespace> usage;
    private final Map<ClusterName, Instant> lastRunEnds = new TreeMap<>();
    private final BiMap<ClusterName, ResourceKey> turns = HashBiMap.create();

    private record Rank(int priority, double usage, long created, ResourceKey key) {
        static final Comparator<Rank> ORDER =
                Comparator.comparingInt(Rank::priority)
                        .reversed()
                        .thenComparingDouble(Rank::usage)
                        .thenComparingLong(Rank::created)
                        .thenComparing(Rank::key);

        boolean isAheadOf(Rank other) {
            return ORDER.compare(this, other) < 0;
        }
    }

    WaitingLine(ClusterCache cache, WorkloadCache workloads, ToDoubleFunction<Namespace> usage) {
        this.cache = cache;
        this.workloads = workloads;
        this.usage = usage;
    }

    /** Decides on placements in order. Each decision changes the usage that ranks the rest. */
    public void forEachInOrder(Collection<ResourceKey> keys, Consumer<ResourceKey> decision) {
        Map<Namespace, Deque<Rank>> byNamespace =
                keys.stream()
                        .map(this::rankOf)
                        .sorted(Rank.ORDER)
                        .collect(
                                Collectors.groupingBy(
                                        rank -> rank.key().namespace(),
                                        Collectors.toCollection(ArrayDeque::new)));
        Queue<Deque<Rank>> lines =
                new PriorityQueue<>(Comparator.comparing(Deque::getFirst, Rank.ORDER));
        lines.addAll(byNamespace.values());
        while (!lines.isEmpty()) {
            Deque<Rank> line = lines.remove();
            decision.accept(line.removeFirst().key());
            if (!line.isEmpty()) {
                line.addFirst(rankOf(line.removeFirst().key()));
                lines.add(line);
            }
        }
    }

    /** Notes the end of a run, if a queued placement has lost its template. */
    public void onQueued(ResourceKey key, Instant now) {
        if (workloads.get(key).filter(Workload::runsOnce).isPresent()
                && workloads.template(key).isEmpty()) {
            lastRunEnds.keySet().retainAll(cache.members().keySet());
            cache.placement(key)
                    .ifPresent(ended ->
                            ended.members().forEach(member -> lastRunEnds.put(member, now)));
        }
    }

    /** Ends a placement's turn, and returns its member. */
    public Optional<ClusterName> release(ResourceKey key) {
        return Optional.ofNullable(turns.inverse().remove(key));
    }

    public void clear() {
        lastRunEnds.clear();
        turns.clear();
    }

    /** Returns the members in which a Job could take the turn. */
    List<ClusterName> openTo(Workload job, Instant now) {
        Rank rank = rankOf(job);
        return lastRunEnds.keySet().stream()
                .filter(member -> now.isBefore(lapseOf(member)))
                .filter(member ->
                        !turns.containsKey(member) || rank.isAheadOf(rankOf(turns.get(member))))
                .toList();
    }

    /** Gives a Job the turn, and returns the time at which that lapses. */
    Instant assign(ClusterName member, Workload job) {
        turns.forcePut(member, Placement.key(job.ref()));
        return lapseOf(member);
    }

    private Instant lapseOf(ClusterName member) {
        return lastRunEnds.getOrDefault(member, Instant.EPOCH).plus(TURN_TIMEOUT);
    }

    /** Returns the members in which a workload must not start. */
    Set<ClusterName> closedTo(Workload workload) {
        if (turns.isEmpty() || !workload.runsOnce()) {
            return Set.of();
        }
        Rank rank = rankOf(workload);
        return Sets.intersection(
                        Maps.filterValues(
                                        turns,
                                        holder ->
                                                !holder.equals(rank.key())
                                                        && rankOf(holder).isAheadOf(rank)
                                                        && workloads
                                                                .get(holder)
                                                                .filter(first ->
                                                                        competes(workload, first))
                                                                .isPresent())
                                .keySet(),
                        cache.members().keySet())
                .immutableCopy();
    }

    /** A Job that waits for devices holds up only those that use them too. */
    private static boolean competes(Workload later, Workload first) {
        Set<String> devices = devicesOf(first);
        return devices.isEmpty() || !Collections.disjoint(devices, devicesOf(later));
    }

    private static Set<String> devicesOf(Workload workload) {
        return Sets.union(
                workload.request().extended().keySet(),
                workload.traits().devices().stream()
                        .map(request -> request.options().getFirst().deviceClass())
                        .collect(Collectors.toSet()));
    }

    /** Returns false for a workload that other rules keep out of every member. */
    boolean waitsForRoom(ResourceKey key) {
        return cache.unplaced().contains(key)
                && cache.placement(key)
                        .filter(placement ->
                                !placement.members().isEmpty()
                                        || !Collections.disjoint(
                                                placement.status().refusals().keySet(),
                                                Set.of(
                                                        PlacementVerdict.FULL,
                                                        PlacementVerdict.PODS_STUCK,
                                                        PlacementVerdict.NOT_ITS_TURN)))
                        .isPresent();
    }

    /** Returns a clause with the position of a workload that does not fit. */
    String describe(Workload workload) {
        Rank rank = rankOf(workload);
        long ahead =
                cache.unplaced().stream()
                        .filter(key -> !key.equals(rank.key()) && rankOf(key).isAheadOf(rank))
                        .filter(this::waitsForRoom)
                        .count();
        ClusterName member = turns.inverse().get(rank.key());
        return "it is number "
                + (ahead + 1)
                + " in line"
                + (member == null ? "" : ", and waits for runs in " + member + " to end");
    }

    private Rank rankOf(Workload workload) {
        return rankOf(Placement.key(workload.ref()), workload.priority());
    }

    private Rank rankOf(ResourceKey key) {
        return rankOf(key, workloads.get(key).map(Workload::priority).orElse(Priority.NORMAL));
    }

    private Rank rankOf(ResourceKey key, Priority priority) {
        long created =
                workloads
                        .template(key)
                        .map(template -> template.created().value())
                        .orElse(Long.MAX_VALUE);
        return new Rank(priority.value(), usage.applyAsDouble(key.namespace()), created, key);
    }
}
