package dev.portolan.control.raft.disk;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.Map;

/**
 * An exclusive file lock that keeps other processes out of a data directory until it is closed or
 * this process exits.
 */
public final class DirectoryLock implements AutoCloseable {
    /**
     * The locks of this process. On POSIX, closing any descriptor of a file releases the process's
     * lock on it, so a second attempt must fail before it opens the file. Guarded by the class.
     */
    private static final Map<Path, DirectoryLock> HELD = new HashMap<>();

    private final Path file;
    private final FileChannel channel;

    private DirectoryLock(Path file, FileChannel channel) {
        this.file = file;
        this.channel = channel;
    }

    /**
     * Locks the directory, creating it if necessary.
     *
     * @throws IllegalStateException if this or another process already holds the lock
     */
    public static synchronized DirectoryLock acquire(Path directory) throws IOException {
        DataDirectories.createOwnerOnly(directory);
        Path file = directory.toRealPath().resolve("in-use");
        if (HELD.containsKey(file)) {
            throw inUse(directory);
        }
        FileChannel channel =
                FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        try {
            if (channel.tryLock() == null) {
                throw inUse(directory);
            }
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e;
        }
        var lock = new DirectoryLock(file, channel);
        HELD.put(file, lock);
        return lock;
    }

    @Override
    public void close() throws IOException {
        synchronized (DirectoryLock.class) {
            HELD.remove(file, this);
            channel.close();
        }
    }

    private static IllegalStateException inUse(Path directory) {
        return new IllegalStateException(
                directory
                        + " is in use by another node; stop it or give this one"
                        + " another data directory");
    }
}
