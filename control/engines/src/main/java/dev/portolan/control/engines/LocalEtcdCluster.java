package dev.portolan.control.engines;

import dev.portolan.control.engines.etcd.EtcdOptions;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A cluster of real etcd processes on loopback ports, for the demo, tests and benchmarks. Members
 * are numbered from 0. A directory keeps its ports, so a cluster can start again from its data.
 * Thread-safe.
 */
public final class LocalEtcdCluster implements AutoCloseable {
    private static final Duration START_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(25);
    private static final int PORTS_PER_MEMBER = 3;

    private final Path executable;
    private final Path directory;
    private final List<String> flags;
    private final List<Integer> ports;
    private final Map<Integer, Process> processes = new ConcurrentHashMap<>();
    private final HttpClient http = HttpClient.newHttpClient();
    private final Thread shutdownHook = new Thread(this::killAll);

    private LocalEtcdCluster(
            Path executable, Path directory, List<String> flags, List<Integer> ports) {
        this.executable = executable;
        this.directory = directory;
        this.flags = flags;
        this.ports = ports;
    }

    /**
     * Starts the members and waits until they have a leader.
     *
     * @param directory receives each member's data and log
     * @param flags further flags for every member; with {@code --cert-file}, clients need TLS
     * @throws IllegalStateException if a member exits, or none leads in time
     */
    public static LocalEtcdCluster start(
            Path executable, int size, Path directory, String... flags) {
        var cluster =
                new LocalEtcdCluster(
                        executable, directory, List.of(flags), portsOf(directory, size));
        Runtime.getRuntime().addShutdownHook(cluster.shutdownHook);
        try {
            IntStream.range(0, size).forEach(cluster::start);
            cluster.awaitLeader();
            return cluster;
        } catch (RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    public int size() {
        return ports.size() / PORTS_PER_MEMBER;
    }

    public List<URI> endpoints() {
        boolean usesTls = flags.stream().anyMatch(flag -> flag.startsWith("--cert-file"));
        return IntStream.range(0, size())
                .mapToObj(member -> url(usesTls ? "https" : "http", member, 0))
                .toList();
    }

    /** Returns the options for all members, the default prefix, and no TLS files. */
    public EtcdOptions options() {
        return new EtcdOptions(endpoints(), EtcdOptions.DEFAULT_PREFIX, Optional.empty());
    }

    public Path dataDirectory(int member) {
        return directory.resolve(name(member));
    }

    /** Returns the process of a member, unless it has been killed. */
    public Optional<ProcessHandle> process(int member) {
        return Optional.ofNullable(processes.get(member)).map(Process::toHandle);
    }

    /** Starts a member that is not running, without waiting for it. */
    public void start(int member) {
        List<String> command =
                new ArrayList<>(
                        List.of(
                                executable.toString(),
                                "--name=" + name(member),
                                "--data-dir=" + dataDirectory(member),
                                "--listen-client-urls=" + endpoints().get(member),
                                "--advertise-client-urls=" + endpoints().get(member),
                                "--listen-peer-urls=" + peerUrl(member),
                                "--initial-advertise-peer-urls=" + peerUrl(member),
                                "--initial-cluster=" + initialCluster(),
                                "--listen-metrics-urls=" + metricsUrl(member)));
        command.addAll(flags);
        var builder =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(Redirect.appendTo(logFile(member).toFile()));
        // etcd 3.3 rejects these as flags, but ignores them as variables.
        builder.environment().putAll(Map.of("ETCD_LOGGER", "zap", "ETCD_LOG_LEVEL", "warn"));
        processes.computeIfAbsent(member, _ -> launch(builder));
    }

    /** Returns the flags with which {@code etcdctl snapshot restore} rebuilds a member's data. */
    public List<String> restoreFlags(int member) {
        return List.of(
                "--name=" + name(member),
                "--data-dir=" + dataDirectory(member),
                "--initial-cluster=" + initialCluster(),
                "--initial-advertise-peer-urls=" + peerUrl(member));
    }

    /** Kills a member with SIGKILL, and waits for its end. */
    public void kill(int member) {
        Process process = processes.remove(member);
        if (process != null) {
            process.destroyForcibly().onExit().join();
        }
    }

    /** Waits until a member leads, and returns its number. */
    public int awaitLeader() {
        long deadlineNanos = System.nanoTime() + START_TIMEOUT.toNanos();
        while (System.nanoTime() - deadlineNanos < 0) {
            processes.forEach(this::requireAlive);
            OptionalInt leader = IntStream.range(0, size()).filter(this::isLeader).findFirst();
            if (leader.isPresent()) {
                return leader.getAsInt();
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
        throw new IllegalStateException("etcd elected no leader in time: see " + logFile(0));
    }

    @Override
    public void close() {
        killAll();
        http.shutdownNow();
        try {
            Runtime.getRuntime().removeShutdownHook(shutdownHook);
        } catch (IllegalStateException shuttingDown) {
            // The hook is running or has run, and finds no process left.
        }
    }

    private void killAll() {
        IntStream.range(0, size()).forEach(this::kill);
    }

    private void requireAlive(int member, Process process) {
        if (!process.isAlive()) {
            throw new IllegalStateException(
                    "etcd exited with %d: see %s".formatted(process.exitValue(), logFile(member)));
        }
    }

    private boolean isLeader(int member) {
        var request =
                HttpRequest.newBuilder(metricsUrl(member).resolve("/metrics"))
                        .timeout(Duration.ofSeconds(2))
                        .build();
        try {
            return http.send(request, HttpResponse.BodyHandlers.ofString())
                    .body()
                    .contains("\netcd_server_is_leader 1");
        } catch (IOException notListening) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for etcd", e);
        }
    }

    private String initialCluster() {
        return IntStream.range(0, size())
                .mapToObj(member -> name(member) + "=" + peerUrl(member))
                .collect(Collectors.joining(","));
    }

    private URI peerUrl(int member) {
        return url("http", member, 1);
    }

    private URI metricsUrl(int member) {
        return url("http", member, 2);
    }

    private URI url(String scheme, int member, int offset) {
        return URI.create(scheme + "://127.0.0.1:" + ports.get(member * PORTS_PER_MEMBER + offset));
    }

    private Path logFile(int member) {
        return directory.resolve(name(member) + ".log");
    }

    private static String name(int member) {
        return "etcd-" + member;
    }

    private static Process launch(ProcessBuilder builder) {
        try {
            return builder.start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the ports that the directory was first used with; etcd records its peers' ports. */
    private static List<Integer> portsOf(Path directory, int size) {
        Path file = directory.resolve("etcd-ports");
        try {
            if (!Files.exists(file)) {
                Files.createDirectories(directory);
                List<Integer> free = LocalPorts.findFree(size * PORTS_PER_MEMBER);
                Files.write(file, free.stream().map(String::valueOf).toList());
            }
            List<Integer> ports = Files.readAllLines(file).stream().map(Integer::valueOf).toList();
            if (ports.size() != size * PORTS_PER_MEMBER) {
                throw new IllegalStateException(
                        directory
                                + " holds an etcd cluster of another size: use another directory");
            }
            return ports;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
