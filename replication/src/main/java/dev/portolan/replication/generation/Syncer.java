package dev.portolan.replication.generation;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Runs up to {@link #LANES} fsync calls in the background, so that a journaling file system can cover several with one journal commit. A single thread must submit and await.
 */
final class Syncer {
    static final int LANES = 8;

    private final Semaphore lanes = new Semaphore(LANES);
    private final AtomicReference<Optional<IOException>> failure =
            new AtomicReference<>(Optional.empty());

    /**
 * Starts an fsync of a file or directory. Blocks while the maximum number is in flight.
 */
    void begin(Path path) {
        lanes.acquireUninterruptibly();
        Thread.ofVirtual()
                .name("sync")
                .start(() -> {
                    try {
                        Disk.sync(path);
                    } catch (IOException e) {
                        failure.compareAndSet(Optional.empty(), Optional.of(e));
                    } finally {
                        lanes.release();
                    }
                });
    }

    /**
 * Waits until every submitted path is durable.
 * @throws IOException if any fsync has ever failed, with the first failure as its cause
 */
    void await() throws IOException {
        settle();
        Optional<IOException> first = failure.get();
        if (first.isPresent()) {
            throw new IOException("fsync failed: " + first.get().getMessage(), first.get());
        }
    }

    /**
 * Waits until no fsync is in flight, ignoring failures.
 */
    void settle() {
        lanes.acquireUninterruptibly(LANES);
        lanes.release(LANES);
    }
}
