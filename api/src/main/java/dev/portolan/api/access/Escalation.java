package dev.portolan.api.access;

import dev.portolan.api.kube.protocol.ApiException;
import dev.portolan.api.kube.protocol.Cause;
import dev.portolan.api.kube.protocol.Failures;
import dev.portolan.model.access.Attempt;
import dev.portolan.model.access.Binding;
import dev.portolan.model.access.PlacePermission;
import dev.portolan.model.access.Role;
import dev.portolan.model.access.Rule;
import dev.portolan.model.access.RuleResolver;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Kubernetes' RBAC privilege escalation prevention. To write a role, the caller needs every permission in it, or the verb {@code escalate}. To write a binding, the caller needs every permission in the bound role, or the verb {@code bind}.
 */
final class Escalation {
    /**
 * Bounds the check. A rule is a cross product, so a few kilobytes can describe billions of permissions.
 */
    private static final long MAX_COMPARISONS = 10_000_000;

    private final Permissions permissions;

    Escalation(Permissions permissions) {
        this.permissions = permissions;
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
 * Returns the {@code bind} or {@code escalate} permission that allows the write regardless of the role's rules.
 */
    static Attempt.OnResource exemption(ObjectWrite write) {
        ResourceKey role = role(write);
        return Attempt.OnResource.of(
                        isBinding(write.type()) ? "bind" : "escalate",
                        role.type(),
                        write.object().namespace())
                .named(role.name());
    }

    static boolean isBinding(ResourceType type) {
        return type.equals(ResourceType.ROLE_BINDINGS)
                || type.equals(ResourceType.CLUSTER_ROLE_BINDINGS);
    }

    /**
 * Checks that a role or binding grants nothing that the caller lacks.
 * @throws ApiException 403 naming a missing permission; 404 if the bound role does not exist; 422 if the write changes {@code roleRef} or is malformed
 */
    void check(ObjectWrite write) {
        if (write.old().isPresent() && write.changes("roleRef")) {
            throw invalid(
                    write,
                    Cause.invalid(
                            "roleRef",
                            "cannot be changed; delete the binding and create it again"));
        }
        try {
            Optional<Role> written =
                    isBinding(write.type())
                            ? Optional.empty()
                            : Optional.of(Role.read(write.object()));
            if (permissions.allows(write.caller(), exemption(write))) {
                return;
            }
            if (write.object().has("aggregationRule") || write.changes("aggregationRule")) {
                permissions.require(
                        write.caller(),
                        Attempt.OnResource.EVERYTHING,
                        write.key(),
                        "an aggregationRule can grant any permission");
            }
            requireHeld(
                    write,
                    written.map(Role::rules)
                            .or(() -> permissions.rules().rulesOf(role(write)))
                            .orElseThrow(() -> Failures.notFound(role(write))));
        } catch (DocumentException e) {
            throw invalid(write, Cause.invalid(e.field(), e.problem()));
        }
    }

    /**
 * Requires {@code bind} or {@code escalate} to grant the verb {@code place}, or to add a finalizer to such a grant. Otherwise a namespace administrator could keep using a cluster after access to it was revoked.
 * @throws ApiException 403 if the permission is missing; 422 if the role is malformed
 */
    void checkPlaceGrant(ObjectWrite write) {
        if (!write.type().group().equals(RuleResolver.RBAC_GROUP)
                || !(appliesTo(write) || write.addsFinalizer())) {
            return;
        }
        try {
            if (permissions.allows(write.caller(), exemption(write))) {
                return;
            }
            // Aggregated rules do not count, so that "edit" stays bindable if it includes the verb.
            Optional<Role> role =
                    isBinding(write.type())
                            ? permissions.rules().role(role(write))
                            : Optional.of(Role.read(write.object()));
            if (role.stream()
                    .flatMap(found -> found.rules().stream())

                    // A binding of cluster-admin behaves as in Kubernetes.
                    .filter(rule -> !rule.allows(Attempt.OnResource.EVERYTHING))
                    .anyMatch(PlacePermission::isGrantedBy)) {
                permissions.require(
                        write.caller(),
                        exemption(write),
                        write.key(),
                        "it grants the verb \"place\"");
            }
        } catch (DocumentException e) {
            throw invalid(write, Cause.invalid(e.field(), e.problem()));
        }
    }

    private static ResourceKey role(ObjectWrite write) {
        return isBinding(write.type())
                ? Binding.read(write.object()).roleRef().key(write.object().namespace())
                : write.key();
    }

    private void requireHeld(ObjectWrite write, List<Rule> wanted) {
        Namespace namespace = write.object().namespace();
        List<Rule> held =
                permissions
                        .grants(write.caller(), namespace)
                        .map(RuleResolver.Grant::rule)
                        .toList();
        double comparisons =
                wanted.stream().mapToDouble(Escalation::combinations).sum()
                        * held.stream().mapToLong(Escalation::entries).sum();
        if (comparisons > MAX_COMPARISONS) {
            throw Failures.forbidden(
                    write.key(),
                    "the role is too large to compare with your own permissions; split it, or ask an administrator");
        }
        Optional<Attempt> lacking =
                wanted.stream()
                        .flatMap(rule -> rule.attempts(namespace))
                        .filter(attempt -> held.stream().noneMatch(rule -> rule.allows(attempt)))
                        .findFirst();
        if (lacking.isPresent()) {
            throw Failures.forbidden(
                    write.key(),
                    "user \""
                            + write.caller().user()
                            + "\" is attempting to grant RBAC permissions not currently held: "
                            + lacking.get());
        }
    }

    private static double combinations(Rule rule) {
        return lists(rule).mapToDouble(list -> Math.max(1, list.size())).reduce(1, (a, b) -> a * b);
    }

    private static long entries(Rule rule) {
        return 1 + lists(rule).mapToLong(List::size).sum();
    }

    private static Stream<List<String>> lists(Rule rule) {
        return Stream.of(
                rule.verbs(),
                rule.apiGroups(),
                rule.resources(),
                rule.resourceNames(),
                rule.nonResourceUrls());
    }

    private static ApiException invalid(ObjectWrite write, Cause cause) {
        return Failures.invalid(
                write.type().group(), write.object().kind(), write.object().name(), List.of(cause));
    }
}
