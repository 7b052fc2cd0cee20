package dev.portolan.benchmarks.dns;

import dev.portolan.benchmarks.ResultRow;

import java.io.IOException;
import java.time.Duration;
import java.util.List;

/**
 * A comparison of UDP throughput with NSD, Knot and BIND. The servers are pinned to one core and
 * the load generator to another.
 */
final class UdpThroughputComparison {
    private static final double GOAL_CPU_MICROS = 6;

    /**
     * The CPU time per query of CoreDNS 1.14.7 with {@code errors cache loadbalance file}, measured
     * earlier on a comparable machine.
     */
    private static final double COREDNS_CPU_MICROS = 44;

    private UdpThroughputComparison() {}

    static List<ResultRow> measure(ComparedDnsServers servers, boolean quick) throws IOException {
        var load = new UdpLoadGenerator();
        DnsServerProcess file = servers.file();
        DnsServerProcess chain = servers.chain();
        DnsServerProcess kubernetes = servers.kubernetes();
        RoundTiming timing =
                quick
                        ? new RoundTiming(Duration.ofSeconds(2), Duration.ofMillis(500), 1)
                        : new RoundTiming(Duration.ofSeconds(20), Duration.ofSeconds(3), 7);
        for (DnsServerProcess portolan : List.of(file, chain, kubernetes)) {
            var _ = load.run(portolan, timing.warmUp());
        }
        InterleavedRounds rounds =
                InterleavedRounds.run(
                        timing,
                        load,
                        servers.nsd(),
                        servers.knot(),
                        servers.bind(),
                        file,
                        chain,
                        kubernetes);
        String label =
                "UDP, %,d names from a file, as a multiple of "
                        .formatted(SyntheticServices.SERVICES);
        String pluginChain = "errors cache prometheus loadbalance portolan";
        return List.of(
                rounds.throughputRow(label, file, servers.nsd(), 1.25),
                rounds.throughputRow(label, file, servers.knot(), 1.25),
                rounds.throughputRow(label, file, servers.bind(), 2),
                ResultRow.atMost(
                                "CPU time for each of these queries",
                                rounds.cpuMicros(file),
                                "µs",
                                GOAL_CPU_MICROS)
                        .withPeer(rounds.describe(servers.nsd())),
                rounds.throughputRow(
                        "UDP, " + pluginChain + ", as a multiple of ", chain, servers.nsd(), 1),
                compareWithCoreDns("the same chain", rounds.cpuMicros(chain)),
                compareWithCoreDns(
                        "the same with kubernetes for portolan", rounds.cpuMicros(kubernetes)));
    }

    private static ResultRow compareWithCoreDns(String label, double cpuMicros) {
        return ResultRow.atMost(
                        "CPU time for a query, " + label, cpuMicros, "µs", COREDNS_CPU_MICROS / 5)
                .withPeer(
                        "CoreDNS %.0f µs, measured earlier on such a machine"
                                .formatted(COREDNS_CPU_MICROS));
    }
}
