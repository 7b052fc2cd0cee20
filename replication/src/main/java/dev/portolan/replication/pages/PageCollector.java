package dev.portolan.replication.pages;

import dev.portolan.replication.pages.PageIndex.Location;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The garbage collector of a {@link PageStore}: deletes the packs that no generation uses, and
 * rewrites those that are half empty, small or damaged. Not thread-safe. No page may be added while
 * it runs, but readers may continue.
 */
public final class PageCollector {
    private static final int SMALL_PACK_BYTES = Pack.TARGET_BYTES / 8;
    private static final int MAX_SKIPPED_RUNS = 64;

    /** The most that a collection copies before it frees the originals. */
    private static final long MAX_COPIED_BYTES = 8L * Pack.TARGET_BYTES;

    /** The source of the digests that are in use. */
    @FunctionalInterface
    public interface Roots {
        void markAll(Marker marker) throws IOException;
    }

    /** Marks pages as in use. */
    @FunctionalInterface
    public interface Marker {
        /** Returns false if the store lacks the page. */
        boolean mark(PageDigest digest) throws IOException;
    }

    private final PageStore store;
    private long addedBytesAtLastRun;
    private int skippedRuns;

    public PageCollector(PageStore store) {
        this.store = store;
    }

    /** Collects if the store has grown by a quarter, which keeps the cost in step with changes. */
    public void runIfDue(Roots roots) throws IOException {
        long totalBytes = store.sealedPacks().stream().mapToLong(Pack::dataBytes).sum();
        long grownBytes = store.addedBytes() - addedBytesAtLastRun;
        if (++skippedRuns >= MAX_SKIPPED_RUNS
                || grownBytes >= Math.max(Pack.TARGET_BYTES, totalBytes / 5)) {
            run(roots);
        }
    }

    public void run(Roots roots) throws IOException {
        skippedRuns = 0;
        addedBytesAtLastRun = store.addedBytes();
        store.sync();
        List<Pack> packs = store.sealedPacks();
        for (Pack pack : packs) {
            pack.marked.clear();
            pack.markedBytes = 0;
        }
        roots.markAll(store::mark);
        store.delete(packs.stream().filter(pack -> pack.marked.isEmpty()).toList());
        boolean mergeSmall =
                packs.stream().filter(pack -> !pack.marked.isEmpty() && isSmall(pack)).count() > 1;
        List<Pack> copied = new ArrayList<>();
        long copiedBytes = 0;
        long lossCount = store.lossCount();
        for (Pack pack : packs) {
            long liveBytes = pack.markedBytes;
            if (liveBytes > 0
                    && (liveBytes <= pack.dataBytes() / 2
                            || (mergeSmall && isSmall(pack))
                            || isDamaged(pack))) {
                copyLivePages(pack);
                copied.add(pack);
                copiedBytes += liveBytes;
            }
            if (copiedBytes >= MAX_COPIED_BYTES) {
                release(copied, lossCount);
                copiedBytes = 0;
            }
        }
        release(copied, lossCount);
    }

    private static boolean isSmall(Pack pack) {
        return pack.dataBytes() < SMALL_PACK_BYTES && pack.count() < Pack.MAX_PAGES;
    }

    private boolean isDamaged(Pack pack) {
        synchronized (store) {
            return !pack.lost.isEmpty();
        }
    }

    private void copyLivePages(Pack pack) throws IOException {
        try (PageReader reader = store.reader()) {
            for (int slot : pack.marked.stream().toArray()) {
                Location location = store.locate(pack, slot).orElseThrow();
                Optional<ByteBuffer> page = reader.readVerified(location);
                if (page.isPresent()) {
                    store.append(location.digest(), page.get());
                }
            }
        }
    }

    /** Deletes the originals, unless a page was lost meanwhile: it may have been a copy. */
    private void release(List<Pack> copied, long lossCount) throws IOException {
        store.sync();
        if (store.lossCount() == lossCount) {
            store.delete(copied);
        }
        copied.clear();
    }
}
