package dev.portolan.benchmarks.dns;

import dev.portolan.benchmarks.Row;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * A comparison with other DNS servers of pipelined TCP and TLS throughput, and of the CPU cost of new DoT and DoH connections.
 */
final class OverStreams {
    /**
 * The JIT needs about 15,000 HTTP/2 connections to compile all of the connection setup.
 */
    private static final int MORE_CODE = 3;

    private OverStreams() {}

    /**
 * Runs the comparisons.
 * @param folder the directory with the servers' certificate
 */
    static List<Row> measure(NameServers servers, Path folder, boolean quick) throws IOException {
        Pace pace = Pace.of(quick);
        NameServer ours = servers.file();
        var questions = new PipelinedQuestions(Certificate.in(folder).clients());
        Turns.Load tcp = (server, time) -> questions.ask(server.sockets().plain(), false, time);
        Turns.Load tls = (server, time) -> questions.ask(server.sockets().tls(), true, time);
        var _ = tcp.ask(ours, pace.warming());
        var _ = tls.ask(ours, pace.warming());
        var begun = new Connections(folder);
        var _ = begun.tls(ours, pace.warming());
        var _ = begun.https(ours, pace.warming().multipliedBy(MORE_CODE));
        return List.of(
                Turns.take(pace.rounds(), pace.time(), tcp, ours, servers.knot())
                        .rate("TCP, pipelined, as a multiple of ", ours, servers.knot(), 4),
                Turns.take(pace.rounds(), pace.time(), tls, ours, servers.nsd())
                        .rate("TLS, pipelined, as a multiple of ", ours, servers.nsd(), 3),
                Turns.take(pace.rounds(), pace.time(), begun::tls, ours, servers.bind())
                        .thrift(
                                "TLS handshakes for a second of processor time, as a multiple of ",
                                ours,
                                servers.bind(),
                                1),
                Turns.take(pace.rounds(), pace.time(), begun::https, ours, servers.bind())
                        .thrift(
                                "HTTPS, a connection for each query, for a second of processor"
                                        + " time, as a multiple of ",
                                ours,
                                servers.bind(),
                                1));
    }
}
