package dev.portolan.discovery.catalog;

import dev.portolan.discovery.service.ServiceName;
import dev.portolan.model.resource.Revision;

import java.util.concurrent.atomic.AtomicLongArray;

/**
 * The revision of the latest change in each hash bucket of service names. A cache can usually
 * validate an entry with one array read.
 *
 * <p>One thread records changes before it publishes their catalog; any thread may read.
 */
final class ServiceChangeTracker {
    private static final int BUCKETS = 1 << 12;

    private final AtomicLongArray latestRevisions = new AtomicLongArray(BUCKETS);

    void recordChange(ServiceName service, Revision revision) {
        int bucket = bucketOf(service);
        latestRevisions.setRelease(
                bucket, Math.max(latestRevisions.getPlain(bucket), revision.value()));
    }

    /** Returns true if no service in the bucket has changed after the revision. */
    boolean isUnchangedSince(int bucket, long revision) {
        return latestRevisions.getAcquire(bucket) <= revision;
    }

    static int bucketOf(ServiceName service) {
        int hash = service.hashCode() * 0x9E3779B9;
        return (hash ^ (hash >>> 16)) & (BUCKETS - 1);
    }
}
