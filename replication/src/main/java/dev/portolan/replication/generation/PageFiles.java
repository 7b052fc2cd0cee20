package dev.portolan.replication.generation;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Reads, writes and verifies ranges of fixed-size pages in the files of a snapshot. */
public final class PageFiles {
    /** Pages per I/O call: enough to amortize the call, and few enough to stay in the CPU cache. */
    public static final int BATCH_PAGES = 16;

    private PageFiles() {}

    /**
     * Reads the pages in {@code [first, end)}.
     *
     * @return the number of bytes read
     * @throws EOFException if the file is too short
     */
    public static int read(FileChannel file, PageDigests pages, int first, int end, byte[] target)
            throws IOException {
        int length = pages.length(first, end);
        ByteBuffer buffer = ByteBuffer.wrap(target, 0, length);
        long position = (long) first * PageDigests.PAGE_BYTES;
        while (buffer.hasRemaining()) {
            if (file.read(buffer, position + buffer.position()) < 0) {
                int page = first + buffer.position() / PageDigests.PAGE_BYTES;
                throw new EOFException("page " + page + " is truncated");
            }
        }
        return length;
    }

    /** Writes consecutive pages at the offset of page {@code first}. */
    public static void write(FileChannel file, int first, ByteBuffer content) throws IOException {
        long position = (long) first * PageDigests.PAGE_BYTES;
        while (content.hasRemaining()) {
            position += file.write(content, position);
        }
    }

    /**
     * Verifies a file against its manifest entry.
     *
     * @throws IOException if the size or a page digest does not match
     */
    static void verify(Path path, ManifestEntry.RegularFile entry) throws IOException {
        PageDigests pages = entry.pages();
        byte[] buffer = new byte[BATCH_PAGES * PageDigests.PAGE_BYTES];
        try (FileChannel file = FileChannel.open(path, StandardOpenOption.READ)) {
            if (file.size() != pages.sizeBytes()) {
                throw new IOException(
                        entry.path() + " has " + file.size() + " bytes, not " + pages.sizeBytes());
            }
            for (int first = 0; first < pages.count(); first += BATCH_PAGES) {
                int end = Math.min(first + BATCH_PAGES, pages.count());
                read(file, pages, first, end, buffer);
                int firstMismatch = first + pages.countMatching(first, end, buffer, 0);
                if (firstMismatch < end) {
                    throw new IOException(
                            "page "
                                    + firstMismatch
                                    + " of "
                                    + entry.path()
                                    + " does not match its digest");
                }
            }
        }
    }
}
