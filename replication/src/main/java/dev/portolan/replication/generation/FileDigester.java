package dev.portolan.replication.generation;

import dev.portolan.replication.linux.OpenFile;
import dev.portolan.replication.pages.PageDigest;
import dev.portolan.replication.pages.PageReader;
import dev.portolan.replication.pages.PageStore;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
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
     * A regular file or a raw volume, as its status showed it.
     *
     * @param sparse true to skip the file's holes
     */
    record Source(
            EntryPath path, FileMetadata metadata, OpenFile file, long sizeBytes, boolean sparse) {}

    /**
     * Reads a file up to its known size, and writes the entries of its segments.
     *
     * @param comparison for a clone, whose holes and unchanged pages are then not read
     * @param previous a manifest that may have the file's previous version
     * @return the size, which is less if the file has shrunk
     */
    long read(
            Source source,
            @Nullable CloneComparison comparison,
            ManifestReader previous,
            ManifestWriter manifest)
            throws IOException {
        long size = source.sizeBytes();
        long offset = 0;
        // On XFS, a clone has holes where its file has preallocated blocks.
        boolean hasHoles = source.sparse() || comparison != null;
        do {
            EntryPath path = source.path().withSegment(offset / ManifestEntry.SEGMENT_BYTES);
            long end =
                    Math.min(
                                    size - offset,
                                    ManifestEntry.SEGMENT_BYTES
                                            - offset % ManifestEntry.SEGMENT_BYTES)
                            + offset;
            PageDigests before = previous.pagesAt(path);
            var digests = new PageDigests.Builder();
            BitSet unchanged =
                    comparison == null ? new BitSet() : comparison.unchangedPages(path.segment());
            offset = hasHoles ? skipHole(source, offset) : offset;
            while (offset < Math.min(end, size)) {
                long page = offset / PageDigest.PAGE_BYTES;
                int inSegment = (int) (page % ManifestEntry.SEGMENT_PAGES);
                int nextUnchanged = unchanged.nextSetBit(inSegment);
                if (nextUnchanged == inSegment) {
                    digests.add(page, before.digestOf(page));
                    offset += PageDigest.PAGE_BYTES;
                    continue;
                }
                long pages =
                        nextUnchanged < 0
                                ? BATCH_PAGES
                                : Math.min(BATCH_PAGES, nextUnchanged - inSegment);
                batch.clear().limit((int) Math.min(pages * PageDigest.PAGE_BYTES, end - offset));
                source.file().read(batch, offset);
                if (batch.hasRemaining()) {
                    size = offset + batch.position();
                }
                digestBatch(page, before, digests);
                offset += batch.position();
                offset = (hasHoles && offset < size) ? skipHole(source, offset) : offset;
            }
            PageDigests after = digests.build(size);
            if (comparison != null) {
                comparison.onSegment(path.segment(), before, after);
            }
            if (path.segment() == 0 || after.count() > 0 || size < source.sizeBytes()) {
                manifest.write(
                        ManifestEntry.ofSegment(path, source.metadata(), after, source.sparse()));
            }
        } while (offset < size);
        return size;
    }

    /** Returns the start of the first page with data, from a page's start on. */
    private static long skipHole(Source source, long offset) throws IOException {
        long data = source.file().nextData(offset);
        return data >= source.sizeBytes()
                ? source.sizeBytes()
                : data - data % PageDigest.PAGE_BYTES;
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
