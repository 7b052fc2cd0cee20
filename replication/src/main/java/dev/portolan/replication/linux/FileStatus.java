package dev.portolan.replication.linux;

import java.nio.ByteBuffer;
import java.util.OptionalLong;

/**
 * The result of statx(2).
 *
 * @param permissions the mode without the file type, including setuid, setgid and sticky
 * @param changeNanos the ctime, in nanoseconds since 1970
 * @param fileSystem the number of the device that holds the inode
 * @param deviceNumber the {@code dev_t} that a device node refers to
 */
public record FileStatus(
        FileType type,
        int permissions,
        int uid,
        int gid,
        long modifiedSeconds,
        int modifiedNanos,
        long changeNanos,
        long sizeBytes,
        long allocatedBytes,
        int linkCount,
        long fileSystem,
        long inode,
        long deviceNumber,
        boolean isMountPoint) {
    private static final long ATTRIBUTE_MOUNT_ROOT = 0x2000;

    /** Decodes a {@code struct statx}, whose layout is the same on all architectures. */
    static FileStatus decode(ByteBuffer statx) {
        int mode = Short.toUnsignedInt(statx.getShort(28));
        return new FileStatus(
                FileType.of(mode),
                mode & 07777,
                statx.getInt(20),
                statx.getInt(24),
                statx.getLong(112),
                statx.getInt(120),
                statx.getLong(96) * 1_000_000_000 + statx.getInt(104),
                statx.getLong(40),
                statx.getLong(48) * 512,
                statx.getInt(16),
                makedev(statx.getInt(136), statx.getInt(140)),
                statx.getLong(32),
                makedev(statx.getInt(128), statx.getInt(132)),
                (statx.getLong(8) & ATTRIBUTE_MOUNT_ROOT) != 0);
    }

    /**
     * Returns the inode number in a {@code struct statx} of a regular file. Others, such as an
     * eventfd, may have no type.
     */
    static OptionalLong inodeOfRegularFile(ByteBuffer statx) {
        return (statx.getShort(28) & FileType.MASK) == FileType.REGULAR.bits()
                ? OptionalLong.of(statx.getLong(32))
                : OptionalLong.empty();
    }

    private static long makedev(long major, long minor) {
        return ((major & 0xfff) << 8) | (minor & 0xff) | ((minor & 0xfff00) << 12);
    }

    /** Returns the time that a file changed now would get, in nanoseconds since 1970. */
    public static long fileClockNanos() {
        SystemCall.Scratch scratch = SystemCall.Scratch.current();
        int realtimeCoarse = 5;
        if (SystemCall.CLOCK_GETTIME.call(realtimeCoarse, scratch.dataAddress) < 0) {
            throw new IllegalStateException("the kernel has no CLOCK_REALTIME_COARSE");
        }
        return scratch.data.getLong(0) * 1_000_000_000 + scratch.data.getLong(8);
    }
}
