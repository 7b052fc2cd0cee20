package dev.portolan.api.kube.verb;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;

import dev.portolan.api.access.RbacAuthorizer;
import dev.portolan.api.validation.AdmissionCheck;
import dev.portolan.model.access.PlacePermission;
import dev.portolan.model.access.PolicyAuthor;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.policy.ExpressionCostException;
import dev.portolan.model.policy.OverridePolicies;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.policy.PropagationAnnotations;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.workload.WorkloadRef;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** The members and objects that overrides reach, read once for one request. Not thread-safe. */
final class OverrideScope {
    private final AdmissionCheck.ObjectLister objects;
    private final RbacAuthorizer rbac;
    private final boolean isDryRun;
    private final Map<String, List<MemberCluster>> members = new HashMap<>();
    private final Map<Namespace, List<Placing>> policies = new HashMap<>();
    private final Map<Namespace, OverridePolicies> overridePolicies = new HashMap<>();
    private final Map<Namespace, SetMultimap<ResourceKey, String>> dependencies = new HashMap<>();

    /** A placement policy and its author. */
    record Placing(PlacementPolicy policy, Optional<PolicyAuthor> author) {
        static Placing read(Document stored) {
            return new Placing(
                    stored.decodeCached(PlacementPolicy.class, PlacementPolicy::read),
                    PolicyAuthor.of(stored));
        }
    }

    OverrideScope(
            AdmissionCheck.ObjectLister objects, RbacAuthorizer rbac, ResourceRequest request) {
        this.isDryRun = request.isDryRun();
        this.objects = objects;
        this.rbac = rbac;
    }

    OverridePolicies overridePolicies(Namespace namespace) {
        return overridePolicies.computeIfAbsent(
                namespace, _ -> OverridePolicies.in(namespace, this::storedOverridePolicies));
    }

    /**
     * KubeFed's admission tries finished copies in dry runs, which must not be overridden again.
     */
    private List<Document> storedOverridePolicies(ResourceType type, Namespace namespace) {
        List<Document> stored = objects.list(type, namespace);
        return isDryRun
                ? stored.stream().filter(policy -> !isFromKubeFed(policy)).toList()
                : stored;
    }

    private static boolean isFromKubeFed(Document policy) {
        return policy.has("metadata", "annotations", PropagationAnnotations.TRANSLATED_FROM);
    }

    /**
     * Returns the placement policies that can select an object of a namespace, the winner first.
     */
    List<Placing> policies(Namespace namespace) {
        return policies.computeIfAbsent(
                namespace,
                _ ->
                        readable(PlacementPolicy.inReachOf(namespace, objects::list), Placing::read)
                                .stream()
                                .sorted(
                                        Comparator.comparing(
                                                Placing::policy, PlacementPolicy.PRECEDENCE))
                                .toList());
    }

    /**
     * Returns the members that the policy and the permissions of its author allow; all without a
     * policy.
     */
    List<MemberCluster> members(Optional<Placing> placing, Namespace namespace) {
        List<MemberCluster> all =
                members.computeIfAbsent(
                        "",
                        _ ->
                                readable(
                                        objects
                                                .list(ResourceType.MEMBER_CLUSTERS, Namespace.NONE)
                                                .stream(),
                                        MemberCluster::read));
        if (placing.isEmpty()) {
            return all;
        }
        PlacementPolicy policy = placing.get().policy();
        return members.computeIfAbsent(
                policy.display() + " in " + namespace,
                _ -> {
                    PlacePermission permission =
                            placing.get()
                                    .author()
                                    .map(author ->
                                            PlacePermission.of(
                                                    rbac.ruleResolver(), author, namespace))
                                    .orElse(PlacePermission.EVERYWHERE);
                    return all.stream()
                            .filter(member ->
                                    permission.allows(member.name()) && mayUse(policy, member))
                            .toList();
                });
    }

    static boolean mayUse(PlacementPolicy policy, MemberCluster member) {
        try {
            return policy.spec().clusterAffinity().allows(member);
        } catch (ExpressionCostException e) {
            return true; // The result is unknown, so the member is checked.
        }
    }

    /** Returns true if the policy places the object, or an object that depends on it. */
    boolean propagates(PlacementPolicy policy, ResourceType type, Document object) {
        return places(policy, object) || follows(policy, type, object);
    }

    /** Returns true if the policy propagates the object without having to select it. */
    boolean follows(PlacementPolicy policy, ResourceType type, Document object) {
        return retains(policy, object)
                || dependencyPolicies(object.namespace())
                        .containsEntry(
                                new ResourceKey(type, object.namespace(), object.name()),
                                policy.display());
    }

    /** Returns true if the policy selects the object, and no other one takes precedence. */
    private boolean places(PlacementPolicy policy, Document object) {
        return selects(policy, object)
                && policies(object.namespace()).stream()
                        .map(Placing::policy)
                        .noneMatch(other ->
                                !other.display().equals(policy.display())
                                        && PlacementPolicy.PRECEDENCE.compare(other, policy) < 0
                                        && selects(other, object));
    }

    private static boolean selects(PlacementPolicy policy, Document object) {
        return !policy.isFormer() && policy.selects(object);
    }

    /** Returns true if the object is deselected, and stays under the policy's rules. */
    private boolean retains(PlacementPolicy policy, Document object) {
        ResourceKey key = Placement.key(WorkloadRef.of(object));
        return !selects(policy, object)
                && objects.find(key.type(), key.namespace(), key.name())
                        .flatMap(placement ->
                                PlacementPolicy.keyOf(placement.text("spec", "policy")))
                        .filter(named ->
                                policy.isFormer()
                                        ? named.equals(policy.key())
                                        : policy.stillBinds(object, named))
                        .isPresent()
                && policies(object.namespace()).stream()
                        .map(Placing::policy)
                        .noneMatch(other ->
                                !other.key().equals(policy.key()) && selects(other, object));
    }

    /** Returns, for each dependency, the policies of the placed objects that need it. */
    private SetMultimap<ResourceKey, String> dependencyPolicies(Namespace namespace) {
        return dependencies.computeIfAbsent(
                namespace,
                _ -> {
                    SetMultimap<ResourceKey, String> byKey = HashMultimap.create();
                    for (Placement placement :
                            readable(
                                    objects.list(ResourceType.PLACEMENTS, namespace).stream(),
                                    Placement::read)) {
                        placement
                                .spec()
                                .dependencies()
                                .forEach(dependency ->
                                        byKey.put(
                                                dependency.key(namespace),
                                                placement.spec().policy()));
                    }
                    return byKey;
                });
    }

    /** Skips the objects that the loops skip too, and report. */
    private static <T> List<T> readable(Stream<Document> documents, Function<Document, T> reader) {
        return documents
                .flatMap(document -> ObjectFields.tryRead(document, reader).stream())
                .toList();
    }
}
