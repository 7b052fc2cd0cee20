package dev.portolan.benchmarks.api;

import com.google.common.math.Quantiles;

import dev.portolan.benchmarks.ResultRow;

import java.io.IOException;

/**
 * A comparison of the request rates of Portolan and kube-apiserver, in alternating rounds.
 *
 * @param warmUpSeconds the time for which the load runs against Portolan first, so that the JIT
 *     compiler reaches the steady state of a long-running daemon
 */
public record RateComparison(
        MeasuredServer portolan,
        MeasuredServer kube,
        int warmUpSeconds,
        int rounds,
        int roundSeconds) {
    /** A load that runs for a given time and returns its requests per second. */
    @FunctionalInterface
    public interface Load {
        double perSecond(MeasuredServer server, int seconds) throws IOException;
    }

    /** Returns the ratio of the two servers' median rates. */
    public ResultRow measure(String label, double goalRatio, Load load) throws IOException {
        var _ = load.perSecond(portolan, warmUpSeconds);
        var _ = load.perSecond(kube, roundSeconds);
        double[] portolanRates = new double[rounds];
        double[] kubeRates = new double[rounds];
        for (int round = 0; round < rounds; round++) {
            portolanRates[round] = load.perSecond(portolan, roundSeconds);
            kubeRates[round] = load.perSecond(kube, roundSeconds);
        }
        double portolanMedian = Quantiles.median().compute(portolanRates);
        double kubeMedian = Quantiles.median().compute(kubeRates);
        return ResultRow.atLeast(
                        "%s, %d clients, median of %d (%.0f/s)"
                                .formatted(label, Wrk.CONNECTIONS, rounds, portolanMedian),
                        portolanMedian / kubeMedian,
                        "times kube-apiserver",
                        goalRatio)
                .withPeer("kube-apiserver: %.0f/s".formatted(kubeMedian));
    }
}
