package dev.portolan.chaos.control;

import dev.portolan.chaos.control.process.ControlProcess;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * A handle that starts, kills, pauses and resumes one {@link ControlProcess}. The child ends with this JVM: it exits when its standard input closes, and a shutdown hook kills it even while it is paused. Not thread-safe.
 */
final class NodeProcess implements AutoCloseable {
    private static final int DYING_SECONDS = 10;
    private static final List<String> JVM =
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

    /**
 * The log line in which a {@link ControlProcess} reports why it exits.
 */
    private static final Pattern LAST_WORDS =
            Pattern.compile("node=(?:halted|refused) cause=\"(.*)\"");

    private final List<String> launcher;
    private final Map<String, String> environment;
    private final Path log;
    private final Thread lastWord = new Thread(this::killQuietly, "kill-node");
    private @Nullable Process process;
    private long printedBefore;

    /**
 * Creates a handle without starting the process.
 * @param launcher prepended to the {@code java} command
 * @param log the file to which the process's output is appended
 */
    NodeProcess(List<String> launcher, Map<String, String> environment, Path log) {
        this.launcher = List.copyOf(launcher);
        this.environment = Map.copyOf(environment);
        this.log = log;
        Runtime.getRuntime().addShutdownHook(lastWord);
    }

    /**
 * Starts the process with the arguments that {@link ControlProcess} documents.
 */
    void start(List<String> arguments) throws IOException {
        if (isRunning()) {
            throw new IllegalStateException("the node is already running: " + arguments);
        }
        List<String> command = new ArrayList<>(launcher);
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(JVM);
        String logging = System.getProperty("logback.configurationFile");
        if (logging != null) {
            command.add("-Dlogback.configurationFile=" + logging);
        }
        command.addAll(
                List.of(
                        "-cp",
                        System.getProperty("java.class.path"),
                        ControlProcess.class.getName()));
        command.addAll(arguments);
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().putAll(environment);
        builder.redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
        printedBefore = Files.exists(log) ? Files.size(log) : 0;
        process = builder.start();
    }

    boolean isRunning() {
        return process != null && process.isAlive();
    }

    /**
 * Waits for the process to exit by itself.
 * @return the cause that it logged, with paths relative to the round's directory; empty if it is still running
 * @throws StuckException if it exited without logging a cause
 */
    Optional<String> awaitEnd(Duration patience) throws IOException, InterruptedException {
        Process started = process;
        if (started == null || !started.waitFor(patience.toMillis(), TimeUnit.MILLISECONDS)) {
            return Optional.empty();
        }
        byte[] printed = Files.readAllBytes(log);
        String words =
                new String(
                        printed,
                        (int) printedBefore,
                        printed.length - (int) printedBefore,
                        StandardCharsets.UTF_8);
        return Optional.of(
                LAST_WORDS
                        .matcher(words)
                        .results()
                        .map(found -> found.group(1).replace(log.getParent() + "/", ""))
                        .findFirst()
                        .orElseThrow(() ->
                                new StuckException(
                                        log.getFileName() + " does not say why the process exited with status " + started.exitValue())));
    }

    /**
 * Sends SIGKILL and waits for the process to exit.
 */
    void kill() throws IOException, InterruptedException {
        if (process == null) {
            return;
        }
        process.destroyForcibly();
        if (!process.waitFor(DYING_SECONDS, TimeUnit.SECONDS)) {
            throw new IOException("process " + process.pid() + " is still running after kill -9");
        }
    }

    /**
 * Pauses the process with SIGSTOP.
 */
    void stop() throws IOException, InterruptedException {
        signal("-STOP");
    }

    void resume() throws IOException, InterruptedException {
        signal("-CONT");
    }

    @Override
    public void close() throws IOException, InterruptedException {
        kill();
        Runtime.getRuntime().removeShutdownHook(lastWord);
    }

    private void signal(String name) throws IOException, InterruptedException {
        if (process == null || !process.isAlive()) {
            return;
        }
        Process kill = new ProcessBuilder("kill", name, Long.toString(process.pid())).start();
        if (!kill.waitFor(DYING_SECONDS, TimeUnit.SECONDS)) {
            throw new IOException("kill " + name + " timed out");
        }
    }

    private void killQuietly() {
        if (process != null) {
            process.destroyForcibly();
        }
    }
}
