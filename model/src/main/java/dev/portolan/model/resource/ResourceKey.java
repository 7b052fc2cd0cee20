package dev.portolan.model.resource;

import dev.portolan.model.collection.WeakInterner;

/**
 * The unique key of a stored object. Keys sort by type, namespace and name, which is the order of
 * list results.
 */
public record ResourceKey(ResourceType type, Namespace namespace, String name)
        implements Comparable<ResourceKey> {
    private static final WeakInterner SHARED = new WeakInterner();

    /** Returns the key of a cluster-scoped object. */
    public static ResourceKey of(ResourceType type, String name) {
        return new ResourceKey(type, Namespace.NONE, name);
    }

    /** Returns an equal key that shares its parts with others, for a cache that holds many. */
    public ResourceKey interned() {
        return SHARED.intern(new ResourceKey(SHARED.intern(type), SHARED.intern(namespace), name));
    }

    @Override
    public int compareTo(ResourceKey other) {
        int byType = type.compareTo(other.type);
        if (byType != 0) {
            return byType;
        }
        int byNamespace = namespace.compareTo(other.namespace);
        return byNamespace != 0 ? byNamespace : name.compareTo(other.name);
    }

    /**
     * Spreads numbered names, whose consecutive hashes form long probe runs in {@code Map.copyOf}.
     */
    @Override
    public int hashCode() {
        return ((type.hashCode() * 31 + namespace.hashCode()) * 31 + name.hashCode()) * 0x9E3779B9;
    }

    @Override
    public String toString() {
        return namespace.isNone() ? type + " " + name : type + " " + namespace + "/" + name;
    }
}
