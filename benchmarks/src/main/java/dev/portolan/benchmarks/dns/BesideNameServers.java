package dev.portolan.benchmarks.dns;

import dev.portolan.benchmarks.Row;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A comparison of UDP throughput with NSD, Knot and BIND. The servers are pinned to one core and the load generator to another.
 */
final class BesideNameServers {
    private static final double MICROS = 6;

    /**
 * The CPU time per query of CoreDNS 1.14.7 with {@code errors cache loadbalance file}, measured earlier on a comparable machine.
 */
    private static final double CORE_DNS_MICROS = 44;

    private BesideNameServers() {}

    static List<Row> measure(NameServers servers, boolean quick) throws IOException {
        var questions = new Questions();
        Turns.Load load = (server, time) -> questions.ask(server.sockets().plain(), time);
        NameServer file = servers.file();
        NameServer chain = servers.chain();
        NameServer kubernetes = servers.kubernetes();
        for (NameServer ours : List.of(file, chain, kubernetes)) {
            var _ = load.ask(ours, Duration.ofSeconds(quick ? 4 : 20));
        }
        Turns turns =
                Turns.take(
                        quick ? 3 : 7,
                        Duration.ofSeconds(quick ? 1 : 3),
                        load,
                        servers.nsd(),
                        servers.knot(),
                        servers.bind(),
                        file,
                        chain,
                        kubernetes);
        String what =
                "UDP, %,d names from a file, as a multiple of ".formatted(Federation.SERVICES);
        String whole = "errors cache prometheus loadbalance portolan";
        return List.of(
                turns.rate(what, file, servers.nsd(), 1.25),
                turns.rate(what, file, servers.knot(), 1.25),
                turns.rate(what, file, servers.bind(), 2),
                new Row(
                        "processor time for each of these queries",
                        turns.micros(file),
                        "µs",
                        new Row.Goal.AtMost(MICROS),
                        Optional.of(turns.describe(servers.nsd()))),
                turns.rate("UDP, " + whole + ", as a multiple of ", chain, servers.nsd(), 1),
                besideCoreDns("the same chain", turns.micros(chain)),
                besideCoreDns("the same with kubernetes for portolan", turns.micros(kubernetes)));
    }

    private static Row besideCoreDns(String what, double micros) {
        return new Row(
                "processor time for a query, " + what,
                micros,
                "µs",
                new Row.Goal.AtMost(CORE_DNS_MICROS / 5),
                Optional.of(
                        "CoreDNS %.0f µs, measured earlier on such a machine"
                                .formatted(CORE_DNS_MICROS)));
    }
}
