package dev.portolan.scheduler.filter;

import dev.portolan.model.workload.MemberDemand;
import dev.portolan.scheduler.fleet.SchedulingContext;

import java.util.Optional;

/**
 * Rejects new replicas on clusters that lack the PriorityClass, RuntimeClass or devices of the
 * pods.
 */
public final class PodClassFilter implements ClusterFilter {
    @Override
    public String name() {
        return "pod-class";
    }

    @Override
    public void apply(SchedulingContext context, FilterResults results) {
        if (!context.request().workload().traits().namesClass()
                && context.demands().overridden().isEmpty()) {
            return;
        }
        for (int cluster = 0; cluster < context.clusterCount(); cluster++) {
            if (missingClass(context, cluster).isPresent()) {
                results.reject(cluster, FilterResult.KEEP_ONLY);
            }
        }
    }

    @Override
    public String summarizeRejections(SchedulingContext context) {
        return "for lack of a class or device that the pods need";
    }

    @Override
    public String explainRejection(SchedulingContext context, int cluster) {
        return context.member(cluster).name()
                + " has no "
                + missingClass(context, cluster).orElseThrow();
    }

    private static Optional<String> missingClass(SchedulingContext context, int cluster) {
        MemberDemand demand = context.demands().on(cluster);
        return demand.missing()
                .or(() ->
                        demand.traits()
                                .classMissingFrom(context.member(cluster).status().admission()));
    }
}
