package dev.portolan.benchmarks.volumes;

import dev.portolan.benchmarks.BenchmarkSuite;
import dev.portolan.benchmarks.ResultRow;
import dev.portolan.benchmarks.ScratchDirectory;
import dev.portolan.replication.generation.WritePause;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Random;
import java.util.function.Consumer;

/**
 * The suite {@code portolan bench volumes-large}, which {@code volumes} includes: the bytes that a
 * snapshot reads of a dense file on XFS, of which 0.1 % has changed in random blocks. A snapshot
 * reads a new reflink, which has no cached pages, so the device's counter shows every read.
 */
public final class LargeFileSuite implements BenchmarkSuite {
    private static final int MEBIBYTE = 1 << 20;
    private static final int BLOCK_BYTES = 4096;
    private static final int ROUNDS = 3;

    /** The cost of one snapshot. The process's bytes include those from the store. */
    private record Cost(long deviceBytes, long processBytes, double seconds, double pauseMillis) {}

    private double pauseMillis;

    @Override
    public String name() {
        return "volumes-large";
    }

    @Override
    public void run(boolean quick, Consumer<ResultRow> rows) throws IOException {
        if (!XfsVolume.isPossible()) {
            System.err.println("volumes-large: needs root and mkfs.xfs; skipped");
            return;
        }
        int mebibytes = quick ? 256 : 20_480;
        double percent = 100.0 / mebibytes / MEBIBYTE;
        try (var scratch = ScratchDirectory.create("portolan-bench-volumes");
                var volume =
                        XfsVolume.mount(new VolumeTools(scratch.path()), 2 * mebibytes + 1024);
                var pair = new ReplicationPair(volume.root(), scratch.path())) {
            Path file = volume.root().resolve("table");
            fill(file, mebibytes);
            volume.sync();
            pair.keepReflinks();
            Cost first = snapshot(volume, pair);
            var random = new Random(2);
            for (int round = 1; round <= ROUNDS; round++) {
                changeOneInAThousand(file, random);
                Cost cost = snapshot(volume, pair);
                String label =
                        "a dense file of %d MiB with 0.1 %% changed, round %d: read from the volume"
                                .formatted(mebibytes, round);
                rows.accept(
                        ResultRow.atMost(label, cost.deviceBytes() * percent, "% of the file", 1)
                                .withPeer(
                                        "%.2f %% with the store's pages and manifests; %.1f s,"
                                                + " pause %.0f ms; first snapshot %.0f %%, %.1f s",
                                        cost.processBytes() * percent,
                                        cost.seconds(),
                                        cost.pauseMillis(),
                                        first.deviceBytes() * percent,
                                        first.seconds()));
            }
        }
    }

    /**
     * Repeats one MiB, which keeps the store small. The file's reads do not depend on the content.
     */
    static void fill(Path file, int mebibytes) throws IOException {
        byte[] chunk = new byte[MEBIBYTE];
        new Random(1).nextBytes(chunk);
        try (var out = Files.newOutputStream(file)) {
            for (int written = 0; written < mebibytes; written++) {
                out.write(chunk);
            }
        }
    }

    private static void changeOneInAThousand(Path path, Random random) throws IOException {
        byte[] block = new byte[BLOCK_BYTES];
        try (var file = new RandomAccessFile(path.toFile(), "rw")) {
            long blocks = file.length() / BLOCK_BYTES;
            for (long i = 0; i < blocks / 1000; i++) {
                random.nextBytes(block);
                file.seek(random.nextLong(blocks) * BLOCK_BYTES);
                file.write(block);
            }
        }
    }

    private Cost snapshot(XfsVolume volume, ReplicationPair pair) throws IOException {
        long deviceBytes = volume.bytesRead();
        long processBytes = processBytesRead();
        long start = System.nanoTime();
        pair.snapshot(() -> {
            long pauseStart = System.nanoTime();
            return WritePause.crashConsistent(
                    Instant.now(), () -> pauseMillis = (System.nanoTime() - pauseStart) / 1e6);
        });
        return new Cost(
                volume.bytesRead() - deviceBytes,
                processBytesRead() - processBytes,
                (System.nanoTime() - start) / 1e9,
                pauseMillis);
    }

    private static long processBytesRead() throws IOException {
        String line = Files.readAllLines(Path.of("/proc/self/io")).getFirst();
        return Long.parseLong(line.substring("rchar: ".length()));
    }
}
