package dev.portolan.replication.generation;

import com.google.common.io.Closer;
import com.google.common.util.concurrent.Uninterruptibles;

import dev.portolan.replication.linux.Descriptor;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/**
 * Syncs and closes descriptors in batches, several at a time, so that one journal commit and one
 * cache flush cover many files. For one calling thread.
 */
final class ParallelFsync implements AutoCloseable {
    private static final int BATCH_SIZE = 512;
    private static final int THREADS = 8;

    private final List<Descriptor> batch = new ArrayList<>();

    /** Takes ownership of a descriptor. Syncs the batch if that is then full. */
    void add(Descriptor descriptor) throws IOException {
        batch.add(descriptor);
        if (batch.size() == BATCH_SIZE) {
            flush();
        }
    }

    /** Returns when everything that was added is durable. */
    void flush() throws IOException {
        var next = new AtomicInteger();
        var failure = new AtomicReference<IOException>();
        Runnable worker =
                () -> {
                    for (int i = next.getAndIncrement();
                            i < batch.size();
                            i = next.getAndIncrement()) {
                        try {
                            batch.get(i).sync();
                        } catch (IOException e) {
                            failure.set(e);
                        }
                    }
                };
        Stream.generate(() -> Thread.ofPlatform().daemon().name("restore-sync").start(worker))
                .limit(Math.min(THREADS, batch.size()))
                .toList()
                .forEach(Uninterruptibles::joinUninterruptibly);
        close();
        IOException failed = failure.get();
        if (failed != null) {
            throw failed;
        }
    }

    /** Closes the descriptors of the batch without syncing them. */
    @Override
    public void close() throws IOException {
        try (Closer closer = Closer.create()) {
            batch.forEach(descriptor -> closer.register(descriptor::close));
            batch.clear();
        }
    }
}
