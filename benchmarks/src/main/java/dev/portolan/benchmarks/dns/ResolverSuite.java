package dev.portolan.benchmarks.dns;

import dev.portolan.benchmarks.BenchmarkSuite;
import dev.portolan.benchmarks.BenchmarkTool;
import dev.portolan.benchmarks.DaemonLauncher;
import dev.portolan.benchmarks.ResidentMemory;
import dev.portolan.benchmarks.ResultRow;
import dev.portolan.benchmarks.ScratchDirectory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/**
 * The suite {@code portolan bench resolver}: {@code ./portolan dns} beside CoreDNS, with the same
 * Corefile and on the same core. dnsperf and the upstream, an NSD, share the other core.
 */
public final class ResolverSuite implements BenchmarkSuite {
    private static final double GOAL_ZONE_RATIO = 3;
    private static final double GOAL_FORWARD_RATIO = 1.5;
    private static final double GOAL_MEBIBYTES = 150;

    /** dnsperf's default. Many more would overflow CoreDNS's socket buffer. */
    private static final int OUTSTANDING = 100;

    /** A minute. On one busy core, the JIT compiler gets a small share of the time. */
    private static final int WARM_UP_ROUNDS = 30;

    /** More than any server forwards, so that no name repeats within a run. */
    private static final int NEW_NAMES_PER_SECOND = 100_000;

    @Override
    public String name() {
        return "resolver";
    }

    @Override
    public List<BenchmarkTool> requiredTools() {
        return List.of(
                BenchmarkTool.COREDNS,
                BenchmarkTool.DNSPERF,
                BenchmarkTool.NSD,
                BenchmarkTool.OPENSSL,
                BenchmarkTool.TASKSET);
    }

    @Override
    public void run(boolean quick, Consumer<ResultRow> rows) throws IOException {
        DaemonLauncher.deleteClassArchives();
        try (var scratch = ScratchDirectory.create("portolan-resolver-")) {
            Path directory = scratch.path();
            Files.writeString(
                    directory.resolve("zone"),
                    ComparedDnsServers.zoneFile() + "*.upstream A 192.0.2.1\n");
            List<String> coreDnsCommand = List.of(BenchmarkTool.COREDNS.executable());
            try (var upstream = DnsServerProcess.startUpstream(directory);
                    var coreDns = start("CoreDNS", directory, upstream, coreDnsCommand);
                    var portolan =
                            start("portolan", directory, upstream, DaemonLauncher.command("dns"))) {
                DnsServerProcess.pinLoadGenerator();
                new Comparison(directory, portolan, coreDns, quick).measure(rows);
            } finally {
                DnsServerProcess.unpinLoadGenerator();
            }
        }
    }

    /** Pins the server from its start, so that its runtime sizes itself for one core. */
    private static DnsServerProcess start(
            String name, Path directory, DnsServerProcess upstream, List<String> program)
            throws IOException {
        var ports = DnsServerProcess.ListenPorts.findFree();
        String text = corefile(ports.plain(), directory.resolve("zone"), upstream.ports().plain());
        Path corefile = Files.writeString(directory.resolve(name + ".Corefile"), text);
        List<String> command =
                new ArrayList<>(List.of("taskset", "-c", "" + DnsServerProcess.SERVER_CORE));
        command.addAll(program);
        command.addAll(List.of("-conf", corefile.toString()));
        return DnsServerProcess.start(name, ports, command, directory);
    }

    /** The second block has the plugins that a forwarded query passes in kubeadm's Corefile. */
    private static String corefile(int port, Path zone, int upstreamPort) {
        return """
        clusterset.local:%1$d {
            bind 127.0.0.1
            errors
            prometheus 127.0.0.1:0
            file %2$s
        }
        upstream.clusterset.local:%1$d {
            bind 127.0.0.1
            errors
            prometheus 127.0.0.1:0
            forward . 127.0.0.1:%3$d {
                max_concurrent 1000
            }
            cache 30
            loadbalance
        }
        """
                .formatted(port, zone, upstreamPort);
    }

    private record Comparison(
            Path directory, DnsServerProcess portolan, DnsServerProcess coreDns, boolean quick) {
        void measure(Consumer<ResultRow> rows) throws IOException {
            String names = "%,d names".formatted(SyntheticServices.SERVICES);
            rows.accept(compare(names + " from a zone file", GOAL_ZONE_RATIO, this::queryZone));
            rows.accept(
                    compare(
                            "forward, names never seen before",
                            GOAL_FORWARD_RATIO,
                            this::queryNewNames));
            String memory = "resolver with " + names + ", peak resident memory under both loads";
            rows.accept(
                    ResultRow.atMost(memory, peakMebibytes(portolan), "MiB", GOAL_MEBIBYTES)
                            .withPeer("CoreDNS %.0f MiB".formatted(peakMebibytes(coreDns))));
        }

        private ResultRow compare(String label, double goal, InterleavedRounds.Load load)
                throws IOException {
            RoundTiming timing = RoundTiming.of(quick);
            for (int i = 0; i < (quick ? 10 : WARM_UP_ROUNDS); i++) {
                var _ = load.run(portolan, timing.roundDuration());
            }
            var _ = load.run(coreDns, timing.roundDuration());
            return InterleavedRounds.run(timing, load, portolan, coreDns)
                    .throughputRow(label + ", as a multiple of ", portolan, coreDns, goal);
        }

        private ResponseCount queryZone(DnsServerProcess server, Duration duration)
                throws IOException {
            return send(
                    server,
                    duration,
                    SyntheticServices.SERVICES,
                    service -> SyntheticServices.query(0, service));
        }

        private ResponseCount queryNewNames(DnsServerProcess server, Duration duration)
                throws IOException {
            String suffix = "-" + Long.toHexString(System.nanoTime()) + ".upstream";
            return send(
                    server,
                    duration,
                    (int) (NEW_NAMES_PER_SECOND * duration.toMillis() / 1000),
                    i -> SyntheticServices.queryInZone(0, i + suffix, SyntheticServices.TYPE_A));
        }

        private ResponseCount send(
                DnsServerProcess server, Duration duration, int count, IntFunction<byte[]> query)
                throws IOException {
            byte[][] queries = new byte[count][];
            Arrays.setAll(queries, query);
            Path file = Dnsperf.writeQueries(directory.resolve("queries"), queries);
            return new Dnsperf(file, OUTSTANDING, Set.of("NOERROR"))
                    .run("udp", server.ports().plain(), duration);
        }

        private static double peakMebibytes(DnsServerProcess server) throws IOException {
            return ResidentMemory.of(server.process().pid()).peakMebibytes();
        }
    }
}
