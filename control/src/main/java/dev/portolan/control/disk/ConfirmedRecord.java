package dev.portolan.control.disk;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.zip.CRC32;

/**
 * A small file that stores the highest log index this node has acknowledged as durable. If the journal ends before that index at startup, the node has lost entries that may count towards a quorum.
 * 
 * <p>The file is written after every fsync of the journal, so it is exact after a process crash. It is synced every {@link #LAG}, so a power loss can only lose the updates of the last interval. Writes alternate between two slots, so one slot is always intact. Thread-safe.
 */
public final class ConfirmedRecord implements AutoCloseable {
    /**
 * The interval between background syncs, and thus the time by which this file may lag the journal.
 */
    public static final Duration LAG = Duration.ofMillis(100);

    private static final int FORMAT = 1;

    /**
 * A slot holds a checksum, the format version, a sequence number and the index.
 */
    private static final int SLOT = Long.BYTES + Integer.BYTES + 2 * Long.BYTES;

    /**
 * Puts each slot in its own sector, because disks write a sector atomically.
 */
    private static final int APART = 4_096;

    private final String name;
    private final DiskFile file;
    private final FatalHandler fatal;
    private final ByteBuffer slot = ByteBuffer.allocateDirect(SLOT);
    private final CRC32 crc = new CRC32();
    // guarded by this
    private long writing;
    private long confirmed;
    private boolean unforced;
    private final Object forcing = new Object();
    // guarded by syncLock
    private boolean closed;

    private record Slot(long writing, long index) {}

    private ConfirmedRecord(String name, DiskFile file, FatalHandler fatal) {
        this.name = name;
        this.file = file;
        this.fatal = fatal;
    }

    /**
 * Opens or creates the file and verifies that the journal reaches the stored index. The caller must run {@link #forceNowAndThen} on a background thread.
 * @param last the last index found in the journal, or 0 if it is empty
 * @param end a description of where and why the journal ends, for the error message
 * @throws IllegalStateException if the journal ends too early, or this file is corrupt, or is missing although the journal has entries
 */
    public static ConfirmedRecord open(
            Disk disk, String name, long last, String end, FatalHandler fatal) throws IOException {
        boolean isNew = !disk.names().contains(name);
        if (isNew && last > 0) {
            throw LostLog.because(
                    disk.describe(name) + " is missing although the journal has " + last + " entries");
        }
        if (isNew) {
            ByteBuffer first = ByteBuffer.allocate(2 * APART);
            fill(first.slice(APART, SLOT), new CRC32(), 1, 0);
            disk.replace(name, first);
        }
        DiskFile file = disk.open(name);
        ConfirmedRecord record = new ConfirmedRecord(disk.describe(name), file, fatal);
        try {
            record.read();
            if (last < record.confirmed) {
                throw LostLog.because(
                        end + ", but this node has confirmed entries up to " + record.confirmed + ": the tail of the log is lost");
            }
            return record;
        } catch (IOException | RuntimeException e) {
            file.close();
            throw e;
        }
    }

    /**
 * Opens a file whose index is only a hint and may safely be stale. A missing or corrupt file reads as 0.
 */
    public static ConfirmedRecord hint(Disk disk, String name, FatalHandler fatal)
            throws IOException {
        DiskFile file = disk.names().contains(name) ? disk.open(name) : disk.create(name);
        ConfirmedRecord record = new ConfirmedRecord(disk.describe(name), file, fatal);
        Slot first = record.readSlot(0);
        Slot second = record.readSlot(1);
        Slot newest = first.writing() > second.writing() ? first : second;
        record.writing = newest.writing();
        record.confirmed = newest.index();
        return record;
    }

    /**
 * Raises the stored index. Call this after the journal has been synced up to {@code index}.
 */
    public synchronized void raise(long index) {
        if (index > confirmed) {
            write(index);
        }
    }

    /**
 * Lowers the stored index and syncs the file. Call this before truncating the entries after {@code index}.
 */
    public synchronized void lower(long index) {
        if (index < confirmed) {
            write(index);
            synchronized (forcing) {
                force();
            }
        }
    }

    public synchronized long confirmed() {
        return confirmed;
    }

    /**
 * Syncs pending writes every {@link #LAG}. Blocks until the file is closed.
 */
    public void forceNowAndThen() {
        try {
            do {
                Thread.sleep(LAG);
            } while (forceIfNeeded());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() throws IOException {
        synchronized (forcing) {
            if (!closed) {
                closed = true;
                try (file) {
                    file.force();
                }
            }
        }
    }

    private void read() throws IOException {
        Slot first = readSlot(0);
        Slot second = readSlot(1);
        Slot newest = first.writing() > second.writing() ? first : second;
        if (newest.writing() == 0) {
            throw LostLog.because(name + " is damaged or has an unsupported format");
        }
        writing = newest.writing();
        confirmed = newest.index();
    }

    /**
 * Reads a slot. A missing or torn slot has sequence number 0.
 */
    private Slot readSlot(int place) throws IOException {
        long position = (long) place * APART;
        if (file.size() < position + SLOT) {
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
        writing++;
        fill(slot.clear(), crc, writing, index);
        try {
            file.write(slot, (writing % 2) * APART);
        } catch (IOException e) {
            throw stopped(e);
        }
        confirmed = index;
        unforced = true;
    }

    private static void fill(ByteBuffer slot, CRC32 crc, long writing, long index) {
        slot.putLong(0).putInt(FORMAT).putLong(writing).putLong(index);
        slot.putLong(0, checksum(slot, crc)).flip();
    }

    private static long checksum(ByteBuffer slot, CRC32 crc) {
        crc.reset();
        crc.update(slot.slice(Long.BYTES, SLOT - Long.BYTES));
        return crc.getValue();
    }

    /**
 * Syncs outside the monitor, so that {@link #raise} does not wait for the disk. Returns false once closed.
 */
    private boolean forceIfNeeded() {
        boolean isNeeded;
        synchronized (this) {
            isNeeded = unforced;
            unforced = false;
        }
        synchronized (forcing) {
            if (isNeeded && !closed) {
                force();
            }
            return !closed;
        }
    }

    private void force() {
        try {
            file.force();
        } catch (IOException e) {
            throw stopped(e);
        }
    }

    private UncheckedIOException stopped(IOException e) {
        fatal.stop(name + " cannot be written", e);
        return new UncheckedIOException(e);
    }
}
