package dev.portolan.replication.pages;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** The SHA-256 of a page, as four big-endian words. A page is a piece of a file, up to 16 KiB. */
public record PageDigest(long first, long second, long third, long fourth) {
    public static final int PAGE_BYTES = 16 << 10;
    public static final int BYTES = 32;

    /** Stands for a page of any length that has only zeros. Such pages are not stored. */
    public static final PageDigest ZEROS = new PageDigest(0, 0, 0, 0);

    private static final ByteBuffer ZERO_PAGE = ByteBuffer.allocateDirect(PAGE_BYTES);
    private static final ThreadLocal<MessageDigest> SHA_256 =
            ThreadLocal.withInitial(PageDigest::newSha256);

    /** Returns the digest of the buffer's remaining bytes, without consuming them. */
    public static PageDigest of(ByteBuffer page) {
        if (hasOnlyZeros(page)) {
            return ZEROS;
        }
        MessageDigest sha256 = SHA_256.get();
        sha256.update(page.duplicate());
        return read(ByteBuffer.wrap(sha256.digest()), 0);
    }

    /** Returns true if the remaining bytes, at most one page, are all zero. */
    public static boolean hasOnlyZeros(ByteBuffer bytes) {
        return bytes.mismatch(zeros(bytes.remaining())) < 0;
    }

    /** Returns a read-only buffer with up to one page of zeros. */
    public static ByteBuffer zeros(int length) {
        return ZERO_PAGE.asReadOnlyBuffer().limit(length);
    }

    public static MessageDigest newSha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-256 is not available", e);
        }
    }

    public static PageDigest read(ByteBuffer buffer, int offset) {
        return new PageDigest(
                buffer.getLong(offset),
                buffer.getLong(offset + 8),
                buffer.getLong(offset + 16),
                buffer.getLong(offset + 24));
    }

    public void write(ByteBuffer buffer, int offset) {
        buffer.putLong(offset, first)
                .putLong(offset + 8, second)
                .putLong(offset + 16, third)
                .putLong(offset + 24, fourth);
    }

    public boolean isZeros() {
        return (first | second | third | fourth) == 0;
    }
}
