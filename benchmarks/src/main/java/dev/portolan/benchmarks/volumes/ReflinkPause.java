package dev.portolan.benchmarks.volumes;

import dev.portolan.replication.generation.WritePause;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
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

    static boolean isPossible() {
        return System.getProperty("user.name").equals("root")
                && VolumeTools.isInstalled("mkfs.xfs")
                && Files.isWritable(Path.of("/dev/loop-control"));
    }

    /** Returns the longest pause in milliseconds. */
    double measure(VolumeTools tools, int mebibytes) throws IOException {
        String image = tools.directory().resolve("image").toString();
        Path volume = Files.createDirectory(tools.directory().resolve("volume"));
        tools.time("truncate", "--size=" + (mebibytes + 2048) + "M", image);
        tools.time("mkfs.xfs", "-q", "-m", "reflink=1", image);
        String device =
                tools.output(List.of("losetup", "--find", "--show", "--direct-io=on", image))
                        .strip();
        try {
            tools.time("mount", device, volume.toString());
            try {
                fill(volume, mebibytes / FILES);
                // Otherwise the first snapshot would compete with the writeback of the whole
                // volume.
                tools.time("sync", "--file-system", volume.toString());
                snapshotWhileWriting(volume, tools.directory());
            } finally {
                tools.time("umount", volume.toString());
            }
        } finally {
            tools.time("losetup", "--detach", device);
        }
        return longestNanos / 1e6;
    }

    /** Repeats one MiB, which keeps the store small. The pause does not depend on the content. */
    private void fill(Path volume, int fileMebibytes) throws IOException {
        byte[] chunk = new byte[1 << 20];
        new Random(1).nextBytes(chunk);
        for (int i = 0; i < FILES; i++) {
            files.add(volume.resolve("table-" + i));
            try (var out = Files.newOutputStream(files.getLast())) {
                for (int written = 0; written < fileMebibytes; written++) {
                    out.write(chunk);
                }
            }
        }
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
