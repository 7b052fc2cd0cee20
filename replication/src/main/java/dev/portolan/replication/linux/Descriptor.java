package dev.portolan.replication.linux;

import dev.portolan.model.resource.MessageText;
import dev.portolan.replication.linux.SystemCall.Scratch;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * An open file descriptor, with the operations on its inode's metadata. They reach that inode
 * whatever happens to its name meanwhile. Callers must not close it while another thread uses it.
 */
public sealed class Descriptor implements AutoCloseable
        permits FileSystemEvents, Inode, OpenDirectory, OpenFile {
    private static final boolean ARM64 = System.getProperty("os.arch").equals("aarch64");

    static final int AT_FDCWD = -100;
    static final int AT_SYMLINK_NOFOLLOW = 0x100;
    static final int O_RDWR = 02;
    static final int O_EXCL = 0200;
    static final int O_CREAT_EXCL = 0300;
    static final int O_NONBLOCK = 04000;
    static final int O_DIRECTORY = ARM64 ? 040000 : 0200000;
    static final int O_NOFOLLOW = ARM64 ? 0100000 : 0400000;
    static final int O_NOATIME = 01000000;
    static final int O_CLOEXEC = 02000000;
    static final int O_PATH = 010000000;
    static final int O_TMPFILE = 020000000 | O_DIRECTORY;
    static final int STATX_BASIC_STATS = 0x7ff;

    private static final int AT_EMPTY_PATH = 0x1000;
    private static final long UTIME_OMIT = (1L << 30) - 2;

    final int fd;

    /** The path for error messages. It is never resolved. */
    final String path;

    private boolean closed;

    Descriptor(int fd, String path) {
        this.fd = fd;
        this.path = path;
    }

    public FileStatus status() throws IOException {
        Scratch scratch = Scratch.current();
        check(
                "stat",
                SystemCall.STATX.call(
                        fd,
                        scratch.text(0, ""),
                        AT_EMPTY_PATH,
                        STATX_BASIC_STATS,
                        scratch.dataAddress));
        return FileStatus.decode(scratch.data);
    }

    /** Returns the extended attributes that this process may read, which include POSIX ACLs. */
    public SortedMap<String, String> extendedAttributes() throws IOException {
        Scratch scratch = Scratch.current();
        SortedMap<String, String> attributes = new TreeMap<>();
        long self = self();
        long length = SystemCall.LISTXATTR.call(self, scratch.dataAddress, Scratch.DATA_BYTES);
        if (length == 0 || length == -ErrnoException.EOPNOTSUPP) {
            return attributes;
        }
        String names = scratch.dataAsText(0, (int) check("list the attributes of", length));
        for (String name : Arrays.asList(names.split("\0"))) {
            long size =
                    SystemCall.GETXATTR.call(
                            self,
                            scratch.text(1, name),
                            scratch.dataAddress,
                            Scratch.DATA_BYTES,
                            0);
            if (size != -ErrnoException.ENODATA) {
                attributes.put(
                        name, scratch.dataAsText(0, (int) check("read an attribute of", size)));
            }
        }
        return attributes;
    }

    public void setExtendedAttribute(String name, String value) throws IOException {
        Scratch scratch = Scratch.current();
        scratch.data.put(0, value.getBytes(StandardCharsets.ISO_8859_1));
        check(
                "set the attribute " + MessageText.printable(name) + " of",
                SystemCall.SETXATTR.call(
                        self(), scratch.text(1, name), scratch.dataAddress, value.length(), 0));
    }

    public void removeExtendedAttribute(String name) throws IOException {
        check(
                "remove an attribute of",
                SystemCall.REMOVEXATTR.call(self(), Scratch.current().text(1, name)));
    }

    /** Sets the owner. The kernel then clears setuid, setgid and file capabilities. */
    public void setOwner(int uid, int gid) throws IOException {
        check("set the owner of", SystemCall.CHOWN.call(self(), uid, gid));
    }

    public void setPermissions(int permissions) throws IOException {
        check("set the mode of", SystemCall.CHMOD.call(self(), permissions));
    }

    public void setModifiedTime(long seconds, int nanos) throws IOException {
        Scratch scratch = Scratch.current();
        scratch.data.putLong(0, 0).putLong(8, UTIME_OMIT).putLong(16, seconds).putLong(24, nanos);
        check(
                "set the time of",
                SystemCall.UTIMENSAT.call(AT_FDCWD, self(), scratch.dataAddress, 0, 0));
    }

    /** Calls fsync. Not valid for an {@link Inode}. */
    public void sync() throws IOException {
        check("sync", SystemCall.FSYNC.call(fd, 0));
    }

    /** Returns the address of a path that names exactly this inode, even if it is a symlink. */
    final long self() {
        return Scratch.current().text(0, "/proc/self/fd/" + fd);
    }

    final long check(String operation, long result) throws ErrnoException {
        if (result < 0) {
            throw new ErrnoException(operation, toString(), (int) -result);
        }
        return result;
    }

    @Override
    public final String toString() {
        return MessageText.printable(path);
    }

    @Override
    public void close() throws IOException {
        if (!closed) {
            closed = true;
            check("close", SystemCall.CLOSE.call(fd, 0));
        }
    }
}
