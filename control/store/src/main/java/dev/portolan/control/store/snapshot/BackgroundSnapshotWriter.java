package dev.portolan.control.store.snapshot;

import com.google.common.util.concurrent.Uninterruptibles;

import dev.portolan.control.store.log.LogIndex;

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
 * Writes snapshots one at a time on a background thread, while the state machine continues. Keeps
 * the two newest files, because the log may still refer to the older one. Thread-safe.
 */
public final class BackgroundSnapshotWriter implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BackgroundSnapshotWriter.class);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

    private final SnapshotDirectory files;

    /**
     * A platform thread, because encoding a large state would occupy a carrier of virtual threads.
     */
    private final ExecutorService executor =
            Executors.newSingleThreadExecutor(
                    Thread.ofPlatform().daemon().name("snapshot-writer").factory());

    // guarded by this
    private CompletableFuture<LogIndex> latestWrite;

    public BackgroundSnapshotWriter(SnapshotDirectory files) {
        this.files = files;
        this.latestWrite = CompletableFuture.completedFuture(LogIndex.NONE);
    }

    /**
     * Queues a snapshot and returns immediately.
     *
     * @param content writes an immutable value
     */
    public synchronized void submit(LogIndex index, SnapshotDirectory.ContentWriter content) {
        latestWrite =
                latestWrite.handleAsync(
                        (previous, failure) -> {
                            if (failure != null) {
                                LOG.warn("snapshot=previous written=false", failure);
                            }
                            return write(index, content);
                        },
                        executor);
    }

    /**
     * Waits until the latest submitted snapshot is on disk. The log must not be compacted before
     * this returns.
     *
     * @throws SnapshotException if the write failed or timed out
     */
    public void awaitWritten(Duration timeout) {
        CompletableFuture<LogIndex> pending;
        synchronized (this) {
            pending = latestWrite;
        }
        try {
            pending.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof SnapshotException snapshotFailure
                    ? snapshotFailure
                    : new SnapshotException("cannot write the snapshot", e);
        } catch (TimeoutException e) {
            throw new SnapshotException(
                    "a snapshot was not written within "
                            + timeout.toSeconds()
                            + " s: the disk of the data directory is too slow",
                    e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new SnapshotException(
                    "interrupted while waiting for a snapshot to be written", e);
        }
    }

    @Override
    public void close() {
        executor.shutdownNow();
        if (!Uninterruptibles.awaitTerminationUninterruptibly(executor, CLOSE_TIMEOUT)) {
            LOG.warn("snapshot=abandoned cause=\"the write did not stop in time\"");
        }
    }

    private LogIndex write(LogIndex index, SnapshotDirectory.ContentWriter content) {
        long startNanos = System.nanoTime();
        files.write(index, content);
        List<LogIndex> indexes = files.indexes();
        if (indexes.size() > 2) {
            files.removeBefore(indexes.get(indexes.size() - 2));
        }
        LOG.info(
                "snapshot={} written=true millis={}",
                index.value(),
                TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos));
        return index;
    }
}
