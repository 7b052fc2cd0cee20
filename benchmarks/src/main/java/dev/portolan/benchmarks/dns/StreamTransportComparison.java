package dev.portolan.benchmarks.dns;

import dev.portolan.benchmarks.ResultRow;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import java.util.function.Consumer;

/**
 * A comparison with other DNS servers of pipelined TCP and TLS throughput, and of the CPU cost of
 * new DoT and DoH connections.
 */
final class StreamTransportComparison {
    /** The JIT needs about 15,000 HTTP/2 connections to compile all of the connection setup. */
    private static final int HTTPS_WARM_UP_FACTOR = 3;

    private static final int PIPELINED_QUERIES = 800;

    /** dnsperf can spend half a second of a round on its handshakes, so TLS rounds are longer. */
    private static final int TLS_ROUND_FACTOR = 5;

    private StreamTransportComparison() {}

    static void measure(
            ComparedDnsServers servers, Path directory, boolean quick, Consumer<ResultRow> rows)
            throws IOException {
        RoundTiming timing = RoundTiming.of(quick);
        DnsServerProcess portolan = servers.file();
        Path queries =
                Dnsperf.writeQueries(directory.resolve("mix.queries"), UdpLoadGenerator.queryMix());
        var dnsperf = new Dnsperf(queries, PIPELINED_QUERIES, Set.of("NOERROR", "NXDOMAIN"));
        InterleavedRounds.Load tcp =
                (server, duration) -> dnsperf.run("tcp", server.ports().plain(), duration);
        InterleavedRounds.Load tls =
                (server, duration) -> dnsperf.run("dot", server.ports().tls(), duration);
        String tcpLabel = "TCP, pipelined, as a multiple of ";
        rows.accept(
                compare(timing, tcp, portolan, servers.knot())
                        .throughputRow(tcpLabel, portolan, servers.knot(), 4));
        var tlsTiming = timing.stretched(2, TLS_ROUND_FACTOR);
        String tlsLabel = "TLS, pipelined, as a multiple of ";
        rows.accept(
                compare(tlsTiming, tls, portolan, servers.nsd())
                        .throughputRow(tlsLabel, portolan, servers.nsd(), 3));
        String handshakeLabel = "TLS handshakes per CPU-second, as a multiple of ";
        rows.accept(
                compare(timing, HandshakeLoadGenerator::runTls, portolan, servers.bind())
                        .cpuEfficiencyRow(handshakeLabel, portolan, servers.bind(), 1));
        var httpsTiming = timing.stretched(HTTPS_WARM_UP_FACTOR, 1);
        String httpsLabel = "HTTPS connections with one query, per CPU-second, as a multiple of ";
        rows.accept(
                compare(httpsTiming, HandshakeLoadGenerator::runHttps, portolan, servers.bind())
                        .cpuEfficiencyRow(httpsLabel, portolan, servers.bind(), 1));
    }

    private static InterleavedRounds compare(
            RoundTiming timing,
            InterleavedRounds.Load load,
            DnsServerProcess portolan,
            DnsServerProcess peer)
            throws IOException {
        var _ = load.run(portolan, timing.warmUp());
        return InterleavedRounds.run(timing, load, portolan, peer);
    }
}
