package dev.portolan.replication.generation;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Runs up to {@link #MAX_IN_FLIGHT} fsync calls in the background, so that a journaling file system
 * can cover several with one journal commit. A single thread must submit and await.
 */
final class ParallelFsync {
    static final int MAX_IN_FLIGHT = 8;

    private final Semaphore permits = new Semaphore(MAX_IN_FLIGHT);
    private final AtomicReference<Optional<IOException>> failure =
            new AtomicReference<>(Optional.empty());

    /** Starts an fsync of a file or directory. Blocks while the maximum number is in flight. */
    void submit(Path path) {
        permits.acquireUninterruptibly();
        Thread.ofVirtual()
                .name("sync")
                .start(() -> {
                    try {
                        DurableFileOps.sync(path);
                    } catch (IOException e) {
                        failure.compareAndSet(Optional.empty(), Optional.of(e));
                    } finally {
                        permits.release();
                    }
                });
    }

    /**
     * Waits until every submitted path is durable.
     *
     * @throws IOException if any fsync has ever failed, with the first failure as its cause
     */
    void await() throws IOException {
        awaitIdle();
        Optional<IOException> first = failure.get();
        if (first.isPresent()) {
            throw new IOException("fsync failed: " + first.get().getMessage(), first.get());
        }
    }

    /** Waits until no fsync is in flight, ignoring failures. */
    void awaitIdle() {
        permits.acquireUninterruptibly(MAX_IN_FLIGHT);
        permits.release(MAX_IN_FLIGHT);
    }
}
