package dev.portolan.chaos.fuzz;

import picocli.CommandLine.Option;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;

/** The options that divide a long run over many seeds into several invocations. */
public final class ResumableRunOptions {
    private static final int EXIT_INCOMPLETE = 3;

    @Option(names = "--resume", description = "Skip the seeds whose latest recorded run passed.")
    private boolean resume;

    @Option(
            names = "--minutes",
            description =
                    "Start no seed after this time; exit code 3 if seeds remain (default:"
                            + " ${DEFAULT-VALUE}).")
    private int minutes = 20;

    @Option(
            names = "--results",
            description = "The file to append results to (default: ${DEFAULT-VALUE}).")
    private Path results;

    private final AtomicInteger postponedSeeds = new AtomicInteger();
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

    /**
     * Returns true while {@code --minutes} have not passed. Otherwise counts one seed as not run.
     * Thread-safe.
     */
    public boolean tryStartSeed() {
        if (System.nanoTime() - startNanos < Duration.ofMinutes(minutes).toNanos()) {
            return true;
        }
        postponedSeeds.incrementAndGet();
        return false;
    }

    /**
     * Reports seeds that were not run, and returns the exit code: 1 after a failure, 3 if seeds
     * remain, otherwise 0.
     */
    public int finish(PrintWriter out, int failedSeeds) {
        int postponed = postponedSeeds.get();
        if (postponed > 0) {
            out.printf(
                    "incomplete: %d seeds were not run within %d minutes; continue with --resume%n",
                    postponed, minutes);
        }
        out.flush();
        if (failedSeeds > 0) {
            return 1;
        }
        return postponed > 0 ? EXIT_INCOMPLETE : 0;
    }
}
