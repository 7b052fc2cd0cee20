package dev.portolan.benchmarks.dns;

import com.google.common.math.Quantiles;

import dev.portolan.benchmarks.ResultRow;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.ToDoubleBiFunction;
import java.util.function.ToDoubleFunction;

/**
 * The results of putting several DNS servers under load in alternation, so that changes in machine
 * speed affect all alike. Reported values are medians over the rounds.
 */
record InterleavedRounds(Map<String, List<RoundResult>> results) {
    /**
     * The result of one server in one round.
     *
     * @param perSecond responses per second
     * @param cpuMicros the server's CPU time per response
     */
    record RoundResult(double perSecond, double cpuMicros) {}

    /** A load that runs against a server for a given time. */
    @FunctionalInterface
    interface Load {
        ResponseCount run(DnsServerProcess server, Duration duration) throws IOException;
    }

    static InterleavedRounds run(RoundTiming timing, Load load, DnsServerProcess... servers)
            throws IOException {
        Map<String, List<RoundResult>> results = new LinkedHashMap<>();
        for (int round = 0; round < timing.rounds(); round++) {
            for (DnsServerProcess server : servers) {
                results.computeIfAbsent(server.name(), name -> new ArrayList<>())
                        .add(runRound(server, timing.roundDuration(), load));
            }
        }
        return new InterleavedRounds(results);
    }

    static RoundResult runRound(DnsServerProcess server, Duration duration, Load load)
            throws IOException {
        Duration before = server.process().cpuTime();
        ResponseCount responses = load.run(server, duration);
        double nanos = server.process().cpuTime().minus(before).toNanos();
        return new RoundResult(responses.perSecond(), nanos / 1e3 / responses.total());
    }

    /** Returns a row with Portolan's throughput divided by the peer's. */
    ResultRow throughputRow(
            String label, DnsServerProcess portolan, DnsServerProcess peer, double goalRatio) {
        return row(
                label,
                portolan,
                peer,
                goalRatio,
                (portolanRound, peerRound) -> portolanRound.perSecond() / peerRound.perSecond());
    }

    /** Returns a row with the peer's CPU time per response divided by Portolan's. */
    ResultRow cpuEfficiencyRow(
            String label, DnsServerProcess portolan, DnsServerProcess peer, double goalRatio) {
        return row(
                label,
                portolan,
                peer,
                goalRatio,
                (portolanRound, peerRound) -> peerRound.cpuMicros() / portolanRound.cpuMicros());
    }

    private ResultRow row(
            String label,
            DnsServerProcess portolan,
            DnsServerProcess peer,
            double goalRatio,
            ToDoubleBiFunction<RoundResult, RoundResult> ratio) {
        List<RoundResult> portolanRounds = resultsOf(portolan);
        List<RoundResult> peerRounds = resultsOf(peer);
        List<Double> ratios = new ArrayList<>();
        for (int i = 0; i < portolanRounds.size(); i++) {
            ratios.add(ratio.applyAsDouble(portolanRounds.get(i), peerRounds.get(i)));
        }
        return ResultRow.atLeast(
                        label + peer.name(), median(ratios, value -> value), "x", goalRatio)
                .withPeer(describe(peer) + "; portolan" + formatMedians(portolanRounds));
    }

    /** Returns the median CPU time per response. */
    double cpuMicros(DnsServerProcess server) {
        return median(resultsOf(server), RoundResult::cpuMicros);
    }

    String describe(DnsServerProcess server) {
        return server.name() + formatMedians(resultsOf(server));
    }

    private List<RoundResult> resultsOf(DnsServerProcess server) {
        return Objects.requireNonNull(results.get(server.name()));
    }

    static String formatMedians(List<RoundResult> results) {
        return String.format(
                Locale.ROOT,
                " %,.0f/s at %.2f µs",
                median(results, RoundResult::perSecond),
                median(results, RoundResult::cpuMicros));
    }

    static <T> double median(List<T> values, ToDoubleFunction<T> metric) {
        return Quantiles.median().compute(values.stream().mapToDouble(metric).toArray());
    }
}
