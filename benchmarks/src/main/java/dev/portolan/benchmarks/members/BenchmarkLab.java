package dev.portolan.benchmarks.members;

import dev.portolan.model.fixture.LabLayout;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * Three real clusters and a control node, run by {@code scripts/lab} of the working directory. A
 * running lab is reused and left running. A failed command throws an {@link IOException}.
 */
final class BenchmarkLab implements AutoCloseable {
    static final List<String> MEMBERS = List.of("alpha", "beta", "gamma");
    static final String CONTROL = "control";

    private static final Duration COMMAND_TIMEOUT = Duration.ofMinutes(15);

    private final boolean startedHere;

    private BenchmarkLab(boolean startedHere) {
        this.startedHere = startedHere;
    }

    static BenchmarkLab open() throws IOException {

        var lab = new BenchmarkLab(!Files.exists(LabLayout.HOME));
        if (lab.startedHere) {
            try {
                lab.run("up");
            } catch (IOException e) {
                lab.close();
                throw e;
            }
        }
        return lab;
    }

    /** Runs kubectl against a member or {@link #CONTROL}, and returns its standard output. */
    String kubectl(String cluster, String... arguments) throws IOException {
        return run(
                Stream.concat(Stream.of("kubectl", cluster), Stream.of(arguments))
                        .toArray(String[]::new));
    }

    /** Runs {@code scripts/lab}, and returns its standard output. */
    String run(String... arguments) throws IOException {
        Path output = Files.createTempFile("lab", ".out");
        Process process = command(arguments).redirectOutput(output.toFile()).start();
        try {
            if (!process.waitFor(COMMAND_TIMEOUT) || process.exitValue() != 0) {
                throw new IOException(
                        "scripts/lab "
                                + String.join(" ", arguments)
                                + " failed or timed out; see its output above");
            }
            return Files.readString(output);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while waiting for scripts/lab", e);
        } finally {
            stop(process);
            Files.delete(output);
        }
    }

    /** Starts {@code scripts/lab}. The caller reads its output and calls {@link #stop}. */
    Process start(String... arguments) throws IOException {
        return command(arguments).start();
    }

    /** Ends a running script and its children. */
    static void stop(Process process) {
        List<ProcessHandle> children = process.descendants().toList();
        process.destroy();
        children.forEach(ProcessHandle::destroy);
    }

    private static ProcessBuilder command(String... arguments) {
        return new ProcessBuilder(
                        Stream.concat(Stream.of("scripts/lab"), Stream.of(arguments)).toList())
                .redirectError(ProcessBuilder.Redirect.INHERIT);
    }

    @Override
    public void close() throws IOException {
        if (startedHere) {
            run("down");
        }
    }
}
