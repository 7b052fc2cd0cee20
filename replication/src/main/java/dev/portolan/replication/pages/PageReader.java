package dev.portolan.replication.pages;

import dev.portolan.replication.pages.PageIndex.Location;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.util.LinkedHashMap;
import java.util.Optional;

/**
 * Reads pages from a {@link PageStore}, and keeps the most recently used packs open. A page that
 * cannot be read is reported to the store as lost. A returned buffer is direct, and valid until the
 * next call. Not thread-safe.
 */
public final class PageReader implements AutoCloseable {
    /** Every transfer, backup and scrub of every group has a reader, so this multiplies. */
    private static final int MAX_OPEN_PACKS = 16;

    private final PageStore store;
    private final ByteBuffer page = ByteBuffer.allocateDirect(PageDigest.PAGE_BYTES);
    private final LinkedHashMap<Pack, FileChannel> open = new LinkedHashMap<>(16, 0.75f, true);

    PageReader(PageStore store) {
        this.store = store;
    }

    /** Returns a page without checking its digest, or empty if no such page is stored. */
    public Optional<ByteBuffer> read(PageDigest digest, int length) throws IOException {
        if (digest.isZeros()) {
            return Optional.of(PageDigest.zeros(length));
        }
        // A second attempt follows a page that garbage collection moved during the first.
        for (int attempt = 0; attempt < 2; attempt++) {
            Location location = store.locate(digest);
            if (location == null || location.length() != length) {
                return Optional.empty();
            }
            if (read(location).isPresent()) {
                return Optional.of(page);
            }
        }
        return Optional.empty();
    }

    /** Returns true if the page is stored and still matches its digest. */
    public boolean verify(PageDigest digest, int length) throws IOException {
        return digest.isZeros() || readVerified(digest, length).isPresent();
    }

    /** Returns a stored page if it still matches its digest. */
    public Optional<ByteBuffer> readVerified(PageDigest digest, int length) throws IOException {
        for (int attempt = 0; attempt < 2; attempt++) {
            Location location = store.locate(digest);
            if (location == null || location.length() != length) {
                return Optional.empty();
            }
            if (readVerified(location).isPresent()) {
                return Optional.of(page);
            }
        }
        return Optional.empty();
    }

    Optional<ByteBuffer> readVerified(Location location) throws IOException {
        if (read(location).isEmpty()) {
            return Optional.empty();
        }
        if (!PageDigest.of(page).equals(location.digest())) {
            return lose(location, "the content does not match its digest");
        }
        store.markVerified(location);
        return Optional.of(page);
    }

    private Optional<ByteBuffer> read(Location location) throws IOException {
        FileChannel file;
        try {
            file = channel(location.pack());
        } catch (NoSuchFileException e) {
            return lose(location, "the file is missing");
        }
        try {
            if (!Pack.readFully(file, page.clear().limit(location.length()), location.offset())) {
                return lose(location, "the file is truncated");
            }
        } catch (ClosedChannelException e) {
            throw e;
        } catch (IOException e) {
            return lose(location, String.valueOf(e.getMessage()));
        }
        return Optional.of(page.flip());
    }

    private Optional<ByteBuffer> lose(Location location, String reason) {
        store.markLost(location, reason);
        return Optional.empty();
    }

    private FileChannel channel(Pack pack) throws IOException {
        FileChannel file = open.get(pack);
        if (file == null) {
            if (open.size() == MAX_OPEN_PACKS) {
                open.pollFirstEntry().getValue().close();
            }
            file = pack.open();
            open.put(pack, file);
        }
        return file;
    }

    @Override
    public void close() throws IOException {
        while (!open.isEmpty()) {
            open.pollFirstEntry().getValue().close();
        }
    }
}
