package dev.portolan.members.informer;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;

import dev.portolan.members.ManagedMetadata;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * The memory budget of one member cluster's informer caches. Thread-safe.
 *
 * <p>Each namespace has a <i>share</i> of half the budget. Its usage is summed over all members,
 * because their caches occupy the same heap. Beyond its share, a namespace is <i>truncated</i>: new
 * and growing objects are not cached, so that other namespaces can still be observed. Truncation
 * ends when the caller discards the caches and relists the member with a new budget.
 */
public final class InformerCacheBudget {
    /**
     * The overhead of an object's key, and of its map entries in the cache and in copies of the
     * cache.
     */
    private static final int BYTES_PER_OBJECT = 256;

    /**
     * The divisor of the budget that gives each resource type's reserve. A type may fill its
     * reserve even in a truncated namespace, so that a flood of pods does not hide Deployments or
     * PersistentVolumeClaims. The reserve is split evenly among the members in which the namespace
     * has cached objects.
     */
    private static final int RESERVED_FRACTION = 32;

    private record Account(Namespace namespace, ResourceType type) {}

    private final long maxBytes;
    private final FleetCacheUsage fleetUsage;

    // guarded by this
    private final Map<Namespace, Long> bytesByNamespace = new HashMap<>();
    private final Map<Account, Long> bytesByType = new HashMap<>();
    private final Map<Namespace, Long> bytesAtTruncation = new HashMap<>();
    private final Multiset<Map.Entry<Namespace, PodRecord.Spec>> specs = HashMultiset.create();
    private long usedBytes;

    public enum Admission {
        ACCEPTED,
        NAMESPACE_FULL,
        MEMBER_FULL
    }

    public InformerCacheBudget(long maxBytes, FleetCacheUsage fleetUsage) {
        this.fleetUsage = fleetUsage;
        this.maxBytes = maxBytes;
    }

    /**
     * Charges a change to the budget if it fits; null means an absent object. Shrinking always
     * fits.
     */
    public synchronized Admission tryReplace(
            ResourceKey key, @Nullable Document before, @Nullable Document after) {
        Account from = accountOf(key, before);
        Account to = accountOf(key, after);
        if (from.equals(to)) {
            return charge(to, bytes(key, after) - bytes(key, before));
        }
        Admission admission = charge(to, bytes(key, after));
        return admission == Admission.ACCEPTED ? charge(from, -bytes(key, before)) : admission;
    }

    /** Like {@link #tryReplace}, for a pod. */
    public synchronized Admission tryReplacePod(
            ResourceKey key, @Nullable PodRecord before, @Nullable PodRecord after) {
        long growthBytes =
                bytes(after) - bytes(before) + countSpec(after, 1) + countSpec(before, -1);
        Admission admission = charge(new Account(key.namespace(), key.type()), growthBytes);
        if (admission != Admission.ACCEPTED) {
            countSpec(before, 1);
            countSpec(after, -1);
        }
        return admission;
    }

    /** Replicas share their spec, so it is charged once. Returns the growth in bytes. */
    private long countSpec(@Nullable PodRecord pod, int sign) {
        if (pod == null) {
            return 0;
        }
        var spec = Map.entry(pod.key().namespace(), pod.spec());
        int before = sign > 0 ? specs.add(spec, 1) : specs.remove(spec, 1);
        return before == 0 || before + sign == 0 ? sign * pod.spec().bytes() : 0;
    }

    /**
     * A gateway's objects count for the namespace that exports, so that no tenant fills the share
     * of {@code portolan-system}.
     */
    private static Account accountOf(ResourceKey key, @Nullable Document object) {
        String exporter =
                object != null && key.namespace().equals(Namespace.SYSTEM)
                        ? object.text("metadata", "annotations", ManagedMetadata.DESTINATION)
                                .split("/", 2)[0]
                        : "";
        return new Account(
                exporter.isEmpty() ? key.namespace() : Namespace.of(exporter), key.type());
    }

    private Admission charge(Account account, long growthBytes) {
        if (growthBytes == 0) {
            return Admission.ACCEPTED;
        }
        Namespace namespace = account.namespace();
        if (growthBytes > 0 && exceedsShare(account, growthBytes)) {
            bytesAtTruncation.merge(namespace, bytesOf(namespace), Math::max);
            return Admission.NAMESPACE_FULL;
        }
        if (usedBytes + growthBytes > maxBytes) {
            return Admission.MEMBER_FULL;
        }
        usedBytes += growthBytes;
        // A member counts for half of a share at most, so that it cannot spend all of the others'.
        long counted = namespaceShareBytes() / 2;
        fleetUsage.update(
                namespace,
                Math.min(counted, bytesOf(namespace)),
                Math.min(counted, bytesOf(namespace) + growthBytes));
        bytesByNamespace.merge(namespace, growthBytes, InformerCacheBudget::sumUnlessZero);
        bytesByType.merge(account, growthBytes, InformerCacheBudget::sumUnlessZero);
        return Admission.ACCEPTED;
    }

    public synchronized long usedBytes() {
        return usedBytes;
    }

    long maxBytes() {
        return maxBytes;
    }

    /** Returns the namespaces for which the caches have dropped a change. */
    public synchronized Set<Namespace> truncatedNamespaces() {
        return Set.copyOf(bytesAtTruncation.keySet());
    }

    /**
     * Returns true if the dropped objects may fit now: a truncated namespace has shrunk by a
     * quarter in this member, or its total over all members is below a quarter of its share. The
     * second threshold is low because a relist briefly empties one member's caches, and that dip
     * should not make the other members relist too.
     */
    public synchronized boolean shouldRelist() {
        return bytesAtTruncation.entrySet().stream()
                .anyMatch(truncated ->
                        bytesOf(truncated.getKey()) < truncated.getValue() * 3 / 4
                                || fleetUsage.of(truncated.getKey()).bytes()
                                        < namespaceShareBytes() / 4);
    }

    private boolean exceedsShare(Account account, long growthBytes) {
        FleetCacheUsage.Usage usage = fleetUsage.of(account.namespace());
        long reservedBytes = maxBytes / RESERVED_FRACTION / Math.max(1, usage.members());
        return !account.namespace().isNone()
                && Math.max(usage.bytes(), bytesOf(account.namespace())) + growthBytes
                        > namespaceShareBytes()
                && bytesByType.getOrDefault(account, 0L) + growthBytes > reservedBytes;
    }

    private long namespaceShareBytes() {
        return maxBytes / 2;
    }

    private long bytesOf(Namespace namespace) {
        return bytesByNamespace.getOrDefault(namespace, 0L);
    }

    private static @Nullable Long sumUnlessZero(long first, long second) {
        return first + second == 0 ? null : first + second;
    }

    private static long bytes(ResourceKey key, @Nullable Document object) {
        return object == null ? 0 : bytes(key) + object.treeBytes();
    }

    private static long bytes(@Nullable PodRecord pod) {
        return pod == null ? 0 : bytes(pod.key()) + pod.bytes();
    }

    private static long bytes(ResourceKey key) {
        return (long) BYTES_PER_OBJECT + key.name().length() + key.namespace().name().length();
    }
}
