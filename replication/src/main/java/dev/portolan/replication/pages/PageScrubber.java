package dev.portolan.replication.pages;

import dev.portolan.replication.pages.PageIndex.Location;

import java.io.IOException;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/**
 * Finds damaged pages before a new generation relies on them. Each run checks the pages that this
 * process has not checked yet, the packs that another process changed, and the next thousandth of
 * all pages, against bit rot. Thread-safe.
 */
public final class PageScrubber {
    private static final int RUNS_PER_CYCLE = 1000;
    private static final int MIN_PAGES_PER_RUN = 16;

    private final PageStore store;

    /** The position in the cycle, counted in pages over all packs. Guarded by this. */
    private long position;

    public PageScrubber(PageStore store) {
        this.store = store;
    }

    /** Reports the damaged pages to the store, which then no longer contains them. */
    public synchronized void run() throws IOException {
        List<Pack> packs = store.sealedPacks();
        long total = packs.stream().mapToLong(Pack::count).sum();
        long from = position < total ? position : 0;
        position = from + Math.max(MIN_PAGES_PER_RUN, total / RUNS_PER_CYCLE);
        long first = 0;
        try (PageReader reader = store.reader()) {
            for (Pack pack : packs) {
                var due = new BitSet();
                due.set(0, pack.count());
                boolean changed = pack.noticeChange();
                synchronized (store) {
                    if (changed) {
                        pack.verified.clear();
                    }
                    pack.verified.clear(
                            Math.clamp(from - first, 0, pack.count()),
                            Math.clamp(position - first, 0, pack.count()));
                    due.andNot(pack.verified);
                    due.andNot(pack.lost);
                }
                for (int slot = due.nextSetBit(0); slot >= 0; slot = due.nextSetBit(slot + 1)) {
                    Optional<Location> location = store.locate(pack, slot);
                    if (location.isPresent()) {
                        reader.readVerified(location.get());
                    }
                }
                first += pack.count();
            }
        }
    }
}
