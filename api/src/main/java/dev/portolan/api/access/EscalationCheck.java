package dev.portolan.api.access;

import dev.portolan.api.protocol.ApiErrors;
import dev.portolan.api.protocol.ApiException;
import dev.portolan.api.protocol.StatusCause;
import dev.portolan.model.access.AccessRequest;
import dev.portolan.model.access.PlacePermission;
import dev.portolan.model.access.RbacBinding;
import dev.portolan.model.access.RbacRole;
import dev.portolan.model.access.RbacRule;
import dev.portolan.model.access.RuleResolver;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Kubernetes' RBAC privilege escalation prevention. To write a role, the caller needs every
 * permission in it, or the verb {@code escalate}. To write a binding, the caller needs every
 * permission in the bound role, or the verb {@code bind}.
 */
final class EscalationCheck {
    /**
     * Bounds the check. A rule is a cross product, so a few kilobytes can describe billions of
     * permissions.
     */
    private static final long MAX_COMPARISONS = 10_000_000;

    private final RbacAuthorizer rbacAuthorizer;

    EscalationCheck(RbacAuthorizer rbacAuthorizer) {
        this.rbacAuthorizer = rbacAuthorizer;
    }

    /**
     * Returns true for a write of a role or binding that changes more than finalizers and owners.
     */
    static boolean appliesTo(ObjectWrite write) {
        return write.type().group().equals(RuleResolver.RBAC_GROUP)
                && (Stream.of("rules", "aggregationRule", "subjects", "roleRef")
                                .anyMatch(write::changes)
                        || write.changes("metadata", "labels")
                        || write.changes("metadata", "annotations"));
    }

    /**
     * Returns the {@code bind} or {@code escalate} permission that allows the write regardless of
     * the role's rules.
     */
    static AccessRequest.Resource bypassPermission(ObjectWrite write) {
        ResourceKey role = roleKey(write);
        return AccessRequest.Resource.of(
                        isBinding(write.type()) ? "bind" : "escalate",
                        role.type(),
                        write.object().namespace())
                .withName(role.name());
    }

    static boolean isBinding(ResourceType type) {
        return type.equals(ResourceType.ROLE_BINDINGS)
                || type.equals(ResourceType.CLUSTER_ROLE_BINDINGS);
    }

    /**
     * Checks that a role or binding grants nothing that the caller lacks.
     *
     * @throws ApiException 403 naming a missing permission; 404 if the bound role does not exist;
     *     422 if the write is malformed
     */
    void check(ObjectWrite write) {

        try {
            Optional<RbacRole> writtenRole =
                    isBinding(write.type())
                            ? Optional.empty()
                            : Optional.of(RbacRole.read(write.object()));
            if (rbacAuthorizer.allows(write.caller(), bypassPermission(write))) {
                return;
            }
            if (write.object().has("aggregationRule") || write.changes("aggregationRule")) {
                rbacAuthorizer.require(
                        write.caller(),
                        AccessRequest.Resource.EVERYTHING,
                        write.key(),
                        "an aggregationRule can grant any permission");
            }
            requireCallerHolds(
                    write,
                    writtenRole
                            .map(RbacRole::rules)
                            .or(() -> rbacAuthorizer.ruleResolver().rulesOf(roleKey(write)))
                            .orElseThrow(() -> ApiErrors.notFound(roleKey(write))));
        } catch (DocumentException e) {
            throw invalid(write, StatusCause.invalid(e.field(), e.problem()));
        }
    }

    /**
     * Requires {@code bind} or {@code escalate} to grant the verb {@code place}, or to add a
     * finalizer to a role or binding that grants it. That verb lets a user's placement policies use
     * a member cluster. Without this check, a namespace administrator could copy the permission and
     * keep using the cluster after access to it was revoked.
     *
     * @throws ApiException 403 if the permission is missing; 422 if the role is malformed
     */
    void checkPlaceGrant(ObjectWrite write) {
        if (!write.type().group().equals(RuleResolver.RBAC_GROUP)
                || !(appliesTo(write) || write.addsFinalizer())) {
            return;
        }
        try {
            if (rbacAuthorizer.allows(write.caller(), bypassPermission(write))) {
                return;
            }
            // Aggregated rules do not count, so that "edit" stays bindable if it includes the verb.
            Optional<RbacRole> role =
                    isBinding(write.type())
                            ? rbacAuthorizer.ruleResolver().role(roleKey(write))
                            : Optional.of(RbacRole.read(write.object()));
            if (role.stream()
                    .flatMap(found -> found.ownRules().stream())

                    // A binding of cluster-admin behaves as in Kubernetes.
                    .filter(rule -> !rule.allows(AccessRequest.Resource.EVERYTHING))
                    .anyMatch(PlacePermission::isGrantedBy)) {
                rbacAuthorizer.require(
                        write.caller(),
                        bypassPermission(write),
                        write.key(),
                        "it grants the verb \"place\"");
            }
        } catch (DocumentException e) {
            throw invalid(write, StatusCause.invalid(e.field(), e.problem()));
        }
    }

    private static ResourceKey roleKey(ObjectWrite write) {
        return isBinding(write.type())
                ? RbacBinding.read(write.object()).roleRef().key(write.object().namespace())
                : write.key();
    }

    private void requireCallerHolds(ObjectWrite write, List<RbacRule> requested) {
        Namespace namespace = write.object().namespace();
        List<RbacRule> held =
                rbacAuthorizer
                        .grants(write.caller(), namespace)
                        .map(RuleResolver.Grant::rule)
                        .toList();
        double comparisons =
                requested.stream().mapToDouble(EscalationCheck::permissionCount).sum()
                        * held.stream().mapToLong(EscalationCheck::entryCount).sum();
        if (comparisons > MAX_COMPARISONS) {
            throw ApiErrors.forbidden(
                    write.key(),
                    "the role is too large to compare with your own permissions; split it, or ask"
                            + " an administrator");
        }
        Optional<AccessRequest> missing =
                requested.stream()
                        .flatMap(rule -> rule.allowedRequests(namespace))
                        .filter(accessRequest ->
                                held.stream().noneMatch(rule -> rule.allows(accessRequest)))
                        .findFirst();
        if (missing.isPresent()) {
            throw ApiErrors.forbidden(
                    write.key(),
                    "user \""
                            + write.caller().user()
                            + "\" is attempting to grant RBAC permissions not currently held: "
                            + missing.get());
        }
    }

    private static double permissionCount(RbacRule rule) {
        return lists(rule).mapToDouble(list -> Math.max(1, list.size())).reduce(1, (a, b) -> a * b);
    }

    private static long entryCount(RbacRule rule) {
        return 1 + lists(rule).mapToLong(List::size).sum();
    }

    private static Stream<List<String>> lists(RbacRule rule) {
        return Stream.of(
                rule.verbs(),
                rule.apiGroups(),
                rule.resources(),
                rule.resourceNames(),
                rule.nonResourceUrls());
    }

    private static ApiException invalid(ObjectWrite write, StatusCause cause) {
        return ApiErrors.invalid(
                write.type().group(), write.object().kind(), write.object().name(), List.of(cause));
    }
}
