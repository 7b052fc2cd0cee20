package dev.portolan.benchmarks.dns;

import dev.portolan.benchmarks.ResultRow;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/**
 * Two comparisons of UDP latency.
 *
 * <p>The first alternates between Portolan and NSD at half of NSD's maximum rate, with real-time
 * priority to exclude other work on their core. The second runs Portolan and an echo server
 * together on one core. A pause of the whole machine delays both, so it can be subtracted.
 */
final class UdpLatencyComparison {
    private static final double GOAL_P999_MILLIS = 2;
    private static final double STEADY_RATE = 20_000;

    /** The window within which delays of both servers are attributed to the same pause. */
    private static final Duration PAUSE_WINDOW = Duration.ofMillis(20);

    private static final double GOAL_MAX_PAUSE_MILLIS = 10;

    /** Rounds that are discarded while the JIT compiles the load generator. */
    private static final int WARM_UP_ROUNDS = 5;

    private UdpLatencyComparison() {}

    /** Compares latency quantiles with NSD. Portolan's UDP path must already be warm. */
    static List<ResultRow> compareWithNsd(ComparedDnsServers servers, boolean quick)
            throws IOException {
        RoundTiming timing = RoundTiming.of(quick);
        DnsServerProcess nsd = servers.nsd();
        DnsServerProcess file = servers.file();
        double rate = new UdpLoadGenerator().run(nsd, timing.roundDuration()).perSecond() / 2;
        var generator = new FixedRateUdpGenerator();
        List<int[]> portolanRounds = new ArrayList<>();
        List<int[]> nsdRounds = new ArrayList<>();
        boolean realTime;
        try {
            realTime = file.setRealTimePriority(true) && nsd.setRealTimePriority(true);
            for (int round = quick ? -1 : -WARM_UP_ROUNDS; round < 2 * timing.rounds(); round++) {
                int[] portolanMicros = runRound(generator, rate, timing, file);
                int[] nsdMicros = runRound(generator, rate, timing, nsd);
                if (round >= 0) {
                    portolanRounds.add(portolanMicros);
                    nsdRounds.add(nsdMicros);
                }
            }
        } finally {
            var _ = file.setRealTimePriority(false);
            var _ = nsd.setRealTimePriority(false);
        }
        String conditions =
                " at %,.0f queries/s over UDP".formatted(rate)
                        + (realTime ? "" : " (no real-time priority)");
        double p999 = medianQuantile(portolanRounds, 0.999) / 1e3;
        return List.of(
                ratioRow("median latency" + conditions, portolanRounds, nsdRounds, 0.5),
                ratioRow("latency of 99 %" + conditions, portolanRounds, nsdRounds, 0.99),
                ResultRow.atMost("latency of 99.9 %" + conditions, p999, "ms", GOAL_P999_MILLIS)
                        .withPeer("NSD %.2f ms", medianQuantile(nsdRounds, 0.999) / 1e3));
    }

    /** Sends the same queries to both servers simultaneously, for ten minutes in a full run. */
    static List<ResultRow> compareWithEcho(
            DnsServerProcess portolan, DnsServerProcess echo, boolean quick) throws IOException {
        var generator = new FixedRateUdpGenerator();
        int[] ports = {portolan.ports().plain(), echo.ports().plain()};
        var _ = generator.run(STEADY_RATE, Duration.ofSeconds(quick ? 1 : 5), ports);
        Duration duration = quick ? Duration.ofSeconds(2) : Duration.ofMinutes(10);
        int[][] micros =
                generator.run(STEADY_RATE, duration, ports).stream()
                        .map(FixedRateUdpGenerator.Latencies::allMicros)
                        .toArray(int[][]::new);
        int[] excessMicros = excessLatency(micros[0], micros[1]);
        String conditions =
                " in %d s at %,.0f queries/s, in excess of a C echo on the same core"
                        .formatted(duration.toSeconds(), STEADY_RATE);
        int[] portolanSorted = sorted(micros[0]);
        int[] echoSorted = sorted(micros[1]);
        double p999 = quantile(sorted(excessMicros), 0.999) / 1e3;
        double longest = quantile(sorted(excessMicros), 1) / 1e3;
        return List.of(
                ResultRow.atMost("latency of 99.9 %" + conditions, p999, "ms", GOAL_P999_MILLIS)
                        .withPeer(describeBoth(portolanSorted, echoSorted, 0.999)),
                ResultRow.atMost("longest pause" + conditions, longest, "ms", GOAL_MAX_PAUSE_MILLIS)
                        .withPeer(describeBoth(portolanSorted, echoSorted, 1)));
    }

    /**
     * Returns the amount by which each latency exceeds the baseline's maximum in the same and the
     * adjacent windows.
     */
    static int[] excessLatency(int[] micros, int[] baseline) {
        int windowSize = (int) (STEADY_RATE * PAUSE_WINDOW.toNanos() / 1e9);
        int[] windowMaxima = new int[baseline.length / windowSize + 1];
        Arrays.setAll(
                windowMaxima,
                window -> max(baseline, window * windowSize, (window + 1) * windowSize));
        int[] excess = new int[micros.length];
        for (int i = 0; i < micros.length; i++) {
            int window = i / windowSize;
            excess[i] = Math.max(0, micros[i] - max(windowMaxima, window - 1, window + 2));
        }
        return excess;
    }

    /**
     * Returns the maximum of a range, which is clipped to the array, or 0 if the range is empty.
     */
    private static int max(int[] values, int from, int to) {
        return Arrays.stream(values, Math.max(0, from), Math.min(values.length, to))
                .max()
                .orElse(0);
    }

    private static int[] runRound(
            FixedRateUdpGenerator generator,
            double rate,
            RoundTiming timing,
            DnsServerProcess server)
            throws IOException {
        return generator
                .run(rate, timing.roundDuration(), server.ports().plain())
                .getFirst()
                .sortedMicros();
    }

    private static String describeBoth(int[] portolan, int[] echo, double fraction) {
        return String.format(
                Locale.ROOT,
                "C echo %.2f ms; portolan %.2f ms",
                quantile(echo, fraction) / 1e3,
                quantile(portolan, fraction) / 1e3);
    }

    private static ResultRow ratioRow(
            String label, List<int[]> portolanRounds, List<int[]> nsdRounds, double fraction) {
        double measured = medianQuantile(portolanRounds, fraction);
        double peer = medianQuantile(nsdRounds, fraction);
        return ResultRow.atMost(label + ", as a multiple of NSD", measured / peer, "x", 1)
                .withPeer("NSD %.0f µs; portolan %.0f µs", peer, measured);
    }

    private static int[] sorted(int[] micros) {
        int[] sorted = micros.clone();
        Arrays.sort(sorted);
        return sorted;
    }

    private static double quantile(int[] sorted, double fraction) {
        return sorted[(int) Math.ceil(fraction * (sorted.length - 1))];
    }

    /** Returns the median over the rounds of each round's quantile. */
    private static double medianQuantile(List<int[]> rounds, double fraction) {
        return InterleavedRounds.median(rounds, round -> quantile(round, fraction));
    }
}
