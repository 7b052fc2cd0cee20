package dev.portolan.discovery;

import dev.portolan.model.resource.Revision;

import java.util.concurrent.atomic.AtomicLongArray;

/**
 * The revision of the latest change in each hash bucket of service names. A cache can usually validate an entry with one array read.
 * 
 * <p>One thread records changes before it publishes their catalog; any thread may read.
 */
final class ChangeMarks {
    private static final int PARTS = 1 << 12;

    private final AtomicLongArray newest = new AtomicLongArray(PARTS);

    void changed(ServiceName service, Revision revision) {
        int part = part(service);
        newest.setRelease(part, Math.max(newest.getPlain(part), revision.value()));
    }

    /**
 * Returns true if no service in the bucket has changed after the revision.
 */
    boolean isSameSince(int part, long revision) {
        return newest.getAcquire(part) <= revision;
    }

    static int part(ServiceName service) {
        int hash = service.hashCode() * 0x9E3779B9;
        return (hash ^ (hash >>> 16)) & (PARTS - 1);
    }
}
