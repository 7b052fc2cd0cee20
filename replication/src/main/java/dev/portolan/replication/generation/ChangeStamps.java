package dev.portolan.replication.generation;

import dev.portolan.replication.linux.FileStatus;

import java.time.Duration;
import java.util.Arrays;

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

    /** Two values for each entry. An entry without a stamp has zeros. */
    private long[] stamps = new long[0];

    /**
     * Returns true if any later write will change the ctime, given a clock read before the stat.
     */
    static boolean isSettled(FileStatus status, long fileClockNanos) {
        // An ext4 with small inodes truncates times to seconds.
        long truncation = status.changeNanos() % SECOND_NANOS == 0 ? SECOND_NANOS : 0;
        return status.changeNanos() + truncation + SETTLE_TIME.toNanos() < fileClockNanos;
    }

    void record(int ordinal, FileStatus status) {
        if (2 * ordinal >= stamps.length) {
            stamps = Arrays.copyOf(stamps, 2 * (ordinal + ordinal / 4 + 64));
        }
        stamps[2 * ordinal] = identity(status);
        stamps[2 * ordinal + 1] = status.changeNanos();
    }

    boolean matches(int ordinal, FileStatus status) {
        return 2 * ordinal < stamps.length
                && stamps[2 * ordinal] == identity(status)
                && stamps[2 * ordinal + 1] == status.changeNanos();
    }

    /** Forgets every {@code period}th stamp, starting with the entry {@code first}. */
    void expire(int first, int period) {
        for (int i = 2 * first; i < stamps.length; i += 2 * period) {
            stamps[i] = 0;
            stamps[i + 1] = 0;
        }
    }

    private static long identity(FileStatus status) {
        return status.inode() ^ Long.reverse(status.fileSystem());
    }
}
