package dev.portolan.replication.mover;

import dev.portolan.replication.generation.Entry;
import dev.portolan.replication.generation.GenerationId;
import dev.portolan.replication.generation.GenerationStore;
import dev.portolan.replication.generation.Manifest;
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
 * Assembles an incoming snapshot generation. Reuses unchanged data from the newest local generation and requests the rest. Every received page is verified against the manifest. Not thread-safe.
 */
final class Reception implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Reception.class);

    /**
 * Large files are synced as they arrive, so that the final fsync is short.
 */
    private static final long SYNC_EVERY = 32 << 20;

    private final GenerationStore store;
    private final Manifest manifest;
    private final StagedGeneration staged;

    /**
 * The pages still expected, by the file's index in the manifest.
 */
    private final Map<Integer, BitSet> missing = new HashMap<>();

    private final byte[] run = new byte[PageFiles.RUN * PageDigests.PAGE];
    private @Nullable FileChannel file;
    private int fileOf;
    private long unsynced;

    Reception(GenerationStore store, Manifest manifest) {
        this.store = store;
        this.manifest = manifest;
        staged = store.begin(manifest);
    }

    StagedGeneration staged() {
        return staged;
    }

    /**
 * A callback that is invoked repeatedly during the potentially long copy of local pages.
 */
    @FunctionalInterface
    interface Pulse {
        void beat() throws IOException;
    }

    /**
 * Stages the data that is available locally, and returns the page ranges to request.
 */
    List<Need> prepare(Pulse pulse) throws IOException {
        Optional<Manifest> base = store.newest();
        Map<String, Entry.Content> held = new HashMap<>();
        base.ifPresent(newest ->
                newest.entries()
                        .forEach(entry -> {
                            if (entry instanceof Entry.Content content) {
                                held.put(name(content), content);
                            }
                        }));
        List<Need> needs = new ArrayList<>();
        for (int i = 0; i < manifest.entries().size(); i++) {
            if (manifest.entries().get(i) instanceof Entry.Content content) {
                Entry.Content old = held.get(name(content));
                BitSet lacking =
                        old == null
                                ? create(content)
                                : reuse(content, base.orElseThrow().id(), old, pulse);
                if (!lacking.isEmpty()) {
                    missing.put(i, lacking);
                    addRuns(needs, i, lacking);
                }
            }
        }
        return needs;
    }

    private static String name(Entry.Content content) {
        return content.claim() + "/" + content.path();
    }

    private BitSet create(Entry.Content content) throws IOException {
        Files.createFile(staged.file(content));
        BitSet lacking = new BitSet();
        lacking.set(0, content.pages().count());
        return lacking;
    }

    private BitSet reuse(Entry.Content content, GenerationId base, Entry.Content old, Pulse pulse)
            throws IOException {
        Path source = store.file(base, old);
        try (FileChannel from = FileChannel.open(source, StandardOpenOption.READ)) {
            if (content.pages().equals(old.pages())) {
                // Stored files are immutable, so two generations can share one.
                staged.link(content, source);
                return new BitSet();
            }
            try (FileChannel to =
                    FileChannel.open(
                            staged.file(content),
                            StandardOpenOption.CREATE_NEW,
                            StandardOpenOption.WRITE)) {
                BitSet lacking = copySame(content.pages(), old.pages(), from, to, pulse);
                if (lacking.isEmpty()) {
                    staged.finished(content);
                }
                return lacking;
            }
        } catch (NoSuchFileException e) {
            LOG.warn("event=base-file-missing file={}", source);
            return create(content);
        }
    }

    /**
 * Copies the unchanged pages that still match their digests.
 * @return the pages that must be requested
 */
    private BitSet copySame(
            PageDigests wanted, PageDigests held, FileChannel from, FileChannel to, Pulse pulse)
            throws IOException {
        BitSet lacking = new BitSet();
        long size = from.size();
        int first = 0;
        while (first < wanted.count()) {
            pulse.beat();
            int end = first;
            while (end < wanted.count()
                    && end - first < PageFiles.RUN
                    && wanted.sameAt(end, held)
                    && held.end(end) <= size) {
                end++;
            }
            int good = first;
            if (end > first) {
                PageFiles.read(from, held, first, end, run);
                good += wanted.matching(first, end, run, 0);
                PageFiles.write(to, first, ByteBuffer.wrap(run, 0, wanted.length(first, good)));
            }
            if (good == end && end > first) {
                first = end;
            } else {
                lacking.set(good);
                first = good + 1;
            }
        }
        return lacking;
    }

    private static void addRuns(List<Need> needs, int entry, BitSet lacking) {
        int first = lacking.nextSetBit(0);
        while (first >= 0) {
            int end = lacking.nextClearBit(first);
            needs.add(new Need(entry, first, end - first));
            first = lacking.nextSetBit(end);
        }
    }

    /**
 * Verifies and writes a segment of requested pages.
 */
    void take(Segment segment) throws IOException {
        BitSet lacking = missing.get(segment.entry());
        if (lacking == null
                || !(manifest.entries().get(segment.entry()) instanceof Entry.Content content)) {
            throw new IOException("received pages of a file that was not requested");
        }
        ByteBuffer bytes = segment.content();
        int length = bytes.remaining();
        int first = segment.firstPage();
        int end = first + PageDigests.pages(length);
        if (first < 0
                || end > content.pages().count()
                || lacking.nextClearBit(first) < end
                || content.pages().length(first, end) != length) {
            throw new IOException(
                    "the segment at page " + first + " of " + content.path() + " does not match a requested range");
        }
        int good =
                content.pages()
                        .matching(
                                first, end, bytes.array(), bytes.arrayOffset() + bytes.position());
        if (good < end - first) {
            throw new IOException(
                    "page " + (first + good) + " of " + content.path() + " does not match its digest");
        }
        PageFiles.write(open(segment.entry(), content), first, bytes);
        lacking.clear(first, end);
        unsynced += length;
        if (lacking.isEmpty()) {
            missing.remove(segment.entry());
            closeFile();
            staged.finished(content);
            unsynced = 0;
        } else if (unsynced >= SYNC_EVERY) {
            staged.written(content);
            unsynced = 0;
        }
    }

    /**
 * Returns the channel of an entry's file, which stays open for subsequent segments.
 */
    private FileChannel open(int entry, Entry.Content content) throws IOException {
        if (file == null || fileOf != entry) {
            closeFile();
            file = FileChannel.open(staged.file(content), StandardOpenOption.WRITE);
            fileOf = entry;
        }
        return file;
    }

    private void closeFile() throws IOException {
        if (file != null) {
            file.close();
            file = null;
        }
    }

    /**
 * @throws IOException if any requested page has not arrived
 */
    void requireWhole() throws IOException {
        if (!missing.isEmpty()) {
            throw new IOException(
                    "received COMMIT while pages of " + missing.size() + " files are missing");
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
