package dev.portolan.replication.mover;

import dev.portolan.replication.generation.EntryPath;
import dev.portolan.replication.generation.ManifestReader;
import dev.portolan.replication.generation.PageDigests;
import dev.portolan.replication.pages.PageDigest;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A forward cursor over the listed pages of a manifest, numbered from zero across all its files.
 * Both sides of a transfer use it, so a page needs no address on the wire. Not thread-safe.
 */
final class PageCursor implements AutoCloseable {
    /**
     * A page of a file.
     *
     * @param base the page at the same place in the base generation, or zeros if it has none
     */
    record Page(
            EntryPath path,
            long number,
            PageDigest digest,
            int length,
            PageDigest base,
            int baseLength) {}

    private final ManifestReader entries;
    private final ManifestReader baseEntries;

    /** The numbers of the current file's first page, and of the page after its last. */
    private int start;

    private int end;

    PageCursor(Path manifest, Optional<Path> base) throws IOException {
        entries = ManifestReader.open(manifest);
        try {
            baseEntries = ManifestReader.open(base);
        } catch (IOException e) {
            entries.close();
            throw e;
        }
    }

    /** Returns a page whose number is not lower than that of the previous call. */
    Page advanceTo(int number) throws IOException {
        while (number >= end) {
            if (!entries.next()) {
                throw new IOException("the receiver requested pages that are not in the manifest");
            }
            start = end;
            end += entries.pages().count();
        }
        int index = number - start;
        PageDigests pages = entries.pages();
        long pageNumber = pages.pageNumber(index);
        int baseIndex =
                baseEntries.advanceTo(entries.path())
                        ? baseEntries.pages().indexOf(pageNumber)
                        : -1;
        return new Page(
                entries.path(),
                pageNumber,
                pages.digest(index),
                pages.length(index),
                baseIndex < 0 ? PageDigest.ZEROS : baseEntries.pages().digest(baseIndex),
                baseIndex < 0 ? 0 : baseEntries.pages().length(baseIndex));
    }

    @Override
    public void close() throws IOException {
        try (entries) {
            baseEntries.close();
        }
    }
}
