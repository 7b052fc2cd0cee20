package dev.portolan.propagation.peers;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Sets;

import dev.portolan.interpreters.patch.JsonEquality;
import dev.portolan.members.FederationUid;
import dev.portolan.members.ManagedMetadata;
import dev.portolan.members.informer.PodIdentity;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.collection.PersistentMap;
import dev.portolan.model.object.ObjectSkeleton;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceRanges;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.propagation.desired.FederationSnapshot;
import dev.portolan.propagation.imports.ImportNames;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Plans the supplements through which the NetworkPolicies of one namespace in one member admit the
 * pods of another member. A policy is evaluated again only if it has changed, or matches a changed
 * pod. No I/O; not thread-safe.
 */
final class SupplementPlanner {
    /** With the value {@code false}, a policy matches only the pods of its own member. */
    static final String OPT_OUT = "portolan.dev/remote-peers";

    /** The value of {@link ManagedMetadata#DERIVED} on a supplement. */
    static final String DERIVED_AS = "remote-peers";

    /** Keeps a supplement below etcd's limit. */
    private static final int MAX_ADDRESSES = 10_000;

    /** The memory of an address, planned and cached. */
    private static final int BYTES_PER_ADDRESS = 512;

    private static final String POLICY_VERSION = "portolan.dev/policy-version";
    private static final int MAX_POLICY_NAME_LENGTH = 170;

    /**
     * @param policies the propagated policies
     * @param supplements the existing supplements for the source
     * @param pods the pods in the source, by workload; empty while these are unknown
     * @param namespaceLabels the labels of each Namespace in the control cluster
     * @param maxAddresses the limit for all supplements together, of which the first policies get
     *     what they need
     */
    record Input(
            List<Document> policies,
            Map<ResourceKey, Document> supplements,
            Optional<Map<ResourceKey, List<PodIdentity>>> pods,
            Map<Namespace, Map<String, String>> namespaceLabels,
            int maxAddresses) {}

    /**
     * @param writes the supplement to apply for each key, or none to delete it
     * @param truncated the names of the policies that have begun to exceed a limit
     */
    record Plan(Map<ResourceKey, Optional<Document>> writes, List<String> truncated) {}

    /**
     * @param workloads those with an admitted pod; empty if the supplement is truncated, when they
     *     have no bound
     */
    private record Evaluation(
            String version,
            PeerSelectors selectors,
            PeerSelectors.Supplement supplement,
            Optional<Set<ResourceKey>> workloads,
            int room) {
        boolean holdsFor(Document policy, int newRoom) {
            return version.equals(versionOf(policy))
                    && (supplement.isTruncated()
                            ? newRoom == room
                            : newRoom >= supplement.addresses());
        }
    }

    private final Namespace namespace;
    private final ClusterName source;
    private final FederationUid federation;
    private Map<ResourceKey, Evaluation> evaluations = Map.of();
    private Input last = new Input(List.of(), Map.of(), Optional.empty(), Map.of(), 0);

    SupplementPlanner(Namespace namespace, ClusterName source, FederationUid federation) {
        this.namespace = namespace;
        this.source = source;
        this.federation = federation;
    }

    /**
     * Divides a namespace's share of the leader's memory among all pairs of members in a pod
     * network.
     */
    static int maxAddresses(long neighbours) {
        return (int)
                Math.min(
                        MAX_ADDRESSES,
                        FederationSnapshot.MEMORY_PER_NAMESPACE_BYTES
                                / BYTES_PER_ADDRESS
                                / Math.max(1, neighbours * (neighbours + 1)));
    }

    /** Returns the version of the policy from which a supplement was planned. */
    static String policyVersionOf(Document supplement) {
        return supplement.text("metadata", "annotations", POLICY_VERSION);
    }

    /** Returns true if pods of other namespaces may affect the last plan. */
    boolean hasNamespaceSelector() {
        return evaluations.values().stream()
                .anyMatch(policy -> policy.selectors().hasNamespaceSelector());
    }

    Plan plan(Input input) {
        var plan = new Plan(new TreeMap<>(), new ArrayList<>());
        input.supplements().keySet().forEach(key -> plan.writes().put(key, Optional.empty()));
        Set<ResourceKey> workloads = evaluations.isEmpty() ? Set.of() : changedWorkloads(input);
        List<PeerSelectors.Pod> changed =
                Stream.concat(podsOf(workloads, last), podsOf(workloads, input)).toList();
        Map<ResourceKey, Evaluation> next = new HashMap<>();
        int room = input.maxAddresses();
        for (Document policy : input.policies()) {
            if (policy.text("metadata", "annotations", OPT_OUT).equals("false")) {
                continue;
            }
            ResourceKey key = keyOf(policy);
            Optional<Document> current =
                    Optional.ofNullable(input.supplements().get(key))
                            .filter(live -> policyVersionOf(live).equals(versionOf(policy)));
            if (input.pods().isEmpty()) {
                // An outage cuts off no pods, but a changed policy may no longer admit them.
                current.ifPresent(_ -> plan.writes().remove(key));
                continue;
            }
            Evaluation evaluation = evaluations.get(key);
            if (evaluation == null
                    || !evaluation.holdsFor(policy, room)
                    || changed.stream().anyMatch(evaluation.selectors()::matches)) {
                boolean wasTruncated = evaluation != null && evaluation.supplement().isTruncated();
                evaluation =
                        evaluate(
                                policy,
                                input,
                                room,
                                Optional.ofNullable(evaluation)
                                        .filter(before ->
                                                before.version().equals(versionOf(policy)))
                                        .flatMap(Evaluation::workloads)
                                        .map(admitted -> Sets.union(admitted, workloads)));
                if (evaluation.supplement().isTruncated() && !wasTruncated) {
                    plan.truncated().add(policy.name());
                }
            }
            next.put(key, evaluation);
            room -= evaluation.supplement().addresses();
            Optional<Document> spec = evaluation.supplement().spec();
            if (spec.isPresent()
                    && current.isPresent()
                    && JsonEquality.equal(current.get().at("spec"), spec.get().node())) {
                plan.writes().remove(key);
            } else if (spec.isPresent()) {
                plan.writes().put(key, Optional.of(manifest(key, policy, spec.get())));
            }
        }
        evaluations = next;
        last = input;
        return plan;
    }

    /** Returns the workloads whose pods or namespace labels have changed. */
    private Set<ResourceKey> changedWorkloads(Input input) {
        Map<ResourceKey, List<PodIdentity>> pods = input.pods().orElse(Map.of());
        Set<ResourceKey> workloads =
                new HashSet<>(PersistentMap.changedKeys(last.pods().orElse(Map.of()), pods));
        PersistentMap.changedKeys(last.namespaceLabels(), input.namespaceLabels())
                .forEach(relabelled ->
                        workloads.addAll(ResourceRanges.inNamespace(pods.keySet(), relabelled)));
        return workloads;
    }

    /**
     * @param candidates the only workloads that can match, if an earlier evaluation tells
     */
    private Evaluation evaluate(
            Document policy, Input input, int room, Optional<Collection<ResourceKey>> candidates) {
        var selectors = new PeerSelectors(policy);
        Set<ResourceKey> all = input.pods().orElseThrow().keySet();
        Set<ResourceKey> matching =
                candidates
                        .orElseGet(() ->
                                selectors.hasNamespaceSelector()
                                        ? all
                                        : ResourceRanges.inNamespace(all, namespace))
                        .stream()
                        .filter(workload ->
                                podsOf(List.of(workload), input).anyMatch(selectors::matches))
                        .collect(Collectors.toUnmodifiableSet());
        PeerSelectors.Supplement supplement =
                selectors.supplementFor(podsOf(matching, input).toList(), room);
        return new Evaluation(
                versionOf(policy),
                selectors,
                supplement,
                Optional.of(matching).filter(_ -> !supplement.isTruncated()),
                room);
    }

    /**
     * Leaves out cluster-scoped workloads, whose pods may be in any namespace, and other namespaces
     * whose labels are unknown. A restored state may lack the policy's own namespace.
     */
    private Stream<PeerSelectors.Pod> podsOf(Collection<ResourceKey> workloads, Input input) {
        Map<String, String> ownLabels = Map.of("kubernetes.io/metadata.name", namespace.name());
        return workloads.stream()
                .filter(workload ->
                        workload.namespace().equals(namespace)
                                || input.namespaceLabels().containsKey(workload.namespace()))
                .flatMap(workload ->
                        input.pods().orElse(Map.of()).getOrDefault(workload, List.of()).stream()
                                .map(pod ->
                                        new PeerSelectors.Pod(
                                                workload.namespace(),
                                                input.namespaceLabels()
                                                        .getOrDefault(
                                                                workload.namespace(), ownLabels),
                                                pod.labels(),
                                                pod.addresses())));
    }

    private ResourceKey keyOf(Document policy) {
        String stem =
                policy.name().length() <= MAX_POLICY_NAME_LENGTH ? policy.name() : policy.uid();
        return new ResourceKey(
                ResourceType.NETWORK_POLICIES, namespace, stem + ".portolan-" + source);
    }

    private static String versionOf(Document policy) {
        return policy.uid() + "/" + policy.at("metadata", "generation").asLong();
    }

    /**
     * The policy owns its supplement, which so goes with it even while the control cluster is down.
     */
    private Document manifest(ResourceKey key, Document policy, Document spec) {
        ObjectNode root = ObjectSkeleton.of("networking.k8s.io/v1", "NetworkPolicy", key);
        root.withObject("/metadata/labels")
                .put(ManagedMetadata.DERIVED, DERIVED_AS)
                .put(ImportNames.SOURCE_CLUSTER, source.value());
        root.withObject("/metadata/annotations").put(POLICY_VERSION, versionOf(policy));
        root.withArray("/metadata/ownerReferences")
                .add(
                        Json.object("networking.k8s.io/v1", "NetworkPolicy")
                                .put("name", policy.name())
                                .put("uid", policy.uid()));
        root.set("spec", spec.mutableCopy());
        ManagedMetadata.stampInPlace(root, federation);
        return Document.wrap(root);
    }
}
