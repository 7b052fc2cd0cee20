package dev.portolan.benchmarks.volumes;

import dev.portolan.benchmarks.ChildProcess;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** Runs the external programs of the volume benchmarks, with their output in a directory. */
record VolumeTools(Path directory) {
    private static final Duration TIMEOUT = Duration.ofMinutes(20);

    /** The age at which a file's change time counts as reliable, for the mover and for rsync. */
    private static final Duration SETTLE_TIME = Duration.ofMillis(1100);

    static boolean isInstalled(String program) {
        return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
                .anyMatch(path -> Files.isExecutable(Path.of(path, program)));
    }

    /** Runs a command that must succeed, and returns the seconds that it took. */
    double time(String... command) throws IOException {
        long start = System.nanoTime();
        output(List.of(command));
        return (System.nanoTime() - start) / 1e9;
    }

    String output(List<String> command) throws IOException {
        try (ChildProcess process = ChildProcess.start("tool", command, directory)) {
            return process.awaitOutput(TIMEOUT);
        }
    }

    /** Flushes earlier writes, so that no measurement pays for those of another. */
    void settle() throws IOException, InterruptedException {
        time("sync", "--file-system", directory.toString());
        Thread.sleep(SETTLE_TIME);
    }

    /** Backs a volume up into a local restic repository, and returns the seconds that it took. */
    double restic(Path volume) throws IOException {
        String repository = "--repo=" + directory.resolve("restic");
        String password = "--password-command=echo benchmark";
        String cache = "--cache-dir=" + directory.resolve("restic-cache");
        if (!Files.exists(directory.resolve("restic"))) {
            time("restic", repository, password, cache, "init");
        }
        return time("restic", repository, password, cache, "backup", volume.toString());
    }
}
