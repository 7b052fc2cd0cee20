package dev.portolan.replication.pages;

import dev.portolan.model.resource.Namespace;
import dev.portolan.replication.pages.PageIndex.Location;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The pages of one volume group, by digest, in a directory of packs. An added page is readable at
 * once, and durable after {@link #sync}. Thread-safe.
 */
public final class PageStore {
    private static final Logger LOG = LoggerFactory.getLogger(PageStore.class);
    private static final Pattern PACK_NAME = Pattern.compile("\\d{12}\\.pack");
    private static final int WRITE_BUFFER_BYTES = 256 << 10;

    /** Adding waits for the disk once this many full packs are being synced. */
    private static final int MAX_PACKS_IN_FLIGHT = 4;

    private final Path directory;
    private final NamespaceShares.Account heap;
    private final NamespaceShares.Account disk;

    // All guarded by this.
    private final Set<Pack> packs = new LinkedHashSet<>();
    private PageIndex index;
    private final List<PackWriter> unsynced = new ArrayList<>();
    private final ByteBuffer writeBuffer = ByteBuffer.allocateDirect(WRITE_BUFFER_BYTES);
    private @Nullable PackWriter current;
    private long lastPackNumber;
    private long addedBytes;
    private long lossCount;

    private boolean closed;

    /** Creates the store of an existing directory. Call {@link #load} next. */
    public PageStore(Path directory, StoreBudget budget, Namespace namespace) {
        this.directory = directory;
        heap = budget.heap().open(namespace);
        disk = budget.disk().open(namespace);
        index = new PageIndex(directory);
    }

    /**
     * Indexes the packs. Deletes unsealed ones, and those with a damaged table. Safe to repeat
     * after a failure.
     */
    public synchronized void load() throws IOException {
        packs.clear();
        index.close();
        index = new PageIndex(directory);
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.sorted().toList()) {
                recover(file);
            }
        }
        charge();
        // A process that was killed may have left renames that are not durable yet.
        syncDirectory();
    }

    private void recover(Path file) throws IOException {
        String name = String.valueOf(file.getFileName());
        if (name.endsWith(PackWriter.UNSEALED_SUFFIX)
                || name.startsWith(ScratchArray.FILE_PREFIX)) {
            Files.delete(file);
        } else if (PACK_NAME.matcher(name).matches()) {
            lastPackNumber = Long.parseLong(name.substring(0, name.indexOf('.')));
            Optional<PackTable> table = PackTable.read(file);
            if (table.isPresent()) {
                Pack pack = Pack.sealed(file);
                packs.add(pack);
                for (int slot = 0; slot < table.get().count(); slot++) {
                    index.append(pack, table.get().digest(slot), table.get().length(slot));
                }
            } else {
                LOG.error("event=pack-damaged file={} reason=\"its table is unreadable\"", file);
                Files.delete(file);
            }
        }
    }

    private synchronized void charge() {
        heap.set(closed ? 0 : packs.stream().mapToLong(Pack::heapBytes).sum());
        disk.set(closed ? 0 : storedBytes());
    }

    /** Makes the pages durable and returns their budget. Do not use the store afterwards. */
    public void close() throws IOException {
        try {
            sync();
        } finally {
            synchronized (this) {
                closed = true;
                charge();
                index.close();
            }
        }
    }

    public synchronized boolean contains(PageDigest digest) throws IOException {
        return digest.isZeros() || index.find(digest) != null;
    }

    /** Stores a page unless it is present. Does not consume the buffer, or check the digest. */
    public synchronized void add(PageDigest digest, ByteBuffer page) throws IOException {
        if (!contains(digest)) {
            if (current == null) {
                // A pack is charged when it is sealed.
                heap.take(0);
                disk.take(0);
            }
            append(digest, page);
            addedBytes += page.remaining();
        }
    }

    synchronized void append(PageDigest digest, ByteBuffer page) throws IOException {
        PackWriter writer = current;
        if (writer == null) {
            if (unsynced.size() >= MAX_PACKS_IN_FLIGHT) {
                awaitSealed(unsynced.get(unsynced.size() - MAX_PACKS_IN_FLIGHT));
            }
            String name = String.format(Locale.ROOT, "%012d.pack", ++lastPackNumber);
            writer = new PackWriter(directory.resolve(name), writeBuffer);
            packs.add(writer.pack());
            current = writer;
        }
        try {
            writer.append(digest, page);
            index.append(writer.pack(), digest, page.remaining());
        } catch (IOException e) {
            throw abandon(writer, e);
        }
        if (writer.isFull()) {
            sealCurrent();
        }
    }

    /** Makes every page that is present durable. The pages that fail are lost. */
    public void sync() throws IOException {
        List<PackWriter> pending;
        synchronized (this) {
            sealCurrent();
            pending = List.copyOf(unsynced);
        }
        if (pending.isEmpty()) {
            return;
        }
        for (PackWriter writer : pending) {
            awaitSealed(writer);
        }
        syncDirectory();
        synchronized (this) {
            unsynced.removeAll(Set.copyOf(pending));
        }
    }

    private void sealCurrent() throws IOException {
        PackWriter writer = current;
        if (writer != null) {
            try {
                writer.seal();
            } catch (IOException e) {
                throw abandon(writer, e);
            }
            unsynced.add(writer);
            current = null;
            charge();
        }
    }

    private void awaitSealed(PackWriter writer) throws IOException {
        try {
            writer.awaitSealed();
        } catch (IOException e) {
            throw abandon(writer, e);
        }
    }

    private synchronized IOException abandon(PackWriter writer, IOException failure) {
        if (writer.equals(current)) {
            current = null;
        }
        unsynced.remove(writer);
        remove(List.of(writer.pack()));
        lossCount++;
        try {
            writer.abandon();
        } catch (IOException e) {
            failure.addSuppressed(e);
        }
        return failure;
    }

    private void syncDirectory() throws IOException {
        try (FileChannel channel = FileChannel.open(directory)) {
            channel.force(true);
        }
    }

    public synchronized long storedBytes() {
        return packs.stream().mapToLong(Pack::dataBytes).sum();
    }

    public PageReader reader() {
        return new PageReader(this);
    }

    /** Returns a number that grows whenever a page is lost to damage or to a failed write. */
    public synchronized long lossCount() {
        return lossCount;
    }

    /** Returns the total size of the pages added since the store was opened. */
    public synchronized long addedBytes() {
        return addedBytes;
    }

    synchronized @Nullable Location locate(PageDigest digest) throws IOException {
        Location location = index.find(digest);
        PackWriter writer = current;
        if (location != null && writer != null && writer.pack().equals(location.pack())) {
            try {
                writer.flush();
            } catch (IOException e) {
                throw abandon(writer, e);
            }
        }
        return location;
    }

    /** Returns a page of a sealed pack, or empty if the pack has been deleted. */
    synchronized Optional<Location> locate(Pack pack, int slot) throws IOException {
        return packs.contains(pack) ? Optional.of(index.locate(pack, slot)) : Optional.empty();
    }

    synchronized void markVerified(Location location) {
        location.pack().verified.set(location.slot());
    }

    synchronized void markLost(Location location, String reason) {
        Pack pack = location.pack();
        if (packs.contains(pack) && !pack.lost.get(location.slot())) {
            if (pack.lost.isEmpty()) {
                LOG.error("event=pack-damaged file={} reason=\"{}\"", pack, reason);
            }
            pack.lost.set(location.slot());
            lossCount++;
        }
    }

    /** Marks a page as in use, and returns false if it is absent. */
    synchronized boolean mark(PageDigest digest) throws IOException {
        Location location = index.find(digest);
        if (location != null && !location.pack().marked.get(location.slot())) {
            location.pack().marked.set(location.slot());
            location.pack().markedBytes += location.length();
        }
        return location != null;
    }

    /** Returns the packs that are complete, oldest first. */
    synchronized List<Pack> sealedPacks() {
        PackWriter writer = current;
        return packs.stream()
                .filter(pack -> writer == null || !writer.pack().equals(pack))
                .toList();
    }

    /** Deletes packs whose live pages have durable copies elsewhere. */
    void delete(Collection<Pack> obsolete) throws IOException {
        if (obsolete.isEmpty()) {
            return;
        }
        remove(obsolete);
        for (Pack pack : obsolete) {
            pack.delete();
        }
    }

    private synchronized void remove(Collection<Pack> obsolete) {
        obsolete.forEach(packs::remove);
        obsolete.forEach(index::remove);
        charge();
    }
}
