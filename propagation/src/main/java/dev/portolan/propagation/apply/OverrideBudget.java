package dev.portolan.propagation.apply;

import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;

import java.util.HashMap;
import java.util.Map;

/**
 * The memory that overrides add to the copies in one member, beyond doubling them. {@link
 * NamespaceHolds} counts only the templates. Thread-safe.
 */
final class OverrideBudget {
    private static final long MAX_BYTES_PER_NAMESPACE = 4L << 20;

    private final Map<ResourceKey, Long> byObject = new HashMap<>();
    private final Map<Namespace, Long> byNamespace = new HashMap<>();

    /**
     * Replaces the growth of one object. Returns false, and changes nothing, if its namespace has
     * no room.
     */
    synchronized boolean tryUse(ResourceKey key, long growthBytes) {
        long bytes = Math.max(0, growthBytes);
        long total =
                byNamespace.getOrDefault(key.namespace(), 0L)
                        - byObject.getOrDefault(key, 0L)
                        + bytes;
        if (total > MAX_BYTES_PER_NAMESPACE) {
            return false;
        }
        byObject.compute(key, (_, _) -> bytes == 0 ? null : bytes);
        byNamespace.compute(key.namespace(), (_, _) -> total == 0 ? null : total);
        return true;
    }

    void release(ResourceKey key) {
        var _ = tryUse(key, 0);
    }
}
