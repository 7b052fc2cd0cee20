package dev.portolan.replication.agent;

import dev.portolan.replication.ReplicationException;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;

/**
 * The file locks through which a node's volume agent hands over to its successor during an upgrade,
 * so that its leases are renewed all the time.
 *
 * <ol>
 *   <li>The successor takes {@link Lock#SUCCESSOR}. The agent then stops changing ledgers and
 *       generations, and releases {@link Lock#DATA}. It keeps renewing its leases.
 *   <li>The successor takes {@code DATA}, opens the stores, and renews the same leases under the
 *       same terms. Once it holds them, it releases {@code SUCCESSOR}.
 *   <li>The agent stops renewing, and releases {@link Lock#LEASES}. Only with that lock does the
 *       successor change a ledger.
 * </ol>
 *
 * <p>The kernel releases the locks of a process that dies. Thread-safe.
 */
final class AgentLocks implements AutoCloseable {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    /** The locks, each of which is the byte of the file at its position. */
    enum Lock {
        SUCCESSOR(0),
        DATA(1),
        LEASES(2);

        private final int position;

        Lock(int position) {
            this.position = position;
        }
    }

    private final FileChannel file;
    private final Map<Lock, FileLock> held = new EnumMap<>(Lock.class); // guarded by this

    AgentLocks(Path dataDirectory) throws IOException {
        Files.createDirectories(dataDirectory);
        file =
                FileChannel.open(
                        dataDirectory.resolve("agent.lock"),
                        StandardOpenOption.CREATE,
                        StandardOpenOption.WRITE);
    }

    /** Waits for a lock, for as long as another agent holds it. */
    void acquire(Lock lock) throws InterruptedException {
        while (!tryAcquire(lock)) {
            Thread.sleep(POLL_INTERVAL);
        }
    }

    synchronized boolean tryAcquire(Lock lock) {
        try {
            return held.computeIfAbsent(lock, _ -> tryLock(lock)) != null;
        } catch (OverlappingFileLockException e) {
            return false; // The other agent runs in this process, as in a simulated member.
        }
    }

    private @Nullable FileLock tryLock(Lock lock) {
        try {
            return file.tryLock(lock.position, 1, false);
        } catch (IOException e) {
            throw new ReplicationException("cannot lock the volume agent's directory", e);
        }
    }

    /** Returns true if another agent holds a lock that this one does not. */
    synchronized boolean isHeldByAnother(Lock lock) {
        boolean free = tryAcquire(lock);
        release(lock);
        return !free;
    }

    synchronized void release(Lock lock) {
        FileLock acquired = held.remove(lock);
        try {
            if (acquired != null) {
                acquired.release();
            }
        } catch (IOException e) {
            throw new ReplicationException("cannot unlock the volume agent's directory", e);
        }
    }

    @Override
    public void close() {
        try {
            file.close();
        } catch (IOException e) {
            throw new ReplicationException("cannot unlock the volume agent's directory", e);
        }
    }
}
