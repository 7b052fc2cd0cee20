package dev.portolan.api.access;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.protocol.ApiErrors;
import dev.portolan.api.schema.KindRegistry;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.api.security.UserIdentity;
import dev.portolan.api.validation.AdmissionCheck;
import dev.portolan.model.access.AccessRequest;
import dev.portolan.model.access.PlacePermission;
import dev.portolan.model.access.PolicyAuthor;
import dev.portolan.model.access.RuleResolver;
import dev.portolan.model.access.UserInfo;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.policy.HelmMetadata;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.policy.ResourceSelector;
import dev.portolan.model.policy.WorkloadAffinityTerm;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.workload.CustomKind;
import dev.portolan.model.workload.WorkloadRef;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Checks that a placement policy stays within its author's RBAC permissions, and records that
 * author in the policy's status. A policy propagates the objects that it selects, but only to
 * member clusters on which its author has the verb {@code place}.
 *
 * <p>The author is normally the last user who changed the spec. A user can also become the author
 * explicitly, by setting the take-over annotation to a new value. Selectors are checked by kind, so
 * the result also holds for objects that are created or labelled later.
 */
final class PolicyAuthorizer {
    private static final String WILDCARD = "*";

    private final RbacAuthorizer rbacAuthorizer;
    private final AdmissionCheck.ObjectLister objectLister;

    PolicyAuthorizer(RbacAuthorizer rbacAuthorizer, AdmissionCheck.ObjectLister objectLister) {
        this.rbacAuthorizer = rbacAuthorizer;
        this.objectLister = objectLister;
    }

    /**
     * Authorizes a policy write, and returns the policy with the verified author in place of any
     * that the client sent.
     */
    Document authorize(ObjectWrite write, Consumer<String> warnings) {
        Optional<PolicyAuthor> previousAuthor = write.oldObject().flatMap(PolicyAuthor::of);
        boolean takesOver = write.takesOver();
        if (!write.changes("spec") && !takesOver) {
            checkFinalizers(write, previousAuthor);
            return write.changes("status", PolicyAuthor.FIELD)
                    ? withAuthor(write.object(), previousAuthor)
                    : write.object();
        }
        UserIdentity caller = write.caller();
        write.oldObject().ifPresent(old -> checkSelectors(caller, write.key(), old));
        checkSelectors(caller, write.key(), write.object());
        checkAffinity(write);

        if (!takesOver && previousAuthor.isPresent() && keepsAuthor(write, previousAuthor.get())) {

            warnings.accept(
                    "the policy still uses only the clusters allowed to \"%s\"; to use yours, set the annotation %s to a new value"
                            .formatted(
                                    previousAuthor.get().user(),
                                    PolicyAuthor.TAKE_OVER_ANNOTATION));
            return withAuthor(write.object(), previousAuthor);
        }
        if (allowedClusters(caller, write).allowsNoCluster()) {
            warnings.accept(
                    "the policy can use no cluster until an administrator grants you the verb"
                            + " \"place\" on memberclusters");
        }
        previousAuthor
                .filter(author -> !author.user().equals(caller.user()))
                .ifPresent(author ->
                        warnings.accept(
                                "the policy now uses the clusters allowed to \"%s\", instead of those allowed to \"%s\""
                                        .formatted(caller.user(), author.user())));
        return withAuthor(
                write.object(), Optional.of(new PolicyAuthor(caller.user(), caller.groups())));
    }

    /**
     * Authorizes the write of an override policy, whose author is the last user to change its spec
     * or to take it over, unless that would lend rights to another user's rules.
     */
    Document authorizeOverrides(ObjectWrite write, Consumer<String> warnings) {
        Optional<PolicyAuthor> previousAuthor = write.oldObject().flatMap(PolicyAuthor::of);
        if (!write.changes("spec") && !write.takesOver()) {
            if (write.addsFinalizer()
                    && rank(write.caller()) == 0
                    && previousAuthor
                            .filter(author -> !author.user().equals(write.caller().user()))
                            .isPresent()) {
                throw ApiErrors.forbidden(
                        write.key(),
                        "a finalizer keeps a deleted policy in effect, so only its author or an"
                                + " administrator can add one");
            }
            return withAuthor(write.object(), previousAuthor);
        }
        UserIdentity caller = write.caller();
        write.oldObject().ifPresent(old -> checkSelectors(caller, write.key(), old));
        checkSelectors(caller, write.key(), write.object());
        return withAuthor(
                write.object(),
                keepsAuthorOfOverrides(write, warnings)
                        ? previousAuthor
                        : Optional.of(new PolicyAuthor(caller.user(), caller.groups())));
    }

    /**
     * Returns true, with a warning, if the caller is an administrator with more rights than the
     * author of the stored override rules. Checks of the copies would otherwise pass all of them.
     */
    private boolean keepsAuthorOfOverrides(ObjectWrite write, Consumer<String> warnings) {
        Optional<PolicyAuthor> kept =
                write.oldObject()
                        .filter(_ -> !write.takesOver())
                        .flatMap(PolicyAuthor::of)
                        .filter(author -> !author.user().equals(write.caller().user()))
                        .filter(author ->
                                rank(write.caller())
                                        > rank(new UserIdentity(author.user(), author.groups())));
        kept.ifPresent(author ->
                warnings.accept(
                        "the policy still acts with the rights of \"%s\"; to use yours, set the annotation %s to a new value"
                                .formatted(author.user(), PolicyAuthor.TAKE_OVER_ANNOTATION)));
        return kept.isPresent();
    }

    /** Only {@code system:masters} is exempt from the admission of copies. */
    private int rank(UserIdentity user) {
        if (user.inAdministratorsGroup()) {
            return 2;
        }
        return rbacAuthorizer.allows(user, AccessRequest.Resource.EVERYTHING) ? 1 : 0;
    }

    /**
     * Returns true if the caller may use strictly more clusters than the recorded author. The
     * author then stays, so that an edit does not give the author's workloads the editor's
     * clusters.
     */
    private boolean keepsAuthor(ObjectWrite write, PolicyAuthor author) {
        if (write.key().namespace().isNone() || author.user().equals(write.caller().user())) {
            return false;
        }
        PlacePermission authorClusters = allowedClusters(author, write);
        PlacePermission callerClusters = allowedClusters(write.caller(), write);
        if (authorClusters.covers(callerClusters)) {
            return false;
        }
        if (!callerClusters.covers(authorClusters)) {
            throw ApiErrors.forbidden(
                    write.key(),
                    "you and its author \"%s\" may use different clusters; to use yours, set the annotation %s to a new value"
                            .formatted(author.user(), PolicyAuthor.TAKE_OVER_ANNOTATION));
        }
        return true;
    }

    private void checkFinalizers(ObjectWrite write, Optional<PolicyAuthor> author) {
        if (write.addsFinalizer()
                && !allowedClusters(write.caller(), write)
                        .covers(
                                author.map(policyAuthor -> allowedClusters(policyAuthor, write))
                                        .orElse(PlacePermission.EVERYWHERE))) {
            throw ApiErrors.forbidden(
                    write.key(),
                    "a finalizer keeps a deleted policy in effect, so adding one needs the verb"
                            + " \"place\" on all clusters of its author");
        }
    }

    private PlacePermission allowedClusters(UserInfo user, ObjectWrite write) {
        return PlacePermission.of(rbacAuthorizer.ruleResolver(), user, write.key().namespace());
    }

    /**
     * Requires {@code bind} or {@code escalate} to write a role, a binding or an interceptor of
     * requests that a policy already propagates. Holding a role's permissions here proves nothing
     * about the caller's permissions in a member cluster.
     *
     * @return the object to store; without that verb, a part of a Helm release is marked so that a
     *     later policy for the release leaves it out
     */
    Document authorizeGrant(ObjectWrite write) {
        Optional<AccessRequest.Resource> missing =
                permissionToGrant(write)
                        .filter(permission -> !rbacAuthorizer.allows(write.caller(), permission));
        missing.ifPresent(permission -> requireIfSelected(write, permission));
        return missing.isPresent() && HelmMetadata.releaseOf(write.object()).isPresent()
                ? write.object()
                        .edit(root ->
                                root.withObject("/metadata/annotations")
                                        .put(HelmMetadata.UNAPPROVED_WRITER, write.caller().user()))
                : write.object();
    }

    private static Optional<AccessRequest.Resource> permissionToGrant(ObjectWrite write) {
        if (EscalationCheck.appliesTo(write)) {
            return Optional.of(EscalationCheck.bypassPermission(write));
        }
        return interceptsRequests(write.type())
                ? Optional.of(AccessRequest.Resource.of("escalate", write.key()))
                : Optional.empty();
    }

    /** In a member, admission rules and APIServices read and decide the requests of all users. */
    private static boolean interceptsRequests(ResourceType type) {
        return type.group().equals(ResourceType.ADMISSION_GROUP)
                || type.group().equals("apiregistration.k8s.io");
    }

    private void requireIfSelected(ObjectWrite write, AccessRequest.Resource bypassPermission) {
        Document object = write.object();
        ResourceKey placement = Placement.key(WorkloadRef.of(object));
        List<Document> policies =
                new ArrayList<>(
                        objectLister.list(ResourceType.CLUSTER_PLACEMENT_POLICIES, Namespace.NONE));
        if (!write.key().namespace().isNone()) {
            policies.addAll(
                    objectLister.list(ResourceType.PLACEMENT_POLICIES, write.key().namespace()));
        }
        for (Document policy : policies) {
            if (selectors(policy).anyMatch(selector -> selector.matches(write.object()))) {
                rbacAuthorizer.require(
                        write.caller(),
                        bypassPermission,
                        write.key(),
                        policy.kind() + " " + policy.name() + " propagates it to member clusters");
            }
        }
        // Its copies follow it even if this or an earlier write has deselected it.
        if (objectLister
                .find(placement.type(), placement.namespace(), placement.name())
                .isPresent()) {
            rbacAuthorizer.require(
                    write.caller(),
                    bypassPermission,
                    write.key(),
                    "member clusters have copies of it");
        }
    }

    /**
     * Requires permission to propagate each selected kind. This also applies to replacing or
     * deleting a policy, which keeps the selected objects from new members, such as a ResourceQuota
     * that limits the caller.
     */
    void checkSelectors(UserIdentity caller, ResourceKey key, Document policy) {
        if (caller.inAdministratorsGroup()) {
            return;
        }
        if (!selectors(policy).allMatch(ResourceSelector::hasKind)) {
            rbacAuthorizer.require(
                    caller,
                    AccessRequest.Resource.EVERYTHING,
                    key,
                    "an entry of spec.resourceSelectors without a kind selects every kind");
        }
        checkOverrides(caller, key, policy);
        Set<AccessRequest> checked = new HashSet<>();
        for (ResourceSelector selector : selectors(policy).toList()) {
            for (AccessRequest.Resource permission :
                    permissionsToPropagate(selector, key.namespace())) {
                if (checked.add(permission)) {
                    rbacAuthorizer.require(
                            caller,
                            permission,
                            key,
                            "spec.resourceSelectors names "
                                    + selector.apiVersion()
                                    + " "
                                    + selector.kind());
                }
            }
        }
    }

    /**
     * Requires permission to patch and to propagate each kind that an override can change, which is
     * what it takes to put the same content into a template.
     */
    private void checkOverrides(UserIdentity caller, ResourceKey key, Document policy) {
        Set<ResourceSelector> checked = new HashSet<>();
        List<ResourceSelector> placed = selectors(policy).toList();
        for (JsonNode rule : policy.items("spec", "overrides")) {
            JsonNode own = rule.path("resourceSelectors");
            for (ResourceSelector entry :
                    own.isEmpty() ? placed : List.of(Json.read(own, ResourceSelector[].class))) {
                var kind = entry.withName(Optional.empty()).withLabelSelector(Optional.empty());
                if (checked.add(kind)) {
                    String reason =
                            "spec.overrides changes " + kind.apiVersion() + " " + kind.kind();
                    rbacAuthorizer.require(
                            caller,
                            AccessRequest.Resource.of(
                                    "patch",
                                    typeOf(kind.apiVersion(), kind.kind()),
                                    key.namespace()),
                            key,
                            reason);
                    permissionsToPropagate(kind, key.namespace())
                            .forEach(permission ->
                                    rbacAuthorizer.require(caller, permission, key, reason));
                }
            }
        }
    }

    private List<AccessRequest.Resource> permissionsToPropagate(
            ResourceSelector selector, Namespace namespace) {
        ResourceType type = typeOf(selector.apiVersion(), selector.kind());
        AccessRequest.Resource create = AccessRequest.Resource.of("create", type, namespace);
        if (EscalationCheck.isBinding(type)) {
            return List.of(
                    create,
                    AccessRequest.Resource.of("bind", ResourceType.CLUSTER_ROLES, namespace),
                    AccessRequest.Resource.of("bind", ResourceType.ROLES, namespace));
        }
        return type.group().equals(RuleResolver.RBAC_GROUP) || interceptsRequests(type)
                ? List.of(create, AccessRequest.Resource.of("escalate", type, namespace))
                : List.of(create);
    }

    /** An unknown kind may be served later, so it stands for its whole API group. */
    ResourceType typeOf(String apiVersion, String kind) {
        return KindRegistry.federation()
                .byKind(apiVersion, kind)
                .map(ServedKind::type)
                .or(() -> customType(apiVersion, kind))
                .orElseGet(() -> new ResourceType(ResourceType.groupOf(apiVersion), WILDCARD));
    }

    private Optional<ResourceType> customType(String apiVersion, String kind) {
        return objectLister.list(ResourceType.CUSTOM_RESOURCE_DEFINITIONS, Namespace.NONE).stream()
                .filter(definition -> CustomKind.defines(definition, apiVersion, kind))
                .findFirst()
                .map(definition -> CustomKind.of(definition, _ -> Optional.empty()).type());
    }

    /**
     * Requires permission to list Placements in every other namespace that an affinity term names,
     * because scheduling verdicts reveal the matching workloads and their clusters.
     */
    private void checkAffinity(ObjectWrite write) {
        if (write.caller().inAdministratorsGroup()) {
            return;
        }
        PlacementPolicy.Spec spec = PlacementPolicy.read(write.object()).spec();
        List<Namespace> otherNamespaces =
                Stream.concat(spec.workloadAffinity().terms(), spec.workloadAntiAffinity().terms())
                        .flatMap(term -> term.namespaces().stream())
                        .filter(namespace -> !namespace.equals(write.key().namespace()))
                        .distinct()
                        .toList();
        for (Namespace other : otherNamespaces) {
            Namespace scope =
                    other.equals(WorkloadAffinityTerm.ALL_NAMESPACES) ? Namespace.NONE : other;
            rbacAuthorizer.require(
                    write.caller(),
                    AccessRequest.Resource.of("list", ResourceType.PLACEMENTS, scope),
                    write.key(),
                    "an affinity term names the namespace " + other);
        }
    }

    /**
     * Reads only the selectors, so that a policy with another invalid field can still be deleted.
     */
    private static Stream<ResourceSelector> selectors(Document policy) {
        return ResourceSelector.readAll(policy).stream();
    }

    private static Document withAuthor(Document policy, Optional<PolicyAuthor> author) {
        return policy.edit(root -> {
            ObjectNode status = root.withObject("/status");
            status.remove(PolicyAuthor.FIELD);
            author.ifPresent(
                    policyAuthor -> status.set(PolicyAuthor.FIELD, Json.tree(policyAuthor)));
        });
    }
}
