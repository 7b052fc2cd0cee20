package dev.portolan.api.kube.view;

import dev.portolan.model.resource.Namespace;

import java.util.HashMap;
import java.util.Map;

/**
 * The memory budget of the view's caches on one node. A namespace may use an eighth of it, and the
 * caches that span all namespaces half. Thread-safe.
 */
final class ViewMemory {
    private static final int NAMESPACE_FRACTION = 8;
    private static final int ALL_NAMESPACES_FRACTION = 2;

    private final long maxBytes;

    // guarded by this
    private final Map<Namespace, Long> bytesByNamespace = new HashMap<>();
    private long usedBytes;

    ViewMemory(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** Charges a change in size and returns true, if it fits. Shrinking always fits. */
    synchronized boolean tryGrow(Namespace namespace, long bytes) {
        long after = bytesByNamespace.getOrDefault(namespace, 0L) + bytes;
        if (bytes > 0 && (exceedsShare(namespace, bytes) || usedBytes + bytes > maxBytes)) {
            return false;
        }
        usedBytes += bytes;
        bytesByNamespace.compute(namespace, (_, _) -> after == 0 ? null : after);
        return true;
    }

    synchronized boolean exceedsShare(Namespace namespace, long growthBytes) {
        long share = maxBytes / (namespace.isNone() ? ALL_NAMESPACES_FRACTION : NAMESPACE_FRACTION);
        return bytesByNamespace.getOrDefault(namespace, 0L) + growthBytes > share;
    }

    void release(Namespace namespace, long bytes) {
        var _ = tryGrow(namespace, -bytes);
    }
}
