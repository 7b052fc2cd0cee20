package dev.portolan.scheduler.loop.view;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Maps;
import com.google.common.collect.MultimapBuilder;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Sets;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.NodePool;
import dev.portolan.model.cluster.NodeShape;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.workload.NodeConstraints;
import dev.portolan.model.workload.Workload;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The placed workloads that keep other pods off their nodes. Counting them before their pods exist
 * keeps two gangs from each starting half. Not thread-safe.
 */
final class ExclusionIndex {
    /**
     * These bound the cost of a decision. A rival that is left out only makes the count optimistic.
     */
    private static final int MAX_CANDIDATES = 512;

    private static final int MAX_RIVALS = 32;

    private record Entry(Placement placement, Workload workload) {}

    private record Rival(Workload workload, int replicas) {}

    private final Map<ResourceKey, Entry> entries = new HashMap<>();

    /** By namespace, and by host port. */
    private final SetMultimap<String, ResourceKey> byScope =
            MultimapBuilder.hashKeys().treeSetValues().build();

    void put(Placement placement, Workload workload) {
        if (!workload.traits().exclusions().isEmpty() && !placement.members().isEmpty()) {
            entries.put(placement.key(), new Entry(placement, workload));
            scopesOf(workload).forEach(scope -> byScope.put(scope, placement.key()));
        }
    }

    void remove(ResourceKey key) {
        Entry entry = entries.remove(key);
        if (entry != null) {
            scopesOf(entry.workload()).forEach(scope -> byScope.remove(scope, key));
        }
    }

    /**
     * Returns a lower bound on the eligible nodes of each member that are closed to a workload.
     * Pods of a lower priority close none, because the member preempts them.
     */
    Map<ClusterName, Integer> takenNodes(
            Workload workload, Map<ClusterName, MemberCluster> members) {
        if (workload.traits().exclusions().isEmpty()) {
            return Map.of();
        }
        ListMultimap<ClusterName, Rival> rivals = ArrayListMultimap.create();
        scopesOf(workload)
                .flatMap(scope -> byScope.get(scope).stream())
                .distinct()
                .limit(MAX_CANDIDATES)
                .map(entries::get)
                .filter(other ->
                        !other.workload().ref().equals(workload.ref())
                                && exclude(workload, other.workload()))
                .filter(other ->
                        !workload.priority().preempts()
                                || other.workload().priority().value()
                                        >= workload.priority().value())
                .limit(MAX_RIVALS)
                .forEach(other -> addShares(other, rivals));
        return Maps.toMap(
                Sets.intersection(rivals.keySet(), members.keySet()),
                name ->
                        countTaken(
                                workload,
                                rivals.get(name),
                                Objects.requireNonNull(members.get(name))));
    }

    /** Only the nodes of rivals that also exclude each other add up. */
    private static void addShares(Entry entry, ListMultimap<ClusterName, Rival> rivals) {
        for (ClusterReplicas share : entry.placement().spec().clusters()) {
            int replicas = entry.placement().holdingReplicas(share);
            if (replicas > 0
                    && rivals.get(share.cluster()).stream()
                            .allMatch(rival -> exclude(rival.workload(), entry.workload()))) {
                rivals.put(share.cluster(), new Rival(entry.workload(), replicas));
            }
        }
    }

    private static int countTaken(Workload workload, List<Rival> rivals, MemberCluster member) {
        long needed =
                rivals.stream()
                        .mapToLong(rival ->
                                exclude(rival.workload(), rival.workload()) ? rival.replicas() : 1)
                        .sum();
        NodeConstraints own = workload.demandOn(member.name()).nodeConstraints();
        long elsewhere = 0;
        for (NodeShape shape : member.status().nodeShapes()) {
            NodePool pool = member.status().poolOf(shape);
            if (!own.allows(pool)
                    && rivals.stream()
                            .anyMatch(rival -> rival.workload().nodeConstraints().allows(pool))) {
                elsewhere += shape.count();
            }
        }
        return Math.clamp(needed - elsewhere, 0, Integer.MAX_VALUE);
    }

    private static boolean exclude(Workload one, Workload other) {
        return one.traits()
                .exclusions()
                .excludes(
                        other.traits().exclusions(),
                        one.ref().namespace().equals(other.ref().namespace()));
    }

    private static Stream<String> scopesOf(Workload workload) {
        return Stream.concat(
                workload.traits().exclusions().hostPorts().stream().sorted(),
                Stream.of(workload.ref().namespace().name()));
    }
}
