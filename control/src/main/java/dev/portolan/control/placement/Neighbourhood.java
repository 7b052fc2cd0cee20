package dev.portolan.control.placement;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.Neighbour;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.policy.WorkloadTerm;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.workload.Workload;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * An index of placed workloads for evaluating workload affinity and anti-affinity, the multi-cluster counterpart of inter-pod affinity. The index stays empty if no policy has such terms. Otherwise a lookup scans the placements in the namespaces that the terms target. Not thread-safe.
 */
final class Neighbourhood {
    private final Map<String, PlacementPolicy> policies = new HashMap<>();
    private final Function<ResourceKey, Map<String, String>> labels;
    private final Map<Namespace, Map<ResourceKey, Placement>> placed = new TreeMap<>();

    /**
 * For each namespace, the placements whose required terms target it.
 */
    private final Map<Namespace, Set<ResourceKey>> bound = new HashMap<>();

    /**
 * Creates an empty index.
 * @param labels returns a workload's labels, given its placement key
 */
    Neighbourhood(
            Collection<PlacementPolicy> policies,
            Function<ResourceKey, Map<String, String>> labels) {
        this.labels = labels;
        for (PlacementPolicy policy : policies) {
            if (terms(policy).findAny().isPresent()) {
                this.policies.put(policy.display(), policy);
            }
        }
    }

    /**
 * Returns true if no policy has affinity or anti-affinity terms.
 */
    boolean isIdle() {
        return policies.isEmpty();
    }

    /**
 * Adds or replaces a placement. Objects without pods are ignored.
 */
    void put(Placement placement) {
        if (isIdle() || placement.spec().request().pods() == 0) {
            return;
        }
        ResourceKey key = placement.key();
        placed.computeIfAbsent(key.namespace(), namespace -> new TreeMap<>()).put(key, placement);
        lookedAt(placement)
                .forEach(namespace ->
                        bound.computeIfAbsent(namespace, seen -> new TreeSet<>()).add(key));
    }

    /**
 * Removes a placement, which must be the version that was added.
 */
    void remove(Placement placement) {
        ResourceKey key = placement.key();
        Optional.ofNullable(placed.get(key.namespace())).ifPresent(there -> there.remove(key));
        lookedAt(placement)
                .forEach(namespace ->
                        Optional.ofNullable(bound.get(namespace))
                                .ifPresent(there -> there.remove(key)));
    }

    /**
 * Returns the namespaces that a placement's required terms target.
 */
    private Stream<Namespace> lookedAt(Placement placement) {
        return Stream.concat(together(placement).stream(), apart(placement).stream())
                .flatMap(term -> term.namespacesFrom(placement.namespace()).stream());
    }

    /**
 * Returns the placed workloads that match the policy's terms or have required anti-affinity to the given workload, sorted by key.
 */
    List<Neighbour> of(Workload workload, PlacementPolicy policy) {
        if (isIdle() || workload.request().pods() == 0) {
            return List.of();
        }
        ResourceKey self = Placement.key(workload.ref());
        TreeMap<ResourceKey, Placement> found = new TreeMap<>();
        terms(policy).forEach(term -> found.putAll(meant(term, self)));
        for (Placement other : boundTo(self.namespace())) {
            if (means(apart(other), other, self.namespace(), workload.labels())) {
                found.put(other.key(), other);
            }
        }
        found.remove(self);
        Set<ResourceKey> followers = followers(workload, policy);
        List<Neighbour> neighbours = new ArrayList<>();
        found.forEach((key, other) -> {
            List<ClusterName> clusters = clusters(other);
            if (!clusters.isEmpty()) {
                neighbours.add(
                        new Neighbour(
                                other.workload(),
                                labels.apply(key),
                                other.spec().policy(),
                                clusters,
                                followers.contains(key),
                                repels(other, workload)));
            }
        });
        return neighbours;
    }

    /**
 * Returns true if a required affinity term matches no placed workload. A term that matches the workload itself is exempt, so that the first of a group can start.
 */
    boolean isMissed(Workload workload, PlacementPolicy policy) {
        ResourceKey self = Placement.key(workload.ref());
        return workload.request().pods() > 0
                && policy.spec().workloadAffinity().required().stream()
                        .anyMatch(term ->
                                !term.matches(self.namespace(), self.namespace(), workload.labels())
                                        && meant(term, self).values().stream()
                                                .allMatch(other -> clusters(other).isEmpty()));
    }

    /**
 * Returns the placements to reschedule when a workload changes: those whose required terms match it, and those that its required anti-affinity matches.
 * @param known the workload's labels; if empty, every term that targets its namespace is assumed to match
 */
    Set<ResourceKey> concernedBy(ResourceKey moved, Optional<Map<String, String>> known) {
        Set<ResourceKey> concerned = new TreeSet<>();
        for (Placement other : boundTo(moved.namespace())) {
            if (known.isEmpty()
                    || means(together(other), other, moved.namespace(), known.get())
                    || means(apart(other), other, moved.namespace(), known.get())) {
                concerned.add(other.key());
            }
        }
        Optional.ofNullable(placed.getOrDefault(moved.namespace(), Map.of()).get(moved))
                .ifPresent(placement ->
                        apart(placement)
                                .forEach(term -> concerned.addAll(meant(term, moved).keySet())));
        concerned.remove(moved);
        return concerned;
    }

    /**
 * Returns the placements with direct or transitive required affinity to a workload. This detects affinity cycles, so the search is skipped if the workload has no required affinity itself.
 */
    private Set<ResourceKey> followers(Workload workload, PlacementPolicy policy) {
        Set<ResourceKey> followers = new HashSet<>();
        if (policy.spec().workloadAffinity().required().isEmpty()) {
            return followers;
        }
        ResourceKey self = Placement.key(workload.ref());
        ArrayDeque<ResourceKey> leaders = new ArrayDeque<>(List.of(self));
        while (!leaders.isEmpty()) {
            ResourceKey leader = leaders.remove();
            Map<String, String> its =
                    leader.equals(self) ? workload.labels() : labels.apply(leader);
            for (Placement other : boundTo(leader.namespace())) {
                if (!followers.contains(other.key())
                        && means(together(other), other, leader.namespace(), its)) {
                    followers.add(other.key());
                    leaders.add(other.key());
                }
            }
        }
        return followers;
    }

    /**
 * Returns the placements, other than {@code self}, that a term matches.
 */
    private Map<ResourceKey, Placement> meant(WorkloadTerm term, ResourceKey self) {
        List<Namespace> seen = term.namespacesFrom(self.namespace());
        Collection<Namespace> namespaces =
                seen.contains(WorkloadTerm.EVERY_NAMESPACE) ? placed.keySet() : seen;
        Map<ResourceKey, Placement> meant = new HashMap<>();
        for (Namespace namespace : namespaces) {
            placed.getOrDefault(namespace, Map.of())
                    .forEach((key, other) -> {
                        if (!key.equals(self) && term.labelSelector().matches(labels.apply(key))) {
                            meant.put(key, other);
                        }
                    });
        }
        return meant;
    }

    /**
 * Returns the placements whose required terms target a namespace.
 */
    private List<Placement> boundTo(Namespace namespace) {
        return Stream.of(namespace, WorkloadTerm.EVERY_NAMESPACE)
                .flatMap(seen -> bound.getOrDefault(seen, Set.of()).stream())
                .distinct()
                .flatMap(key ->
                        Stream.ofNullable(placed.getOrDefault(key.namespace(), Map.of()).get(key)))
                .toList();
    }

    private static boolean means(
            List<WorkloadTerm> terms,
            Placement placement,
            Namespace namespace,
            Map<String, String> labels) {
        return terms.stream()
                .anyMatch(term -> term.matches(placement.namespace(), namespace, labels));
    }

    private List<String> repels(Placement other, Workload workload) {
        return apart(other).stream()
                .filter(term ->
                        term.matches(
                                other.namespace(), workload.ref().namespace(), workload.labels()))
                .map(WorkloadTerm::topologyKey)
                .distinct()
                .toList();
    }

    private List<WorkloadTerm> together(Placement placement) {
        PlacementPolicy policy = policies.get(placement.spec().policy());
        return policy == null ? List.of() : policy.spec().workloadAffinity().required();
    }

    private List<WorkloadTerm> apart(Placement placement) {
        PlacementPolicy policy = policies.get(placement.spec().policy());
        return policy == null ? List.of() : policy.spec().workloadAntiAffinity().required();
    }

    static Stream<WorkloadTerm> terms(PlacementPolicy policy) {
        return Stream.concat(
                policy.spec().workloadAffinity().terms(),
                policy.spec().workloadAntiAffinity().terms());
    }

    private static List<ClusterName> clusters(Placement placement) {
        return placement.spec().clusters().stream()
                .filter(share -> share.replicas() > 0)
                .map(ClusterReplicas::cluster)
                .toList();
    }
}
