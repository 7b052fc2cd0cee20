package dev.portolan.control.raft.journal;

import dev.portolan.control.raft.disk.Disk;
import dev.portolan.control.raft.disk.DiskFile;
import dev.portolan.control.raft.disk.IncrementalSyncWriter;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The journal's next segment file, created in the background. The file is zero-filled and its
 * directory entry is synced, so its space is reserved and appends do not have to extend it.
 */
final class PreallocatedSegment implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PreallocatedSegment.class);

    /** A disk that takes longer to allocate a segment is treated as failed. */
    private static final long TIMEOUT_SECONDS = 60;

    private final Disk disk;
    private final String name;
    private final int sizeBytes;
    private final FutureTask<DiskFile> allocation = new FutureTask<>(this::allocate);

    PreallocatedSegment(Disk disk, String name, int sizeBytes, Executor background) {
        this.disk = disk;
        this.name = name;
        this.sizeBytes = sizeBytes;
        background.execute(allocation);
    }

    String name() {
        return name;
    }

    int sizeBytes() {
        return sizeBytes;
    }

    /** Waits for the file and returns it. Retries once if the background allocation failed. */
    DiskFile take() throws IOException {
        try {
            return await();
        } catch (ExecutionException e) {
            LOG.warn(
                    "file={} preallocated=false cause=\"{}\"", disk.describe(name), e.getMessage());
            return allocate();
        }
    }

    private DiskFile await() throws IOException, ExecutionException {
        try {
            return allocation.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            throw new IOException(name + " was not allocated within " + TIMEOUT_SECONDS + " s", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while allocating " + name, e);
        }
    }

    private DiskFile allocate() throws IOException {
        DiskFile created = disk.create(name);
        try {
            ZeroPadding.write(new IncrementalSyncWriter(created)::write, 0, sizeBytes);
            created.sync();
            disk.syncDirectory();
            return created;
        } catch (IOException | RuntimeException e) {
            created.close();
            // A partial file would only waste space on a disk that may be full.
            disk.delete(name);
            throw e;
        }
    }

    /** Closes the file if the journal shuts down without using it. */
    @Override
    public void close() throws IOException {
        try {
            await().close();
        } catch (ExecutionException e) {
            LOG.debug(
                    "file={} preallocated=false cause=\"{}\"", disk.describe(name), e.getMessage());
        }
    }
}
