package dev.portolan.replication.mover;

import dev.portolan.replication.generation.GenerationId;
import dev.portolan.replication.generation.GenerationManifest;
import dev.portolan.replication.generation.GenerationStore;
import dev.portolan.replication.generation.ManifestEntry;
import dev.portolan.replication.generation.PageDigests;
import dev.portolan.replication.generation.PageFiles;
import dev.portolan.replication.generation.StagedGeneration;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Assembles an incoming snapshot generation. Reuses unchanged data from the newest local generation
 * and requests the rest. Every received page is verified against the manifest. Not thread-safe.
 */
final class GenerationAssembler implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(GenerationAssembler.class);

    /** Large files are synced as they arrive, so that the final fsync is short. */
    private static final long SYNC_INTERVAL_BYTES = 32 << 20;

    private final GenerationStore store;
    private final GenerationManifest manifest;
    private final StagedGeneration staged;

    /** The pages still expected, by the file's index in the manifest. */
    private final Map<Integer, BitSet> missingByEntry = new HashMap<>();

    private final byte[] buffer = new byte[PageFiles.BATCH_PAGES * PageDigests.PAGE_BYTES];
    private @Nullable FileChannel openFile;
    private int openEntryIndex;
    private long unsyncedBytes;

    GenerationAssembler(GenerationStore store, GenerationManifest manifest) {
        this.store = store;
        this.manifest = manifest;
        staged = store.stageIncoming(manifest);
    }

    StagedGeneration staged() {
        return staged;
    }

    /** A callback that is invoked repeatedly during the potentially long copy of local pages. */
    @FunctionalInterface
    interface KeepAlive {
        void tick() throws IOException;
    }

    /** Stages the data that is available locally, and returns the page ranges to request. */
    List<PageRange> reuseLocalPages(KeepAlive keepAlive) throws IOException {
        Optional<GenerationManifest> base = store.newest();
        Map<String, ManifestEntry.RegularFile> baseFiles = new HashMap<>();
        base.ifPresent(newest ->
                newest.entries()
                        .forEach(entry -> {
                            if (entry instanceof ManifestEntry.RegularFile fileEntry) {
                                baseFiles.put(fullPath(fileEntry), fileEntry);
                            }
                        }));
        List<PageRange> ranges = new ArrayList<>();
        for (int i = 0; i < manifest.entries().size(); i++) {
            if (manifest.entries().get(i) instanceof ManifestEntry.RegularFile fileEntry) {
                ManifestEntry.RegularFile baseFile = baseFiles.get(fullPath(fileEntry));
                BitSet missingPages =
                        baseFile == null
                                ? createEmpty(fileEntry)
                                : reuse(fileEntry, base.orElseThrow().id(), baseFile, keepAlive);
                if (!missingPages.isEmpty()) {
                    missingByEntry.put(i, missingPages);
                    addRanges(ranges, i, missingPages);
                }
            }
        }
        return ranges;
    }

    private static String fullPath(ManifestEntry.RegularFile fileEntry) {
        return fileEntry.claim() + "/" + fileEntry.path();
    }

    private BitSet createEmpty(ManifestEntry.RegularFile fileEntry) throws IOException {
        Files.createFile(staged.file(fileEntry));
        BitSet missingPages = new BitSet();
        missingPages.set(0, fileEntry.pages().count());
        return missingPages;
    }

    private BitSet reuse(
            ManifestEntry.RegularFile fileEntry,
            GenerationId base,
            ManifestEntry.RegularFile baseFile,
            KeepAlive keepAlive)
            throws IOException {
        Path source = store.file(base, baseFile);
        try (FileChannel from = FileChannel.open(source, StandardOpenOption.READ)) {
            if (fileEntry.pages().equals(baseFile.pages())) {
                // Stored files are immutable, so two generations can share one.
                staged.hardLink(fileEntry, source);
                return new BitSet();
            }
            try (FileChannel to =
                    FileChannel.open(
                            staged.file(fileEntry),
                            StandardOpenOption.CREATE_NEW,
                            StandardOpenOption.WRITE)) {
                BitSet missingPages =
                        copyUnchangedPages(
                                fileEntry.pages(), baseFile.pages(), from, to, keepAlive);
                if (missingPages.isEmpty()) {
                    staged.finishFile(fileEntry);
                }
                return missingPages;
            }
        } catch (NoSuchFileException e) {
            LOG.warn("event=base-file-missing file={}", source);
            return createEmpty(fileEntry);
        }
    }

    /**
     * Copies the unchanged pages that still match their digests.
     *
     * @return the pages that must be requested
     */
    private BitSet copyUnchangedPages(
            PageDigests newPages,
            PageDigests basePages,
            FileChannel from,
            FileChannel to,
            KeepAlive keepAlive)
            throws IOException {
        BitSet missingPages = new BitSet();
        long size = from.size();
        int first = 0;
        while (first < newPages.count()) {
            keepAlive.tick();
            int end = first;
            while (end < newPages.count()
                    && end - first < PageFiles.BATCH_PAGES
                    && newPages.isSamePage(end, basePages)
                    && basePages.endOffset(end) <= size) {
                end++;
            }
            int verifiedEnd = first;
            if (end > first) {
                PageFiles.read(from, basePages, first, end, buffer);
                verifiedEnd += newPages.countMatching(first, end, buffer, 0);
                PageFiles.write(
                        to, first, ByteBuffer.wrap(buffer, 0, newPages.length(first, verifiedEnd)));
            }
            if (verifiedEnd == end && end > first) {
                first = end;
            } else {
                missingPages.set(verifiedEnd);
                first = verifiedEnd + 1;
            }
        }
        return missingPages;
    }

    private static void addRanges(List<PageRange> ranges, int entryIndex, BitSet missingPages) {
        int first = missingPages.nextSetBit(0);
        while (first >= 0) {
            int end = missingPages.nextClearBit(first);
            ranges.add(new PageRange(entryIndex, first, end - first));
            first = missingPages.nextSetBit(end);
        }
    }

    /** Verifies and writes a segment of requested pages. */
    void writeSegment(PageSegment segment) throws IOException {
        BitSet missingPages = missingByEntry.get(segment.entryIndex());
        if (missingPages == null
                || !(manifest.entries().get(segment.entryIndex())
                        instanceof ManifestEntry.RegularFile fileEntry)) {
            throw new IOException("received pages of a file that was not requested");
        }
        ByteBuffer bytes = segment.content();
        int length = bytes.remaining();
        int first = segment.firstPage();
        int end = first + PageDigests.pageCount(length);
        if (first < 0
                || end > fileEntry.pages().count()
                || missingPages.nextClearBit(first) < end
                || fileEntry.pages().length(first, end) != length) {
            throw new IOException(
                    "the segment at page "
                            + first
                            + " of "
                            + fileEntry.path()
                            + " does not match a requested range");
        }
        int verifiedCount =
                fileEntry
                        .pages()
                        .countMatching(
                                first, end, bytes.array(), bytes.arrayOffset() + bytes.position());
        if (verifiedCount < end - first) {
            throw new IOException(
                    "page "
                            + (first + verifiedCount)
                            + " of "
                            + fileEntry.path()
                            + " does not match its digest");
        }
        PageFiles.write(open(segment.entryIndex(), fileEntry), first, bytes);
        missingPages.clear(first, end);
        unsyncedBytes += length;
        if (missingPages.isEmpty()) {
            missingByEntry.remove(segment.entryIndex());
            closeFile();
            staged.finishFile(fileEntry);
            unsyncedBytes = 0;
        } else if (unsyncedBytes >= SYNC_INTERVAL_BYTES) {
            staged.startSync(fileEntry);
            unsyncedBytes = 0;
        }
    }

    /** Returns the channel of an entry's file, which stays open for subsequent segments. */
    private FileChannel open(int entryIndex, ManifestEntry.RegularFile fileEntry)
            throws IOException {
        if (openFile == null || openEntryIndex != entryIndex) {
            closeFile();
            openFile = FileChannel.open(staged.file(fileEntry), StandardOpenOption.WRITE);
            openEntryIndex = entryIndex;
        }
        return openFile;
    }

    private void closeFile() throws IOException {
        if (openFile != null) {
            openFile.close();
            openFile = null;
        }
    }

    /**
     * @throws IOException if any requested page has not arrived
     */
    void requireComplete() throws IOException {
        if (!missingByEntry.isEmpty()) {
            throw new IOException(
                    "received COMMIT while pages of "
                            + missingByEntry.size()
                            + " files are missing");
        }
    }

    @Override
    public void close() throws IOException {
        try {
            closeFile();
        } finally {
            staged.close();
        }
    }
}
