package dev.portolan.replication.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.portolan.model.volume.GroupName;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.UUID;

/**
 * The agent's side of the node's watchdog, the process that kills pods when their lease ends. The
 * two share one file per group, in a directory that a reboot empties; {@code fence.c} has the
 * format. Callers serialize the calls for one group.
 */
public final class Watchdog {
    private static final String DIRECTORY = "/run/portolan";
    private static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(10);

    private final NodeFiles node;
    private final Path program;
    private final String nodeDirectory;
    private final List<String> startOptions;

    /**
     * @param program the compiled {@code fence.c}
     */
    public Watchdog(NodeFiles node, Path program) {
        this(node, program, DIRECTORY, List.of());
    }

    Watchdog(NodeFiles node, Path program, String nodeDirectory, List<String> startOptions) {
        this.node = node;
        this.program = program;
        this.nodeDirectory = nodeDirectory;
        this.startOptions = List.copyOf(startOptions);
    }

    /** Starts the watchdog unless it runs. It stays when the agent ends. */
    public synchronized void ensureRunning() throws IOException {
        Path directory = node.resolve(nodeDirectory);
        if (!isRunning(directory)) {
            Files.createDirectories(directory);
            List<String> arguments = new ArrayList<>(List.of("watchdog", nodeDirectory));
            arguments.addAll(startOptions);
            run(arguments);
        }
    }

    private static boolean isRunning(Path directory) {
        try {
            String pid = Files.readString(directory.resolve("watchdog.pid"));
            return Files.isSameFile(Path.of("/proc", pid, "cwd"), directory);
        } catch (IOException e) {
            return false; // It was never started, or its process is gone.
        }
    }

    /** Returns the time since boot, on the clock of the deadlines, rounded down to 10 ms. */
    static Duration uptime() throws IOException {
        String text = Files.readString(Path.of("/proc/uptime"));
        return Duration.ofMillis(
                new BigDecimal(text.substring(0, text.indexOf(' '))).movePointRight(3).longValue());
    }

    /** Replaces the pods that the watchdog kills for a group, and the time at which it does. */
    void arm(GroupName group, Duration deadline, Collection<PodCgroup> pods) throws IOException {
        ensureRunning();
        var content = new StringBuilder().append(deadline.toMillis()).append('\n');
        pods.forEach(pod -> content.append(node.onNode(pod.directory())).append('\n'));
        // During an upgrade, two agents arm the same group.
        Path draft =
                Files.writeString(file(group, ".draft-" + ProcessHandle.current().pid()), content);
        Files.move(draft, file(group, ".lease"), StandardCopyOption.ATOMIC_MOVE);
    }

    /** Returns the pods that are armed for a group, also by an earlier process of the agent. */
    List<PodCgroup> armed(GroupName group) throws IOException {
        try {
            return Files.readAllLines(file(group, ".lease")).stream()
                    .skip(1)
                    .map(line -> new PodCgroup(node.resolve(line)))
                    .filter(PodCgroup::exists)
                    .toList();
        } catch (NoSuchFileException e) {
            return List.of();
        }
    }

    /** Returns true if no deadline is set for a group, and all pods of an expired one are dead. */
    boolean isDone(GroupName group) {
        return !Files.exists(file(group, ".lease")) && !Files.exists(file(group, ".lease.expired"));
    }

    void disarm(GroupName group) throws IOException {
        Files.deleteIfExists(file(group, ".lease"));
    }

    /** Lets a gate container exit. */
    void admit(long gate) throws IOException {
        run(List.of("admit", Long.toString(gate)));
    }

    /** Names the file by a digest, because a group's name can exceed the length of a file name. */
    private Path file(GroupName group, String suffix) {
        UUID digest = UUID.nameUUIDFromBytes(group.toString().getBytes(UTF_8));
        return node.resolve(nodeDirectory).resolve(group.namespace() + "-" + digest + suffix);
    }

    private void run(List<String> arguments) throws IOException {
        var builder = new ProcessBuilder(program.toString()).redirectErrorStream(true);
        builder.command().addAll(arguments);
        Process process = builder.start();
        try {
            if (!process.waitFor(COMMAND_TIMEOUT)) {
                throw new IOException(builder.command() + " did not end");
            }
            if (process.exitValue() != 0) {
                throw new IOException(
                        new String(process.getInputStream().readAllBytes(), UTF_8).strip());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while running " + builder.command());
        } finally {
            process.destroyForcibly();
        }
    }
}
