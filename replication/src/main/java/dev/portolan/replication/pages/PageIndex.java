package dev.portolan.replication.pages;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Finds pages by their digests, with a heap that does not grow with their number. The <em>rows</em>
 * list the pages in the order of their packs, and a hash table with linear probing leads from a
 * digest to its rows. Both are {@link ScratchArray}s.
 *
 * <p>Files are read in the order in which they were stored, so a search first tries the rows after
 * its last hits. That spares it a random read (Zhu, Li and Patterson, "Avoiding the disk
 * bottleneck", 2008). Of several intact copies of a page, it always finds the latest. Not
 * thread-safe.
 */
final class PageIndex implements AutoCloseable {
    /** A secret multiplier, so that a tenant cannot craft pages that fall into one bucket. */
    private static final long MULTIPLIER = new SecureRandom().nextLong() | 1;

    /** A row has the digest's four words, and then the page's offset and length. */
    private static final int ROW_LONGS = 5;

    private static final int MIN_BUCKET_BITS = 10;
    private static final int RECENT_HITS = 4;
    private static final int ROWS_AFTER_HIT = 3;
    private static final long LOW_HALF = 0xffff_ffffL;

    /** The place of a page. */
    record Location(PageDigest digest, Pack pack, int slot, int offset, int length) {}

    private final Path directory;
    private final long[] recentHits = new long[RECENT_HITS];
    private int oldestHit;

    /**
     * The packs by their first row. The rows of a removed pack stay until the next {@link
     * #rebuild}.
     */
    private final TreeMap<Long, Pack> packs = new TreeMap<>();

    private ScratchArray rows;
    private long rowCount;

    /** A bucket is zero, or has the upper half of a hash and, in its lower half, a row plus one. */
    private ScratchArray buckets;

    private int bucketBits = MIN_BUCKET_BITS;

    PageIndex(Path directory) {
        this.directory = directory;
        rows = new ScratchArray(directory);
        buckets = new ScratchArray(directory);
    }

    /** Returns the place of a page, or null if it is absent or lost. */
    @Nullable Location find(PageDigest digest) throws IOException {
        for (int i = 0; i < RECENT_HITS; i++) {
            for (long row = recentHits[i];
                    row < Math.min(rowCount, recentHits[i] + ROWS_AFTER_HIT);
                    row++) {
                Location found = intact(row, digest);
                if (found != null && !found.pack().superseded.get(found.slot())) {
                    recentHits[i] = row;
                    return found;
                }
            }
        }
        Location found = search(digest);
        if (found != null) {
            recentHits[oldestHit] = rowOf(found);
            oldestHit = (oldestHit + 1) % RECENT_HITS;
        }
        return found;
    }

    private @Nullable Location search(PageDigest digest) throws IOException {
        long hash = hash(digest);
        Location latest = null;
        for (long i = home(hash, bucketBits); buckets.get(i) != 0; i++) {
            long bucket = buckets.get(i);
            Location found =
                    (bucket & ~LOW_HALF) == hash ? intact((bucket & LOW_HALF) - 1, digest) : null;
            if (found != null && (latest == null || rowOf(found) > rowOf(latest))) {
                latest = found;
            }
        }
        return latest;
    }

    private @Nullable Location intact(long row, PageDigest digest) throws IOException {
        Pack pack = rows.get(row * ROW_LONGS) == digest.first() ? packOf(row) : null;
        Location found = pack == null ? null : locate(pack, (int) (row - pack.firstRow));
        return (found != null
                        && found.digest().equals(digest)
                        && !found.pack().lost.get(found.slot()))
                ? found
                : null;
    }

    private @Nullable Pack packOf(long row) {
        Map.Entry<Long, Pack> pack = packs.floorEntry(row);
        return (pack == null || row >= pack.getKey() + pack.getValue().count())
                ? null
                : pack.getValue();
    }

    private static long rowOf(Location location) {
        return location.pack().firstRow + location.slot();
    }

    /** Returns a page of a pack that has not been removed. */
    Location locate(Pack pack, int slot) throws IOException {
        long start = (pack.firstRow + slot) * ROW_LONGS;
        var digest =
                new PageDigest(
                        rows.get(start),
                        rows.get(start + 1),
                        rows.get(start + 2),
                        rows.get(start + 3));
        long extent = rows.get(start + 4);
        return new Location(digest, pack, slot, (int) (extent >> Integer.SIZE), (int) extent);
    }

    /**
     * Appends a page to the newest pack, or starts an empty one. After a failure, remove that pack.
     */
    void append(Pack pack, PageDigest digest, int length) throws IOException {
        if (4 * rowCount >= 3L << bucketBits) {
            rebuild();
        }
        Location earlier = search(digest);
        if (earlier != null) {
            earlier.pack().superseded.set(earlier.slot());
        }
        long row = rowCount++;
        long[] words = {
            digest.first(),
            digest.second(),
            digest.third(),
            digest.fourth(),
            ((long) pack.dataBytes() << Integer.SIZE) | length
        };
        for (int i = 0; i < ROW_LONGS; i++) {
            rows.set(row * ROW_LONGS + i, words[i]);
        }
        insert(buckets, bucketBits, hash(digest) | (row + 1));
        if (pack.count() == 0) {
            pack.firstRow = row;
            packs.put(row, pack);
        }
        pack.grow(length);
    }

    void remove(Pack pack) {
        packs.remove(pack.firstRow, pack);
    }

    /**
     * Drops the rows of removed packs, and makes room for as many pages again. The buckets are in
     * the order of their hashes, so all reading and writing is sequential. A failure changes
     * nothing.
     */
    private void rebuild() throws IOException {
        var newRows = new ScratchArray(directory);
        var newBuckets = new ScratchArray(directory);
        Map<Pack, Long> firstRows = new HashMap<>();
        long liveRows = 0;
        for (Pack pack : packs.values()) {
            firstRows.put(pack, liveRows);
            liveRows += pack.count();
        }
        int newBits =
                Math.max(MIN_BUCKET_BITS, Long.SIZE - Long.numberOfLeadingZeros(2 * liveRows));
        try {
            copyInto(newRows, newBuckets, newBits, firstRows);
        } catch (IOException e) {
            try (newRows;
                    newBuckets) {
                throw e;
            }
        }
        try (var _ = rows;
                var _ = buckets) {
            rows = newRows;
            rowCount = liveRows;
            buckets = newBuckets;
            bucketBits = newBits;
            packs.clear();
            firstRows.forEach((pack, row) -> {
                pack.firstRow = row;
                packs.put(row, pack);
            });
        }
    }

    private void copyInto(
            ScratchArray newRows, ScratchArray newBuckets, int newBits, Map<Pack, Long> firstRows)
            throws IOException {
        long next = 0;
        for (Pack pack : packs.values()) {
            for (long i = 0; i < (long) pack.count() * ROW_LONGS; i++) {
                newRows.set(next++, rows.get(pack.firstRow * ROW_LONGS + i));
            }
        }
        for (long i = 0; i < 1L << bucketBits || buckets.get(i) != 0; i++) {
            long bucket = buckets.get(i);
            Pack pack = packOf((bucket & LOW_HALF) - 1);
            if (pack != null) {
                insert(
                        newBuckets,
                        newBits,
                        bucket - pack.firstRow + Objects.requireNonNull(firstRows.get(pack)));
            }
        }
    }

    /** Probes past the table's end instead of wrapping around, because the array has no bound. */
    private static void insert(ScratchArray table, int bits, long bucket) throws IOException {
        long i = home(bucket, bits);
        while (table.get(i) != 0) {
            i++;
        }
        table.set(i, bucket);
    }

    private static long hash(PageDigest digest) {
        return (digest.first() * MULTIPLIER) & ~LOW_HALF;
    }

    private static long home(long hash, int bits) {
        return hash >>> (Long.SIZE - bits);
    }

    @Override
    public void close() throws IOException {
        try (var _ = rows) {
            buckets.close();
        }
    }
}
