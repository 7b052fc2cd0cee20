package dev.portolan.benchmarks.volumes;

import dev.portolan.benchmarks.BenchmarkSuite;
import dev.portolan.benchmarks.BenchmarkTool;
import dev.portolan.benchmarks.ChildProcess;
import dev.portolan.benchmarks.ResultRow;
import dev.portolan.benchmarks.ScratchDirectory;
import dev.portolan.benchmarks.volumes.ReplicationPair.Round;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.Stream;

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
    private static final List<String> SMALL_FILES_JVM_OPTIONS =
            List.of("-Xmx320m", "-XX:+UseSerialGC");

    @Override
    public String name() {
        return "volumes";
    }

    @Override
    public List<BenchmarkTool> requiredTools() {
        return List.of(BenchmarkTool.RSYNC, BenchmarkTool.RESTIC);
    }

    @Override
    public void run(boolean quick, Consumer<ResultRow> rows) throws Exception {
        // The first run warms up the JVM, as an agent that has been running is.
        measureDatabase(64, false, _ -> {});
        measureDatabase(quick ? 128 : 2048, true, rows);
        if (ReflinkPause.isPossible()) {
            measurePause(quick ? 160 : 10_240, rows);
        } else {
            System.err.println("volumes: the pause with reflinks needs root and mkfs.xfs; skipped");
        }
        measureSmallFiles(quick ? 10_000 : 1_000_000, rows);
    }

    private static void measureDatabase(int mebibytes, boolean withRestic, Consumer<ResultRow> rows)
            throws Exception {
        try (var scratch = ScratchDirectory.create("portolan-bench-volumes")) {
            var tools = new VolumeTools(scratch.path());
            Path volume = scratch.path().resolve("volume");
            List<Path> files = fill(volume, DATABASE_FILES, mebibytes / DATABASE_FILES * MEBIBYTE);
            try (var mover = new ReplicationPair(volume, scratch.path());
                    var rsync =
                            new RsyncOverTls(
                                    tools,
                                    Files.createDirectory(scratch.path().resolve("rsync")))) {
                var contest = new Contest(tools, volume, mover, rsync, withRestic);
                rows.accept(
                        contest.run().timeRow("first copy of %d MiB".formatted(mebibytes), 1.2));
                long changedBytes = changeOnePercent(files);
                Results changed = contest.run();
                String label = "1 %% of the 4 KiB pages of %d MiB changed".formatted(mebibytes);
                rows.accept(changed.timeRow(label, 2.0 / 3));
                rows.accept(
                        new ResultRow(
                                label + ": bytes moved",
                                (double) changed.mover().bytesOnWire() / changedBytes,
                                "times the changed bytes",
                                new ResultRow.Goal.AtMost(1.2),
                                Optional.of(
                                        format(
                                                "rsync %.2f",
                                                (double) changed.rsync().bytesOnWire()
                                                        / changedBytes))));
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
            return new ResultRow(
                    label,
                    mover.seconds() / rsync.seconds(),
                    "times rsync's time",
                    new ResultRow.Goal.AtMost(goal),
                    Optional.of(
                            format(
                                    "Portolan %.2f s, rsync %.2f s%s",
                                    mover.seconds(), rsync.seconds(), restic)));
        }
    }

    private static void measurePause(int mebibytes, Consumer<ResultRow> rows) throws IOException {
        try (var scratch = ScratchDirectory.create("portolan-bench-volumes")) {
            rows.accept(
                    ResultRow.of(
                            "longest pause of a busy writer for a snapshot of %d MiB, with reflinks"
                                    .formatted(mebibytes),
                            new ReflinkPause().measure(new VolumeTools(scratch.path()), mebibytes),
                            "ms",
                            new ResultRow.Goal.AtMost(200)));
        }
    }

    private static void measureSmallFiles(int count, Consumer<ResultRow> rows) throws Exception {
        try (var scratch = ScratchDirectory.create("portolan-bench-volumes")) {
            var tools = new VolumeTools(scratch.path());
            Path volume = scratch.path().resolve("volume");
            fill(volume, count, SMALL_FILE_BYTES);
            tools.settle();
            List<String> result =
                    tools.output(
                                    ChildProcess.javaCommand(
                                            SMALL_FILES_JVM_OPTIONS,
                                            SmallFilesProcess.class,
                                            List.of(volume.toString(), scratch.path().toString())))
                            .lines()
                            .filter(line -> line.startsWith("result "))
                            .flatMap(line -> Stream.of(line.split(" ", -1)))
                            .toList();
            rows.accept(
                    ResultRow.of(
                            "%d small files: peak memory of sender and receiver together"
                                    .formatted(count),
                            Double.parseDouble(result.get(2)) / 1024,
                            "MiB",
                            new ResultRow.Goal.AtMost(512)));
            // An unchanged round writes nothing, so the volume can stand in for rsync's copy of it.
            try (var rsync = new RsyncOverTls(tools, volume)) {
                var unchanged =
                        new Results(
                                new Round(Double.parseDouble(result.get(1)), 0),
                                rsync.replicate(volume),
                                "");
                rows.accept(
                        unchanged.timeRow(
                                "%d small files: an unchanged round".formatted(count), 1.5));
            }
        }
    }

    /** Writes files of random bytes, 1000 per directory, and returns those of the first. */
    private static List<Path> fill(Path volume, int count, int fileBytes) throws IOException {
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
    private static long changeOnePercent(List<Path> files) throws IOException {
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
