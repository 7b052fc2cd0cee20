package dev.portolan.replication.linux;

import dev.portolan.replication.linux.SystemCall.Scratch;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The changes in a whole file system, from fanotify(7). It needs Linux 5.9, CAP_SYS_ADMIN and
 * CAP_DAC_READ_SEARCH. A write through a memory mapping or Linux AIO shows only when its file is
 * closed. Not thread-safe.
 */
public final class FileSystemEvents extends Descriptor {
    /** FAN_CLOEXEC, FAN_NONBLOCK, FAN_REPORT_FID and FAN_REPORT_DFID_NAME. */
    private static final int INIT_FLAGS = 0x1 | 0x2 | 0x200 | 0xc00;

    /** FAN_MARK_ADD and FAN_MARK_FILESYSTEM. */
    private static final int MARK_FLAGS = 0x1 | 0x100;

    /** FAN_MODIFY, FAN_ATTRIB and FAN_CLOSE_WRITE. */
    private static final long INODE_EVENTS = 0x2 | 0x4 | 0x8;

    /** FAN_MOVED_FROM, FAN_MOVED_TO, FAN_CREATE and FAN_DELETE. */
    private static final long NAME_EVENTS = 0x40 | 0x80 | 0x100 | 0x200;

    private static final long FAN_Q_OVERFLOW = 0x4000;
    private static final long FAN_ONDIR = 0x4000_0000;
    private static final int INFO_TYPE_DFID_NAME = 2;
    private static final int INFO_HANDLE_OFFSET = 12;

    /** Twice the kernel's queue, so that {@link #drain} ends however busy the file system is. */
    private static final int MAX_EVENTS = 1 << 15;

    /**
     * A change of an inode.
     *
     * @param name the entry of a directory that was created, deleted or renamed; empty for the
     *     inode's own content or metadata
     */
    public record Change(long inode, String name) {}

    private final OpenDirectory mount;

    private FileSystemEvents(int fd, OpenDirectory mount) {
        super(fd, mount.path);
        this.mount = mount;
    }

    /** Starts to queue the changes in the file system of a directory. */
    public static FileSystemEvents watch(Inode directory) throws IOException {
        OpenDirectory mount = directory.openDirectory();
        long fd = SystemCall.FANOTIFY_INIT.call(INIT_FLAGS, O_CLOEXEC);
        long marked =
                fd < 0
                        ? fd
                        : SystemCall.FANOTIFY_MARK.call(
                                fd,
                                MARK_FLAGS,
                                INODE_EVENTS | NAME_EVENTS | FAN_ONDIR,
                                mount.fd,
                                0);
        if (marked < 0) {
            (fd < 0 ? mount : new FileSystemEvents((int) fd, mount)).close();
        }
        directory.check("watch the file system of", marked);
        return new FileSystemEvents((int) fd, mount);
    }

    /**
     * Returns the changes since the last call, without those of inodes that no longer exist.
     *
     * @throws IOException if any change is missing
     */
    public Set<Change> drain() throws IOException {
        Scratch scratch = Scratch.current();
        Set<Change> changes = new HashSet<>();
        Map<ByteBuffer, Long> inodes = new HashMap<>();
        int count = 0;
        while (true) {
            long length = SystemCall.READ.call(fd, scratch.dataAddress, Scratch.DATA_BYTES);
            if (length == -ErrnoException.EAGAIN) {
                return changes;
            }
            byte[] bytes = new byte[(int) check("read the changes of", length)];
            scratch.data.get(0, bytes);
            ByteBuffer events = ByteBuffer.wrap(bytes).order(ByteOrder.nativeOrder());
            for (int event = 0; event < length; event += events.getInt(event)) {
                long mask = events.getLong(event + 8);
                if ((mask & FAN_Q_OVERFLOW) != 0 || ++count > MAX_EVENTS) {
                    throw new IOException("the file system of " + this + " had too many changes");
                }
                for (int info = event + events.getChar(event + 6);
                        info < event + events.getInt(event);
                        info += events.getChar(info + 2)) {
                    decode(events, info, (mask & NAME_EVENTS) != 0, inodes).ifPresent(changes::add);
                }
            }
        }
    }

    /** Decodes a {@code struct fanotify_event_info_fid}. */
    private Optional<Change> decode(
            ByteBuffer events, int info, boolean isNameEvent, Map<ByteBuffer, Long> inodes)
            throws IOException {
        int start = info + INFO_HANDLE_OFFSET;
        ByteBuffer handle = events.slice(start, 2 * Integer.BYTES + events.getInt(start));
        var text = new StringBuilder();
        for (int i = start + handle.limit();
                events.get(info) == INFO_TYPE_DFID_NAME && events.get(i) != 0;
                i++) {
            text.append((char) Byte.toUnsignedInt(events.get(i)));
        }
        String name = ".".contentEquals(text) ? "" : text.toString();
        if (!name.isEmpty() && !isNameEvent) {
            return Optional.empty(); // The event's other record has the file's own handle.
        }
        Long inode = inodes.get(handle);
        if (inode == null) {
            inode = inodeOf(handle);
            inodes.put(handle, inode);
        }
        return inode == 0 ? Optional.empty() : Optional.of(new Change(inode, name));
    }

    /** Returns the number of the inode that a file handle names, or zero if it was deleted. */
    private long inodeOf(ByteBuffer handle) throws IOException {
        Scratch scratch = Scratch.current();
        scratch.data.put(0, handle, 0, handle.limit());
        long result =
                SystemCall.OPEN_BY_HANDLE_AT.call(
                        mount.fd, scratch.dataAddress, O_PATH | O_CLOEXEC);
        if (result == -ErrnoException.ESTALE) {
            return 0;
        }
        try (var inode = new Inode((int) check("open a changed file in", result), path)) {
            return inode.status().inode();
        }
    }

    @Override
    public void close() throws IOException {
        try (mount) {
            super.close();
        }
    }
}
