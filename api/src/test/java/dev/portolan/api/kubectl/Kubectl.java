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
final class Kubectl {
    private static final Duration DEADLINE = Duration.ofSeconds(30);

    private final Path binary;
    private final Path folder;
    private final List<String> always;

    /**
 * Creates the runner.
 * @param always arguments to add to every command
 */
    Kubectl(Path binary, Path folder, List<String> always) {
        this.binary = binary;
        this.folder = folder;
        this.always = List.copyOf(always);
    }

    /**
 * The exit code and output of a finished command.
 */
    record Run(int exit, String out, String err) {
        /**
 * Asserts that the command succeeded, and returns its standard output.
 */
        String succeeded() {
            assertThat(exit).as("exit; stderr: %s; stdout: %s", err, out).isZero();
            return out;
        }

        /**
 * Asserts that the command failed, and returns its standard error.
 */
        String failed() {
            assertThat(exit).as("exit; stdout: %s", out).isNotZero();
            return err;
        }
    }

    Path kubeconfig() {
        return folder.resolve("kubeconfig");
    }

    /**
 * Runs kubectl and waits for it to exit.
 */
    Run run(String... arguments) {
        return run(Map.of(), arguments);
    }

    Run run(Map<String, String> environment, String... arguments) {
        Started started = start(environment, arguments);
        try {
            if (!started.process.waitFor(DEADLINE.toMillis(), TimeUnit.MILLISECONDS)) {
                started.close();
                throw new AssertionError(
                        "still running after "
                                + DEADLINE
                                + ": kubectl "
                                + String.join(" ", arguments)
                                + "\n"
                                + started.out()
                                + started.err());
            }
        } catch (InterruptedException e) {
            started.close();
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted", e);
        }
        return new Run(started.process.exitValue(), started.out(), started.err());
    }

    /**
 * Starts kubectl without waiting.
 */
    Started start(Map<String, String> environment, String... arguments) {
        List<String> command =
                new ArrayList<>(
                        List.of(
                                binary.toString(),
                                "--cache-dir",
                                folder.resolve("cache").toString()));
        command.addAll(always);
        command.addAll(Arrays.asList(arguments));
        try {
            Path out = Files.createTempFile(folder, "out", "");
            Path err = Files.createTempFile(folder, "err", "");
            ProcessBuilder builder =
                    new ProcessBuilder(command)
                            .redirectOutput(out.toFile())
                            .redirectError(err.toFile())
                            .directory(folder.toFile());
            builder.environment().put("KUBECONFIG", kubeconfig().toString());
            builder.environment().put("HOME", folder.toString());
            builder.environment().putAll(environment);
            return new Started(builder.start(), out, err);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
 * Writes a file to the working directory and returns its path, for example for {@code -f}.
 */
    String manifest(String name, String yaml) {
        try {
            Path file = folder.resolve(name);
            Files.writeString(file, yaml);
            return file.toString();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
 * A kubectl process in the background. Closing kills it.
 */
    record Started(Process process, Path outFile, Path errFile) implements AutoCloseable {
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
