package dev.portolan.chaos.control;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;

/**
 * {@code portolan chaos soak}: runs a {@link SoakRun} and appends its outcome to the results file.
 */
@Command(
        name = "soak",
        description =
                "Run three control nodes under a steady load; exit code 1 if a node's resource"
                        + " usage grows.")
public final class ControlSoak implements Callable<Integer> {
    @Spec private CommandSpec spec;

    @Option(
            names = "--minutes",
            description = "Length of the run in minutes (default: ${DEFAULT-VALUE}).")
    private int minutes = 20;

    @Option(names = "--results", description = "The file to which the result is appended.")
    private Path results = Path.of("chaos-tests", "results", "soak.tsv");

    @Option(
            names = "--keep",
            description = "The directory that keeps logs and data after a failure.")
    private Path workDirectory = Path.of("chaos-tests", "target", "chaos");

    private ControlSoak() {}

    @Override
    public Integer call() throws IOException, InterruptedException {
        PrintWriter out = spec.commandLine().getOut();
        Path directory = DirectoryTrees.recreate(workDirectory.resolve("soak"));
        SoakOutcome outcome =
                new SoakRun(directory, Duration.ofMinutes(minutes), line -> print(out, line)).run();
        boolean passed = outcome.violations().isEmpty();
        outcome.appendTo(results);
        if (passed) {
            DirectoryTrees.delete(directory);
        }
        outcome.violations().forEach(violation -> print(out, "  ! " + violation));
        print(out, passed ? "resource usage is stable" : "resource usage is not stable");
        return passed ? 0 : 1;
    }

    private static void print(PrintWriter out, String line) {
        out.println(line);
        out.flush();
    }
}
