package dev.portolan.scheduler.filter;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.NodePool;
import dev.portolan.model.cluster.Taint;
import dev.portolan.model.placement.PlacementVerdict;
import dev.portolan.model.workload.NodeConstraints;
import dev.portolan.scheduler.fleet.SchedulingContext;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Refuses clusters without a node that the pod may run on. Replicas leave if no node has the
 * required labels. They stay if the matching nodes are only tainted, cordoned or not ready: the
 * pods may still run, and {@link PendingFilter} moves those that do not.
 */
public final class NodeFilter implements ClusterFilter {
    /** The keys of the taints by which Kubernetes marks a node as cordoned or not ready. */
    private static final Set<String> UNAVAILABILITY_TAINTS =
            Set.of(
                    "node.kubernetes.io/unschedulable",
                    "node.kubernetes.io/not-ready",
                    "node.kubernetes.io/unreachable");

    @Override
    public String name() {
        return PlacementVerdict.NO_ELIGIBLE_NODE;
    }

    @Override
    public void apply(SchedulingContext context, FilterResults results) {
        if (context.request().workload().request().pods() == 0) {
            return;
        }
        for (int cluster : context.fit().withoutEligibleNodes()) {
            results.reject(
                    cluster,
                    context.isAssignedTo(cluster)
                                    // A node loses its devices while their driver restarts.
                                    && context.demands().on(cluster).traits().devices().isEmpty()
                                    && matchingPools(context, cluster).isEmpty()
                            ? FilterResult.EVICT
                            : FilterResult.KEEP_ONLY);
        }
    }

    @Override
    public String summarizeRejections(SchedulingContext context) {
        return "for lack of a node that the pods may run on";
    }

    @Override
    public String explainRejection(SchedulingContext context, int cluster) {
        NodeConstraints constraints = context.demands().on(cluster).nodeConstraints();
        ClusterName name = context.member(cluster).name();
        List<NodePool> pools = matchingPools(context, cluster);
        if (pools.isEmpty()) {
            return "no node of %s matches %s".formatted(name, constraints.display());
        }
        String taints =
                pools.stream()
                        .flatMap(pool -> pool.taints().stream())
                        .filter(taint -> !constraints.tolerates(taint))
                        .filter(taint -> !UNAVAILABILITY_TAINTS.contains(taint.key()))
                        .map(Taint::display)
                        .distinct()
                        .collect(Collectors.joining(", "));
        return "the matching nodes of "
                + name
                + (taints.isEmpty()
                        ? " are cordoned or not ready"
                        : " have taints that the pod does not tolerate: " + taints);
    }

    private static List<NodePool> matchingPools(SchedulingContext context, int cluster) {
        return context.fit().nodePools(cluster).stream()
                .filter(context.demands().on(cluster).nodeConstraints()::selects)
                .toList();
    }
}
