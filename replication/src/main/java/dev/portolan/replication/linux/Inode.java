package dev.portolan.replication.linux;

import dev.portolan.model.resource.MessageText;
import dev.portolan.replication.linux.SystemCall.Scratch;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/**
 * A reference to an inode of any type that does not open it (O_PATH). Check its type before you
 * open it: opening a FIFO blocks, and opening a device node calls its driver.
 */
public final class Inode extends Descriptor {
    Inode(int fd, String path) {
        super(fd, path);
    }

    /** Resolves a trusted path, and follows its symbolic links. */
    public static Inode ofTrusted(Path path) throws IOException {
        if (!System.getProperty("os.name").equals("Linux")) {
            throw new IOException("volume replication needs Linux");
        }
        String bytes =
                new String(
                        path.toString().getBytes(StandardCharsets.UTF_8),
                        StandardCharsets.ISO_8859_1);
        long fd =
                SystemCall.OPENAT.call(
                        AT_FDCWD, Scratch.current().text(0, bytes), O_PATH | O_CLOEXEC);
        if (fd < 0) {
            throw new ErrnoException("open", MessageText.printable(bytes), (int) -fd);
        }
        return new Inode((int) fd, bytes);
    }

    public OpenDirectory openDirectory() throws IOException {
        return new OpenDirectory(reopen(O_DIRECTORY), path);
    }

    /** Opens a file or block device. Fails rather than waits if another process holds a lease. */
    public OpenFile openForReading() throws IOException {
        return new OpenFile(reopen(O_NONBLOCK), path);
    }

    public OpenFile openForWriting() throws IOException {
        return new OpenFile(reopen(O_RDWR), path);
    }

    private int reopen(int flags) throws IOException {
        long result = SystemCall.OPENAT.call(AT_FDCWD, self(), flags | O_CLOEXEC | O_NOATIME);
        if (result == -ErrnoException.EPERM) {
            // Only the owner and root may keep the access time.
            result = SystemCall.OPENAT.call(AT_FDCWD, self(), flags | O_CLOEXEC);
        }
        return (int) check("open", result);
    }

    public String readLink() throws IOException {
        Scratch scratch = Scratch.current();
        long length =
                SystemCall.READLINKAT.call(
                        fd, scratch.text(0, ""), scratch.dataAddress, Scratch.DATA_BYTES, 0);
        return scratch.dataAsText(0, (int) check("read the link", length));
    }

    /** Writes the cached data of a directory's whole file system, or of a block device, to disk. */
    public void syncVolume() throws IOException {
        boolean isDevice = status().type() == FileType.BLOCK_DEVICE;
        try (Descriptor open = isDevice ? openForReading() : openDirectory()) {
            check("sync", (isDevice ? SystemCall.FSYNC : SystemCall.SYNCFS).call(open.fd, 0));
        }
    }

    /** Returns the file system's magic number, as statfs(2) lists them. */
    public int fileSystemType() throws IOException {
        Scratch scratch = Scratch.current();
        check("stat the file system of", SystemCall.FSTATFS.call(fd, scratch.dataAddress));
        return (int) scratch.data.getLong(0);
    }
}
