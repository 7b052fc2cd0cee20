package dev.portolan.scheduler.score;

import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.placement.PlacementRequest;
import dev.portolan.model.policy.ScoreWeights;
import dev.portolan.scheduler.fleet.Scene;

import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;

/**
 * Prefers clusters with a low price or carbon intensity. The lowest rate scores 100, and twice that rate scores 50. An unknown rate counts as the worst known one. Disabled unless the policy gives it a weight.
 */
public final class Rate implements Score {
    private static final double BEST = 100;

    private final String name;
    private final String unit;
    private final Function<ScoreWeights, Optional<Double>> weight;
    private final Function<MemberCluster, Optional<Double>> rate;

    private Rate(
            String name,
            String unit,
            Function<ScoreWeights, Optional<Double>> weight,
            Function<MemberCluster, Optional<Double>> rate) {
        this.name = name;
        this.unit = unit;
        this.weight = weight;
        this.rate = rate;
    }

    /**
 * Returns the scorer for the price per core-hour.
 */
    public static Score cost() {
        return new Rate(
                "cost",
                "per core-hour",
                ScoreWeights::cost,
                member -> member.spec().costPerCoreHour());
    }

    /**
 * Returns the scorer for the carbon intensity of a cluster's electricity.
 */
    public static Score carbon() {
        return new Rate(
                "carbon",
                "g CO2e/kWh",
                ScoreWeights::carbon,
                member ->
                        member.spec()
                                .carbonIntensity()
                                .or(() ->
                                        CarbonIntensity.of(
                                                member.spec().provider(), member.spec().region())));
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public double weight(PlacementRequest request) {
        return weight.apply(request.policy().spec().scoreWeights()).orElse(0.0);
    }

    @Override
    public double[] values(Scene scene, int[] clusters) {
        double[] rates = new double[clusters.length];
        double least = Double.POSITIVE_INFINITY;
        double most = 0;
        for (int i = 0; i < rates.length; i++) {
            rates[i] = rate.apply(scene.member(clusters[i])).orElse(Double.NaN);
            if (!Double.isNaN(rates[i])) {
                least = Math.min(least, rates[i]);
                most = Math.max(most, rates[i]);
            }
        }
        for (int i = 0; i < rates.length; i++) {
            double known = Double.isNaN(rates[i]) ? most : rates[i];
            rates[i] = known <= least || known == 0 ? BEST : BEST * least / known;
        }
        return rates;
    }

    @Override
    public String detail(Scene scene, int cluster) {
        return rate.apply(scene.member(cluster))
                .map(known -> String.format(Locale.ROOT, "%s %s", plain(known), unit))
                .orElse("unknown, treated as the worst known value");
    }

    private static String plain(double number) {
        return new java.math.BigDecimal(Double.toString(number))
                .stripTrailingZeros()
                .toPlainString();
    }
}
