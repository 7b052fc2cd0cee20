package dev.portolan.api.kube.verb;

import dev.portolan.api.access.RbacAuthorizer;
import dev.portolan.api.validation.AdmissionCheck;
import dev.portolan.model.access.PlacePermission;
import dev.portolan.model.access.PolicyAuthor;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.policy.ExpressionCostException;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The members and objects that a policy's overrides reach, read once for one request. Not
 * thread-safe.
 */
final class OverrideScope {
    private final AdmissionCheck.ObjectLister objects;
    private final RbacAuthorizer rbac;
    private final Map<String, List<MemberCluster>> members = new HashMap<>();
    private final Map<Namespace, List<PlacementPolicy>> policies = new HashMap<>();
    private final Map<Namespace, List<Placement>> placements = new HashMap<>();

    OverrideScope(AdmissionCheck.ObjectLister objects, RbacAuthorizer rbac) {
        this.objects = objects;
        this.rbac = rbac;
    }

    /** Returns the members that the policy and the permissions of its author allow. */
    List<MemberCluster> members(OverrideTrial.Subject subject) {
        PlacementPolicy policy = subject.policy();
        Namespace namespace = subject.object().namespace();
        return members.computeIfAbsent(
                policy.display() + " in " + namespace,
                _ -> {
                    PlacePermission permission =
                            PolicyAuthor.of(subject.stored())
                                    .map(author ->
                                            PlacePermission.of(
                                                    rbac.ruleResolver(), author, namespace))
                                    .orElse(PlacePermission.EVERYWHERE);
                    var all = objects.list(ResourceType.MEMBER_CLUSTERS, Namespace.NONE);
                    return readable(all.stream(), MemberCluster::read).stream()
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

    /** Returns true if the policy selects the object, and no other one takes precedence. */
    boolean places(PlacementPolicy policy, Document object) {
        return policy.selects(object)
                && policies
                        .computeIfAbsent(
                                object.namespace(),
                                namespace ->
                                        readable(
                                                OverrideAdmission.policies(objects, namespace),
                                                PlacementPolicy::read))
                        .stream()
                        .noneMatch(other ->
                                !other.display().equals(policy.display())
                                        && PlacementPolicy.PRECEDENCE.compare(other, policy) < 0
                                        && other.selects(object));
    }

    /** Returns true if an object that the policy has placed depends on the one with this key. */
    boolean isDependency(PlacementPolicy policy, ResourceKey key) {
        return placements
                .computeIfAbsent(
                        key.namespace(),
                        namespace ->
                                readable(
                                        objects.list(ResourceType.PLACEMENTS, namespace).stream(),
                                        Placement::read))
                .stream()
                .filter(placement -> placement.spec().policy().equals(policy.display()))
                .flatMap(placement -> placement.spec().dependencies().stream())
                .anyMatch(dependency -> dependency.key(key.namespace()).equals(key));
    }

    /** Skips the objects that the loops skip too, and report. */
    private static <T> List<T> readable(Stream<Document> documents, Function<Document, T> reader) {
        return documents
                .flatMap(document -> ObjectFields.tryRead(document, reader).stream())
                .toList();
    }
}
