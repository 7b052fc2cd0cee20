package dev.portolan.benchmarks.control;

import com.google.protobuf.ByteString;

import dev.portolan.benchmarks.Load;
import dev.portolan.benchmarks.Load.Seen;
import dev.portolan.benchmarks.Row;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.ExecutionException;

/**
 * A comparison of three Portolan nodes with three etcd nodes, on the same disk and with the same clients. The stores alternate in rounds, and each throughput result is the median of the per-round ratios.
 */
final class BesideEtcd {
    private static final int NODES = 3;
    private static final ByteString VALUE = ByteString.copyFromUtf8("x".repeat(256));
    private static final int CONNECTIONS = 8;
    private static final int MOST_CLIENTS = 128;
    private static final int PACED_CLIENTS = 64;
    private static final Duration WARM_UP = Duration.ofSeconds(1);

    /**
 * A throughput scenario, with its goal as a multiple of etcd's rate.
 */
    private record Line(String what, int clients, double factor, boolean isRead) {}

    private static final List<Line> LINES =
            List.of(
                    new Line("writes", 1, 0.9, false),
                    new Line("writes", 16, 1.4, false),
                    new Line("writes", MOST_CLIENTS, 2, false),
                    new Line("linearizable reads", 1, 1, true),
                    new Line("linearizable reads", 16, 2, true),
                    new Line("linearizable reads", MOST_CLIENTS, 3, true));

    /**
 * The JIT compiler needs about a minute to reach the steady state of a long-running daemon.
 */
    private final Duration warming;

    private final Duration time;
    private final int rounds;

    private BesideEtcd(boolean quick) {
        this.warming = Duration.ofSeconds(quick ? 20 : 60);
        this.time = Duration.ofSeconds(quick ? 2 : 3);
        this.rounds = quick ? 3 : 9;
    }

    /**
 * A running store and its clients.
 */
    private record Measured(KeyValueStore store, KeyValueClient client, RawClient raw)
            implements AutoCloseable {
        static Measured of(KeyValueStore store, Path folder) throws IOException {
            KeyValueClient client = KeyValueClient.connect(store.leader(), CONNECTIONS);
            Path own = Files.createDirectories(folder.resolve("client-" + store.name()));
            return new Measured(store, client, new RawClient(store, client, own, VALUE));
        }

        double saturate(Line line, Duration time) throws IOException, InterruptedException {
            return line.isRead() ? raw.read(line.clients(), time) : raw.write(line.clients(), time);
        }

        /**
 * Returns the highest write rate of the Java client, which {@link #pace} uses and which is slower than h2load.
 */
        double most(Duration warmUp, Duration time)
                throws InterruptedException, ExecutionException {
            return Load.perSecond(
                    MOST_CLIENTS,
                    warmUp,
                    time,
                    (caller, number) -> client.put(caller, "k" + caller, VALUE));
        }

        /**
 * Writes at a fixed rate from 64 clients.
 */
        Seen pace(double rate, Duration warmUp, Duration time)
                throws InterruptedException, ExecutionException {
            return Load.pace(
                    rate,
                    PACED_CLIENTS,
                    warmUp,
                    time,
                    (caller, number) -> client.put(caller, "k" + caller, VALUE));
        }

        @Override
        public void close() {
            client.close();
            store.close();
        }
    }

    static List<Row> measure(Path folder, boolean quick) throws Exception {
        if (!Etcd.isInstalled() || !RawClient.isInstalled()) {
            throw new IllegalStateException(
                    "this benchmark needs etcd and h2load: apt-get install etcd-server nghttp2-client");
        }
        Files.createDirectories(folder);
        try (Measured ours = Measured.of(PortolanNodes.start(NODES, "1g", folder), folder);
                Measured theirs = Measured.of(Etcd.start(NODES, folder), folder)) {
            return new BesideEtcd(quick).rows(ours, theirs);
        }
    }

    private List<Row> rows(Measured ours, Measured theirs) throws Exception {
        for (Line line : LINES.reversed()) {
            ours.saturate(line, warming.dividedBy(line.clients() == MOST_CLIENTS ? 1 : 4));
        }
        List<Row> rows = new ArrayList<>();
        for (Line line : LINES) {
            List<Double> our = new ArrayList<>();
            List<Double> their = new ArrayList<>();
            List<Double> ratios = new ArrayList<>();
            for (int round = 0; round < rounds; round++) {
                their.add(theirs.saturate(line, time));
                our.add(ours.saturate(line, time));
                ratios.add(our.getLast() / their.getLast());
            }
            rows.add(
                    new Row(
                            "%s, %d client%s, 3 nodes, 256 bytes, as a multiple of etcd"
                                    .formatted(
                                            line.what(),
                                            line.clients(),
                                            line.clients() == 1 ? "" : "s"),
                            median(ratios),
                            "x",
                            new Row.Goal.AtLeast(line.factor()),
                            Optional.of(
                                    String.format(
                                            Locale.ROOT,
                                            "etcd %,.0f/s, portolan %,.0f/s",
                                            median(their),
                                            median(our)))));
        }
        rows.add(paced(ours, theirs));
        return rows;
    }

    /**
 * Measures p99 at half of the maximum rate. Each round measures the maximum again, so that a machine that has slowed down is not overloaded.
 */
    private Row paced(Measured ours, Measured theirs) throws Exception {
        Paced our = new Paced(ours);
        Paced their = new Paced(theirs);
        ours.most(warming, time);
        theirs.most(warming.dividedBy(4), time);
        for (int round = 0; round < rounds; round++) {
            their.round();
            our.round();
        }
        return new Row(
                "p99 of writes at half of the own maximum (%,.0f/s)".formatted(median(our.rates)),
                median(our.p99),
                "ms",
                new Row.Goal.AtMost(median(their.p99)),
                Optional.of(
                        String.format(
                                Locale.ROOT,
                                "etcd %.3g ms at %,.0f/s",
                                median(their.p99),
                                median(their.rates))));
    }

    /**
 * The rate and p99 latency of one store in each round.
 */
    private final class Paced {
        private final Measured store;
        private final List<Double> rates = new ArrayList<>();
        private final List<Double> p99 = new ArrayList<>();

        Paced(Measured store) {
            this.store = store;
        }

        void round() throws InterruptedException, ExecutionException {
            rates.add(store.most(WARM_UP, time) / 2);
            p99.add(store.pace(rates.getLast(), WARM_UP, time).quantile(0.99));
        }
    }

    private static double median(List<Double> values) {
        List<Double> sorted = values.stream().sorted().toList();
        int middle = sorted.size() / 2;
        return sorted.size() % 2 == 1
                ? sorted.get(middle)
                : (sorted.get(middle - 1) + sorted.get(middle)) / 2;
    }
}
