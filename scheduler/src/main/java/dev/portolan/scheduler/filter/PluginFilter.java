package dev.portolan.scheduler.filter;

import dev.portolan.model.placement.PluginOpinion;
import dev.portolan.scheduler.fleet.Scene;

import java.util.stream.Collectors;

/**
 * Rejects new replicas on clusters that an external scheduler plugin has refused. Running replicas stay.
 */
public final class PluginFilter implements Filter {
    @Override
    public String name() {
        return "plug-in";
    }

    @Override
    public void rule(Scene scene, Rulings rulings) {
        for (PluginOpinion opinion : scene.request().opinions()) {
            for (PluginOpinion.Judgement one : opinion.clusters()) {
                int cluster = scene.fleet().position(one.cluster());
                if (cluster >= 0 && !one.refusal().isEmpty()) {
                    rulings.rule(cluster, Ruling.STAYS);
                }
            }
        }
    }

    @Override
    public String refusal(Scene scene, int cluster) {
        return scene.request().opinions().stream()
                .flatMap(opinion ->
                        opinion.of(scene.member(cluster).name()).stream()
                                .filter(one -> !one.refusal().isEmpty())
                                .map(one -> opinion.plugin() + ": " + one.refusal()))
                .collect(Collectors.joining(", "));
    }
}
