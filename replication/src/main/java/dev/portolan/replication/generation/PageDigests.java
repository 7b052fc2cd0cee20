package dev.portolan.replication.generation;

import dev.portolan.replication.pages.PageDigest;

import java.nio.ByteBuffer;
import java.util.function.IntPredicate;

/**
 * The size of a file and the digests of its pages. Pages of zeros are not listed, so holes cost
 * nothing. An <em>index</em> counts the listed pages, and a <em>page number</em> all of them.
 *
 * @param runs for each run of adjacent listed pages, the u64 number and the u32 index of its first;
 *     never modified
 * @param digests the digests back to back, from position 0 to the limit; never modified
 */
public record PageDigests(long sizeBytes, ByteBuffer runs, ByteBuffer digests) {
    static final int RUN_BYTES = Long.BYTES + Integer.BYTES;
    static final PageDigests EMPTY = new Builder().build(0);

    public PageDigests {
        if (sizeBytes < 0
                || digests.limit() % PageDigest.BYTES != 0
                || !fits(sizeBytes, runs, digests.limit() / PageDigest.BYTES)) {
            throw new IllegalArgumentException(
                    "the listed pages do not fit a file of " + sizeBytes + " bytes");
        }
    }

    /**
     * Returns true if the runs cover all indexes, ascend, do not touch, and end within the file.
     */
    private static boolean fits(long sizeBytes, ByteBuffer runs, int count) {
        long endPage = pageCount(sizeBytes) + 1;
        int endIndex = count;
        for (int run = runs.limit() / RUN_BYTES - 1; run >= 0; run--) {
            long page = firstPage(runs, run);
            int index = firstIndex(runs, run);
            if (page < 0 || index < 0 || index >= endIndex || endIndex - index >= endPage - page) {
                return false;
            }
            endPage = page;
            endIndex = index;
        }
        return endIndex == 0;
    }

    static long pageCount(long sizeBytes) {
        return Math.ceilDiv(sizeBytes, PageDigest.PAGE_BYTES);
    }

    /** Returns the number of listed pages. */
    public int count() {
        return digests.limit() / PageDigest.BYTES;
    }

    public PageDigest digest(int index) {
        return PageDigest.read(digests, index * PageDigest.BYTES);
    }

    /** Returns the digest of any page, by its number. */
    PageDigest digestOf(long pageNumber) {
        int index = indexOf(pageNumber);
        return index < 0 ? PageDigest.ZEROS : digest(index);
    }

    /**
     * Returns a listed page's length in bytes, which is less than a full page only at the file's
     * end.
     */
    public int length(int index) {
        return index < count() - 1 ? PageDigest.PAGE_BYTES : lengthOfPage(pageNumber(index));
    }

    int lengthOfPage(long pageNumber) {
        return (int)
                Math.min(PageDigest.PAGE_BYTES, sizeBytes - pageNumber * PageDigest.PAGE_BYTES);
    }

    public long pageNumber(int index) {
        int run = lastRunThat(candidate -> firstIndex(runs, candidate) <= index);
        return firstPage(runs, run) + index - firstIndex(runs, run);
    }

    /** Returns the index of a page, or -1 if it has only zeros or lies beyond the file's end. */
    public int indexOf(long pageNumber) {
        int run = lastRunThat(candidate -> firstPage(runs, candidate) <= pageNumber);
        if (run < 0) {
            return -1;
        }
        long index = firstIndex(runs, run) + pageNumber - firstPage(runs, run);
        int endIndex = (run + 1) * RUN_BYTES < runs.limit() ? firstIndex(runs, run + 1) : count();
        return index < endIndex ? (int) index : -1;
    }

    /**
     * Searches for the last run that passes a test which the runs before it pass too; -1 if none
     * does.
     */
    private int lastRunThat(IntPredicate test) {
        int low = -1;
        int high = runs.limit() / RUN_BYTES - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (test.test(middle)) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    private static long firstPage(ByteBuffer runs, int run) {
        return runs.getLong(run * RUN_BYTES);
    }

    private static int firstIndex(ByteBuffer runs, int run) {
        return runs.getInt(run * RUN_BYTES + Long.BYTES);
    }

    /** Collects the pages of a file in ascending order. Not thread-safe. */
    static final class Builder {
        private ByteBuffer runs = ByteBuffer.allocate(RUN_BYTES);
        private ByteBuffer digests = ByteBuffer.allocate(PageDigest.BYTES);
        private long nextPage = -1;

        void add(long pageNumber, PageDigest digest) {
            if (digest.isZeros()) {
                return;
            }
            if (pageNumber != nextPage) {
                runs = withRoom(runs).putLong(pageNumber).putInt(count());
            }
            digests = withRoom(digests);
            digest.write(digests, digests.position());
            digests.position(digests.position() + PageDigest.BYTES);
            nextPage = pageNumber + 1;
        }

        private static ByteBuffer withRoom(ByteBuffer buffer) {
            return buffer.hasRemaining()
                    ? buffer
                    : ByteBuffer.allocate(2 * buffer.capacity()).put(buffer.flip());
        }

        int count() {
            return digests.position() / PageDigest.BYTES;
        }

        PageDigests build(long sizeBytes) {
            return new PageDigests(sizeBytes, runs.flip(), digests.flip());
        }
    }
}
