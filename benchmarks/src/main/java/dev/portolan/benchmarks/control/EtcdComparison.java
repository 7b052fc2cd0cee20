package dev.portolan.benchmarks.control;

import com.google.common.math.Quantiles;
import com.google.protobuf.ByteString;

import dev.portolan.benchmarks.LoadGenerator;
import dev.portolan.benchmarks.LoadGenerator.Result;
import dev.portolan.benchmarks.ResultRow;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;

/**
 * A comparison of three Portolan nodes with three etcd nodes, on the same disk and with the same
 * clients. The stores alternate in rounds, and each throughput result is the median of the
 * per-round ratios.
 */
final class EtcdComparison {
    private static final int NODES = 3;
    private static final ByteString VALUE = ByteString.copyFromUtf8("x".repeat(256));
    private static final int CONNECTIONS = 8;
    private static final int MAX_CLIENTS = 128;
    private static final int PACED_CLIENTS = 64;
    private static final Duration WARM_UP = Duration.ofSeconds(1);

    /** A throughput scenario, with its goal as a multiple of etcd's rate. */
    private record Scenario(String label, int clients, double goalRatio, boolean isRead) {}

    private static final List<Scenario> SCENARIOS =
            List.of(
                    new Scenario("writes", 1, 0.9, false),
                    new Scenario("writes", 16, 1.4, false),
                    new Scenario("writes", MAX_CLIENTS, 2, false),
                    new Scenario("linearizable reads", 1, 1, true),
                    new Scenario("linearizable reads", 16, 2, true),
                    new Scenario("linearizable reads", MAX_CLIENTS, 3, true));

    /** The JIT compiler needs about a minute to reach the steady state of a long-running daemon. */
    private final Duration jitWarmUp;

    private final Duration duration;
    private final int rounds;

    private EtcdComparison(boolean quick) {
        this.jitWarmUp = Duration.ofSeconds(quick ? 3 : 60);
        this.duration = Duration.ofMillis(quick ? 500 : 3_000);
        this.rounds = quick ? 1 : 9;
    }

    /** A running store and its clients. */
    private record StoreUnderTest(KeyValueCluster store, KeyValueClient client, H2loadClient h2load)
            implements AutoCloseable {
        static StoreUnderTest of(KeyValueCluster store, Path directory) throws IOException {
            try {
                KeyValueClient client =
                        KeyValueClient.connect(store.awaitLeaderPort(), CONNECTIONS);
                Path clientDirectory =
                        Files.createDirectories(directory.resolve("client-" + store.name()));
                return new StoreUnderTest(
                        store, client, new H2loadClient(store, client, clientDirectory, VALUE));
            } catch (IOException | RuntimeException e) {
                store.close();
                throw e;
            }
        }

        double saturate(Scenario scenario, Duration duration) throws IOException {
            return scenario.isRead()
                    ? h2load.measureReads(scenario.clients(), duration)
                    : h2load.measureWrites(scenario.clients(), duration);
        }

        /**
         * Returns the highest write rate of the Java client, which {@link #writeAtRate} uses and
         * which is slower than h2load.
         */
        double maxWriteRate(Duration warmUp, Duration duration)
                throws InterruptedException, ExecutionException {
            return LoadGenerator.measureThroughput(
                    MAX_CLIENTS, warmUp, duration, client.writes(VALUE));
        }

        /** Writes at a fixed rate from 64 clients. */
        Result writeAtRate(double rate, Duration warmUp, Duration duration)
                throws InterruptedException, ExecutionException {
            return LoadGenerator.runAtRate(
                    rate, PACED_CLIENTS, warmUp, duration, client.writes(VALUE));
        }

        @Override
        public void close() {
            client.close();
            store.close();
        }
    }

    static void measure(Path directory, boolean quick, Consumer<ResultRow> rows) throws Exception {
        Files.createDirectories(directory);
        try (StoreUnderTest portolan =
                        StoreUnderTest.of(
                                PortolanKeyValueCluster.start(NODES, "1g", directory), directory);
                StoreUnderTest etcd =
                        StoreUnderTest.of(EtcdBaseline.start(NODES, directory), directory)) {
            new EtcdComparison(quick).measureAll(portolan, etcd, rows);
        }
    }

    private void measureAll(StoreUnderTest portolan, StoreUnderTest etcd, Consumer<ResultRow> rows)
            throws Exception {
        for (Scenario scenario : SCENARIOS.reversed()) {
            portolan.saturate(
                    scenario, jitWarmUp.dividedBy(scenario.clients() == MAX_CLIENTS ? 1 : 4));
        }
        for (Scenario scenario : SCENARIOS) {
            List<Double> portolanResults = new ArrayList<>();
            List<Double> etcdResults = new ArrayList<>();
            List<Double> ratios = new ArrayList<>();
            for (int round = 0; round < rounds; round++) {
                etcdResults.add(etcd.saturate(scenario, duration));
                portolanResults.add(portolan.saturate(scenario, duration));
                ratios.add(portolanResults.getLast() / etcdResults.getLast());
            }
            int clients = scenario.clients();
            String label =
                    "%s, %d client%s, 3 nodes, 256 bytes, as a multiple of etcd"
                            .formatted(scenario.label(), clients, clients == 1 ? "" : "s");
            rows.accept(
                    ResultRow.atLeast(label, median(ratios), "x", scenario.goalRatio())
                            .withPeer(
                                    "etcd %,.0f/s, portolan %,.0f/s",
                                    median(etcdResults), median(portolanResults)));
        }
        rows.accept(measureTailLatency(portolan, etcd));
    }

    /**
     * Measures p99 at half of the maximum rate. Each round measures the maximum again, so that a
     * machine that has slowed down is not overloaded.
     */
    private ResultRow measureTailLatency(StoreUnderTest portolan, StoreUnderTest etcd)
            throws Exception {
        LatencyRounds portolanResults = new LatencyRounds(portolan);
        LatencyRounds etcdResults = new LatencyRounds(etcd);
        portolan.maxWriteRate(jitWarmUp, duration);
        etcd.maxWriteRate(jitWarmUp.dividedBy(4), duration);
        for (int round = 0; round < rounds; round++) {
            etcdResults.runRound();
            portolanResults.runRound();
        }
        return ResultRow.atMost(
                        "p99 of writes at half of the own maximum (%,.0f/s)"
                                .formatted(median(portolanResults.rates)),
                        median(portolanResults.p99Millis),
                        "ms",
                        median(etcdResults.p99Millis))
                .withPeer(
                        "etcd %.3g ms at %,.0f/s",
                        median(etcdResults.p99Millis), median(etcdResults.rates));
    }

    /** The rate and p99 latency of one store in each round. */
    private final class LatencyRounds {
        private final StoreUnderTest store;
        private final List<Double> rates = new ArrayList<>();
        private final List<Double> p99Millis = new ArrayList<>();

        LatencyRounds(StoreUnderTest store) {
            this.store = store;
        }

        void runRound() throws InterruptedException, ExecutionException {
            rates.add(store.maxWriteRate(WARM_UP, duration) / 2);
            p99Millis.add(
                    store.writeAtRate(rates.getLast(), WARM_UP, duration).quantileMillis(0.99));
        }
    }

    private static double median(List<Double> values) {
        return Quantiles.median().compute(values);
    }
}
