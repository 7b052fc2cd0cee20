package dev.portolan.chaos.control;

import dev.portolan.chaos.control.process.ControlProcess;

import org.jspecify.annotations.Nullable;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * A handle that starts, kills, pauses and resumes one {@link ControlProcess}. The child ends with
 * this JVM: it exits when its standard input closes, and a shutdown hook kills it even while it is
 * paused. Not thread-safe.
 */
final class ChaosNodeProcess implements AutoCloseable {
    private static final int KILL_TIMEOUT_SECONDS = 10;
    private static final List<String> JVM_OPTIONS =
            List.of(
                    "-Xms24m",
                    "-Xmx256m",
                    "-XX:+UseSerialGC",
                    "-XX:TieredStopAtLevel=1",
                    "-XX:-UsePerfData",
                    "-XX:+ExitOnOutOfMemoryError",
                    "--add-opens=java.base/java.util.concurrent.atomic=ALL-UNNAMED",
                    "--sun-misc-unsafe-memory-access=allow",
                    "--enable-native-access=ALL-UNNAMED",
                    "-Dportolan.log.level=INFO");

    /** The log line in which a {@link ControlProcess} reports why it exits. */
    private static final Pattern EXIT_CAUSE =
            Pattern.compile("node=(?:halted|refused) cause=\"(.*)\"");

    private final List<String> commandPrefix;
    private final Map<String, String> environment;
    private final Path log;
    private final Thread shutdownHook = new Thread(this::killQuietly, "kill-node");
    private @Nullable Process process;
    private long logOffsetAtStart;
    private Optional<Path> overlay = Optional.empty();

    /**
     * Creates a handle without starting the process.
     *
     * @param commandPrefix prepended to the {@code java} command
     * @param log the file to which the process's output is appended
     */
    ChaosNodeProcess(List<String> commandPrefix, Map<String, String> environment, Path log) {
        this.commandPrefix = List.copyOf(commandPrefix);
        this.environment = Map.copyOf(environment);
        this.log = log;
        Runtime.getRuntime().addShutdownHook(shutdownHook);
    }

    /** Sets a directory whose classes replace those of this build, from the next start. */
    void setOverlay(Optional<Path> classes) {
        overlay = classes;
    }

    /** Starts the process with the arguments that {@link ControlProcess} documents. */
    void start(List<String> arguments) throws IOException {
        if (isRunning()) {
            throw new IllegalStateException("the node is already running: " + arguments);
        }
        List<String> command = new ArrayList<>(commandPrefix);
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(JVM_OPTIONS);
        String logbackConfig = System.getProperty("logback.configurationFile");
        if (logbackConfig != null) {
            command.add("-Dlogback.configurationFile=" + logbackConfig);
        }
        String classPath =
                overlay.map(classes -> classes + File.pathSeparator).orElse("")
                        + System.getProperty("java.class.path");
        command.addAll(List.of("-cp", classPath, ControlProcess.class.getName()));
        command.addAll(arguments);
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().putAll(environment);
        builder.redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
        logOffsetAtStart = Files.exists(log) ? Files.size(log) : 0;
        process = builder.start();
    }

    long pid() {
        return Objects.requireNonNull(process).pid();
    }

    boolean isRunning() {
        return process != null && process.isAlive();
    }

    /**
     * Waits for the process to exit by itself.
     *
     * @return the cause that it logged, with paths relative to the round's directory; empty if it
     *     is still running
     * @throws ClusterStuckException if it exited without logging a cause
     */
    Optional<String> awaitExit(Duration timeout) throws IOException, InterruptedException {
        Process started = process;
        if (started == null || !started.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
            return Optional.empty();
        }
        byte[] logBytes = Files.readAllBytes(log);
        int start = (int) logOffsetAtStart;
        var output = new String(logBytes, start, logBytes.length - start, StandardCharsets.UTF_8);
        var cause = EXIT_CAUSE.matcher(output);
        if (!cause.find()) {
            throw new ClusterStuckException(
                    "%s does not say why the process exited with status %s"
                            .formatted(log.getFileName(), started.exitValue()));
        }
        return Optional.of(cause.group(1).replace(log.getParent() + "/", ""));
    }

    /** Sends SIGKILL and waits for the process to exit. */
    void kill() throws IOException, InterruptedException {
        if (process == null) {
            return;
        }
        process.destroyForcibly();
        if (!process.waitFor(KILL_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
            throw new IOException("process " + process.pid() + " is still running after kill -9");
        }
    }

    /** Pauses the process with SIGSTOP. */
    void pause() throws IOException, InterruptedException {
        signal("-STOP");
    }

    void resume() throws IOException, InterruptedException {
        signal("-CONT");
    }

    @Override
    public void close() throws IOException, InterruptedException {
        kill();
        Runtime.getRuntime().removeShutdownHook(shutdownHook);
    }

    private void signal(String name) throws IOException, InterruptedException {
        if (process != null && process.isAlive()) {
            signal(name, process.pid());
        }
    }

    /** Sends a signal such as {@code -STOP} to any process. */
    static void signal(String name, long pid) throws IOException, InterruptedException {
        Process kill = new ProcessBuilder("kill", name, Long.toString(pid)).start();
        if (!kill.waitFor(KILL_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
            throw new IOException("kill " + name + " timed out");
        }
    }

    private void killQuietly() {
        if (process != null) {
            process.destroyForcibly();
        }
    }
}
