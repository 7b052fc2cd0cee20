package dev.portolan.replication.generation;

import com.dynatrace.hash4j.hashing.HashValue128;
import com.dynatrace.hash4j.hashing.Hasher128;
import com.dynatrace.hash4j.hashing.Hashing;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * The 128-bit XXH3 digest of each page of a file. Detects changes and accidental corruption. The hash is not cryptographic; peers are authenticated by the agents' shared key. Immutable.
 */
public final class PageDigests {
    /** The unit of comparison and of transfer, in bytes. */
    public static final int PAGE = 16 * 1024;

    static final int WIDTH = 16;

    private static final Hasher128 HASHER = Hashing.xxh3_128();
    private static final VarHandle LONG =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private final long size;
    private final byte[] digests;

    /**
 * @param size the file size
 * @param digests the concatenated digests; the array is not copied
 */
    PageDigests(long size, byte[] digests) {
        if (size < 0 || digests.length != pages(size) * (long) WIDTH) {
            throw new IllegalArgumentException(
                    "a file of " + size + " bytes cannot have " + digests.length / WIDTH + " page digests");
        }
        this.size = size;
        this.digests = digests;
    }

    /**
 * Returns the number of pages in a file of this size, including a partial last page.
 */
    public static int pages(long size) {
        return Math.toIntExact((size + PAGE - 1) / PAGE);
    }

    public long size() {
        return size;
    }

    public int count() {
        return digests.length / WIDTH;
    }

    /**
 * Returns a page's length in bytes. Only the last page can be shorter than {@link #PAGE}.
 */
    public int length(int page) {
        return (int) Math.min(PAGE, size - (long) page * PAGE);
    }

    /**
 * Returns true if the page has the same length and digest in both files.
 */
    public boolean sameAt(int page, PageDigests other) {
        return page < other.count()
                && length(page) == other.length(page)
                && Arrays.equals(
                        digests,
                        page * WIDTH,
                        (page + 1) * WIDTH,
                        other.digests,
                        page * WIDTH,
                        (page + 1) * WIDTH);
    }

    /**
 * Returns the file offset just past a page.
 */
    public long end(int page) {
        return (long) page * PAGE + length(page);
    }

    /**
 * Returns the total length in bytes of the pages in {@code [first, end)}.
 */
    public int length(int first, int end) {
        return first == end ? 0 : (end - 1 - first) * PAGE + length(end - 1);
    }

    /**
 * Checks the pages in {@code [first, end)} against their digests, and returns the number that match before the first mismatch.
 * @param offset the position of page {@code first} in {@code content}
 */
    public int matching(int first, int end, byte[] content, int offset) {
        for (int page = first; page < end; page++) {
            int from = offset + (page - first) * PAGE;
            HashValue128 hash = HASHER.hashBytesTo128Bits(content, from, length(page));
            int at = page * WIDTH;
            if ((long) LONG.get(digests, at) != hash.getMostSignificantBits()
                    || (long) LONG.get(digests, at + 8) != hash.getLeastSignificantBits()) {
                return page - first;
            }
        }
        return end - first;
    }

    byte[] bytes() {
        return digests.clone();
    }

    /**
 * Writes the {@link #WIDTH}-byte digest of one page to the start of the target array.
 */
    static void digest(byte[] content, int offset, int length, byte[] into) {
        HashValue128 hash = HASHER.hashBytesTo128Bits(content, offset, length);
        LONG.set(into, 0, hash.getMostSignificantBits());
        LONG.set(into, 8, hash.getLeastSignificantBits());
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof PageDigests pages
                && size == pages.size
                && Arrays.equals(digests, pages.digests);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(digests) * 31 + Long.hashCode(size);
    }

    @Override
    public String toString() {
        return size + " bytes in " + count() + " pages";
    }
}
