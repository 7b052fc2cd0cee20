package dev.portolan.benchmarks.volumes;

import dev.portolan.replication.generation.WritePause;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Measures the pause of snapshots on an XFS loop file system of its own, while a writer changes
 * about a thousand random blocks a second in all files. Needs root.
 */
final class ReflinkPause {
    private static final int FILES = 10;
    private static final int BLOCK_BYTES = 4096;
    private static final int SNAPSHOTS = 3;

    private final ReentrantLock gate = new ReentrantLock(true);
    private final List<Path> files = new ArrayList<>();
    private volatile boolean stopped;
    private long longestNanos;

    /** Returns the longest pause in milliseconds. */
    double measure(VolumeTools tools, int mebibytes) throws IOException {
        try (var volume = XfsVolume.mount(tools, mebibytes + 2048)) {
            for (int i = 0; i < FILES; i++) {
                files.add(volume.root().resolve("table-" + i));
                LargeFileSuite.fill(files.getLast(), mebibytes / FILES);
            }
            // Otherwise the first snapshot would compete with the writeback of the whole volume.
            volume.sync();
            snapshotWhileWriting(volume.root(), tools.directory());
        }
        return longestNanos / 1e6;
    }

    private void snapshotWhileWriting(Path volume, Path directory) throws IOException {
        var writer =
                CompletableFuture.runAsync(this::write, task -> Thread.ofPlatform().start(task));
        try (var pair = new ReplicationPair(volume, directory)) {
            for (int i = 0; i < SNAPSHOTS; i++) {
                pair.snapshot(this::pause);
            }
        } finally {
            stopped = true;
            writer.join();
        }
    }

    private WritePause.Paused pause() {
        gate.lock();
        long start = System.nanoTime();
        return WritePause.crashConsistent(
                Instant.now(),
                () -> {
                    longestNanos = Math.max(longestNanos, System.nanoTime() - start);
                    gate.unlock();
                });
    }

    private void write() {
        var random = new Random(2);
        byte[] block = new byte[BLOCK_BYTES];
        while (!stopped) {
            random.nextBytes(block);
            gate.lock();
            try (var file = new RandomAccessFile(files.get(random.nextInt(FILES)).toFile(), "rw")) {
                file.seek(random.nextLong(file.length() / BLOCK_BYTES) * BLOCK_BYTES);
                file.write(block);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            } finally {
                gate.unlock();
            }
            LockSupport.parkNanos(Duration.ofMillis(1).toNanos());
        }
    }
}
