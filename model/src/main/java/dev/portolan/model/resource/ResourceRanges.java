package dev.portolan.model.resource;

import dev.portolan.model.collection.PersistentSet;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Range queries over {@link ResourceKey}s. On a {@link PersistentSet}, each costs one lookup for
 * each type, and one step for each result. Any other set is copied first.
 */
public final class ResourceRanges {
    private ResourceRanges() {}

    /** Returns the types of the keys, in order. */
    public static List<ResourceType> types(Set<ResourceKey> keys) {
        PersistentSet<ResourceKey> sorted = PersistentSet.copyOf(keys);
        List<ResourceType> types = new ArrayList<>();
        Optional<ResourceKey> next = sorted.ceiling(ResourceKey.of(new ResourceType("", ""), ""));
        while (next.isPresent()) {
            ResourceType type = next.get().type();
            types.add(type);
            next =
                    sorted.ceiling(
                            ResourceKey.of(
                                    new ResourceType(type.group(), type.plural() + '\0'), ""));
        }
        return types;
    }

    public static List<ResourceKey> ofType(Set<ResourceKey> keys, ResourceType type) {
        return PersistentSet.copyOf(keys)
                .range(ResourceKey.of(type, ""), key -> key.type().equals(type));
    }

    /**
     * Returns the keys of a type in a namespace; for {@link Namespace#NONE}, the cluster-scoped
     * ones.
     */
    public static List<ResourceKey> ofType(
            Set<ResourceKey> keys, ResourceType type, Namespace namespace) {
        return PersistentSet.copyOf(keys)
                .range(new ResourceKey(type, namespace, ""), key -> isIn(key, type, namespace));
    }

    /** Returns the keys in a namespace; for {@link Namespace#NONE}, the cluster-scoped ones. */
    public static List<ResourceKey> inNamespace(Set<ResourceKey> keys, Namespace namespace) {
        return types(keys).stream()
                .flatMap(type -> ofType(keys, type, namespace).stream())
                .toList();
    }

    public static boolean hasType(Set<ResourceKey> keys, ResourceType type) {
        return PersistentSet.copyOf(keys)
                .ceiling(ResourceKey.of(type, ""))
                .filter(key -> key.type().equals(type))
                .isPresent();
    }

    public static boolean hasNamespace(Set<ResourceKey> keys, Namespace namespace) {
        PersistentSet<ResourceKey> sorted = PersistentSet.copyOf(keys);
        return types(sorted).stream()
                .anyMatch(type ->
                        sorted.ceiling(new ResourceKey(type, namespace, ""))
                                .filter(key -> isIn(key, type, namespace))
                                .isPresent());
    }

    private static boolean isIn(ResourceKey key, ResourceType type, Namespace namespace) {
        return key.type().equals(type) && key.namespace().equals(namespace);
    }
}
