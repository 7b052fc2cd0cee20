package dev.portolan.benchmarks.dns;

import dev.portolan.benchmarks.BenchmarkTool;
import dev.portolan.benchmarks.ChildProcess;
import dev.portolan.control.engines.LocalPorts;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A DNS server under test, running as a child process pinned to one core. All servers serve the
 * same names.
 */
record DnsServerProcess(String name, ListenPorts ports, ChildProcess process)
        implements AutoCloseable {
    private static final Duration STARTUP_TIMEOUT = Duration.ofMinutes(3);
    private static final int PROBE_TIMEOUT_MILLIS = 200;

    /** The core for the servers. The load generator runs on core 0. */
    static final int SERVER_CORE = 1;

    /** Computed before this process is pinned, which changes the number of available CPUs. */
    private static final String ALL_CORES = "0-" + (Runtime.getRuntime().availableProcessors() - 1);

    /**
     * The loopback ports of one server.
     *
     * @param plain the UDP and TCP port
     * @param tls the DoT port, if the server uses it
     * @param https the DoH port, if the server uses it
     */
    record ListenPorts(int plain, int tls, int https) {
        static ListenPorts findFree() throws IOException {
            List<Integer> free = LocalPorts.findFree(3);
            return new ListenPorts(free.get(0), free.get(1), free.get(2));
        }

        private String renderConfig(String settings, Path serverDirectory, Path directory)
                throws IOException {
            BenchmarkCertificate certificate = BenchmarkCertificate.loadOrCreate(directory);
            return settings.formatted(
                    plain,
                    serverDirectory,
                    tls,
                    https,
                    certificate.certificate(),
                    certificate.key());
        }
    }

    /**
     * A third-party DNS server from a Debian package.
     *
     * @param settings a configuration template: {@code %1$d} is the plain port, {@code %2$s} the
     *     directory, {@code %3$d} and {@code %4$d} the DoT and DoH ports, {@code %5$s} and {@code
     *     %6$s} the certificate and key
     * @param arguments the command-line arguments, with {@code %s} for the configuration file
     */
    record Baseline(String name, BenchmarkTool program, String settings, List<String> arguments) {}

    /** NSD, Knot and BIND, in that order. */
    static final List<Baseline> BASELINES =
            List.of(
                    new Baseline(
                            "NSD",
                            BenchmarkTool.NSD,
                            """
                            server:
                              ip-address: 127.0.0.1@%1$d
                              ip-address: 127.0.0.1@%3$d
                              tls-port: %3$d
                              tls-service-pem: "%5$s"
                              tls-service-key: "%6$s"
                              server-count: 1
                              username: ""
                              zonesdir: "%2$s"
                              pidfile: "%2$s/nsd.pid"
                              xfrdfile: "%2$s/xfrd.state"
                              zonelistfile: "%2$s/zone.list"
                              rrl-ratelimit: 0
                            remote-control:
                              control-enable: no
                            zone:
                              name: clusterset.local
                              zonefile: "%2$s/zone"
                            """,
                            List.of("-d", "-c", "%s")),
                    new Baseline(
                            "Knot",
                            BenchmarkTool.KNOTD,
                            """
                            server:
                              listen: 127.0.0.1@%1$d
                              rundir: "%2$s"
                              udp-workers: 1
                              tcp-workers: 1
                              background-workers: 1
                            database:
                              storage: "%2$s"
                            zone:
                              - domain: clusterset.local
                                storage: "%2$s"
                                file: zone
                            """,
                            List.of("-c", "%s")),
                    new Baseline(
                            "BIND",
                            BenchmarkTool.NAMED,
                            """
                            tls own { cert-file "%5$s"; key-file "%6$s"; };
                            options {
                              directory "%2$s";
                              pid-file "%2$s/named.pid";
                              session-keyfile "%2$s/session.key";
                              listen-on port %1$d { 127.0.0.1; };
                              listen-on port %3$d tls own { 127.0.0.1; };
                              listen-on port %4$d tls own http default { 127.0.0.1; };
                              listen-on-v6 { none; };
                              recursion no;
                              dnssec-validation no;
                            };
                            controls { };
                            zone "clusterset.local" { type primary; file "%2$s/zone"; };
                            """,
                            List.of("-g", "-n", "1", "-c", "%s")));

    /** Starts NSD on the load generator's core, as the upstream of servers that forward. */
    static DnsServerProcess startUpstream(Path directory) throws IOException {
        DnsServerProcess nsd = start(BASELINES.getFirst(), directory);
        pin(nsd.process, 1 - SERVER_CORE);
        return nsd;
    }

    /** Starts a baseline. The directory must contain the zone file {@code zone}. */
    static DnsServerProcess start(Baseline baseline, Path directory) throws IOException {
        ListenPorts ports = ListenPorts.findFree();
        Path serverDirectory = Files.createDirectories(directory.resolve(baseline.name()));
        Files.copy(directory.resolve("zone"), serverDirectory.resolve("zone"));
        Path settings =
                Files.writeString(
                        serverDirectory.resolve("settings"),
                        ports.renderConfig(baseline.settings(), serverDirectory, directory));
        List<String> command = new ArrayList<>(List.of(baseline.program().executable()));
        baseline.arguments().forEach(argument -> command.add(argument.formatted(settings)));
        return start(baseline.name(), ports, command, serverDirectory);
    }

    /**
     * Starts Portolan's DNS server.
     *
     * @param corefile a template with the same placeholders as a {@link Baseline} configuration
     * @param extraArguments additional arguments for {@link BenchmarkDnsMain}
     */
    static DnsServerProcess startPortolan(
            String name, String corefile, Path directory, String... extraArguments)
            throws IOException {
        ListenPorts ports = ListenPorts.findFree();
        Path file =
                Files.writeString(
                        directory.resolve(name + ".Corefile"),
                        ports.renderConfig(corefile, directory, directory));
        List<String> arguments = new ArrayList<>(List.of(file.toString()));
        arguments.addAll(List.of(extraArguments));
        List<String> command =
                ChildProcess.javaCommand(
                        ChildProcess.RESOLVER_JVM_OPTIONS, BenchmarkDnsMain.class, arguments);
        return start(name, ports, command, directory);
    }

    /** Starts a server, waits for its first response, and pins it. */
    static DnsServerProcess start(
            String name, ListenPorts ports, List<String> command, Path directory)
            throws IOException {
        ChildProcess process = ChildProcess.start(name, command, directory);
        try {
            var _ =
                    process.await(
                            STARTUP_TIMEOUT, "a response from " + name, () -> probe(ports.plain()));
            pin(process, SERVER_CORE);
            return new DnsServerProcess(name, ports, process);
        } catch (IOException | RuntimeException e) {
            process.close();
            throw e;
        }
    }

    /**
     * Pins all threads of a process and its descendants to one core, overriding their own affinity.
     */
    private static void pin(ChildProcess server, int core) throws IOException {
        for (ProcessHandle handle : server.tree()) {
            setAffinity(handle.pid(), Integer.toString(core));
        }
    }

    /** Moves this process off the servers' core. Children started later inherit the affinity. */
    static void pinLoadGenerator() throws IOException {
        setAffinity(ProcessHandle.current().pid(), Integer.toString(1 - SERVER_CORE));
    }

    /** Reverts {@link #pinLoadGenerator}. */
    static void unpinLoadGenerator() throws IOException {
        setAffinity(ProcessHandle.current().pid(), ALL_CORES);
    }

    private static void setAffinity(long pid, String cores) throws IOException {
        if (!run("taskset", "-a", "-c", "-p", cores, Long.toString(pid))) {
            throw new IOException("cannot pin process " + pid + " to cores " + cores);
        }
    }

    /**
     * Turns real-time scheduling on or off for this server.
     *
     * @return false if {@code chrt} fails, usually for lack of privileges
     */
    boolean setRealTimePriority(boolean enabled) throws IOException {
        String policy = enabled ? "--rr" : "--other";
        String priority = enabled ? "10" : "0";
        boolean succeeded = true;
        for (ProcessHandle handle : process.tree()) {
            succeeded &= run("chrt", "-a", policy, "-p", priority, Long.toString(handle.pid()));
        }
        return succeeded;
    }

    private static boolean run(String... command) throws IOException {
        Process process =
                new ProcessBuilder(command)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .redirectError(ProcessBuilder.Redirect.DISCARD)
                        .start();
        return process.onExit().join().exitValue() == 0;
    }

    /**
     * Queries the first service, and returns the port if the response has an answer record. Byte 7
     * is the low byte of ANCOUNT.
     */
    private static Optional<Integer> probe(int port) {
        byte[] query = SyntheticServices.query(1, 0);
        DatagramPacket response = new DatagramPacket(new byte[1232], 1232);
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.setSoTimeout(PROBE_TIMEOUT_MILLIS);
            socket.connect(InetAddress.getLoopbackAddress(), port);
            socket.send(new DatagramPacket(query, query.length));
            socket.receive(response);
            return response.getData()[7] == 0 ? Optional.empty() : Optional.of(port);
        } catch (IOException e) {
            return Optional.empty(); // Not ready yet; the caller retries until its timeout.
        }
    }

    /** Returns a view of the same process with another name and port. */
    DnsServerProcess alias(String aliasName, int port) {
        return new DnsServerProcess(aliasName, new ListenPorts(port, 0, 0), process);
    }

    @Override
    public void close() {
        process.close();
    }
}
