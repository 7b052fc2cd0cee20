package dev.portolan.model.policy;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.Taint;
import dev.portolan.model.cluster.Toleration;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.schema.Defaulted;
import dev.portolan.model.schema.OpenApi;
import dev.portolan.model.schema.Required;

import io.soabase.recordbuilder.core.RecordBuilder;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/**
 * A user's rules for propagating objects to member clusters and dividing their replicas: a {@code
 * PlacementPolicy} or a {@code ClusterPlacementPolicy}.
 *
 * @param namespace {@link Namespace#NONE} for a ClusterPlacementPolicy; a namespaced policy selects
 *     only objects in its own namespace
 */
public record PlacementPolicy(Namespace namespace, String name, Spec spec) {
    public static final String KIND = "PlacementPolicy";
    public static final String CLUSTER_KIND = "ClusterPlacementPolicy";

    /** The order among policies that select one object, the winner first. */
    public static final Comparator<PlacementPolicy> PRECEDENCE =
            Comparator.comparingLong((PlacementPolicy policy) -> -(long) policy.spec().priority())
                    .thenComparing(policy -> policy.namespace().isNone())
                    .thenComparing(PlacementPolicy::name);

    /**
     * The rules of a policy.
     *
     * @param resourceSelectors the objects to which the policy applies. At least one entry is
     *     required. An entry names a kind, a namespace or a Helm release, and an object must match
     *     all its fields
     * @param priority if several policies select an object, the highest priority wins, then the
     *     first by name
     * @param clusterAffinity the allowed clusters. Defaults to all
     * @param clusterGroups groups of clusters that are filled in order and emptied in reverse
     *     order. Clusters in no group are not used. Without groups, all clusters are used at once
     * @param spread topology spread rules, outermost first. Each applies within every group of the
     *     previous rule. A single rule by cluster bounds the number of clusters
     * @param tolerations the cluster taints that the workloads tolerate
     * @param replicas the distribution of replicas among the chosen clusters
     * @param latency the location of the workload's clients and the maximum latency to them
     * @param scoreWeights the weights of the scores that rank the allowed clusters
     * @param workloadAffinity the workloads to co-locate with. A required term allows only the
     *     clusters where a matching workload runs. New replicas wait until one runs
     * @param workloadAntiAffinity the workloads to avoid. Required terms are symmetric, so those
     *     workloads also avoid this policy's
     * @param plugins the PlacementPlugins to call before a workload is scheduled
     * @param failover the conditions under which replicas leave a member that is lost, or in which
     *     none of them is ready. Replicas that their volumes pin stay
     * @param volumeAffinity Required keeps replicas in the cluster that holds their persistent
     *     volumes, even if it is lost or drained. StartWithoutData lets them start elsewhere
     *     without their data
     * @param evictUnmatched if true, copies leave a cluster that clusterAffinity no longer allows
     *     even if they fit nowhere else. Replicas that their volumes pin still stay
     */
    @RecordBuilder
    public record Spec(
            @Required List<ResourceSelector> resourceSelectors,
            @Defaulted int priority,
            ClusterAffinity clusterAffinity,
            List<ClusterGroup> clusterGroups,
            List<SpreadRule> spread,
            List<Toleration> tolerations,
            ReplicaRule replicas,
            LatencyRule latency,
            ScoreWeights scoreWeights,
            WorkloadAffinity workloadAffinity,
            WorkloadAffinity workloadAntiAffinity,
            @OpenApi(keys = "name") List<PluginRule> plugins,
            FailoverRule failover,
            @Defaulted VolumeAffinity volumeAffinity,
            boolean evictUnmatched)
            implements PlacementPolicySpecBuilder.With {

        public Spec {
            resourceSelectors = List.copyOf(resourceSelectors);
            if (resourceSelectors.isEmpty()) {
                throw new IllegalArgumentException(
                        "a policy needs at least one entry in resourceSelectors");
            }
            clusterAffinity = clusterAffinity == null ? ClusterAffinity.ANY : clusterAffinity;
            clusterGroups = List.copyOf(clusterGroups);
            spread = List.copyOf(spread);
            tolerations = List.copyOf(tolerations);
            replicas = replicas == null ? ReplicaRule.DUPLICATE : replicas;
            latency = latency == null ? LatencyRule.NONE : latency;
            scoreWeights = scoreWeights == null ? ScoreWeights.DEFAULT : scoreWeights;
            workloadAffinity = workloadAffinity == null ? WorkloadAffinity.NONE : workloadAffinity;
            workloadAntiAffinity =
                    workloadAntiAffinity == null ? WorkloadAffinity.NONE : workloadAntiAffinity;
            plugins = List.copyOf(plugins);
            failover = failover == null ? FailoverRule.DEFAULT : failover;
            volumeAffinity = volumeAffinity == null ? VolumeAffinity.Required : volumeAffinity;

            if (replicas.division() == ReplicaRule.Division.KubeFed && !spread.isEmpty()) {
                throw new IllegalArgumentException(
                        "division KubeFed cannot be combined with spread: use division Weighted");
            }
            if (tolerations.stream()
                    .anyMatch(toleration -> toleration.key().equals("portolan.dev/unreachable"))) {
                throw new IllegalArgumentException(
                        "tolerations do not apply to a lost member: set failover.unreachableAfter"
                                + " or failover.whenUnreachable");
            }
        }

        /** Returns the bound of a policy that spreads by cluster only, or 0 for none. */
        public int maxClusters() {
            return spread.size() == 1 && spread.getFirst().topologyKey().equals(SpreadRule.CLUSTER)
                    ? spread.getFirst().maxGroups()
                    : 0;
        }

        /** Returns true if the affinity, and a cluster group if there are any, include a member. */
        public boolean allows(MemberCluster member) {
            return clusterAffinity.allows(member)
                    && (clusterGroups.isEmpty()
                            || clusterGroups.stream()
                                    .anyMatch(group -> group.clusterAffinity().allows(member)));
        }

        /**
         * Returns true if a member has a NoExecute taint, such as a drain, that is not tolerated.
         */
        public boolean isEvictedFrom(MemberCluster member) {
            return member.taints().stream()
                    .anyMatch(taint ->
                            taint.effect() == Taint.Effect.NoExecute
                                    && tolerations.stream()
                                            .noneMatch(toleration -> toleration.tolerates(taint)));
        }

        /** Returns the clusters that any rule names, sorted. */
        public List<ClusterName> namedClusters() {
            Stream<ClusterName> selected =
                    Stream.of(
                                    Stream.of(clusterAffinity),
                                    clusterGroups.stream().map(ClusterGroup::clusterAffinity),
                                    replicas.perCluster().stream()
                                            .map(ReplicaRule.PerCluster::clusters))
                            .flatMap(affinities -> affinities)
                            .flatMap(ClusterAffinity::namedClusters);
            return Stream.concat(
                            selected,
                            latency.clients().stream().flatMap(client -> client.cluster().stream()))
                    .distinct()
                    .sorted()
                    .toList();
        }

        /** Returns a copy with another replica rule and without spread rules. */
        public Spec withReplicaRule(ReplicaRule rule) {
            return with().spread(List.of()).replicas(rule).build();
        }

        /** Returns a copy with another replica rule, which uses only one cluster. */
        public Spec inOneCluster(ReplicaRule rule) {
            return with().spread(List.of(new SpreadRule(SpreadRule.CLUSTER, 0, 1, 0)))
                    .replicas(rule)
                    .build();
        }
    }

    /**
     * Decodes and validates a policy.
     *
     * @throws DocumentException if a field is invalid or exceeds a limit
     */
    public static PlacementPolicy read(Document document) {
        PolicyLimits.checkSize(document);
        PlacementPolicy policy =
                new PlacementPolicy(
                        document.namespace(),
                        document.name(),
                        document.read(Spec.class, "spec")
                                .withResourceSelectors(ResourceSelector.readAll(document)));
        policy.checkAntiAffinityNamespaces();

        var _ = PropagationRule.read(document);
        var _ = RolloutRule.read(document);

        PolicyLimits.checkCost(PolicyLimits.expressionCost(policy.spec()));
        return policy;
    }

    /**
     * Rejects a namespaced policy with a required anti-affinity to other namespaces. The rule is
     * symmetric, so a tenant could use it to lock other tenants out of clusters.
     */
    private void checkAntiAffinityNamespaces() {
        List<WorkloadAffinityTerm> required = spec.workloadAntiAffinity().required();
        for (int i = 0; i < required.size() && !namespace.isNone(); i++) {
            if (!required.get(i).effectiveNamespaces(namespace).equals(List.of(namespace))) {
                throw new DocumentException(
                        "spec.workloadAntiAffinity.required[" + i + "].namespaces",
                        "a "
                                + KIND
                                + " may require anti-affinity only within its own namespace, "
                                + namespace
                                + "; use a "
                                + CLUSTER_KIND
                                + " for other namespaces");
            }
        }
    }

    /** Returns true if the policy applies to the object. */
    public boolean selects(Document object) {
        return (namespace.isNone() || namespace.equals(object.namespace()))
                && spec.resourceSelectors().stream().anyMatch(selector -> selector.matches(object));
    }

    /**
     * Returns true if this policy's present rules bind a deselected object, so that its owner
     * cannot escape them by relabelling it. A policy for other kinds or names does not, since its
     * author may have no right to the object.
     *
     * @param named the policy in the object's Placement
     */
    public boolean stillBinds(Document object, ResourceKey named) {
        return key().equals(FormerPolicy.originOf(named))
                && spec.resourceSelectors().stream().anyMatch(selector -> selector.covers(object));
    }

    /** Returns true for a {@link FormerPolicy}. */
    public boolean isFormer() {
        return FormerPolicy.isName(name);
    }

    /** Returns true for the two types of placement policy that users write. */
    public static boolean isType(ResourceType type) {
        return type.equals(ResourceType.PLACEMENT_POLICIES)
                || type.equals(ResourceType.CLUSTER_PLACEMENT_POLICIES);
    }

    public static boolean isTypeOrFormer(ResourceType type) {
        return isType(type) || type.equals(FormerPolicy.TYPE);
    }

    /** Returns the stored policies, also former ones, that can apply in a namespace. */
    public static Stream<Document> inReachOf(
            Namespace namespace, BiFunction<ResourceType, Namespace, List<Document>> lister) {
        return Stream.of(Namespace.NONE, namespace)
                .distinct()
                .flatMap(scope ->
                        Stream.concat(
                                lister.apply(key(scope, "").type(), scope).stream(),
                                lister.apply(FormerPolicy.TYPE, scope).stream()
                                        .filter(copy -> copy.namespace().equals(scope))));
    }

    public ResourceKey key() {
        return key(namespace, name);
    }

    public static ResourceKey key(Namespace namespace, String name) {
        ResourceType type =
                namespace.isNone()
                        ? ResourceType.CLUSTER_PLACEMENT_POLICIES
                        : ResourceType.PLACEMENT_POLICIES;
        return new ResourceKey(
                FormerPolicy.isName(name) ? FormerPolicy.TYPE : type, namespace, name);
    }

    /** Returns the kind and name, such as {@code PlacementPolicy boutique/web}. */
    public String display() {
        return display(namespace, name);
    }

    /** Returns the name under which Placements refer to a policy. */
    public static String display(Namespace namespace, String name) {
        return namespace.isNone() ? CLUSTER_KIND + " " + name : KIND + " " + namespace + "/" + name;
    }

    /** Returns the key of the policy that {@link #display()} names; empty for any other text. */
    public static Optional<ResourceKey> keyOf(String display) {
        String name = display.substring(display.indexOf(' ') + 1);
        if (display.startsWith(CLUSTER_KIND + " ")) {
            return Optional.of(key(Namespace.NONE, name));
        }
        int slash = name.indexOf('/');
        return display.startsWith(KIND + " ") && slash > 0
                ? Optional.of(
                        key(Namespace.of(name.substring(0, slash)), name.substring(slash + 1)))
                : Optional.empty();
    }
}
