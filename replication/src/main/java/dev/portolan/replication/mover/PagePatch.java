package dev.portolan.replication.mover;

import dev.portolan.replication.pages.PageDigest;
import dev.portolan.replication.pages.PageReader;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * The wire form of a page: a 32-bit mask of its 512-byte sectors that differ from the base page,
 * then those sectors. A small write to a large page thus costs about its own size. Not thread-safe.
 */
final class PagePatch {
    static final int MAX_BYTES = Integer.BYTES + PageDigest.PAGE_BYTES;

    private static final int SECTOR_BYTES = PageDigest.PAGE_BYTES / Integer.SIZE;
    private static final int WHOLE_PAGE = -1;

    private final PageReader pages;
    private final byte[] bytes = new byte[PageDigest.PAGE_BYTES];
    private final ByteBuffer buffer = ByteBuffer.wrap(bytes);

    PagePatch(PageReader pages) {
        this.pages = pages;
    }

    /** Appends a stored page to a frame. */
    void encode(PageCursor.Page page, ByteBuffer frame) throws IOException {
        boolean hasBase = !page.base().isZeros() && loadBase(page);
        ByteBuffer content =
                pages.read(page.digest(), page.length())
                        .orElseThrow(() ->
                                new IOException(
                                        "page "
                                                + page.number()
                                                + " of "
                                                + page.path()
                                                + " is lost on this member"));
        if (!hasBase) {
            frame.putInt(WHOLE_PAGE).put(content);
            return;
        }
        int maskOffset = frame.position();
        frame.putInt(0);
        int mask = 0;
        for (int start = 0; start < page.length(); start += SECTOR_BYTES) {
            int length = Math.min(SECTOR_BYTES, page.length() - start);
            ByteBuffer sector = content.slice(start, length);
            if (sector.mismatch(buffer.slice(start, length)) >= 0) {
                mask |= 1 << (start / SECTOR_BYTES);
                frame.put(sector);
            }
        }
        frame.putInt(maskOffset, mask);
    }

    /** Consumes a page from a frame. The result is unverified, and valid until the next call. */
    ByteBuffer decode(PageCursor.Page page, ByteBuffer frame) throws IOException {
        int mask = frame.getInt();
        if (mask == WHOLE_PAGE) {
            frame.get(bytes, 0, page.length());
            return buffer.slice(0, page.length());
        }
        if (!loadBase(page)) {
            throw new TransferRefusedException(
                    "the base of page "
                            + page.number()
                            + " of "
                            + page.path()
                            + " is lost on the receiver");
        }
        for (int start = 0; start < page.length(); start += SECTOR_BYTES) {
            if ((mask & (1 << (start / SECTOR_BYTES))) != 0) {
                frame.get(bytes, start, Math.min(SECTOR_BYTES, page.length() - start));
            }
        }
        return buffer.slice(0, page.length());
    }

    /** Puts the base page, extended by zeros, into the buffer. Returns false if it is lost. */
    private boolean loadBase(PageCursor.Page page) throws IOException {
        Optional<ByteBuffer> base = pages.read(page.base(), page.baseLength());
        base.ifPresent(
                stored -> buffer.clear().put(stored).put(PageDigest.zeros(buffer.remaining())));
        return base.isPresent();
    }
}
