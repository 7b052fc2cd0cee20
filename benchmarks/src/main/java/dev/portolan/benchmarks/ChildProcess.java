package dev.portolan.benchmarks;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A child process whose output goes to a file. It is killed with its descendants on close or when
 * this JVM shuts down. If this JVM is itself killed, the child sees end-of-file on its standard
 * input.
 */
public final class ChildProcess implements AutoCloseable {
    /**
     * The JVM options that {@code deploy/jvm/run} gives a resolver. The working directory must be a
     * checkout.
     */
    public static final List<String> RESOLVER_JVM_OPTIONS =
            List.of("@deploy/jvm/dns.options", "-XX:+UseTransparentHugePages", "-Xmx1g");

    private static final long EXIT_TIMEOUT_SECONDS = 10;

    private final String name;
    private final Process process;
    private final Path output;
    private final Thread shutdownHook;

    private ChildProcess(String name, Process process, Path output) {
        this.name = name;
        this.process = process;
        this.output = output;
        this.shutdownHook = new Thread(() -> killTree(process), "end-" + name);
        Runtime.getRuntime().addShutdownHook(shutdownHook);
    }

    public static ChildProcess start(String name, List<String> command, Path directory) {
        Path output = directory.resolve(name + ".out");
        try {
            Process process =
                    new ProcessBuilder(command)
                            .redirectErrorStream(true)
                            .redirectOutput(output.toFile())
                            .start();
            return new ChildProcess(name, process, output);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot start " + name + ": " + command.getFirst(), e);
        }
    }

    /** Returns the command that runs a benchmark class with the JVM flags that a daemon needs. */
    public static List<String> javaCommand(
            List<String> options, Class<?> mainClass, List<String> arguments) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.add("--add-opens=java.base/java.util.concurrent.atomic=ALL-UNNAMED");
        command.add("--sun-misc-unsafe-memory-access=allow");
        command.add("--enable-native-access=ALL-UNNAMED");
        command.addAll(options);
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), mainClass.getName()));
        command.addAll(arguments);
        return command;
    }

    public long pid() {
        return process.pid();
    }

    /** Returns the process, followed by its live descendants. */
    public List<ProcessHandle> tree() {
        return Stream.concat(Stream.of(process.toHandle()), process.descendants()).toList();
    }

    /** Returns the CPU time used by the process and its live descendants. */
    public Duration cpuTime() {
        return tree().stream()
                .flatMap(handle -> handle.info().totalCpuDuration().stream())
                .reduce(Duration.ZERO, Duration::plus);
    }

    /**
     * Checks that the process is running.
     *
     * @throws IllegalStateException if it has exited; the message includes its output
     */
    public void requireAlive() {
        if (!process.isAlive()) {
            throw new IllegalStateException(
                    name + " exited with code " + process.exitValue() + ":\n" + readOutput());
        }
    }

    /** Polls as {@link BenchmarkPoller#until} does, but fails as soon as the process has exited. */
    public <T> T await(Duration timeout, String description, Supplier<Optional<T>> probe) {
        return BenchmarkPoller.until(
                timeout,
                description,
                () -> {
                    requireAlive();
                    return probe.get();
                });
    }

    /** Waits until the process exits with 0, and returns its output. */
    public String awaitOutput(Duration timeout) throws IOException {
        try {
            if (!process.waitFor(timeout) || process.exitValue() != 0) {
                throw new IOException(
                        name + (process.isAlive() ? " timed out:\n" : " failed:\n") + readOutput());
            }
            return readOutput();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while waiting for " + name, e);
        }
    }

    /** Returns the output so far. */
    public String readOutput() {
        try {
            return new String(Files.readAllBytes(output), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void killTree(Process process) {
        if (process.isAlive()) {
            List<ProcessHandle> descendants = process.descendants().toList();
            process.destroyForcibly();
            descendants.forEach(ProcessHandle::destroyForcibly);
        }
    }

    @Override
    public void close() {
        killTree(process);
        try {
            if (!process.waitFor(EXIT_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                throw new IllegalStateException(
                        name + " did not exit after SIGKILL: pid " + process.pid());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        try {
            Runtime.getRuntime().removeShutdownHook(shutdownHook);
        } catch (IllegalStateException e) {
            // The JVM is already shutting down, and running the hook is harmless.
            return;
        }
    }
}
