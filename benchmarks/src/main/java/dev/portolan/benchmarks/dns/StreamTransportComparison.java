package dev.portolan.benchmarks.dns;

import dev.portolan.benchmarks.ResultRow;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * A comparison with other DNS servers of pipelined TCP and TLS throughput, and of the CPU cost of
 * new DoT and DoH connections.
 */
final class StreamTransportComparison {
    /** The JIT needs about 15,000 HTTP/2 connections to compile all of the connection setup. */
    private static final int HTTPS_WARM_UP_FACTOR = 3;

    private StreamTransportComparison() {}

    /**
     * Runs the comparisons.
     *
     * @param directory the directory with the servers' certificate
     */
    static List<ResultRow> measure(ComparedDnsServers servers, Path directory, boolean quick)
            throws IOException {
        RoundTiming timing = RoundTiming.of(quick);
        DnsServerProcess portolan = servers.file();
        var generator =
                new PipelinedTcpGenerator(
                        BenchmarkCertificate.loadOrCreate(directory).clientContext());
        InterleavedRounds.Load tcp =
                (server, duration) -> generator.run(server.ports().plain(), false, duration);
        InterleavedRounds.Load tls =
                (server, duration) -> generator.run(server.ports().tls(), true, duration);
        var _ = tcp.run(portolan, timing.warmUp());
        var _ = tls.run(portolan, timing.warmUp());
        var handshakes = new HandshakeLoadGenerator(directory);
        var _ = handshakes.runTls(portolan, timing.warmUp());
        var _ = handshakes.runHttps(portolan, timing.warmUp().multipliedBy(HTTPS_WARM_UP_FACTOR));
        return List.of(
                InterleavedRounds.run(
                                timing.rounds(),
                                timing.roundDuration(),
                                tcp,
                                portolan,
                                servers.knot())
                        .throughputRow(
                                "TCP, pipelined, as a multiple of ", portolan, servers.knot(), 4),
                InterleavedRounds.run(
                                timing.rounds(),
                                timing.roundDuration(),
                                tls,
                                portolan,
                                servers.nsd())
                        .throughputRow(
                                "TLS, pipelined, as a multiple of ", portolan, servers.nsd(), 3),
                InterleavedRounds.run(
                                timing.rounds(),
                                timing.roundDuration(),
                                handshakes::runTls,
                                portolan,
                                servers.bind())
                        .cpuEfficiencyRow(
                                "TLS handshakes for a second of processor time, as a multiple of ",
                                portolan,
                                servers.bind(),
                                1),
                InterleavedRounds.run(
                                timing.rounds(),
                                timing.roundDuration(),
                                handshakes::runHttps,
                                portolan,
                                servers.bind())
                        .cpuEfficiencyRow(
                                "HTTPS, a connection for each query, for a second of processor"
                                        + " time, as a multiple of ",
                                portolan,
                                servers.bind(),
                                1));
    }
}
