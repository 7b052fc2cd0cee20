package dev.portolan.replication.generation;

import com.dynatrace.hash4j.hashing.HashValue128;
import com.dynatrace.hash4j.hashing.Hasher128;
import com.dynatrace.hash4j.hashing.Hashing;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * The 128-bit XXH3 digest of each page of a file. Detects changes and accidental corruption. The
 * hash is not cryptographic; peers are authenticated by mutual TLS. Immutable.
 */
public final class PageDigests {
    /** The unit of comparison and of transfer, in bytes. */
    public static final int PAGE_BYTES = 16 * 1024;

    static final int DIGEST_BYTES = 16;

    private static final Hasher128 HASHER = Hashing.xxh3_128();
    private static final VarHandle LONG =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private final long sizeBytes;
    private final byte[] digests;

    /**
     * @param sizeBytes the file size
     * @param digests the concatenated digests; the array is not copied
     */
    PageDigests(long sizeBytes, byte[] digests) {
        if (sizeBytes < 0 || digests.length != pageCount(sizeBytes) * (long) DIGEST_BYTES) {
            throw new IllegalArgumentException(
                    "a file of "
                            + sizeBytes
                            + " bytes cannot have "
                            + digests.length / DIGEST_BYTES
                            + " page digests");
        }
        this.sizeBytes = sizeBytes;
        this.digests = digests;
    }

    /** Returns the number of pages in a file of this size, including a partial last page. */
    public static int pageCount(long sizeBytes) {
        return Math.toIntExact((sizeBytes + PAGE_BYTES - 1) / PAGE_BYTES);
    }

    public long sizeBytes() {
        return sizeBytes;
    }

    public int count() {
        return digests.length / DIGEST_BYTES;
    }

    /**
     * Returns a page's length in bytes. Only the last page can be shorter than {@link #PAGE_BYTES}.
     */
    public int length(int page) {
        return (int) Math.min(PAGE_BYTES, sizeBytes - (long) page * PAGE_BYTES);
    }

    /** Returns true if the page has the same length and digest in both files. */
    public boolean isSamePage(int page, PageDigests other) {
        return page < other.count()
                && length(page) == other.length(page)
                && Arrays.equals(
                        digests,
                        page * DIGEST_BYTES,
                        (page + 1) * DIGEST_BYTES,
                        other.digests,
                        page * DIGEST_BYTES,
                        (page + 1) * DIGEST_BYTES);
    }

    /** Returns the file offset just past a page. */
    public long endOffset(int page) {
        return (long) page * PAGE_BYTES + length(page);
    }

    /** Returns the total length in bytes of the pages in {@code [first, end)}. */
    public int length(int first, int end) {
        return first == end ? 0 : (end - 1 - first) * PAGE_BYTES + length(end - 1);
    }

    /**
     * Checks the pages in {@code [first, end)} against their digests, and returns the number that
     * match before the first mismatch.
     *
     * @param offset the position of page {@code first} in {@code content}
     */
    public int countMatching(int first, int end, byte[] content, int offset) {
        for (int page = first; page < end; page++) {
            int pageOffset = offset + (page - first) * PAGE_BYTES;
            HashValue128 hash = HASHER.hashBytesTo128Bits(content, pageOffset, length(page));
            int digestOffset = page * DIGEST_BYTES;
            if ((long) LONG.get(digests, digestOffset) != hash.getMostSignificantBits()
                    || (long) LONG.get(digests, digestOffset + 8)
                            != hash.getLeastSignificantBits()) {
                return page - first;
            }
        }
        return end - first;
    }

    byte[] bytes() {
        return digests.clone();
    }

    /**
     * Writes the {@link #DIGEST_BYTES}-byte digest of one page to the start of the target array.
     */
    static void digest(byte[] content, int offset, int length, byte[] target) {
        HashValue128 hash = HASHER.hashBytesTo128Bits(content, offset, length);
        LONG.set(target, 0, hash.getMostSignificantBits());
        LONG.set(target, 8, hash.getLeastSignificantBits());
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof PageDigests pages
                && sizeBytes == pages.sizeBytes
                && Arrays.equals(digests, pages.digests);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(digests) * 31 + Long.hashCode(sizeBytes);
    }

    @Override
    public String toString() {
        return sizeBytes + " bytes in " + count() + " pages";
    }
}
