package dev.portolan.benchmarks.dns;

import dev.portolan.benchmarks.BenchmarkSuite;
import dev.portolan.benchmarks.LoadGenerator;
import dev.portolan.benchmarks.ResultRow;
import dev.portolan.benchmarks.ScratchDirectory;
import dev.portolan.control.store.InMemoryStore;
import dev.portolan.dns.DnsOptions;
import dev.portolan.dns.DnsServer;
import dev.portolan.dns.corefile.Corefile;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;

import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.TimeValue;
import org.openjdk.jmh.runner.options.VerboseMode;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * The suite {@code portolan bench dns}: the cost of one query, comparisons with other DNS servers,
 * endpoint churn, a large catalog, and cold start.
 */
public final class DnsSuite implements BenchmarkSuite {
    private static final double GOAL_QUERY_NANOS = 2_000;
    private static final double GOAL_RESPONSES_PER_SECOND = 20_000;
    private static final int CLIENTS = 16;
    private static final int TIMEOUT_MILLIS = 2_000;

    @Override
    public String name() {
        return "dns";
    }

    @Override
    public List<ResultRow> run(boolean quick) throws Exception {
        List<ResultRow> rows =
                new ArrayList<>(List.of(measureSingleQuery(quick), measureLoopback(quick)));
        try (ScratchDirectory directory = ScratchDirectory.create("portolan-dns-")) {
            rows.addAll(compareWithOtherServers(directory.path(), quick));
            rows.addAll(EndpointChurnBenchmark.measure(directory.path(), quick));
            rows.addAll(LargeCatalogBenchmark.measure(directory.path()));
            rows.addAll(ColdStartBenchmark.measure(directory.path(), quick));
        }
        return rows;
    }

    private static List<ResultRow> compareWithOtherServers(Path directory, boolean quick)
            throws IOException {
        List<ResultRow> rows = new ArrayList<>();
        Optional<DnsServerProcess> echo = UdpEchoComparison.start(directory);
        try (ComparedDnsServers servers = ComparedDnsServers.start(directory)) {
            DnsServerProcess.pinLoadGenerator();
            rows.addAll(UdpThroughputComparison.measure(servers, quick));
            if (echo.isPresent()) {
                rows.add(UdpEchoComparison.measure(servers.file(), echo.get(), quick));
                rows.addAll(
                        UdpLatencyComparison.compareWithEcho(servers.file(), echo.get(), quick));
            }
            rows.addAll(UdpLatencyComparison.compareWithNsd(servers, quick));
            rows.addAll(ClientSubnetBenchmark.measure(servers, quick));
            rows.addAll(StreamTransportComparison.measure(servers, directory, quick));
            return rows;
        } finally {
            DnsServerProcess.unpinLoadGenerator();
            echo.ifPresent(DnsServerProcess::close);
        }
    }

    private static ResultRow measureSingleQuery(boolean quick) throws Exception {
        var options =
                new OptionsBuilder()
                        .include(AnswerBenchmark.class.getName())
                        .forks(quick ? 0 : 2)
                        .warmupIterations(quick ? 2 : 5)
                        .warmupTime(TimeValue.seconds(1))
                        .measurementIterations(quick ? 2 : 5)
                        .measurementTime(TimeValue.seconds(1))
                        .shouldFailOnError(true)
                        .verbosity(VerboseMode.SILENT)
                        .build();
        return ResultRow.of(
                "one A answer from the catalogue: decode, look up, encode",
                new Runner(options).runSingle().getPrimaryResult().getScore(),
                "ns",
                new ResultRow.Goal.AtMost(GOAL_QUERY_NANOS));
    }

    private static ResultRow measureLoopback(boolean quick) throws Exception {
        try (InMemoryStore store = new InMemoryStore()) {
            SyntheticServices.writeTo(store);
            try (DnsServer server =
                    DnsServer.start(
                            DnsOptions.DEFAULT,
                            Corefile.parse(SyntheticServices.COREFILE),
                            store,
                            new PrometheusMeterRegistry(PrometheusConfig.DEFAULT),
                            InstantSource.system(),
                            new SplittableRandom(1))) {
                SyntheticServices.awaitCatalog(server.catalog());
                InetSocketAddress address = server.addresses().values().iterator().next();
                DatagramSocket[] sockets = connect(address);
                try {
                    double measured =
                            LoadGenerator.measureThroughput(
                                    CLIENTS,
                                    Duration.ofSeconds(quick ? 2 : 10),
                                    Duration.ofSeconds(quick ? 2 : 20),
                                    (worker, number) ->
                                            sendQuery(sockets[worker], worker + number));
                    return ResultRow.of(
                            "UDP on loopback, %d names, %d clients that wait for each answer"
                                    .formatted(SyntheticServices.SERVICES, CLIENTS),
                            measured,
                            "answers/s",
                            new ResultRow.Goal.AtLeast(GOAL_RESPONSES_PER_SECOND));
                } finally {
                    for (DatagramSocket socket : sockets) {
                        socket.close();
                    }
                }
            }
        }
    }

    private static DatagramSocket[] connect(InetSocketAddress address) throws IOException {
        DatagramSocket[] sockets = new DatagramSocket[CLIENTS];
        for (int i = 0; i < CLIENTS; i++) {
            sockets[i] = new DatagramSocket();
            sockets[i].setSoTimeout(TIMEOUT_MILLIS);
            sockets[i].connect(address);
        }
        return sockets;
    }

    private static void sendQuery(DatagramSocket socket, long number) throws IOException {
        byte[] query =
                SyntheticServices.query(
                        (int) (number & 0xffff), (int) (number % SyntheticServices.SERVICES));
        byte[] buffer = new byte[1232];
        DatagramPacket response = new DatagramPacket(buffer, buffer.length);
        socket.send(new DatagramPacket(query, query.length));
        socket.receive(response);
        boolean answered =
                buffer[0] == query[0]
                        && buffer[1] == query[1]
                        && (buffer[3] & 0x0f) == 0
                        && (buffer[6] != 0 || buffer[7] != 0);
        if (!answered) {
            throw new IOException("no address in the answer to query " + number);
        }
    }
}
