package dev.portolan.control.snapshot;

import dev.portolan.control.log.LogIndex;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Writes snapshots one at a time on a background thread, while the state machine continues. Keeps the two newest files, because the log may still refer to the older one. Thread-safe.
 */
public final class BackgroundSnapshots implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BackgroundSnapshots.class);

    private final SnapshotFiles files;

    /**
 * A platform thread, because encoding a large state would occupy a carrier of virtual threads.
 */
    private final ExecutorService writer =
            Executors.newSingleThreadExecutor(
                    Thread.ofPlatform().daemon().name("snapshot-writer").factory());

    // guarded by this
    private CompletableFuture<LogIndex> newest;

    public BackgroundSnapshots(SnapshotFiles files) {
        this.files = files;
        this.newest = CompletableFuture.completedFuture(LogIndex.NONE);
    }

    /**
 * Queues a snapshot and returns immediately.
 * @param content writes an immutable value
 */
    public synchronized void begin(LogIndex index, SnapshotFiles.Content content) {
        newest = newest.handleAsync((before, failure) -> write(index, content), writer);
    }

    /**
 * Waits until the latest submitted snapshot is on disk. The log must not be compacted before this returns.
 * @throws SnapshotException if the write failed or timed out
 */
    public void awaitWritten(Duration patience) {
        CompletableFuture<LogIndex> last;
        synchronized (this) {
            last = newest;
        }
        try {
            last.get(patience.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof SnapshotException known
                    ? known
                    : new SnapshotException("cannot write the snapshot", e);
        } catch (TimeoutException e) {
            throw new SnapshotException(
                    "a snapshot was not written within "
                            + patience.toSeconds()
                            + " s: the disk of the data directory is too slow",
                    e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new SnapshotException("interrupted while waiting for a snapshot to be written", e);
        }
    }

    @Override
    public void close() {
        writer.shutdownNow();
    }

    private LogIndex write(LogIndex index, SnapshotFiles.Content content) {
        long start = System.nanoTime();
        files.write(index, content);
        List<LogIndex> kept = files.indexes();
        if (kept.size() > 2) {
            files.removeBefore(kept.get(kept.size() - 2));
        }
        LOG.info(
                "snapshot={} written=true millis={}",
                index.value(),
                TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start));
        return index;
    }
}
