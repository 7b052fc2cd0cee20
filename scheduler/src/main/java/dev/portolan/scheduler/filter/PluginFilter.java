package dev.portolan.scheduler.filter;

import dev.portolan.model.placement.PluginResponse;
import dev.portolan.scheduler.fleet.SchedulingContext;

import java.util.stream.Collectors;

/**
 * Rejects new replicas on clusters that an external scheduler plugin has refused. Running replicas
 * stay.
 */
public final class PluginFilter implements ClusterFilter {
    @Override
    public String name() {
        return "plug-in";
    }

    @Override
    public void apply(SchedulingContext context, FilterResults results) {
        for (PluginResponse response : context.request().pluginResponses()) {
            for (PluginResponse.ClusterResult verdict : response.clusters()) {
                int cluster = context.fleet().indexOf(verdict.cluster());
                if (cluster >= 0 && !verdict.refusal().isEmpty()) {
                    results.reject(cluster, FilterResult.KEEP_ONLY);
                }
            }
        }
    }

    @Override
    public String summarizeRejections(SchedulingContext context) {
        return "by a placement plugin";
    }

    @Override
    public String explainRejection(SchedulingContext context, int cluster) {
        return context.request().pluginResponses().stream()
                .flatMap(response ->
                        response.forCluster(context.member(cluster).name()).stream()
                                .filter(verdict -> !verdict.refusal().isEmpty())
                                .map(verdict -> response.plugin() + ": " + verdict.refusal()))
                .collect(Collectors.joining(", "));
    }
}
