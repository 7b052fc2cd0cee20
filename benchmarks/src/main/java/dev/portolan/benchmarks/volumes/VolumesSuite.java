package dev.portolan.benchmarks.volumes;

import dev.portolan.benchmarks.BenchmarkSuite;
import dev.portolan.benchmarks.BenchmarkTool;
import dev.portolan.benchmarks.ChildProcess;
import dev.portolan.benchmarks.ResultRow;
import dev.portolan.benchmarks.ScratchDirectory;
import dev.portolan.benchmarks.ToolOutput;
import dev.portolan.benchmarks.volumes.ReplicationPair.Round;
import dev.portolan.replication.generation.WritePause;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/**
 * The suite {@code portolan bench volumes}: volume replication from disk to disk over loopback,
 * beside rsync and restic. All three encrypt and sync. The mover's times include its snapshot. The
 * content is incompressible, and in the page cache.
 */
public final class VolumesSuite implements BenchmarkSuite {
    private static final int MEBIBYTE = 1 << 20;
    private static final int DATABASE_FILES = 16;
    private static final int DATABASE_PAGE_BYTES = 4096;
    private static final int SMALL_FILE_BYTES = 256;
    private static final long TEBIBYTE = 1L << 40;
    private static final int PAUSES = 9;
    private static final List<String> SMALL_FILES_JVM_OPTIONS =
            List.of("-Xmx320m", "-XX:+UseSerialGC");

    /**
     * The options of the volume agent's container, and a full collection that leaves no dead
     * objects.
     */
    private static final List<String> AGENT_JVM_OPTIONS =
            List.of(
                    "-Xms32m",
                    "-Xmx384m",
                    "-XX:+UseSerialGC",
                    "-XX:+UseCompactObjectHeaders",
                    "-XX:MarkSweepDeadRatio=0");

    @Override
    public String name() {
        return "volumes";
    }

    @Override
    public List<BenchmarkTool> requiredTools() {
        return List.of(BenchmarkTool.RSYNC, BenchmarkTool.RESTIC, BenchmarkTool.WEED);
    }

    @Override
    public void run(boolean quick, Consumer<ResultRow> rows) throws Exception {
        // The first run warms up the JVM, as an agent that has been running is.
        measureDatabase(64, false, _ -> {});
        measureDatabase(quick ? 128 : 2048, true, rows);
        new BucketSuite().run(quick, rows);
        if (XfsVolume.isPossible()) {
            measurePause(quick ? 160 : 10_240, rows);
        } else {
            System.err.println("volumes: the pause with reflinks needs root and mkfs.xfs; skipped");
        }
        new LargeFileSuite().run(quick, rows);
        measureSmallFiles(quick ? 10_000 : 1_000_000, rows);
        measureSparseVolume(quick ? 64 : 4096, rows);
        measureDenseVolumes(quick ? List.of(32, 64, 128) : List.of(1024, 3072, 8192), rows);
    }

    private static void measureDatabase(int mebibytes, boolean withRestic, Consumer<ResultRow> rows)
            throws Exception {
        try (var scratch = ScratchDirectory.create("portolan-bench-volumes")) {
            var tools = new VolumeTools(scratch.path());
            Path volume = scratch.path().resolve("volume");
            List<Path> files = fill(volume, DATABASE_FILES, mebibytes / DATABASE_FILES * MEBIBYTE);
            Path rsyncTarget = Files.createDirectory(scratch.path().resolve("rsync"));
            try (var mover = new ReplicationPair(volume, scratch.path());
                    var rsync = new RsyncOverTls(tools, rsyncTarget)) {
                var contest = new Contest(tools, volume, mover, rsync, withRestic);
                rows.accept(
                        contest.run().timeRow("first copy of %d MiB".formatted(mebibytes), 1.2));
                long changedBytes = changeOnePercent(files);
                Results changed = contest.run();
                String label = "1 %% of the 4 KiB pages of %d MiB changed".formatted(mebibytes);
                rows.accept(changed.timeRow(label, 2.0 / 3));
                double moved = (double) changed.mover().bytesOnWire() / changedBytes;
                double movedByRsync = (double) changed.rsync().bytesOnWire() / changedBytes;
                rows.accept(
                        ResultRow.atMost(
                                        label + ": bytes moved",
                                        moved,
                                        "times the changed bytes",
                                        1.2)
                                .withPeer("rsync %.2f", movedByRsync));
            }
        }
    }

    private record Contest(
            VolumeTools tools,
            Path volume,
            ReplicationPair mover,
            RsyncOverTls rsync,
            boolean withRestic) {
        Results run() throws IOException, InterruptedException {
            tools.settle();
            Round ours = mover.replicate();
            tools.settle();
            Round theirs = rsync.replicate(volume);
            return new Results(
                    ours,
                    theirs,
                    withRestic ? format(", restic %.1f s", tools.restic(volume)) : "");
        }
    }

    private record Results(Round mover, Round rsync, String restic) {
        ResultRow timeRow(String label, double goal) {
            return ResultRow.atMost(
                            label, mover.seconds() / rsync.seconds(), "times rsync's time", goal)
                    .withPeer(
                            "Portolan %.2f s, rsync %.2f s%s",
                            mover.seconds(), rsync.seconds(), restic);
        }
    }

    private static void measurePause(int mebibytes, Consumer<ResultRow> rows) throws IOException {
        try (var scratch = ScratchDirectory.create("portolan-bench-volumes")) {
            String label =
                    "longest pause of a busy writer for a snapshot of %d MiB, with reflinks"
                            .formatted(mebibytes);
            double millis = new ReflinkPause().measure(new VolumeTools(scratch.path()), mebibytes);
            rows.accept(ResultRow.atMost(label, millis, "ms", 200));
        }
    }

    private static void measureSmallFiles(int count, Consumer<ResultRow> rows) throws Exception {
        try (var scratch = ScratchDirectory.create("portolan-bench-volumes")) {
            var tools = new VolumeTools(scratch.path());
            Path volume = scratch.path().resolve("volume");
            fill(volume, count, SMALL_FILE_BYTES);
            tools.settle();
            Footprint result = Footprint.measure(tools, volume, SMALL_FILES_JVM_OPTIONS);
            String label =
                    "%d small files: peak memory of sender and receiver together".formatted(count);
            rows.accept(ResultRow.atMost(label, result.peakMebibytes(), "MiB", 512));
            // An unchanged round writes nothing, so the volume can stand in for rsync's copy of it.
            try (var rsync = new RsyncOverTls(tools, volume)) {
                var lastRound = new Round(result.lastRoundSeconds(), 0);
                var unchanged = new Results(lastRound, rsync.replicate(volume), "");
                rows.accept(
                        unchanged.timeRow(
                                "%d small files: an unchanged round".formatted(count), 1.5));
            }
            Path few = scratch.path().resolve("few");
            fill(few, count / 20, SMALL_FILE_BYTES);
            tools.settle();
            rows.accept(
                    measureUnchangedFiles(few, count / 20, scratch.path().resolve("few-stores")));
            rows.accept(measureUnchangedFiles(volume, count, scratch.path()));
        }
    }

    /** The result of an {@link AgentSizedProcess}. */
    private record Footprint(double lastRoundSeconds, double peakMebibytes, double liveMebibytes) {
        static Footprint measure(VolumeTools tools, Path volume, List<String> jvmOptions)
                throws IOException {
            List<String> arguments = List.of(volume.toString(), tools.directory().toString());
            List<String> command =
                    ChildProcess.javaCommand(jvmOptions, AgentSizedProcess.class, arguments);
            var result =
                    new ToolOutput(tools.output(command)).require("(?m)^result (.+) (.+) (.+)");
            return new Footprint(
                    Double.parseDouble(result.group(1)),
                    Double.parseDouble(result.group(2)),
                    Double.parseDouble(result.group(3)) / MEBIBYTE);
        }
    }

    /** Measures the pause when one file is added just before it. The change journal needs root. */
    private static ResultRow measureUnchangedFiles(Path volume, int count, Path stores)
            throws IOException {
        List<Double> millis = new ArrayList<>();
        try (var pair = new ReplicationPair(volume, stores)) {
            for (int i = 0; i < PAUSES; i++) {
                pair.snapshot(() -> {
                    try {
                        Files.createTempFile(volume.resolve("folder-0"), "late", "");
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                    long start = System.nanoTime();
                    return WritePause.paused(
                            Instant.now(),
                            /* prepared= */ false,
                            Optional.of(List.of(ProcessHandle.current().pid())),
                            () -> millis.add((System.nanoTime() - start) / 1e6));
                });
            }
        }
        Collections.sort(millis);
        return ResultRow.atMost(
                        "%d unchanged files: longest of %d pauses".formatted(count, PAUSES),
                        millis.getLast(),
                        "ms",
                        100)
                .withPeer("median %.1f ms", millis.get(PAUSES / 2));
    }

    private static void measureSparseVolume(int mebibytes, Consumer<ResultRow> rows)
            throws Exception {
        rows.accept(
                ResultRow.atMost(
                        "a file of 1 TiB with %d MiB written: peak memory of sender and receiver together"
                                .formatted(mebibytes),
                        measureImage(mebibytes, TEBIBYTE).peakMebibytes(),
                        "MiB",
                        512));
    }

    /**
     * Extrapolates the growth of the live heap, because the peak of a small run says more about the
     * collector than about the data.
     */
    private static void measureDenseVolumes(List<Integer> sizes, Consumer<ResultRow> rows)
            throws Exception {
        List<Footprint> results = new ArrayList<>();
        List<String> details = new ArrayList<>();
        double steepest = 0;
        for (int i = 0; i < sizes.size(); i++) {
            results.add(measureImage(sizes.get(i), (long) sizes.get(i) * MEBIBYTE));
            details.add(
                    format(
                            "%d MiB: peak %.0f MiB, live heap %.2f MiB",
                            sizes.get(i),
                            results.get(i).peakMebibytes(),
                            results.get(i).liveMebibytes()));
            if (i > 0) {
                double growth = results.get(i).liveMebibytes() - results.get(i - 1).liveMebibytes();
                steepest = Math.max(steepest, growth / (sizes.get(i) - sizes.get(i - 1)));
            }
        }
        double perTebibyte = steepest * TEBIBYTE / MEBIBYTE;
        String label = "dense data: memory of sender and receiver together, extrapolated to 1 TiB";
        double mebibytes =
                results.stream().mapToDouble(Footprint::peakMebibytes).max().orElseThrow()
                        + perTebibyte;
        rows.accept(
                ResultRow.atMost(label, mebibytes, "MiB", 512)
                        .withPeer(
                                "%.0f MiB for each TiB; %s",
                                perTebibyte, String.join("; ", details)));
    }

    /** Replicates one file in which random pieces of 1 MiB are evenly spread. */
    private static Footprint measureImage(int mebibytes, long sizeBytes) throws Exception {
        try (var scratch = ScratchDirectory.create("portolan-bench-volumes")) {
            var tools = new VolumeTools(scratch.path());
            Path volume = Files.createDirectory(scratch.path().resolve("volume"));
            var random = new SplittableRandom(1);
            byte[] piece = new byte[MEBIBYTE];
            try (var file = new RandomAccessFile(volume.resolve("disk.img").toFile(), "rw")) {
                file.setLength(sizeBytes);
                for (int i = 0; i < mebibytes; i++) {
                    random.nextBytes(piece);
                    file.seek(sizeBytes / mebibytes * i);
                    file.write(piece);
                }
            }
            tools.settle();
            return Footprint.measure(tools, volume, AGENT_JVM_OPTIONS);
        }
    }

    /** Writes files of random bytes, 1000 per directory, and returns those of the first. */
    static List<Path> fill(Path volume, int count, int fileBytes) throws IOException {
        var random = new Random(1);
        byte[] chunk = new byte[Math.min(fileBytes, MEBIBYTE)];
        List<Path> files = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Path directory = volume.resolve("folder-" + i / 1000);
            if (i % 1000 == 0) {
                Files.createDirectories(directory);
            }
            Path file = directory.resolve("file-" + i);
            try (var out = Files.newOutputStream(file)) {
                for (int written = 0; written < fileBytes; written += chunk.length) {
                    random.nextBytes(chunk);
                    out.write(chunk);
                }
            }
            if (i < 1000) {
                files.add(file);
            }
        }
        return files;
    }

    /** Overwrites each page with a probability of 1 %, and returns the number of bytes changed. */
    static long changeOnePercent(List<Path> files) throws IOException {
        var random = new Random(2);
        byte[] page = new byte[DATABASE_PAGE_BYTES];
        long changedBytes = 0;
        for (Path path : files) {
            try (var file = new RandomAccessFile(path.toFile(), "rw")) {
                long length = file.length();
                for (long offset = 0; offset < length; offset += page.length) {
                    if (random.nextInt(100) == 0) {
                        random.nextBytes(page);
                        file.seek(offset);
                        file.write(page);
                        changedBytes += page.length;
                    }
                }
            }
        }
        return changedBytes;
    }

    @SuppressWarnings("AnnotateFormatMethod") // All patterns are literals.
    private static String format(String pattern, Object... values) {
        return String.format(Locale.ROOT, pattern, values);
    }
}
