package dev.portolan.chaos.disk;

import java.io.IOException;
import java.nio.ByteOrder;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Map;

/**
 * The data directory of one process, with injectable faults. A separate state directory holds the preloaded library's undo log and a shared memory page of fault settings. Faults affect a running process immediately and last until they are cleared. Not thread-safe.
 */
public final class Disk {
    /**
 * Linux errno values.
 */
    private static final int INPUT_OUTPUT_ERROR = 5;

    private static final int NO_SPACE = 28;

    /**
 * The 64-bit slots of the shared page. Must match {@code enum fault} in {@code powercut.c}.
 */
    private enum Fault {
        LIE(0),
        SYNC_MICROS(1),
        SYNC_ERRNO(2),
        WRITE_ERRNO(3),
        CLOCK_MILLIS(4);

        private final int place;

        Fault(int place) {
            this.place = place;
        }
    }

    private static final int COUNTED_SYNCS = 5;

    private final PreloadLibrary library;
    private final Path directory;
    private final Path side;
    private final MappedByteBuffer faults;

    private Disk(PreloadLibrary library, Path directory, Path side, MappedByteBuffer faults) {
        this.library = library;
        this.directory = directory;
        this.side = side;
        this.faults = faults;
    }

    /**
 * Creates a disk with no active faults.
 * @param directory the data directory, created if it is missing
 * @param side the directory for the library's state, on the same file system
 */
    public static Disk create(PreloadLibrary library, Path directory, Path side)
            throws IOException {
        Files.createDirectories(directory);
        Files.createDirectories(side.resolve("kept"));
        try (FileChannel channel =
                FileChannel.open(
                        side.resolve("faults"),
                        StandardOpenOption.CREATE,
                        StandardOpenOption.READ,
                        StandardOpenOption.WRITE)) {
            MappedByteBuffer page = channel.map(FileChannel.MapMode.READ_WRITE, 0, 4096);
            page.order(ByteOrder.nativeOrder());
            return new Disk(library, directory.toRealPath(), side.toRealPath(), page);
        }
    }

    public Path directory() {
        return directory;
    }

    /**
 * Returns the environment variables that make a process use this disk.
 */
    public Map<String, String> environment() {
        return Map.of(
                "LD_PRELOAD", library.file().toString(),
                "POWERCUT_DIR", directory.toString(),
                "POWERCUT_SIDE", side.toString());
    }

    /**
 * Makes syncs do nothing and report success.
 */
    public void lie() {
        set(Fault.LIE, 1);
    }

    public void slowSyncs(Duration delay) {
        set(Fault.SYNC_MICROS, delay.toNanos() / 1_000);
    }

    /**
 * Makes syncs fail with EIO. As on Linux, a later sync does not write the affected pages.
 */
    public void failSyncs() {
        set(Fault.SYNC_ERRNO, INPUT_OUTPUT_ERROR);
    }

    /**
 * Makes every operation that needs space fail with ENOSPC.
 */
    public void fill() {
        set(Fault.WRITE_ERRNO, NO_SPACE);
    }

    /**
 * Shifts the process's wall clock. A negative offset sets it back.
 */
    public void moveClock(Duration ahead) {
        set(Fault.CLOCK_MILLIS, ahead.toMillis());
    }

    public void mend() {
        for (Fault fault : Fault.values()) {
            set(fault, 0);
        }
    }

    /**
 * Returns the number of sync calls on this disk's files and directories.
 */
    public long syncs() {
        return faults.getLong(COUNTED_SYNCS * Long.BYTES);
    }

    /**
 * Rolls back unsynced changes. No process may be using the disk.
 * @throws IOException if the undo log does not match the files
 */
    public RolledBack cutPower(PowerCut cut) throws IOException {
        return cut.apply(directory, side);
    }

    private void set(Fault fault, long value) {
        faults.putLong(fault.place * Long.BYTES, value);
    }
}
