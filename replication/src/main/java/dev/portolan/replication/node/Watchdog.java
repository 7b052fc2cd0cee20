package dev.portolan.replication.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.util.concurrent.Uninterruptibles;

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
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The agent's side of the node's watchdog, the process that kills pods when their lease ends. The
 * two share files for each group, in a directory that a reboot empties; {@code fence.c} has the
 * format. Callers serialize the calls for one group.
 */
public final class Watchdog {
    private static final String DIRECTORY = "/run/portolan";
    private static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(10);

    private static final String LEASE = ".lease";
    private static final String HELD = ".held.lease";
    private static final String KILLED = ".killed.lease";
    private static final String EXPIRED = ".expired";
    private static final String KILL_LINE = "";
    private static final String PAUSE_LINE = "pause ";
    private static final Duration NEVER = Duration.ofMillis(Long.MAX_VALUE);

    /** Two ticks of the watchdog, after which it has seen a change of its files. */
    private static final Duration REACTION_TIME = Duration.ofMillis(100);

    /** The time from which some pods are kept frozen. Only the agent thaws them. */
    record Pause(Duration start, Collection<PodCgroup> pods) {}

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

    /**
     * Returns why the hardware watchdog does not guard the armed pods, although it was asked for.
     */
    Optional<String> deviceFailure() {
        try {
            return lines(node.resolve(nodeDirectory).resolve("device.error")).stream().findFirst();
        } catch (IOException e) {
            return Optional.of("cannot read the state of the hardware watchdog: " + e);
        }
    }

    /** Returns the time since boot, on the clock of the deadlines, rounded down to 10 ms. */
    static Duration uptime() throws IOException {
        String text = Files.readString(Path.of("/proc/uptime"));
        return Duration.ofMillis(
                new BigDecimal(text.substring(0, text.indexOf(' '))).movePointRight(3).longValue());
    }

    /**
     * Replaces the pods that the watchdog kills for a group, the time at which it does, and their
     * pause.
     */
    void arm(GroupName group, Duration deadline, Collection<PodCgroup> pods, Optional<Pause> pause)
            throws IOException {
        write(file(group, LEASE), deadline, pods, pause);
    }

    /** Kills the armed pods now. */
    void expire(GroupName group) throws IOException {
        ensureRunning();
        if (Files.exists(file(group, LEASE))) {
            arm(group, Duration.ZERO, armed(group), Optional.empty());
        }
    }

    /** Kills some of a group's pods, without waiting. */
    void kill(GroupName group, List<PodCgroup> pods) throws IOException {
        if (!pods.isEmpty()) {
            write(file(group, KILLED), Duration.ZERO, pods, Optional.empty());
        }
    }

    /** Replaces the pods that stay frozen for a group, whatever its lease. */
    void hold(GroupName group, List<PodCgroup> pods) throws IOException {
        if (pods.isEmpty()) {
            Files.deleteIfExists(file(group, HELD));
        } else {
            write(file(group, HELD), NEVER, List.of(), Optional.of(new Pause(Duration.ZERO, pods)));
        }
    }

    private void write(
            Path file, Duration deadline, Collection<PodCgroup> pods, Optional<Pause> pause)
            throws IOException {
        ensureRunning();
        var content =
                new StringBuilder()
                        .append(deadline.toMillis())
                        .append(' ')
                        .append(pause.map(Pause::start).orElse(NEVER).toMillis())
                        .append('\n');
        pods.forEach(pod -> content.append(line(KILL_LINE, pod)).append('\n'));
        pause.ifPresent(paused ->
                paused.pods().forEach(pod -> content.append(line(PAUSE_LINE, pod)).append('\n')));
        // During an upgrade, two agents arm the same group.
        Path draft =
                Files.writeString(
                        Path.of(file + ".draft-" + ProcessHandle.current().pid()), content);
        Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
    }

    private String line(String kind, PodCgroup pod) {
        return kind + node.onNode(pod.directory());
    }

    /**
     * Returns the pods that are armed for a group, also by an earlier process of the agent. They
     * include those that are still being killed, because the next expiry replaces their file.
     */
    List<PodCgroup> armed(GroupName group) throws IOException {
        Set<PodCgroup> pods = new LinkedHashSet<>(pods(file(group, LEASE), KILL_LINE));
        pods.addAll(pods(file(group, LEASE + EXPIRED), KILL_LINE));
        return List.copyOf(pods);
    }

    /** Returns the pods of all groups that the watchdog is killing. */
    List<PodCgroup> expired() throws IOException {
        List<PodCgroup> pods = new ArrayList<>();
        for (Path file : files(EXPIRED)) {
            pods.addAll(pods(file, KILL_LINE));
        }
        return pods;
    }

    List<PodCgroup> held(GroupName group) throws IOException {
        return pods(file(group, HELD), PAUSE_LINE);
    }

    private List<PodCgroup> pods(Path file, String kind) throws IOException {
        return lines(file).stream()
                .filter(line -> line.startsWith(kind + "/"))
                .map(line -> new PodCgroup(node.resolve(line.substring(kind.length()))))
                .filter(PodCgroup::exists)
                .toList();
    }

    /** Returns true if any group's pause has begun for a pod, or if the pod is being killed. */
    boolean pauses(PodCgroup pod) throws IOException {
        for (Path file : files(LEASE)) {
            List<String> lines = lines(file);
            if (lines.contains(line(PAUSE_LINE, pod))
                    && Long.parseLong(lines.getFirst().replaceFirst(".* ", ""))
                            <= uptime().toMillis()) {
                return true;
            }
        }
        return expired().contains(pod);
    }

    private List<Path> files(String suffix) throws IOException {
        try (Stream<Path> files = Files.list(node.resolve(nodeDirectory))) {
            return files.filter(file -> file.toString().endsWith(suffix)).toList();
        } catch (NoSuchFileException e) {
            return List.of();
        }
    }

    private static List<String> lines(Path file) throws IOException {
        try {
            return Files.readAllLines(file);
        } catch (NoSuchFileException e) {
            return List.of();
        }
    }

    /** Returns true if no deadline is set for a group, and all pods of an expired one are dead. */
    boolean isDone(GroupName group) {
        return !Files.exists(file(group, LEASE)) && !Files.exists(file(group, LEASE + EXPIRED));
    }

    /**
     * Removes a group's deadlines, and returns its pods once the watchdog no longer freezes them.
     */
    List<PodCgroup> disarm(GroupName group) throws IOException {
        List<PodCgroup> pods = new ArrayList<>(armed(group));
        pods.addAll(held(group));
        Files.deleteIfExists(file(group, LEASE));
        Files.deleteIfExists(file(group, HELD));
        Uninterruptibles.sleepUninterruptibly(REACTION_TIME);
        return pods;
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
                throw new IOException(String.join(" ", builder.command()) + " did not end");
            }
            if (process.exitValue() != 0) {
                throw new IOException(
                        new String(process.getInputStream().readAllBytes(), UTF_8).strip());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException(
                    "interrupted while running " + String.join(" ", builder.command()));
        } finally {
            process.destroyForcibly();
        }
    }
}
