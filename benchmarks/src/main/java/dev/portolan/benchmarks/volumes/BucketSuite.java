package dev.portolan.benchmarks.volumes;

import com.google.common.collect.Streams;

import dev.portolan.benchmarks.BenchmarkSuite;
import dev.portolan.benchmarks.BenchmarkTool;
import dev.portolan.benchmarks.ChildProcess;
import dev.portolan.benchmarks.ResultRow;
import dev.portolan.benchmarks.ScratchDirectory;
import dev.portolan.control.engines.LocalPorts;
import dev.portolan.model.volume.BucketAccess;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.Generation;
import dev.portolan.model.volume.GroupName;
import dev.portolan.model.volume.Retention;
import dev.portolan.model.volume.S3Bucket;
import dev.portolan.replication.backup.GenerationDownload;
import dev.portolan.replication.backup.GenerationUpload;
import dev.portolan.replication.bucket.BackupRepository;
import dev.portolan.replication.bucket.ObjectStore;
import dev.portolan.replication.bucket.S3ObjectStore;
import dev.portolan.replication.generation.DurableFileOps;
import dev.portolan.replication.generation.GenerationId;
import dev.portolan.replication.generation.GenerationStore;
import dev.portolan.replication.generation.StagedGeneration;
import dev.portolan.replication.generation.WritePause;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The suite {@code portolan bench volumes-bucket}, which {@code volumes} includes: backups to
 * SeaweedFS on loopback, beside restic on the same server. Both compress and encrypt. Portolan's
 * backups include the snapshot into its local store, and its restore includes the download into
 * one, and every sync. The content is incompressible, and in the page cache.
 */
public final class BucketSuite implements BenchmarkSuite {
    private static final GroupName GROUP = GroupName.parse("bench/db/data");
    private static final String FOLDER = BackupRepository.folderOf(GROUP.toString());
    private static final String CREDENTIAL = "benchmark";
    private static final int FILES = 16;
    private static final int ROUNDS = 3;

    /** The seconds and bytes of one step, for Portolan and for restic. */
    private record Step(double seconds, double resticSeconds, long bytes, long resticBytes) {}

    @Override
    public String name() {
        return "volumes-bucket";
    }

    @Override
    public List<BenchmarkTool> requiredTools() {
        return List.of(BenchmarkTool.RESTIC, BenchmarkTool.WEED);
    }

    @Override
    public void run(boolean quick, Consumer<ResultRow> rows) throws Exception {
        int mebibytes = quick ? 128 : 2048;
        // The first round warms up the JVM, as an agent that has been running is.
        var _ = round(quick ? 32 : 256);
        List<List<Step>> rounds = new ArrayList<>();
        while (rounds.size() < (quick ? 1 : ROUNDS)) {
            rounds.add(round(mebibytes));
        }
        String change = "bucket: 1 %% of the 4 KiB pages of %d MiB changed".formatted(mebibytes);
        rows.accept(
                timeRow(
                        "bucket: first backup of %d MiB".formatted(mebibytes),
                        median(rounds, 0),
                        1));
        rows.accept(timeRow("bucket: its restore", median(rounds, 1), 1));
        Step changed = median(rounds, 2);
        rows.accept(timeRow(change, changed, 0.5));
        rows.accept(
                ResultRow.atMost(
                                change + ": bytes stored",
                                (double) changed.bytes() / changed.resticBytes(),
                                "times restic's bytes",
                                0.5)
                        .withPeer(
                                "Portolan %d MiB, restic %d MiB",
                                changed.bytes() >> 20, changed.resticBytes() >> 20));
    }

    private static Step median(List<List<Step>> rounds, int step) {
        return rounds.stream()
                .map(round -> round.get(step))
                .sorted(
                        Comparator.comparingDouble(
                                found -> found.seconds() / found.resticSeconds()))
                .toList()
                .get(rounds.size() / 2);
    }

    private static ResultRow timeRow(String label, Step step, double goal) {
        return ResultRow.atMost(
                        label, step.seconds() / step.resticSeconds(), "times restic's time", goal)
                .withPeer("Portolan %.2f s, restic %.2f s", step.seconds(), step.resticSeconds());
    }

    /** Returns the first backup, its restore, and the backup of a change, on a new server. */
    private static List<Step> round(int mebibytes) throws IOException, InterruptedException {
        try (var scratch = ScratchDirectory.create("portolan-bench-bucket");
                var contest = new Contest(scratch.path())) {
            List<Path> files = VolumesSuite.fill(contest.volume, FILES, (mebibytes / FILES) << 20);
            Step first = contest.backUp();
            Step restore = contest.restore();
            var _ = VolumesSuite.changeOnePercent(files);
            return List.of(first, restore, contest.backUp());
        }
    }

    /** A server with one bucket, and both clients. */
    private static final class Contest implements AutoCloseable {
        private final Path directory;
        private final Path volume;
        private final VolumeTools tools;
        private final ChildProcess server;
        private final BucketAccess access;
        private final GenerationStore store;
        private long generation;

        Contest(Path directory) throws IOException {
            this.directory = directory;
            volume = directory.resolve("volume");
            tools = new VolumeTools(directory);
            store = GenerationStore.open(GROUP, directory.resolve("store"));
            List<String> command =
                    new ArrayList<>(
                            List.of(
                                    "env",
                                    "AWS_ACCESS_KEY_ID=" + CREDENTIAL,
                                    "AWS_SECRET_ACCESS_KEY=" + CREDENTIAL,
                                    BenchmarkTool.WEED.executable(),
                                    "server",
                                    "-dir=" + Files.createDirectory(directory.resolve("server")),
                                    "-ip=127.0.0.1",
                                    "-master.telemetry=false",
                                    "-master.raftHashicorp",
                                    "-volume.max=100",
                                    "-volume.minFreeSpace=0",
                                    "-s3",
                                    "-s3.port.iceberg=0"));
            List<String> listeners =
                    List.of(
                            "s3.port",
                            "s3.port.grpc",
                            "master.port",
                            "master.port.grpc",
                            "volume.port",
                            "volume.port.grpc",
                            "filer.port",
                            "filer.port.grpc");
            List<Integer> ports = LocalPorts.findFree(listeners.size());
            Streams.forEachPair(
                    listeners.stream(),
                    ports.stream(),
                    (listener, port) -> command.add("-" + listener + "=" + port));
            access =
                    new BucketAccess(
                            new S3Bucket(
                                    "http://127.0.0.1:" + ports.getFirst(),
                                    "",
                                    "bench",
                                    "",
                                    "",
                                    Optional.empty()),
                            CREDENTIAL,
                            CREDENTIAL,
                            "k".repeat(32));
            server = ChildProcess.start("weed", command, directory);
        }

        Step backUp() throws IOException, InterruptedException {
            if (generation == 0) {
                var _ =
                        server.await(
                                Duration.ofMinutes(2),
                                "restic to create the bucket",
                                this::tryInit);
            }
            long before = storedBytes();
            tools.settle();
            long start = System.nanoTime();
            try (StagedGeneration staged =
                            store.stageSnapshot(
                                    new GenerationId(new Epoch(1), new Generation(++generation)),
                                    Map.of("data", volume),
                                    WritePause.stoppedAt(Instant.now()));
                    ObjectStore bucket = bucket();
                    BackupRepository repository = repository(bucket)) {
                staged.commit();
                var _ = GenerationUpload.run(repository, store, staged.manifest());
                repository.prune(Retention.DEFAULT, Optional.empty());
            }
            double seconds = (System.nanoTime() - start) / 1e9;
            long between = storedBytes();
            tools.settle();
            double resticSeconds = restic("backup", volume.toString());
            return new Step(seconds, resticSeconds, between - before, storedBytes() - between);
        }

        Step restore() throws IOException, InterruptedException {
            Path ours = Files.createDirectory(directory.resolve("restored"));
            tools.settle();
            long start = System.nanoTime();
            GenerationStore imported = GenerationStore.open(GROUP, directory.resolve("imported"));
            try (ObjectStore bucket = bucket();
                    BackupRepository repository = repository(bucket)) {
                GenerationDownload.into(imported, repository, repository.backups().getFirst());
            }
            imported.restore(imported.newest().orElseThrow(), Map.of("data", ours));
            double seconds = (System.nanoTime() - start) / 1e9;
            imported.close();
            var _ = tools.time("diff", "-r", volume.toString(), ours.toString());
            DurableFileOps.deleteRecursively(ours);
            DurableFileOps.deleteRecursively(directory.resolve("imported"));
            tools.settle();
            // restic leaves its files in the page cache, so the sync is part of its time.
            double resticSeconds =
                    restic("restore", "latest", "--target=" + ours)
                            + tools.time("sync", "--file-system", ours.toString());
            DurableFileOps.deleteRecursively(ours);
            return new Step(seconds, resticSeconds, 0, 0);
        }

        private Optional<Double> tryInit() {
            try {
                return Optional.of(restic("init"));
            } catch (IOException _) {
                return Optional.empty(); // The server is still starting.
            }
        }

        private double restic(String... arguments) throws IOException {
            return tools.time(
                    Stream.concat(
                                    Stream.of(
                                            "env",
                                            "AWS_ACCESS_KEY_ID=" + CREDENTIAL,
                                            "AWS_SECRET_ACCESS_KEY=" + CREDENTIAL,
                                            BenchmarkTool.RESTIC.executable(),
                                            "--repo=s3:" + access.s3().endpoint() + "/bench/restic",
                                            "--password-command=echo benchmark",
                                            "--cache-dir=" + directory.resolve("restic-cache")),
                                    Stream.of(arguments))
                            .toArray(String[]::new));
        }

        private long storedBytes() throws IOException {
            try (ObjectStore bucket = bucket()) {
                return bucket.list("").stream().mapToLong(ObjectStore.Item::bytes).sum();
            }
        }

        private ObjectStore bucket() {
            return new S3ObjectStore(access, Duration.ofMinutes(1));
        }

        private BackupRepository repository(ObjectStore bucket) throws IOException {
            return new BackupRepository(
                    bucket,
                    access.forFolder(FOLDER),
                    FOLDER,
                    directory.resolve("scratch"),
                    Instant.now(),
                    () -> true);
        }

        @Override
        public void close() {
            server.close();
            store.close();
        }
    }
}
