package dev.portolan.scheduler.loop.policy;

import com.google.common.collect.MultimapBuilder;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Table;
import com.google.common.collect.TreeBasedTable;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.RelatedWorkload;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.policy.WorkloadAffinityTerm;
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
 * An index of placed workloads for evaluating workload affinity and anti-affinity, the
 * multi-cluster counterpart of inter-pod affinity. The index stays empty if no policy has such
 * terms. Otherwise a lookup scans the placements in the namespaces that the terms target. Not
 * thread-safe.
 */
public final class WorkloadAffinityIndex {
    private final Map<String, PlacementPolicy> policies = new HashMap<>();
    private final Function<ResourceKey, Map<String, String>> labels;
    private final Table<Namespace, ResourceKey, Placement> placementsByNamespace =
            TreeBasedTable.create();

    /** For each namespace, the placements whose required terms target it. */
    private final SetMultimap<Namespace, ResourceKey> constrainedByNamespace =
            MultimapBuilder.hashKeys().treeSetValues().build();

    /** True if no policy had terms when the index was created. It then ignores all placements. */
    private final boolean disabled;

    /**
     * Creates an empty index.
     *
     * @param labels returns a workload's labels, given its placement key
     */
    public WorkloadAffinityIndex(
            Collection<PlacementPolicy> policies,
            Function<ResourceKey, Map<String, String>> labels) {
        this.labels = labels;
        setPolicies(policies);
        this.disabled = this.policies.isEmpty();
    }

    /**
     * Replaces the policies. Remove the placements of changed policies first, and add them again
     * afterwards.
     */
    public void setPolicies(Collection<PlacementPolicy> all) {
        policies.clear();
        for (PlacementPolicy policy : all) {
            if (terms(policy).findAny().isPresent()) {
                policies.put(policy.display(), policy);
            }
        }
    }

    /**
     * Returns true if the first policy with terms has appeared, so that all placements need a new
     * index.
     */
    public boolean needsRebuild() {
        return disabled && !policies.isEmpty();
    }

    /** Adds or replaces a placement. Objects without pods are ignored. */
    public void put(Placement placement) {
        if (disabled || placement.spec().request().pods() == 0) {
            return;
        }
        ResourceKey key = placement.key();
        placementsByNamespace.put(key.namespace(), key, placement);
        targetNamespaces(placement)
                .forEach(namespace -> constrainedByNamespace.put(namespace, key));
    }

    /** Removes a placement, which must be the version that was added. */
    public void remove(Placement placement) {
        ResourceKey key = placement.key();
        placementsByNamespace.remove(key.namespace(), key);
        targetNamespaces(placement)
                .forEach(namespace -> constrainedByNamespace.remove(namespace, key));
    }

    /** Returns the namespaces that a placement's required terms target. */
    private Stream<Namespace> targetNamespaces(Placement placement) {
        return Stream.concat(
                        requiredAffinity(placement).stream(),
                        requiredAntiAffinity(placement).stream())
                .flatMap(term -> term.effectiveNamespaces(placement.namespace()).stream());
    }

    /**
     * Returns the placed workloads that match the policy's terms or have required anti-affinity to
     * the given workload, sorted by key.
     */
    public List<RelatedWorkload> relatedWorkloads(Workload workload, PlacementPolicy policy) {
        if (disabled || workload.request().pods() == 0) {
            return List.of();
        }
        ResourceKey self = Placement.key(workload.ref());
        TreeMap<ResourceKey, Placement> related = new TreeMap<>();
        terms(policy).forEach(term -> related.putAll(matching(term, self)));
        for (Placement other : withTermsTargeting(self.namespace())) {
            if (anyTermMatches(
                    requiredAntiAffinity(other), other, self.namespace(), workload.labels())) {
                related.put(other.key(), other);
            }
        }
        related.remove(self);
        Set<ResourceKey> dependents = transitiveDependents(workload, policy);
        List<RelatedWorkload> result = new ArrayList<>();
        related.forEach((key, other) -> {
            List<ClusterName> clusters = clustersWithReplicas(other);
            if (!clusters.isEmpty()) {
                result.add(
                        new RelatedWorkload(
                                other.workload(),
                                labels.apply(key),
                                other.spec().policy(),
                                clusters,
                                dependents.contains(key),
                                antiAffinityTopologyKeys(other, workload)));
            }
        });
        return List.copyOf(result);
    }

    /**
     * Returns true if a required affinity term matches no placed workload. A term that matches the
     * workload itself is exempt, so that the first of a group can start.
     */
    public boolean lacksAffinityTarget(Workload workload, PlacementPolicy policy) {
        ResourceKey self = Placement.key(workload.ref());
        return workload.request().pods() > 0
                && policy.spec().workloadAffinity().required().stream()
                        .anyMatch(term ->
                                !term.matches(self.namespace(), self.namespace(), workload.labels())
                                        && matching(term, self).values().stream()
                                                .allMatch(other ->
                                                        clustersWithReplicas(other).isEmpty()));
    }

    /**
     * Returns the placements to reschedule when a workload changes: those whose required terms
     * match it, and those that its required anti-affinity matches.
     *
     * @param changedLabels the workload's labels; if empty, every term that targets its namespace
     *     is assumed to match
     */
    public Set<ResourceKey> affectedBy(
            ResourceKey changed, Optional<Map<String, String>> changedLabels) {
        Set<ResourceKey> affected = new TreeSet<>();
        for (Placement other : withTermsTargeting(changed.namespace())) {
            if (changedLabels.isEmpty()
                    || anyTermMatches(
                            requiredAffinity(other),
                            other,
                            changed.namespace(),
                            changedLabels.get())
                    || anyTermMatches(
                            requiredAntiAffinity(other),
                            other,
                            changed.namespace(),
                            changedLabels.get())) {
                affected.add(other.key());
            }
        }
        Optional.ofNullable(placementsByNamespace.row(changed.namespace()).get(changed))
                .ifPresent(placement ->
                        requiredAntiAffinity(placement)
                                .forEach(
                                        term -> affected.addAll(matching(term, changed).keySet())));
        affected.remove(changed);
        return affected;
    }

    /**
     * Returns the placements with direct or transitive required affinity to a workload. This
     * detects affinity cycles, so the search is skipped if the workload has no required affinity
     * itself.
     */
    private Set<ResourceKey> transitiveDependents(Workload workload, PlacementPolicy policy) {
        Set<ResourceKey> dependents = new HashSet<>();
        if (policy.spec().workloadAffinity().required().isEmpty()) {
            return dependents;
        }
        ResourceKey self = Placement.key(workload.ref());
        ArrayDeque<ResourceKey> toVisit = new ArrayDeque<>(List.of(self));
        while (!toVisit.isEmpty()) {
            ResourceKey target = toVisit.remove();
            Map<String, String> targetLabels =
                    target.equals(self) ? workload.labels() : labels.apply(target);
            for (Placement other : withTermsTargeting(target.namespace())) {
                if (!dependents.contains(other.key())
                        && anyTermMatches(
                                requiredAffinity(other), other, target.namespace(), targetLabels)) {
                    dependents.add(other.key());
                    toVisit.add(other.key());
                }
            }
        }
        return dependents;
    }

    /** Returns the placements, other than {@code self}, that a term matches. */
    private Map<ResourceKey, Placement> matching(WorkloadAffinityTerm term, ResourceKey self) {
        List<Namespace> targets = term.effectiveNamespaces(self.namespace());
        Collection<Namespace> namespaces =
                targets.contains(WorkloadAffinityTerm.ALL_NAMESPACES)
                        ? placementsByNamespace.rowKeySet()
                        : targets;
        Map<ResourceKey, Placement> matches = new HashMap<>();
        for (Namespace namespace : namespaces) {
            placementsByNamespace
                    .row(namespace)
                    .forEach((key, other) -> {
                        if (!key.equals(self) && term.labelSelector().matches(labels.apply(key))) {
                            matches.put(key, other);
                        }
                    });
        }
        return matches;
    }

    /** Returns the placements whose required terms target a namespace. */
    private List<Placement> withTermsTargeting(Namespace namespace) {
        return Stream.of(namespace, WorkloadAffinityTerm.ALL_NAMESPACES)
                .flatMap(target -> constrainedByNamespace.get(target).stream())
                .distinct()
                .flatMap(key ->
                        Stream.ofNullable(placementsByNamespace.row(key.namespace()).get(key)))
                .toList();
    }

    private static boolean anyTermMatches(
            List<WorkloadAffinityTerm> terms,
            Placement placement,
            Namespace namespace,
            Map<String, String> labels) {
        return terms.stream()
                .anyMatch(term -> term.matches(placement.namespace(), namespace, labels));
    }

    private List<String> antiAffinityTopologyKeys(Placement other, Workload workload) {
        return requiredAntiAffinity(other).stream()
                .filter(term ->
                        term.matches(
                                other.namespace(), workload.ref().namespace(), workload.labels()))
                .map(WorkloadAffinityTerm::topologyKey)
                .distinct()
                .toList();
    }

    private List<WorkloadAffinityTerm> requiredAffinity(Placement placement) {
        PlacementPolicy policy = policies.get(placement.spec().policy());
        return policy == null ? List.of() : policy.spec().workloadAffinity().required();
    }

    private List<WorkloadAffinityTerm> requiredAntiAffinity(Placement placement) {
        PlacementPolicy policy = policies.get(placement.spec().policy());
        return policy == null ? List.of() : policy.spec().workloadAntiAffinity().required();
    }

    public static Stream<WorkloadAffinityTerm> terms(PlacementPolicy policy) {
        return Stream.concat(
                policy.spec().workloadAffinity().terms(),
                policy.spec().workloadAntiAffinity().terms());
    }

    private static List<ClusterName> clustersWithReplicas(Placement placement) {
        return placement.spec().clusters().stream()
                .filter(share -> share.replicas() > 0)
                .map(ClusterReplicas::cluster)
                .toList();
    }
}
