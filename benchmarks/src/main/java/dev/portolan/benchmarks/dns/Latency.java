package dev.portolan.benchmarks.dns;

import dev.portolan.benchmarks.Row;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Two comparisons of UDP latency.
 * 
 * <p>The first alternates between Portolan and NSD at half of NSD's maximum rate, with real-time priority to exclude other work on their core. The second runs Portolan and an echo server together on one core. A pause of the whole machine delays both, so it can be subtracted.
 */
final class Latency {
    private static final double MILLIS = 2;
    private static final double STEADY_RATE = 20_000;

    /**
 * The window within which delays of both servers are attributed to the same pause.
 */
    private static final Duration MOMENT = Duration.ofMillis(20);

    private static final double LONGEST_PAUSE_MILLIS = 10;

    /**
 * Rounds that are discarded while the JIT compiles the load generator.
 */
    private static final int WARMING = 5;

    private Latency() {}

    /**
 * Compares latency quantiles with NSD. Portolan's UDP path must already be warm.
 */
    static List<Row> measure(NameServers servers, boolean quick) throws IOException {
        Pace pace = Pace.of(quick);
        NameServer nsd = servers.nsd();
        NameServer file = servers.file();
        double rate =
                new Questions().ask(nsd.sockets().plain(), pace.time())
                        * 1e9
                        / pace.time().toNanos()
                        / 2;
        var questions = new PacedQuestions();
        List<int[]> ours = new ArrayList<>();
        List<int[]> theirs = new ArrayList<>();
        boolean preferred;
        try {
            preferred = file.preferToOthers(true) && nsd.preferToOthers(true);
            for (int round = -WARMING; round < 2 * pace.rounds(); round++) {
                int[] our = sorted(questions, rate, pace, file);
                int[] their = sorted(questions, rate, pace, nsd);
                if (round >= 0) {
                    ours.add(our);
                    theirs.add(their);
                }
            }
        } finally {
            var _ = file.preferToOthers(false);
            var _ = nsd.preferToOthers(false);
        }
        String where =
                " at %,.0f queries/s over UDP".formatted(rate)
                        + (preferred ? "" : " (no real-time priority)");
        return List.of(
                beside("median latency" + where, ours, theirs, 0.5),
                beside("latency of 99 %" + where, ours, theirs, 0.99),
                new Row(
                        "latency of 99.9 %" + where,
                        Turns.median(ours, round -> quantile(round, 0.999)) / 1e3,
                        "ms",
                        new Row.Goal.AtMost(MILLIS),
                        Optional.of(
                                String.format(
                                        Locale.ROOT,
                                        "NSD %.2f ms",
                                        Turns.median(theirs, round -> quantile(round, 0.999))
                                                / 1e3))));
    }

    /**
 * Sends the same queries to both servers simultaneously, for ten minutes or, in a quick run, one.
 */
    static List<Row> besideEcho(NameServer ours, NameServer echo, boolean quick)
            throws IOException {
        var questions = new PacedQuestions();
        int[] ports = {ours.sockets().plain(), echo.sockets().plain()};
        var _ = questions.ask(STEADY_RATE, Duration.ofSeconds(5), ports);
        Duration time = Duration.ofMinutes(quick ? 1 : 10);
        int[][] micros =
                questions.ask(STEADY_RATE, time, ports).stream()
                        .map(PacedQuestions.Latencies::all)
                        .toArray(int[][]::new);
        int[] later = later(micros[0], micros[1]);
        String where =
                " in %d min at %,.0f queries/s that a C echo beside it does not show"
                        .formatted(time.toMinutes(), STEADY_RATE);
        int[] ownSorted = sorted(micros[0]);
        int[] echoSorted = sorted(micros[1]);
        return List.of(
                new Row(
                        "latency of 99.9 %" + where,
                        quantile(sorted(later), 0.999) / 1e3,
                        "ms",
                        new Row.Goal.AtMost(MILLIS),
                        Optional.of(both(ownSorted, echoSorted, 0.999))),
                new Row(
                        "longest pause" + where,
                        quantile(sorted(later), 1) / 1e3,
                        "ms",
                        new Row.Goal.AtMost(LONGEST_PAUSE_MILLIS),
                        Optional.of(both(ownSorted, echoSorted, 1))));
    }

    /**
 * Returns the amount by which each latency exceeds the baseline's maximum in the same and the adjacent windows.
 */
    static int[] later(int[] micros, int[] others) {
        int moment = (int) (STEADY_RATE * MOMENT.toNanos() / 1e9);
        int[] latest =
                IntStream.range(0, others.length / moment + 1)
                        .map(part ->
                                Arrays.stream(
                                                others,
                                                part * moment,
                                                Math.min(others.length, (part + 1) * moment))
                                        .max()
                                        .orElse(0))
                        .toArray();
        return IntStream.range(0, micros.length)
                .map(i -> {
                    int part = i / moment;
                    int near =
                            Math.max(
                                    latest[part],
                                    Math.max(
                                            latest[Math.max(0, part - 1)],
                                            latest[Math.min(latest.length - 1, part + 1)]));
                    return Math.max(0, micros[i] - near);
                })
                .toArray();
    }

    private static int[] sorted(PacedQuestions questions, double rate, Pace pace, NameServer server)
            throws IOException {
        return questions.ask(rate, pace.time(), server.sockets().plain()).getFirst().sorted();
    }

    private static String both(int[] ours, int[] echo, double share) {
        return String.format(
                Locale.ROOT,
                "C echo %.2f ms; portolan %.2f ms",
                quantile(echo, share) / 1e3,
                quantile(ours, share) / 1e3);
    }

    private static Row beside(String what, List<int[]> ours, List<int[]> theirs, double share) {
        double reached = Turns.median(ours, round -> quantile(round, share));
        double peer = Turns.median(theirs, round -> quantile(round, share));
        return new Row(
                what + ", as a multiple of NSD",
                reached / peer,
                "x",
                new Row.Goal.AtMost(1),
                Optional.of(
                        String.format(
                                Locale.ROOT, "NSD %.0f µs; portolan %.0f µs", peer, reached)));
    }

    private static int[] sorted(int[] micros) {
        int[] sorted = micros.clone();
        Arrays.sort(sorted);
        return sorted;
    }

    private static double quantile(int[] sorted, double share) {
        return sorted[(int) Math.ceil(share * (sorted.length - 1))];
    }
}
