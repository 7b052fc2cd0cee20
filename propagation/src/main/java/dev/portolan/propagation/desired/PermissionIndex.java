package dev.portolan.propagation.desired;

import com.google.common.collect.HashBasedTable;
import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Table;

import dev.portolan.model.access.PlacePermission;
import dev.portolan.model.access.PolicyAuthor;
import dev.portolan.model.access.RuleResolver;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.propagation.apply.PlacedWorkload;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Follows the members on which each policy's author has the verb {@code place}. Not thread-safe.
 */
final class PermissionIndex {
    private final Function<ResourceKey, Optional<StoredObject>> objects;
    private final RuleResolver rules;
    private final Table<Namespace, ResourceKey, PlacePermission> known = HashBasedTable.create();
    private final SetMultimap<ResourceKey, Namespace> namespacesByPolicy = HashMultimap.create();

    PermissionIndex(
            Function<ResourceKey, Optional<StoredObject>> objects,
            BiFunction<ResourceType, Namespace, List<Document>> lister) {
        this.objects = objects;
        // An unreadable binding grants nothing, and the API's authorizer logs it.
        rules =
                new RuleResolver(
                        lister, key -> objects.apply(key).map(StoredObject::content), (_, _) -> {});
    }

    /** Returns the policies whose permissions the changed roles and bindings have altered. */
    Set<ResourceKey> update(
            Set<ResourceKey> changed, Function<ResourceKey, Optional<StoredObject>> before) {
        changed.forEach(this::forget);
        changed.stream()
                .filter(key ->
                        key.type().equals(ResourceType.NAMESPACES) && objects.apply(key).isEmpty())
                .forEach(key -> forgetNamespace(Namespace.of(key.name())));
        Set<Namespace> scopes =
                changed.stream()
                        .filter(key -> key.type().group().equals(RuleResolver.RBAC_GROUP))
                        .flatMap(key -> Stream.of(before.apply(key), objects.apply(key)))
                        .flatMap(Optional::stream)
                        .filter(version -> PlacePermission.mayDependOn(rules, version))
                        .map(version -> version.key().namespace())
                        .collect(Collectors.toSet());
        Set<ResourceKey> altered = new HashSet<>();
        for (Namespace namespace : scopes.contains(Namespace.NONE) ? known.rowKeySet() : scopes) {
            known.row(namespace)
                    .forEach((policy, permission) -> {
                        if (!permission.equals(resolve(policy, namespace))) {
                            altered.add(policy);
                        }
                    });
        }
        altered.forEach(this::forget);
        return altered;
    }

    private void forget(ResourceKey policy) {
        namespacesByPolicy.removeAll(policy).forEach(namespace -> known.remove(namespace, policy));
    }

    /** A ClusterPlacementPolicy outlives the namespaces in which it has placed objects. */
    private void forgetNamespace(Namespace namespace) {
        known.row(namespace)
                .keySet()
                .forEach(policy -> namespacesByPolicy.remove(policy, namespace));
        known.row(namespace).clear();
    }

    /** Returns the members that a Placement's policy may use. */
    PlacePermission of(PlacedWorkload placed) {
        ResourceKey workload = placed.workload();
        Namespace namespace =
                workload.type().equals(ResourceType.NAMESPACES)
                        ? Namespace.of(workload.name())
                        : workload.namespace();
        return placed.placement()
                .policyKey()
                .filter(policy -> objects.apply(policy).isPresent())
                .map(policy -> permissionOf(policy, namespace))
                .orElse(PlacePermission.EVERYWHERE);
    }

    private PlacePermission permissionOf(ResourceKey policy, Namespace namespace) {
        namespacesByPolicy.put(policy, namespace);
        return known.row(namespace).computeIfAbsent(policy, _ -> resolve(policy, namespace));
    }

    private PlacePermission resolve(ResourceKey policy, Namespace namespace) {
        return objects.apply(policy)
                .flatMap(stored -> PolicyAuthor.of(stored.content()))
                .map(author -> PlacePermission.of(rules, author, namespace))
                .orElse(PlacePermission.EVERYWHERE);
    }
}
