package dev.portolan.scheduler.score;

import dev.portolan.model.placement.PlacementRequest;
import dev.portolan.model.placement.VolumePlace;
import dev.portolan.scheduler.fleet.Scene;

import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/**
 * Prefers clusters with a fresh copy of the workload's volumes. The primary scores 100. A replica scores 100 · 2^(−lag ÷ RPO), halved while it is unverified. A cluster without a copy scores 0.
 */
public final class StorageAffinity implements Score {
    private static final double DEFAULT_WEIGHT = 2;
    private static final double UNVERIFIED = 0.5;

    @Override
    public String name() {
        return "storage";
    }

    @Override
    public double weight(PlacementRequest request) {
        return request.volumes().isEmpty()
                ? 0
                : request.policy().spec().scoreWeights().storage().orElse(DEFAULT_WEIGHT);
    }

    @Override
    public double[] values(Scene scene, int[] clusters) {
        double[] values = new double[clusters.length];
        for (VolumePlace place : scene.request().volumes().reversed()) {
            int at = Arrays.binarySearch(clusters, scene.fleet().position(place.cluster()));
            if (at >= 0) {
                values[at] = value(place);
            }
        }
        return values;
    }

    private static double value(VolumePlace place) {
        return place.primary()
                ? 100
                : place.lag().map(lag -> 100 * freshness(lag, place)).orElse(0.0);
    }

    @Override
    public String detail(Scene scene, int cluster) {
        return copy(scene, cluster)
                .map(place ->
                        place.primary()
                                ? "primary of its volumes"
                                : String.format(
                                        Locale.ROOT,
                                        "replica %s behind, RPO %.1f s, %s",
                                        place.lag()
                                                .map(lag ->
                                                        String.format(
                                                                Locale.ROOT,
                                                                "%.1f s",
                                                                lag.toMillis() / 1000.0))
                                                .orElse("an unknown time"),
                                        place.rpo().toMillis() / 1000.0,
                                        place.verified() ? "verified" : "not verified"))
                .orElse("no copy of its volumes");
    }

    private static double freshness(Duration lag, VolumePlace place) {
        double aim = Math.max(1, place.rpo().toMillis());
        return Math.pow(2, -Math.max(0, lag.toMillis()) / aim)
                * (place.verified() ? 1 : UNVERIFIED);
    }

    private static Optional<VolumePlace> copy(Scene scene, int cluster) {
        return scene.request().volumes().stream()
                .filter(place -> place.cluster().equals(scene.member(cluster).name()))
                .findFirst();
    }
}
