package dev.portolan.replication.generation;

import dev.portolan.replication.linux.OpenFile;
import dev.portolan.replication.pages.PageDigest;
import dev.portolan.replication.pages.PageReader;
import dev.portolan.replication.pages.PageStore;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reads live files into page digests, and stores the new pages. A page is first compared with the
 * stored page at the same place of the previous version, so only changed pages are hashed:
 * comparing is several times faster than SHA-256. Not thread-safe.
 */
final class FileDigester implements AutoCloseable {
    private static final int BATCH_PAGES = 64;

    /** Fewer pages are hashed faster than another thread wakes up. */
    private static final int MIN_PARALLEL_PAGES = 32;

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
            digestBatch((int) (offset / PageDigest.PAGE_BYTES), previous, digests);
            offset += batch.position();
        }
        return new PageDigests(
                size, digests.limit((int) PageDigests.pageCount(size) * PageDigest.BYTES));
    }

    private void digestBatch(int firstPage, PageDigests previous, ByteBuffer digests)
            throws IOException {
        List<Integer> changed = new ArrayList<>();
        for (int i = 0; i < PageDigests.pageCount(batch.position()); i++) {
            if (isUnchanged(batchPage(i), firstPage + i, previous)) {
                previous.digest(firstPage + i).write(digests, (firstPage + i) * PageDigest.BYTES);
            } else {
                changed.add(i);
            }
        }
        List<PageDigest> hashed =
                (changed.size() < MIN_PARALLEL_PAGES ? changed.stream() : changed.parallelStream())
                        .map(i -> PageDigest.of(batchPage(i)))
                        .toList();
        for (int i = 0; i < changed.size(); i++) {
            int page = firstPage + changed.get(i);
            ByteBuffer bytes = batchPage(changed.get(i));
            PageDigest digest = hashed.get(i);
            if (page < previous.count() && digest.equals(previous.digest(page))) {
                // Equal digests with different bytes: the check discards the damaged stored page.
                stored.verify(digest, bytes.remaining());
            }
            store.add(digest, bytes);
            digest.write(digests, page * PageDigest.BYTES);
        }
    }

    private ByteBuffer batchPage(int index) {
        int start = index * PageDigest.PAGE_BYTES;
        return batch.slice(start, Math.min(PageDigest.PAGE_BYTES, batch.position() - start));
    }

    private boolean isUnchanged(ByteBuffer bytes, int page, PageDigests previous)
            throws IOException {
        if (page >= previous.count() || previous.length(page) != bytes.remaining()) {
            return false;
        }
        Optional<ByteBuffer> old = stored.read(previous.digest(page), bytes.remaining());
        return old.isPresent() && old.get().mismatch(bytes) < 0;
    }

    @Override
    public void close() throws IOException {
        stored.close();
    }
}
