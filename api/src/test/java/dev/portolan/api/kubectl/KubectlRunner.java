package dev.portolan.api.kubectl;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * A test fixture that runs the real kubectl with an isolated kubeconfig, home directory and cache.
 */
final class KubectlRunner {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final Path binary;
    private final Path directory;
    private final List<String> commonArguments;

    /**
     * Creates the runner.
     *
     * @param commonArguments arguments to add to every command
     */
    KubectlRunner(Path binary, Path directory, List<String> commonArguments) {
        this.binary = binary;
        this.directory = directory;
        this.commonArguments = List.copyOf(commonArguments);
    }

    /** The exit code and output of a finished command. */
    record Result(int exitCode, String out, String err) {
        /** Asserts that the command succeeded, and returns its standard output. */
        String assertSuccess() {
            assertThat(exitCode).as("exit; stderr: %s; stdout: %s", err, out).isZero();
            return out;
        }

        /** Asserts that the command failed, and returns its standard error. */
        String assertFailure() {
            assertThat(exitCode).as("exit; stdout: %s", out).isNotZero();
            return err;
        }
    }

    Path kubeconfig() {
        return directory.resolve("kubeconfig");
    }

    /** Runs kubectl and waits for it to exit. */
    Result run(String... arguments) {
        return run(Map.of(), arguments);
    }

    Result run(Map<String, String> environment, String... arguments) {
        RunningCommand running = start(environment, arguments);
        try {
            if (!running.process.waitFor(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                running.close();
                throw new AssertionError(
                        "still running after "
                                + TIMEOUT
                                + ": kubectl "
                                + String.join(" ", arguments)
                                + "\n"
                                + running.out()
                                + running.err());
            }
        } catch (InterruptedException e) {
            running.close();
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted", e);
        }
        return new Result(running.process.exitValue(), running.out(), running.err());
    }

    /** Starts kubectl without waiting. */
    RunningCommand start(Map<String, String> environment, String... arguments) {
        List<String> command =
                new ArrayList<>(
                        List.of(
                                binary.toString(),
                                "--cache-dir",
                                directory.resolve("cache").toString()));
        command.addAll(commonArguments);
        command.addAll(Arrays.asList(arguments));
        try {
            Path out = Files.createTempFile(directory, "out", "");
            Path err = Files.createTempFile(directory, "err", "");
            ProcessBuilder builder =
                    new ProcessBuilder(command)
                            .redirectOutput(out.toFile())
                            .redirectError(err.toFile())
                            .directory(directory.toFile());
            builder.environment().put("KUBECONFIG", kubeconfig().toString());
            builder.environment().put("HOME", directory.toString());
            builder.environment().putAll(environment);
            return new RunningCommand(builder.start(), out, err);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Writes a file to the working directory and returns its path, for example for {@code -f}. */
    String writeFile(String name, String content) {
        try {
            Path file = directory.resolve(name);
            Files.writeString(file, content);
            return file.toString();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A kubectl process in the background. Closing kills it. */
    record RunningCommand(Process process, Path outFile, Path errFile) implements AutoCloseable {
        String out() {
            return read(outFile);
        }

        String err() {
            return read(errFile);
        }

        @Override
        public void close() {
            process.destroyForcibly();
        }

        private static String read(Path file) {
            try {
                return Files.readString(file, StandardCharsets.UTF_8);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
