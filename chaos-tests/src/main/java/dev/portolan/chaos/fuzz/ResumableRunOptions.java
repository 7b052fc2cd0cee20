package dev.portolan.chaos.fuzz;

import picocli.CommandLine.Option;

import java.nio.file.Path;
import java.time.Duration;

/** The options that divide a long run over many seeds into several invocations. */
public final class ResumableRunOptions {
    @Option(names = "--resume", description = "Skips the seeds that the results file lists.")
    private boolean resume;

    @Option(
            names = "--minutes",
            description = "Starts no seed after this time (default: ${DEFAULT-VALUE}).")
    private int minutes = 20;

    @Option(
            names = "--results",
            description = "The file to append results to (default: ${DEFAULT-VALUE}).")
    private Path results;

    private final long startNanos = System.nanoTime();

    public ResumableRunOptions(String defaultResultsFile) {
        results = Path.of("chaos-tests", "results", defaultResultsFile);
    }

    public boolean resumes() {
        return resume;
    }

    public Path results() {
        return results;
    }

    /** Returns true once {@code --minutes} have passed since the command started. */
    public boolean isOutOfTime() {
        return System.nanoTime() - startNanos > Duration.ofMinutes(minutes).toNanos();
    }
}
