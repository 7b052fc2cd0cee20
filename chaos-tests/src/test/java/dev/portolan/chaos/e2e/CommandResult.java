package dev.portolan.chaos.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** The exit code and output of a finished process. */
public record CommandResult(List<String> command, int exitCode, String out, String err) {
    private static final Duration TIMEOUT = Duration.ofMinutes(8);

    /** Runs a command with {@code input} as its standard input, and waits for it to exit. */
    public static CommandResult run(List<String> command, String input) {
        try {
            Path in = Files.writeString(Files.createTempFile("e2e", ".in"), input);
            Path out = Files.createTempFile("e2e", ".out");
            Path err = Files.createTempFile("e2e", ".err");
            var builder =
                    new ProcessBuilder(command)
                            .redirectInput(in.toFile())
                            .redirectOutput(out.toFile())
                            .redirectError(err.toFile());
            builder.environment().put("PORTOLAN_BUILD", "never");
            Process process = builder.start();
            try {
                assertThat(process.waitFor(TIMEOUT)).as("%s exits in time", command).isTrue();
                return new CommandResult(
                        command, process.exitValue(), Files.readString(out), Files.readString(err));
            } finally {
                process.destroyForcibly();
                for (Path file : List.of(in, out, err)) {
                    Files.delete(file);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while running " + command, e);
        }
    }

    /** Returns the stripped standard output, and fails the test unless the exit code is 0. */
    public String success() {
        assertThat(exitCode).as("%s printed:%n%s%s", String.join(" ", command), out, err).isZero();
        return out.strip();
    }
}
