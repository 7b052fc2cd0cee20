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
        var digests = new PageDigests.Builder();
        long size = sizeBytes;
        long offset = 0;
        while (offset < size) {
            if (sparse) {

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
            digestBatch(offset / PageDigest.PAGE_BYTES, previous, digests);
            GenerationLimits.checkSize(1, digests.count());
            offset += batch.position();
        }
        return digests.build(size);
    }

    private void digestBatch(long firstPage, PageDigests previous, PageDigests.Builder digests)
            throws IOException {
        var found = new PageDigest[(int) PageDigests.pageCount(batch.position())];
        List<Integer> changed = new ArrayList<>();
        for (int i = 0; i < found.length; i++) {
            int before = previous.indexOf(firstPage + i);
            if (before >= 0 && isUnchanged(batchPage(i), previous, before)) {
                found[i] = previous.digest(before);
            } else {
                changed.add(i);
            }
        }
        (changed.size() < MIN_PARALLEL_PAGES ? changed.stream() : changed.parallelStream())
                .forEach(i -> found[i] = PageDigest.of(batchPage(i)));
        for (int i : changed) {
            ByteBuffer bytes = batchPage(i);
            int before = previous.indexOf(firstPage + i);
            if (before >= 0 && found[i].equals(previous.digest(before))) {
                // Equal digests with different bytes: the check discards the damaged stored page.
                stored.verify(found[i], bytes.remaining());
            }
            store.add(found[i], bytes);
        }
        for (int i = 0; i < found.length; i++) {
            digests.add(firstPage + i, found[i]);
        }
    }

    private ByteBuffer batchPage(int index) {
        int start = index * PageDigest.PAGE_BYTES;
        return batch.slice(start, Math.min(PageDigest.PAGE_BYTES, batch.position() - start));
    }

    private boolean isUnchanged(ByteBuffer bytes, PageDigests previous, int index)
            throws IOException {
        if (previous.length(index) != bytes.remaining()) {
            return false;
        }
        Optional<ByteBuffer> old = stored.read(previous.digest(index), bytes.remaining());
        return old.isPresent() && old.get().mismatch(bytes) < 0;
    }

    @Override
    public void close() throws IOException {
        stored.close();
    }
}
