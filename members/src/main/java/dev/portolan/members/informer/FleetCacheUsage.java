package dev.portolan.members.informer;

import dev.portolan.model.resource.Namespace;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The memory that each namespace takes in the informer caches of all members. Thread-safe. */
public final class FleetCacheUsage {
    private final Map<Namespace, Usage> byNamespace = new ConcurrentHashMap<>();

    /** The cached bytes of one namespace, and the number of members that they come from. */
    record Usage(long bytes, int members) {
        static final Usage NONE = new Usage(0, 0);
    }

    Usage of(Namespace namespace) {
        return byNamespace.getOrDefault(namespace, Usage.NONE);
    }

    /** Records a change in one member's total for a namespace. */
    void update(Namespace namespace, long bytesBefore, long bytesAfter) {
        byNamespace.compute(
                namespace,
                (_, existing) -> {
                    Usage before = existing == null ? Usage.NONE : existing;
                    var after =
                            new Usage(
                                    before.bytes() + bytesAfter - bytesBefore,
                                    before.members()
                                            + Long.signum(bytesAfter)
                                            - Long.signum(bytesBefore));
                    return after.equals(Usage.NONE) ? null : after;
                });
    }
}
