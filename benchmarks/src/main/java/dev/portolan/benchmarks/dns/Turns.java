package dev.portolan.benchmarks.dns;

import dev.portolan.benchmarks.Row;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.ToDoubleFunction;

/**
 * The results of putting several DNS servers under load in alternation, so that changes in machine speed affect all alike. Reported values are medians over the rounds.
 */
record Turns(Map<String, List<Seen>> seen) {
    /**
 * The result of one server in one round.
 * @param perSecond responses per second
 * @param micros the server's CPU time per response
 */
    record Seen(double perSecond, double micros) {}

    /**
 * A load that runs against a server for a given time and returns the number of responses.
 */
    @FunctionalInterface
    interface Load {
        long ask(NameServer server, Duration time) throws IOException;
    }

    static Turns take(int rounds, Duration time, Load load, NameServer... servers)
            throws IOException {
        Map<String, List<Seen>> seen = new LinkedHashMap<>();
        for (int round = 0; round < rounds; round++) {
            for (NameServer server : servers) {
                seen.computeIfAbsent(server.name(), name -> new ArrayList<>())
                        .add(once(server, time, load));
            }
        }
        return new Turns(seen);
    }

    private static Seen once(NameServer server, Duration time, Load load) throws IOException {
        long start = System.nanoTime();
        Duration before = server.process().cpuTime();
        long answers = load.ask(server, time);
        double nanos = server.process().cpuTime().minus(before).toNanos();
        return new Seen(answers * 1e9 / (System.nanoTime() - start), nanos / 1e3 / answers);
    }

    /**
 * Returns a row with Portolan's throughput divided by the peer's.
 */
    Row rate(String what, NameServer ours, NameServer peer, double factor) {
        return row(what, ours, peer, factor, (one, other) -> one.perSecond() / other.perSecond());
    }

    /**
 * Returns a row with the peer's CPU time per response divided by Portolan's.
 */
    Row thrift(String what, NameServer ours, NameServer peer, double factor) {
        return row(what, ours, peer, factor, (one, other) -> other.micros() / one.micros());
    }

    private interface Ratio {
        double of(Seen ours, Seen theirs);
    }

    private Row row(String what, NameServer ours, NameServer peer, double factor, Ratio ratio) {
        List<Seen> our = of(ours);
        List<Seen> their = of(peer);
        List<Double> ratios = new ArrayList<>();
        for (int i = 0; i < our.size(); i++) {
            ratios.add(ratio.of(our.get(i), their.get(i)));
        }
        return new Row(
                what + peer.name(),
                median(ratios, one -> one),
                "x",
                new Row.Goal.AtLeast(factor),
                Optional.of(describe(peer) + "; portolan" + figures(our)));
    }

    /**
 * Returns the median CPU time per response.
 */
    double micros(NameServer server) {
        return median(of(server), Seen::micros);
    }

    String describe(NameServer server) {
        return server.name() + figures(of(server));
    }

    private List<Seen> of(NameServer server) {
        return Objects.requireNonNull(seen.get(server.name()));
    }

    private static String figures(List<Seen> seen) {
        return String.format(
                Locale.ROOT,
                " %,.0f/s at %.2f µs",
                median(seen, Seen::perSecond),
                median(seen, Seen::micros));
    }

    static <T> double median(List<T> values, ToDoubleFunction<T> figure) {
        return values.stream()
                .mapToDouble(figure)
                .sorted()
                .skip(values.size() / 2)
                .findFirst()
                .orElseThrow();
    }
}
