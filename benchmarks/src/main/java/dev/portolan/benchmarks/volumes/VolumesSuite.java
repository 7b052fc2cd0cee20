package dev.portolan.benchmarks.volumes;

import dev.portolan.benchmarks.BenchmarkSuite;
import dev.portolan.benchmarks.ResultRow;
import dev.portolan.benchmarks.ScratchDirectory;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.Generation;
import dev.portolan.model.volume.GroupName;
import dev.portolan.replication.generation.GenerationId;
import dev.portolan.replication.generation.GenerationStore;
import dev.portolan.replication.generation.StagedGeneration;
import dev.portolan.replication.generation.WritePause;
import dev.portolan.replication.mover.GenerationReceiver;
import dev.portolan.replication.mover.GenerationSender;
import dev.portolan.replication.mover.PeerAuthority;
import dev.portolan.replication.mover.PeerTls;
import dev.portolan.replication.mover.ReceiverPolicy;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The suite {@code portolan bench volumes}: full and incremental volume replication from disk to
 * disk over loopback.
 *
 * <p>Replication copies generations: complete, numbered snapshots of a group of volumes. The epoch
 * is the group's fencing token, and stays the same here because nothing fails over.
 */
public final class VolumesSuite implements BenchmarkSuite {
    private static final GroupName GROUP = new GroupName(new Namespace("bench"), "db", "data");
    private static final ClusterName MEMBER = new ClusterName("fra");
    private static final PeerTls TLS = PeerAuthority.create(Instant.now()).issue(MEMBER).tls();
    private static final Epoch EPOCH = new Epoch(1);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int MEBIBYTE = 1 << 20;
    private static final int PAGE_BYTES = 16 * 1024;
    private static final int SMALL_FILE_BYTES = 4 * 1024;

    @Override
    public String name() {
        return "volumes";
    }

    @Override
    public void run(boolean quick, Consumer<ResultRow> rows) throws Exception {
        measureDatabase(quick ? 40 : 200, 20).forEach(rows);
        measureIncrementalCopy(quick ? 128 : 1024).forEach(rows);
        measureSmallFiles(quick ? 1_000 : 10_000).forEach(rows);
    }

    private static List<ResultRow> measureDatabase(int mebibytes, int files) throws Exception {
        try (ReplicationPair pair = ReplicationPair.open()) {
            fill(pair.volume(), files, mebibytes / files * MEBIBYTE);
            CopyResult first = pair.replicate(1);
            long changedBytes = changeOnePercent(pair.volume());
            CopyResult second = pair.replicate(2);
            return List.of(
                    ResultRow.of(
                            "first copy of %d MiB in %d files".formatted(mebibytes, files),
                            mebibytes / first.transferSeconds(),
                            "MiB/s",
                            new ResultRow.Goal.AtLeast(100)),
                    ResultRow.of(
                            "sent after 1 % of all pages changed, relative to the changed bytes",
                            (double) second.transfer().bytesOnWire() / changedBytes,
                            "times",
                            new ResultRow.Goal.AtMost(1.1)));
        }
    }

    private static List<ResultRow> measureIncrementalCopy(int mebibytes) throws Exception {
        try (ReplicationPair pair = ReplicationPair.open()) {
            fill(pair.volume(), mebibytes / 64, 64 * MEBIBYTE);
            pair.replicate(1);
            changeOnePercent(pair.volume());
            CopyResult second = pair.replicate(2);
            String label = "%d MiB with 1 %% of all pages changed: ".formatted(mebibytes);
            return List.of(
                    ResultRow.of(
                            label + "moved",
                            (double) second.transfer().bytesOnWire() / MEBIBYTE,
                            "MiB",
                            new ResultRow.Goal.AtMost(1.1 * mebibytes / 100)),
                    ResultRow.of(
                            label + "writers paused by the snapshot",
                            second.frozenSeconds(),
                            "s",
                            new ResultRow.Goal.AtMost(mebibytes / 400.0)),
                    ResultRow.of(
                            label + "from the snapshot to a durable copy",
                            second.snapshotSeconds() + second.transferSeconds(),
                            "s",
                            new ResultRow.Goal.AtMost(mebibytes / 100.0)));
        }
    }

    private static List<ResultRow> measureSmallFiles(int files) throws Exception {
        try (ReplicationPair pair = ReplicationPair.open()) {
            fill(pair.volume(), files, SMALL_FILE_BYTES);
            CopyResult first = pair.replicate(1);
            return List.of(
                    ResultRow.of(
                            "%d files of 4 KiB: from the snapshot to a durable copy"
                                    .formatted(files),
                            files / (first.snapshotSeconds() + first.transferSeconds()),
                            "files/s",
                            new ResultRow.Goal.AtLeast(1_000)));
        }
    }

    /**
     * The measurements of replicating one generation.
     *
     * @param frozenSeconds the time during which writes to the volume must pause
     * @param snapshotSeconds the time until the snapshot is durable, including that pause
     * @param transferSeconds the time from then until the replica is durable and acknowledged
     */
    private record CopyResult(
            double frozenSeconds,
            double snapshotSeconds,
            double transferSeconds,
            GenerationSender.TransferStats transfer) {}

    /**
     * A source volume with its generation store, and a receiver with its own store on the same
     * disk.
     */
    private record ReplicationPair(
            ScratchDirectory directory,
            Path volume,
            GenerationStore source,
            ServerSocket listener,
            GenerationReceiver receiver)
            implements AutoCloseable {

        static ReplicationPair open() throws IOException {
            ScratchDirectory directory = ScratchDirectory.create("portolan-bench-volumes");
            Path root = directory.path();
            GenerationStore replicaStore = GenerationStore.open(GROUP, root.resolve("copy"));
            ReceiverPolicy.Decision acceptAll =
                    new ReceiverPolicy.Admitted(
                            replicaStore,
                            staged -> {
                                staged.commit();
                                return Optional.empty();
                            });
            ServerSocket listener = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
            return new ReplicationPair(
                    directory,
                    Files.createDirectories(root.resolve("volume")),
                    GenerationStore.open(GROUP, root.resolve("source")),
                    listener,
                    GenerationReceiver.start(listener, hello -> acceptAll, TLS, TIMEOUT));
        }

        CopyResult replicate(long number) throws IOException {
            GenerationId id = new GenerationId(EPOCH, new Generation(number));
            long start = System.nanoTime();
            try (StagedGeneration staged =
                            source.stageSnapshot(
                                    id,
                                    Map.of("data", volume),
                                    WritePause.stoppedAt(Instant.EPOCH));
                    Socket socket =
                            new Socket(listener.getInetAddress(), listener.getLocalPort())) {
                final double frozenSeconds = secondsSince(start);
                staged.commit();
                final double snapshotSeconds = secondsSince(start);
                socket.setSoTimeout((int) TIMEOUT.toMillis());
                long transferStart = System.nanoTime();
                GenerationSender.TransferStats transfer =
                        new GenerationSender(MEMBER, TLS)
                                .send(socket, MEMBER, source, staged.manifest(), EPOCH);
                return new CopyResult(
                        frozenSeconds, snapshotSeconds, secondsSince(transferStart), transfer);
            }
        }

        private static double secondsSince(long startNanos) {
            return (System.nanoTime() - startNanos) / 1e9;
        }

        @Override
        public void close() throws IOException {
            receiver.close();
            directory.close();
        }
    }

    /** Writes files of random bytes, 100 per directory. */
    private static void fill(Path volume, int files, int fileBytes) throws IOException {
        Random random = new Random(1);
        byte[] chunk = new byte[Math.min(fileBytes, MEBIBYTE)];
        for (int i = 0; i < files; i++) {
            Path directory = Files.createDirectories(volume.resolve("folder-" + i / 100));
            try (var out = Files.newOutputStream(directory.resolve("file-" + i))) {
                for (int written = 0; written < fileBytes; written += chunk.length) {
                    random.nextBytes(chunk);
                    out.write(chunk);
                }
            }
        }
    }

    /**
     * Overwrites every hundredth page of each file, from a random offset.
     *
     * @return the number of bytes changed
     */
    private static long changeOnePercent(Path volume) throws IOException {
        Random random = new Random(2);
        byte[] page = new byte[PAGE_BYTES];
        long changedBytes = 0;
        List<Path> files;
        try (Stream<Path> found = Files.walk(volume)) {
            files = found.filter(Files::isRegularFile).toList();
        }
        for (Path path : files) {
            try (var file = new RandomAccessFile(path.toFile(), "rw")) {
                long pages = file.length() / PAGE_BYTES;
                for (long pageIndex = random.nextInt(100); pageIndex < pages; pageIndex += 100) {
                    random.nextBytes(page);
                    file.seek(pageIndex * PAGE_BYTES);
                    file.write(page);
                    changedBytes += PAGE_BYTES;
                }
            }
        }
        return changedBytes;
    }
}
