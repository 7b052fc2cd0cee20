package dev.portolan.replication.generation;

import dev.portolan.replication.linux.FileStatus;
import dev.portolan.replication.linux.FileSystemMagic;
import dev.portolan.replication.pages.NamespaceShares;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The inode number and ctime of the files that a scan has read, by their position in its manifest.
 * A file whose stamp is unchanged need not be read again. No process can set a ctime, but it misses
 * three kinds of write, so a stamp is recorded only after these precautions:
 *
 * <ol>
 *   <li>A write in the same clock tick as the previous one leaves the ctime equal. The ctime must
 *       therefore be {@link #SETTLE_TIME} old.
 *   <li>A write sets the ctime before it copies its data. The reader takes the inode's lock once,
 *       which waits for buffered writes; the settle time covers direct I/O.
 *   <li>A store to a dirty page of a shared mapping causes no fault, and so no new ctime. The
 *       reader first writes the dirty pages back, which write-protects them.
 * </ol>
 *
 * <p>That reasoning holds for ext4, XFS and Btrfs. Files elsewhere get no stamp: tmpfs never
 * write-protects pages, and a network file system has another clock. Not thread-safe.
 */
final class ChangeStamps {
    static final Duration SETTLE_TIME = Duration.ofSeconds(1);

    private static final long SECOND_NANOS = 1_000_000_000;

    private static final int CHUNK_ENTRIES = 512;
    private static final int CHUNK_BYTES = 2 * CHUNK_ENTRIES * Long.BYTES;

    private final NamespaceShares.Account heap;

    /** The identity and the ctime of each entry. An entry without a stamp has no ctime. */
    private final List<long[]> chunks = new ArrayList<>();

    ChangeStamps(NamespaceShares.Account heap) {
        this.heap = heap;
    }

    /**
     * @param fileSystem a magic number of statfs(2)
     */
    static boolean areReliableOn(int fileSystem) {
        return fileSystem == FileSystemMagic.EXT4
                || fileSystem == FileSystemMagic.XFS
                || fileSystem == FileSystemMagic.BTRFS;
    }

    /**
     * Returns true if any later write will change the ctime, given a clock read before the stat.
     */
    static boolean isSettled(FileStatus status, long fileClockNanos) {
        // An ext4 with small inodes truncates times to seconds.
        long truncation = status.changeNanos() % SECOND_NANOS == 0 ? SECOND_NANOS : 0;
        return status.changeNanos() + truncation + SETTLE_TIME.toNanos() < fileClockNanos;
    }

    /** Records an entry's inode and, if {@code stamped}, its ctime. */
    void record(int ordinal, FileStatus status, boolean stamped) throws IOException {
        set(ordinal, identity(status), stamped ? status.changeNanos() : 0);
    }

    /** Takes over what another scan has recorded for an entry. */
    void copy(int ordinal, ChangeStamps from, int fromOrdinal) throws IOException {
        set(ordinal, from.get(fromOrdinal, 0), from.get(fromOrdinal, 1));
    }

    boolean matches(int ordinal, FileStatus status) {
        return get(ordinal, 1) != 0
                && get(ordinal, 0) == identity(status)
                && get(ordinal, 1) == status.changeNanos();
    }

    /** Returns the entry's inode number, modulo 2^32. */
    int inode(int ordinal) {
        return (int) get(ordinal, 0);
    }

    /** Returns a number above the position of every recorded entry. */
    int limit() {
        return chunks.size() * CHUNK_ENTRIES;
    }

    long heapBytes() {
        return (long) chunks.size() * CHUNK_BYTES;
    }

    /** Forgets every {@code period}th stamp, starting with the entry {@code first}. */
    void expire(int first, int period) throws IOException {
        for (int ordinal = first; ordinal < limit(); ordinal += period) {
            set(ordinal, 0, 0);
        }
    }

    private long get(int ordinal, int field) {
        return ordinal < limit()
                ? chunks.get(ordinal / CHUNK_ENTRIES)[2 * (ordinal % CHUNK_ENTRIES) + field]
                : 0;
    }

    private void set(int ordinal, long identity, long changeNanos) throws IOException {
        while (ordinal >= limit()) {
            heap.take(CHUNK_BYTES);
            chunks.add(new long[2 * CHUNK_ENTRIES]);
        }
        long[] chunk = chunks.get(ordinal / CHUNK_ENTRIES);
        chunk[2 * (ordinal % CHUNK_ENTRIES)] = identity;
        chunk[2 * (ordinal % CHUNK_ENTRIES) + 1] = changeNanos;
    }

    /** A device number has 32 bits, so the lower half is that of the inode number. */
    private static long identity(FileStatus status) {
        return status.inode() ^ Long.reverse(status.fileSystem());
    }
}
