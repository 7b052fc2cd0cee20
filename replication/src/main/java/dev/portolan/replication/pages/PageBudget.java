package dev.portolan.replication.pages;

import dev.portolan.model.resource.Namespace;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

/**
 * Divides the heap that indexes stored pages among the namespaces of one volume agent. A namespace
 * may grow while it has less than four times what is still free, so it always leaves room for
 * others (Choudhury and Hahne, "Dynamic queue length thresholds", 1998). It may also return to its
 * largest size, so that a newcomer cannot stop it from replacing pruned pages. Thread-safe.
 */
public final class PageBudget {
    /**
     * A page takes 36 bytes in its pack's table and up to 24 in the index. They get half of the
     * heap.
     */
    private static final int HEAP_BYTES_PER_PAGE = 128;

    private static final int TIMES_FREE = 4;

    private final long maxPages;

    // All guarded by this.
    private final Map<Namespace, Long> pagesByNamespace = new HashMap<>();
    private final Map<Namespace, Long> mostPagesByNamespace = new HashMap<>();
    private long totalPages;

    public PageBudget(long maxPages) {
        this.maxPages = maxPages;
    }

    public static PageBudget ofHeap() {
        return new PageBudget(Runtime.getRuntime().maxMemory() / HEAP_BYTES_PER_PAGE);
    }

    synchronized void checkRoom(Namespace namespace) throws IOException {
        long pages = pagesByNamespace.getOrDefault(namespace, 0L);
        boolean refills =
                totalPages < maxPages && pages < mostPagesByNamespace.getOrDefault(namespace, 0L);
        if (!refills && pages >= TIMES_FREE * (maxPages - totalPages)) {
            throw new IOException(
                    "the snapshots of namespace %s have %d MiB on this node, which is its share of what the volume agent can index; lower the policy's retention, or give the agent more memory"
                            .formatted(namespace, (pages * PageDigest.PAGE_BYTES) >> 20));
        }
    }

    /** Records that a namespace has more pages or, for a negative number, fewer. */
    synchronized void add(Namespace namespace, long pages) {
        totalPages += pages;
        long now = pagesByNamespace.merge(namespace, pages, Long::sum);
        mostPagesByNamespace.merge(namespace, now, Math::max);
        if (now == 0) {
            mostPagesByNamespace.remove(namespace);
            pagesByNamespace.remove(namespace);
        }
    }
}
