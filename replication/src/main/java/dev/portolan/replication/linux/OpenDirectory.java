package dev.portolan.replication.linux;

import dev.portolan.model.resource.MessageText;
import dev.portolan.replication.linux.SystemCall.Scratch;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * An open directory. Every operation takes one name, never a path, and never follows a symbolic
 * link, so none can leave the directory.
 */
public final class OpenDirectory extends Descriptor {
    /** The heap that a listed name takes beyond its characters. */
    public static final int NAME_OVERHEAD_BYTES = 48;

    private static final int AT_REMOVEDIR = 0x200;
    private static final int DIRENT_LENGTH_OFFSET = 16;
    private static final int DIRENT_NAME_OFFSET = 19;

    OpenDirectory(int fd, String path) {
        super(fd, path);
    }

    /** Returns true if the text names an entry of a directory, other than "." and "..". */
    public static boolean isName(String text) {
        return !text.isEmpty()
                && text.indexOf('/') < 0
                && text.indexOf(0) < 0
                && !text.equals(".")
                && !text.equals("..");
    }

    /** A limit on the heap that a list takes. */
    @FunctionalInterface
    public interface HeapMeter {
        /** Counts more bytes, and throws if they are too many. */
        void take(long bytes) throws IOException;
    }

    /** Like {@link #list(HeapMeter)}, with a fixed limit. */
    public List<String> list(long maxHeapBytes) throws IOException {
        var total = new AtomicLong();
        return list(bytes -> {
            if (total.addAndGet(bytes) > maxHeapBytes) {
                throw new IOException(this + " has too many entries for the agent's memory");
            }
        });
    }

    /**
     * Returns the names in ascending order. Call it once. A name that was created again during the
     * call may appear twice.
     */
    public List<String> list(HeapMeter meter) throws IOException {
        Scratch scratch = Scratch.current();
        List<String> names = new ArrayList<>();
        while (true) {
            long length = SystemCall.GETDENTS64.call(fd, scratch.dataAddress, Scratch.DATA_BYTES);
            if (length == 0 || length == -ErrnoException.ENOENT) {
                names.sort(null);
                return names;
            }
            check("list", length);
            long heapBytes = 0;
            int offset = 0;
            while (offset < length) {
                int recordBytes = scratch.data.getShort(offset + DIRENT_LENGTH_OFFSET);
                String padded =
                        scratch.dataAsText(
                                offset + DIRENT_NAME_OFFSET, recordBytes - DIRENT_NAME_OFFSET);
                String name = padded.substring(0, padded.indexOf(0));
                if (isName(name)) {
                    names.add(name);
                    heapBytes += NAME_OVERHEAD_BYTES + name.length();
                }
                offset += recordBytes;
            }
            meter.take(heapBytes);
        }
    }

    /** Returns an entry's status, or null if it does not exist. */
    public @Nullable FileStatus status(String name) throws IOException {
        Scratch scratch = Scratch.current();
        long result =
                SystemCall.STATX.call(
                        fd,
                        name(name),
                        AT_SYMLINK_NOFOLLOW,
                        STATX_BASIC_STATS,
                        scratch.dataAddress);
        if (result == -ErrnoException.ENOENT) {
            return null;
        }
        check("stat", name, result);
        return FileStatus.decode(scratch.data);
    }

    /** Returns an entry's inode, or null if it does not exist. */
    public @Nullable Inode find(String name) throws IOException {
        long result = open(name, O_PATH);
        return result == -ErrnoException.ENOENT
                ? null
                : new Inode(check("open", name, result), path + "/" + name);
    }

    public OpenDirectory openDirectory(String name) throws IOException {
        return new OpenDirectory(check("open", name, open(name, O_DIRECTORY)), path + "/" + name);
    }

    /** Creates and opens a directory that only its owner can use. */
    public OpenDirectory createDirectory(String name) throws IOException {
        check("create", name, SystemCall.MKDIRAT.call(fd, name(name), 0700));
        return openDirectory(name);
    }

    /** Creates and opens a file that only its owner can use. Fails if the name exists. */
    public OpenFile createFile(String name) throws IOException {
        return new OpenFile(
                check("create", name, open(name, O_RDWR | O_CREAT_EXCL)), path + "/" + name);
    }

    /** Creates a FIFO, a socket or a device node. */
    public Inode createNode(String name, FileType type, long deviceNumber) throws IOException {
        check(
                "create",
                name,
                SystemCall.MKNODAT.call(fd, name(name), type.bits() | 0600, deviceNumber, 0));
        return created(name, type);
    }

    public Inode createSymlink(String name, String target) throws IOException {
        check(
                "create",
                name,
                SystemCall.SYMLINKAT.call(Scratch.current().text(1, target), fd, name(name)));
        return created(name, FileType.SYMLINK);
    }

    private Inode created(String name, FileType type) throws IOException {
        var inode = new Inode(check("open", name, open(name, O_PATH)), path + "/" + name);
        boolean expected = false;
        try {
            expected = inode.status().type() == type;
        } finally {
            if (!expected) {
                inode.close();
            }
        }
        if (!expected) {
            throw new IOException(inode + " was replaced by another process");
        }
        return inode;
    }

    public void createHardLink(String name, OpenDirectory existingParent, String existingName)
            throws IOException {
        long existing = name(1, existingName);
        check(
                "create",
                name,
                SystemCall.LINKAT.call(existingParent.fd, existing, fd, name(name), 0));
    }

    /**
     * Returns a reflink of a file of the same file system, or null if that is not possible. The
     * clone can never get a name, and disappears when it is closed or the machine restarts.
     */
    public @Nullable OpenFile cloneAnonymously(OpenFile source) throws IOException {
        long result =
                SystemCall.OPENAT.call(
                        fd,
                        Scratch.current().text(0, "."),
                        O_TMPFILE | O_EXCL | O_RDWR | O_CLOEXEC,
                        0600,
                        0);
        if (result < 0) {
            return null;
        }
        var clone = new OpenFile((int) result, source.path);
        int ficlone = 0x40049409;
        if (SystemCall.IOCTL.call(clone.fd, ficlone, source.fd) < 0) {
            clone.close();
            return null;
        }
        return clone;
    }

    /** Removes an entry. A directory must be empty. */
    public void delete(String name, FileType type) throws IOException {
        int flags = type == FileType.DIRECTORY ? AT_REMOVEDIR : 0;
        check("delete", name, SystemCall.UNLINKAT.call(fd, name(name), flags));
    }

    private long open(String name, int flags) {
        return SystemCall.OPENAT.call(fd, name(name), flags | O_NOFOLLOW | O_CLOEXEC, 0600, 0);
    }

    private static long name(String name) {
        return name(0, name);
    }

    private static long name(int slot, String name) {
        if (!isName(name)) {
            throw new IllegalArgumentException(MessageText.printable(name) + " is not a file name");
        }
        return Scratch.current().text(slot, name);
    }

    private int check(String operation, String name, long result) throws ErrnoException {
        if (result < 0) {
            throw new ErrnoException(
                    operation, MessageText.printable(path + "/" + name), (int) -result);
        }
        return (int) result;
    }
}
