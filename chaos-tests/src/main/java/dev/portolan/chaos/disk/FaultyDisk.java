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
 * The data directory of one process, with injectable faults. A separate state directory holds the
 * preloaded library's undo log and a shared memory page of fault settings. Faults affect a running
 * process immediately and last until they are cleared. Not thread-safe.
 */
public final class FaultyDisk {
    /** Linux errno values. */
    private static final int EIO = 5;

    private static final int ENOSPC = 28;

    /** The 64-bit slots of the shared page. Must match {@code enum fault} in {@code powercut.c}. */
    private enum FaultSlot {
        LIE(0),
        SYNC_MICROS(1),
        SYNC_ERRNO(2),
        WRITE_ERRNO(3),
        CLOCK_MILLIS(4);

        private final int index;

        FaultSlot(int index) {
            this.index = index;
        }
    }

    private static final int SYNC_COUNT_INDEX = 5;

    private final PreloadLibrary library;
    private final Path directory;
    private final Path stateDirectory;
    private final MappedByteBuffer faults;

    private FaultyDisk(
            PreloadLibrary library, Path directory, Path stateDirectory, MappedByteBuffer faults) {
        this.library = library;
        this.directory = directory;
        this.stateDirectory = stateDirectory;
        this.faults = faults;
    }

    /**
     * Creates a disk with no active faults.
     *
     * @param directory the data directory, created if it is missing
     * @param stateDirectory the directory for the library's state, on the same file system
     */
    public static FaultyDisk create(PreloadLibrary library, Path directory, Path stateDirectory)
            throws IOException {
        Files.createDirectories(directory);
        Files.createDirectories(stateDirectory.resolve("kept"));
        try (FileChannel channel =
                FileChannel.open(
                        stateDirectory.resolve("faults"),
                        StandardOpenOption.CREATE,
                        StandardOpenOption.READ,
                        StandardOpenOption.WRITE)) {
            MappedByteBuffer page = channel.map(FileChannel.MapMode.READ_WRITE, 0, 4096);
            page.order(ByteOrder.nativeOrder());
            return new FaultyDisk(
                    library, directory.toRealPath(), stateDirectory.toRealPath(), page);
        }
    }

    public Path directory() {
        return directory;
    }

    /** Returns the environment variables that make a process use this disk. */
    public Map<String, String> environment() {
        return Map.of(
                "LD_PRELOAD", library.file().toString(),
                "POWERCUT_DIR", directory.toString(),
                "POWERCUT_SIDE", stateDirectory.toString());
    }

    /** Makes syncs do nothing and report success. */
    public void ignoreSyncs() {
        set(FaultSlot.LIE, 1);
    }

    public void slowSyncs(Duration delay) {
        set(FaultSlot.SYNC_MICROS, delay.toNanos() / 1_000);
    }

    /** Makes syncs fail with EIO. As on Linux, a later sync does not write the affected pages. */
    public void failSyncs() {
        set(FaultSlot.SYNC_ERRNO, EIO);
    }

    /** Makes every operation that needs space fail with ENOSPC. */
    public void simulateFull() {
        set(FaultSlot.WRITE_ERRNO, ENOSPC);
    }

    /** Shifts the process's wall clock. A negative offset sets it back. */
    public void setClockOffset(Duration offset) {
        set(FaultSlot.CLOCK_MILLIS, offset.toMillis());
    }

    public void clearFaults() {
        for (FaultSlot fault : FaultSlot.values()) {
            set(fault, 0);
        }
    }

    /** Returns the number of sync calls on this disk's files and directories. */
    public long syncCount() {
        return faults.getLong(SYNC_COUNT_INDEX * Long.BYTES);
    }

    /**
     * Rolls back unsynced changes. No process may be using the disk.
     *
     * @throws IOException if the undo log does not match the files
     */
    public RollbackSummary cutPower(PowerCut powerCut) throws IOException {
        return powerCut.apply(directory, stateDirectory);
    }

    private void set(FaultSlot fault, long value) {
        faults.putLong(fault.index * Long.BYTES, value);
    }
}
