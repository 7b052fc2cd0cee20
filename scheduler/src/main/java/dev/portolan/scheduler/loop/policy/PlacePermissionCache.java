package dev.portolan.scheduler.loop.policy;

import dev.portolan.model.access.PlacePermission;
import dev.portolan.model.access.PolicyAuthor;
import dev.portolan.model.access.RuleResolver;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.workload.WorkloadRef;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Caches the RBAC result that limits a policy: the member clusters on which its author has the
 * {@code place} verb, for each namespace. The author is the user with whose permissions the policy
 * acts. Not thread-safe.
 */
public final class PlacePermissionCache {
    /**
     * Kinds that grant permissions or set limits. A namespaced policy without a recorded author may
     * not propagate them to new clusters.
     */
    private static final Set<String> PRIVILEGED_KINDS =
            Set.of("Role", "RoleBinding", "ResourceQuota", "LimitRange");

    private static final PlacePermission NEEDS_AUTHOR =
            new PlacePermission(
                    false,
                    Set.of(),
                    "it has no recorded author; an administrator can annotate it with "
                            + PolicyAuthor.TAKE_OVER_ANNOTATION
                            + "=true");

    private final Map<ResourceKey, PolicyAuthor> authors = new HashMap<>();
    private final Map<Namespace, Map<PolicyAuthor, PlacePermission>> cached = new HashMap<>();
    private final RuleResolver rules;

    public PlacePermissionCache(RuleResolver rules) {
        this.rules = rules;
    }

    public void clear() {
        authors.clear();
        cached.clear();
    }

    public void putPolicy(StoredObject policy) {
        PolicyAuthor.of(policy.content()).ifPresent(author -> authors.put(policy.key(), author));
    }

    public void removePolicy(ResourceKey policy) {
        PolicyAuthor author = authors.remove(policy);
        if (author != null) {
            // The namespace's entry stays: it records that decisions there depend on RBAC.
            cached.values().forEach(byAuthor -> byAuthor.remove(author));
        }
    }

    /**
     * Returns the clusters to which a policy may send an object. A policy without a recorded author
     * is unrestricted, unless it is namespaced and the object has a privileged kind or is in a
     * system namespace.
     */
    public PlacePermission permissionFor(PlacementPolicy policy, WorkloadRef object) {
        Namespace namespace =
                object.kind().equals("Namespace")
                        ? Namespace.of(object.name())
                        : object.namespace();
        PolicyAuthor author = authors.get(policy.key());
        if (author == null) {
            boolean privileged = namespace.isSystem() || PRIVILEGED_KINDS.contains(object.kind());
            return privileged && !policy.namespace().isNone()
                    ? NEEDS_AUTHOR
                    : PlacePermission.EVERYWHERE;
        }
        if (author.inAdministratorsGroup()) {
            return PlacePermission.EVERYWHERE;
        }
        return cached.computeIfAbsent(namespace, _ -> new HashMap<>())
                .computeIfAbsent(author, _ -> PlacePermission.of(rules, author, namespace));
    }

    /** Evicts the entries that a change can affect, and returns their namespaces. */
    public Set<Namespace> invalidate(WatchEvent event) {
        ResourceKey key = event.object().key();
        if (key.type().equals(ResourceType.NAMESPACES) && event.type() == WatchEvent.Type.DELETED) {
            var deleted = Namespace.of(key.name());
            return cached.remove(deleted) == null ? Set.of() : Set.of(deleted);
        }
        Namespace scope = key.namespace();
        if ((scope.isNone() ? cached.isEmpty() : !cached.containsKey(scope))
                || Stream.concat(event.previous().stream(), Stream.of(event.object()))
                        .noneMatch(version -> PlacePermission.mayDependOn(rules, version))) {
            return Set.of();
        }
        if (!scope.isNone()) {
            cached.remove(scope);
            return Set.of(scope);
        }
        Set<Namespace> evicted = Set.copyOf(cached.keySet());
        cached.clear();
        return evicted;
    }
}
