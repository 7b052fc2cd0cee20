package dev.portolan.scheduler.filter;

import dev.portolan.model.policy.LatencyRule;
import dev.portolan.scheduler.fleet.Distances;
import dev.portolan.scheduler.fleet.Scene;

import java.util.Locale;
import java.util.Optional;

/**
 * Rejects clusters whose mean round-trip time to the clients exceeds the policy's maximum. Clusters with incomplete measurements pass.
 */
public final class LatencyFilter implements Filter {
    @Override
    public String name() {
        return "latency";
    }

    @Override
    public void rule(Scene scene, Rulings rulings) {
        LatencyRule rule = scene.request().policy().spec().latency();
        if (rule.maximumMillis().isEmpty() || rule.clients().isEmpty()) {
            return;
        }
        double maximum = rule.maximumMillis().get();
        Distances distances = distances(scene);
        for (int c = 0; c < scene.size(); c++) {
            if (distances.isMeasured(c) && distances.millis(c) > maximum) {
                rulings.rule(c, Ruling.LEAVES);
            }
        }
    }

    @Override
    public String refusal(Scene scene, int cluster) {
        Optional<Double> maximum = scene.request().policy().spec().latency().maximumMillis();
        return String.format(
                Locale.ROOT,
                "%s is %.1f ms from the clients (weighted mean); %s allows %.1f ms",
                scene.member(cluster).name(),
                distances(scene).millis(cluster),
                scene.request().policy().display(),
                maximum.orElse(0.0));
    }

    private static Distances distances(Scene scene) {
        return scene.fleet().roundTrips().from(scene.request().policy().spec().latency().clients());
    }
}
