package dev.portolan.control.raft.disk;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.zip.CRC32;

/**
 * A small file that stores the highest log index this node has acknowledged as durable. If the
 * journal ends before that index at startup, the node has lost entries that may count towards a
 * quorum.
 *
 * <p>The file is written after every fsync of the journal, so it is exact after a process crash. It
 * is synced every {@link #SYNC_INTERVAL}, so a power loss can only lose the updates of the last
 * interval. Writes alternate between two slots, so one slot is always intact. Thread-safe.
 */
public final class DurableIndexFile implements AutoCloseable {
    /**
     * The interval between background syncs, and thus the time by which this file may lag the
     * journal.
     */
    public static final Duration SYNC_INTERVAL = Duration.ofMillis(100);

    private static final int FORMAT = 1;

    /** A slot holds a checksum, the format version, a sequence number and the index. */
    private static final int SLOT_BYTES = Long.BYTES + Integer.BYTES + 2 * Long.BYTES;

    /** Puts each slot in its own sector, because disks write a sector atomically. */
    private static final int SLOT_SPACING_BYTES = 4_096;

    private final String name;
    private final DiskFile file;
    private final FatalHandler fatalHandler;
    private final ByteBuffer slot = ByteBuffer.allocateDirect(SLOT_BYTES);
    private final CRC32 crc = new CRC32();
    // guarded by this
    private long sequence;
    private long storedIndex;
    private boolean dirty;
    private final Object syncLock = new Object();
    // guarded by syncLock
    private boolean closed;

    private record Slot(long sequence, long index) {}

    private DurableIndexFile(String name, DiskFile file, FatalHandler fatalHandler) {
        this.name = name;
        this.file = file;
        this.fatalHandler = fatalHandler;
    }

    /**
     * Opens or creates the file and verifies that the journal reaches the stored index. The caller
     * must run {@link #syncPeriodically} on a background thread.
     *
     * @param lastIndex the last index found in the journal, or 0 if it is empty
     * @param endDescription a description of where and why the journal ends, for the error message
     * @throws IllegalStateException if the journal ends too early, or this file is corrupt, or is
     *     missing although the journal has entries
     */
    public static DurableIndexFile open(
            Disk disk,
            String name,
            long lastIndex,
            String endDescription,
            FatalHandler fatalHandler)
            throws IOException {
        boolean isNew = !disk.listFiles().contains(name);
        if (isNew && lastIndex > 0) {
            throw LogCorruption.exception(
                    disk.describe(name)
                            + " is missing although the journal has "
                            + lastIndex
                            + " entries");
        }
        if (isNew) {
            ByteBuffer initialContent = ByteBuffer.allocate(2 * SLOT_SPACING_BYTES);
            encodeSlot(initialContent.slice(SLOT_SPACING_BYTES, SLOT_BYTES), new CRC32(), 1, 0);
            disk.writeAtomically(name, initialContent);
        }
        DiskFile file = disk.open(name);
        DurableIndexFile indexFile = new DurableIndexFile(disk.describe(name), file, fatalHandler);
        try {
            indexFile.read();
            if (lastIndex < indexFile.storedIndex) {
                throw LogCorruption.exception(
                        endDescription
                                + ", but this node has confirmed entries up to "
                                + indexFile.storedIndex
                                + ": the tail of the log is lost");
            }
            return indexFile;
        } catch (IOException | RuntimeException e) {
            file.close();
            throw e;
        }
    }

    /**
     * Opens a file whose index is only a hint and may safely be stale. A missing or corrupt file
     * reads as 0.
     */
    public static DurableIndexFile openLenient(Disk disk, String name, FatalHandler fatalHandler)
            throws IOException {
        DiskFile file = disk.listFiles().contains(name) ? disk.open(name) : disk.create(name);
        DurableIndexFile indexFile = new DurableIndexFile(disk.describe(name), file, fatalHandler);
        Slot first = indexFile.readSlot(0);
        Slot second = indexFile.readSlot(1);
        Slot newest = first.sequence() > second.sequence() ? first : second;
        indexFile.sequence = newest.sequence();
        indexFile.storedIndex = newest.index();
        return indexFile;
    }

    /** Raises the stored index. Call this after the journal has been synced up to {@code index}. */
    public synchronized void advanceTo(long index) {
        if (index > storedIndex) {
            write(index);
        }
    }

    /**
     * Lowers the stored index and syncs the file. Call this before truncating the entries after
     * {@code index}.
     */
    public synchronized void rewindTo(long index) {
        if (index < storedIndex) {
            write(index);
            synchronized (syncLock) {
                sync();
            }
        }
    }

    public synchronized long index() {
        return storedIndex;
    }

    /** Syncs pending writes every {@link #SYNC_INTERVAL}. Blocks until the file is closed. */
    public void syncPeriodically() {
        try {
            do {
                Thread.sleep(SYNC_INTERVAL);
            } while (syncIfDirty());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() throws IOException {
        synchronized (syncLock) {
            if (!closed) {
                closed = true;
                try (file) {
                    file.sync();
                }
            }
        }
    }

    private void read() throws IOException {
        Slot first = readSlot(0);
        Slot second = readSlot(1);
        Slot newest = first.sequence() > second.sequence() ? first : second;
        if (newest.sequence() == 0) {
            throw LogCorruption.exception(name + " is damaged or has an unsupported format");
        }
        sequence = newest.sequence();
        storedIndex = newest.index();
    }

    /** Reads a slot. A missing or torn slot has sequence number 0. */
    private Slot readSlot(int slotNumber) throws IOException {
        long position = (long) slotNumber * SLOT_SPACING_BYTES;
        if (file.size() < position + SLOT_BYTES) {
            return new Slot(0, 0);
        }
        file.read(slot.clear(), position);
        slot.flip();
        long checksum = slot.getLong();
        if (checksum != checksum(slot, crc) || slot.getInt() != FORMAT) {
            return new Slot(0, 0);
        }
        return new Slot(slot.getLong(), slot.getLong());
    }

    private void write(long index) {
        sequence++;
        encodeSlot(slot.clear(), crc, sequence, index);
        try {
            file.write(slot, (sequence % 2) * SLOT_SPACING_BYTES);
        } catch (IOException e) {
            throw failStop(e);
        }
        storedIndex = index;
        dirty = true;
    }

    private static void encodeSlot(ByteBuffer slot, CRC32 crc, long sequence, long index) {
        slot.putLong(0).putInt(FORMAT).putLong(sequence).putLong(index);
        slot.putLong(0, checksum(slot, crc)).flip();
    }

    private static long checksum(ByteBuffer slot, CRC32 crc) {
        crc.reset();
        crc.update(slot.slice(Long.BYTES, SLOT_BYTES - Long.BYTES));
        return crc.getValue();
    }

    /**
     * Syncs outside the monitor, so that {@link #advanceTo} does not wait for the disk. Returns
     * false once closed.
     */
    private boolean syncIfDirty() {
        boolean wasDirty;
        synchronized (this) {
            wasDirty = dirty;
            dirty = false;
        }
        synchronized (syncLock) {
            if (wasDirty && !closed) {
                sync();
            }
            return !closed;
        }
    }

    private void sync() {
        try {
            file.sync();
        } catch (IOException e) {
            throw failStop(e);
        }
    }

    private UncheckedIOException failStop(IOException e) {
        fatalHandler.stop(name + " cannot be written", e);
        return new UncheckedIOException(e);
    }
}
