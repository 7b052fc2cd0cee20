package dev.portolan.replication.generation;

import dev.portolan.replication.linux.OpenFile;
import dev.portolan.replication.pages.PageDigest;
import dev.portolan.replication.pages.PageReader;
import dev.portolan.replication.pages.PageStore;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Reads live files into page digests, and stores the new pages. A page is first compared with the
 * stored page at the same place of the previous version, so only changed pages are hashed:
 * comparing is several times faster than SHA-256. Not thread-safe.
 */
final class FileDigester implements AutoCloseable {
    private static final int BATCH_PAGES = 16;

    private final PageStore store;
    private final PageReader stored;
    private final ByteBuffer batch = ByteBuffer.allocateDirect(BATCH_PAGES * PageDigest.PAGE_BYTES);

    FileDigester(PageStore store) {
        this.store = store;
        stored = store.reader();
    }

    /**
     * Reads the first {@code sizeBytes} of a file, or all of it if it has shrunk.
     *
     * @param sparse true to skip the file's holes
     * @param previous the file's previous version, or no pages
     */
    PageDigests read(OpenFile file, long sizeBytes, boolean sparse, PageDigests previous)
            throws IOException {
        ByteBuffer digests =
                ByteBuffer.allocate((int) PageDigests.pageCount(sizeBytes) * PageDigest.BYTES);
        long size = sizeBytes;
        long offset = 0;
        while (offset < size) {
            if (sparse) {
                // The digests of the skipped pages stay zero, which stands for pages of zeros.
                long data = file.nextData(offset);
                if (data >= size) {
                    break;
                }
                offset = data - data % PageDigest.PAGE_BYTES;
            }
            file.read(batch.clear().limit((int) Math.min(batch.capacity(), size - offset)), offset);
            if (batch.hasRemaining()) {
                size = offset + batch.position();
            }
            for (int start = 0; start < batch.position(); start += PageDigest.PAGE_BYTES) {
                int page = (int) ((offset + start) / PageDigest.PAGE_BYTES);
                ByteBuffer bytes =
                        batch.slice(
                                start, Math.min(PageDigest.PAGE_BYTES, batch.position() - start));
                digest(bytes, page, previous).write(digests, page * PageDigest.BYTES);
            }
            offset += batch.position();
        }
        return new PageDigests(
                size, digests.limit((int) PageDigests.pageCount(size) * PageDigest.BYTES));
    }

    private PageDigest digest(ByteBuffer bytes, int page, PageDigests previous) throws IOException {
        PageDigest before = PageDigest.ZEROS;
        if (page < previous.count() && previous.length(page) == bytes.remaining()) {
            before = previous.digest(page);
            Optional<ByteBuffer> old = stored.read(before, bytes.remaining());
            if (old.isPresent() && old.get().mismatch(bytes) < 0) {
                return before;
            }
        }
        PageDigest digest = PageDigest.of(bytes);
        if (digest.equals(before)) {
            // Equal digests with different bytes: the check discards the damaged stored page.
            stored.verify(digest, bytes.remaining());
        }
        store.add(digest, bytes);
        return digest;
    }

    @Override
    public void close() throws IOException {
        stored.close();
    }
}
