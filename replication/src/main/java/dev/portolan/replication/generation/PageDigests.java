package dev.portolan.replication.generation;

import dev.portolan.replication.pages.PageDigest;

import java.nio.ByteBuffer;

/**
 * The size of a file and the digest of each of its pages.
 *
 * @param digests the digests back to back, from index 0 to the limit; never modified
 */
public record PageDigests(long sizeBytes, ByteBuffer digests) {
    static final PageDigests EMPTY = new PageDigests(0, ByteBuffer.allocate(0));

    public PageDigests {
        if (sizeBytes < 0 || digests.limit() != pageCount(sizeBytes) * PageDigest.BYTES) {
            throw new IllegalArgumentException(
                    digests.limit()
                            + " bytes of digests do not fit a file of "
                            + sizeBytes
                            + " bytes");
        }
    }

    static long pageCount(long sizeBytes) {
        return Math.ceilDiv(sizeBytes, PageDigest.PAGE_BYTES);
    }

    public int count() {
        return digests.limit() / PageDigest.BYTES;
    }

    public PageDigest digest(int page) {
        return PageDigest.read(digests, page * PageDigest.BYTES);
    }

    /** Returns a page's length in bytes, which is less than a full page only for the last. */
    public int length(int page) {
        return (int) Math.min(PageDigest.PAGE_BYTES, sizeBytes - offset(page));
    }

    static long offset(int page) {
        return (long) page * PageDigest.PAGE_BYTES;
    }
}
