package dev.portolan.members.informer;

import com.google.common.primitives.Ints;

import dev.portolan.members.connect.MemberClientFactory;
import dev.portolan.model.resource.Namespace;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;

/** The memory that each namespace takes in the informer caches of all members. Thread-safe. */
public final class FleetCacheUsage {
    private static final int BYTES_PER_POD = 2_048;

    private final Map<Namespace, Usage> byNamespace = new ConcurrentHashMap<>();
    private final Semaphore spareForPods =
            new Semaphore(
                    Ints.saturatedCast(
                            MemberClientFactory.MEMORY_PER_MEMBER_BYTES / BYTES_PER_POD));

    /** The cached bytes of one namespace, and the number of members that they come from. */
    record Usage(long bytes, int members) {
        static final Usage NONE = new Usage(0, 0);
    }

    /**
     * Reserves memory for the pods of a member whose agent has stopped counting them. Returns false
     * if those of other such members take it all.
     */
    public boolean tryReservePods(int pods) {
        return spareForPods.tryAcquire(pods);
    }

    public void releasePods(int pods) {
        spareForPods.release(pods);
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
