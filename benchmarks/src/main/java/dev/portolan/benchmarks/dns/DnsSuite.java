package dev.portolan.benchmarks.dns;

import dev.portolan.benchmarks.BenchmarkSuite;
import dev.portolan.benchmarks.BenchmarkTool;
import dev.portolan.benchmarks.JmhRunners;
import dev.portolan.benchmarks.ResultRow;
import dev.portolan.benchmarks.ScratchDirectory;
import dev.portolan.control.store.InMemoryStore;
import dev.portolan.dns.DnsOptions;
import dev.portolan.dns.DnsServer;
import dev.portolan.dns.corefile.Corefile;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/**
 * The suite {@code portolan bench dns}: the cost of one query, comparisons with other DNS servers,
 * endpoint churn, a large catalog, and cold start.
 */
public final class DnsSuite implements BenchmarkSuite {
    private static final double GOAL_QUERY_NANOS = 2_000;
    private static final double GOAL_RESPONSES_PER_SECOND = 20_000;

    @Override
    public String name() {
        return "dns";
    }

    @Override
    public List<BenchmarkTool> requiredTools() {
        return List.of(
                BenchmarkTool.DNSPERF,
                BenchmarkTool.H2LOAD,
                BenchmarkTool.KNOTD,
                BenchmarkTool.NAMED,
                BenchmarkTool.NSD,
                BenchmarkTool.OPENSSL,
                BenchmarkTool.TASKSET);
    }

    @Override
    public void run(boolean quick, Consumer<ResultRow> rows) throws Exception {
        rows.accept(measureSingleQuery(quick));
        try (ScratchDirectory directory = ScratchDirectory.create("portolan-dns-")) {
            rows.accept(measureLoopback(directory.path(), quick));
            compareWithOtherServers(directory.path(), quick, rows);
            EndpointChurnBenchmark.measure(directory.path(), quick).forEach(rows);
            LargeCatalogBenchmark.measure(directory.path(), quick).forEach(rows);
            ColdStartBenchmark.measure(directory.path(), quick).forEach(rows);
        }
    }

    private static void compareWithOtherServers(
            Path directory, boolean quick, Consumer<ResultRow> rows) throws IOException {
        Optional<DnsServerProcess> echo = UdpEchoComparison.start(directory);
        try (ComparedDnsServers servers = ComparedDnsServers.start(directory)) {
            DnsServerProcess.pinLoadGenerator();
            UdpThroughputComparison.measure(servers, quick).forEach(rows);
            if (echo.isPresent()) {
                rows.accept(UdpEchoComparison.measure(servers.file(), echo.get(), quick));
                UdpLatencyComparison.compareWithEcho(servers.file(), echo.get(), quick)
                        .forEach(rows);
            }
            UdpLatencyComparison.compareWithNsd(servers, quick).forEach(rows);
            ClientSubnetBenchmark.measure(servers, quick).forEach(rows);
            StreamTransportComparison.measure(servers, directory, quick, rows);
        } finally {
            DnsServerProcess.unpinLoadGenerator();
            echo.ifPresent(DnsServerProcess::close);
        }
    }

    private static ResultRow measureSingleQuery(boolean quick) throws Exception {
        var result = JmhRunners.of(AnswerBenchmark.class, quick).runSingle();
        return ResultRow.atMost(
                "one A answer from the catalogue: decode, look up, encode",
                result.getPrimaryResult().getScore(),
                "ns",
                GOAL_QUERY_NANOS);
    }

    private static ResultRow measureLoopback(Path directory, boolean quick) throws Exception {
        byte[][] queries = new byte[SyntheticServices.SERVICES][];
        Arrays.setAll(queries, service -> SyntheticServices.query(0, service));
        var dnsperf =
                new Dnsperf(
                        Dnsperf.writeQueries(directory.resolve("existing.queries"), queries),
                        Dnsperf.CLIENTS,
                        Set.of("NOERROR"));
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
                int port = server.addresses().values().iterator().next().getPort();
                var _ = dnsperf.run("udp", port, Duration.ofSeconds(quick ? 1 : 10));
                return ResultRow.atLeast(
                        "UDP on loopback, %d names, %d clients that wait for each answer"
                                .formatted(SyntheticServices.SERVICES, Dnsperf.CLIENTS),
                        dnsperf.run("udp", port, Duration.ofSeconds(quick ? 1 : 20)).perSecond(),
                        "answers/s",
                        GOAL_RESPONSES_PER_SECOND);
            }
        }
    }
}
