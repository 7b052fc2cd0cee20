package dev.portolan.scheduler.score;

import dev.portolan.model.placement.PlacementRequest;
import dev.portolan.model.placement.PluginOpinion;
import dev.portolan.model.policy.PluginRule;
import dev.portolan.scheduler.fleet.Scene;

import java.util.Locale;
import java.util.stream.Collectors;

/**
 * Combines the scores of external scheduler plugins, using the policy's weights. A cluster that a plugin omits gets 0 from that plugin.
 */
public final class PluginScore implements Score {
    @Override
    public String name() {
        return "plug-ins";
    }

    @Override
    public double weight(PlacementRequest request) {
        return request.opinions().stream()
                .filter(opinion -> !opinion.clusters().isEmpty())
                .mapToDouble(opinion -> weight(request, opinion))
                .sum();
    }

    private static double weight(PlacementRequest request, PluginOpinion opinion) {
        return request.policy().spec().plugins().stream()
                .filter(rule -> rule.name().equals(opinion.plugin()))
                .mapToDouble(PluginRule::weight)
                .findFirst()
                .orElse(0);
    }

    @Override
    public double[] values(Scene scene, int[] clusters) {
        double[] values = new double[clusters.length];
        double all = weight(scene.request());
        for (PluginOpinion opinion : scene.request().opinions()) {
            double[] scores = new double[scene.size()];
            for (PluginOpinion.Judgement one : opinion.clusters()) {
                int cluster = scene.fleet().position(one.cluster());
                if (cluster >= 0) {
                    scores[cluster] = one.score();
                }
            }
            for (int i = 0; i < values.length; i++) {
                values[i] += weight(scene.request(), opinion) * scores[clusters[i]] / all;
            }
        }
        return values;
    }

    @Override
    public String detail(Scene scene, int cluster) {
        return scene.request().opinions().stream()
                .map(opinion ->
                        opinion.plugin()
                                + " "
                                + opinion.of(scene.member(cluster).name())
                                        .map(one -> String.format(Locale.ROOT, "%.0f", one.score()))
                                        .orElse("gave no score")
                                + (opinion.fault().isEmpty()
                                        ? ""
                                        : " (cached at " + opinion.at() + ", refresh failed: " + opinion.fault() + ")"))
                .collect(Collectors.joining(", "));
    }
}
