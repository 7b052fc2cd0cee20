package dev.portolan.scheduler.filter;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.NodePool;
import dev.portolan.model.workload.NodeConstraints;
import dev.portolan.scheduler.fleet.Scene;

import java.util.List;
import java.util.stream.Collectors;

/**
 * Refuses clusters without a node that the pod may run on. Replicas leave if no node has the
 * required labels. They stay if the matching nodes are only tainted, cordoned or not ready: the
 * pods may still run, and {@link PendingFilter} moves those that do not.
 */
public final class NodeFilter implements Filter {
    @Override
    public String name() {
        return "nodes";
    }

    @Override
    public void rule(Scene scene, Rulings rulings) {
        if (scene.request().workload().request().pods() == 0) {
            return;
        }
        for (int cluster : scene.room().withoutEligibleNodes()) {
            rulings.rule(
                    cluster,
                    scene.isAt(cluster) && selected(scene, cluster).isEmpty()
                            ? Ruling.LEAVES
                            : Ruling.STAYS);
        }
    }

    @Override
    public String refusal(Scene scene, int cluster) {
        NodeConstraints constraints = scene.request().workload().nodeConstraints();
        ClusterName name = scene.member(cluster).name();
        List<NodePool> pools = selected(scene, cluster);
        if (pools.isEmpty()) {
            return "no node of %s matches %s".formatted(name, constraints.display());
        }
        String taints =
                pools.stream()
                        .flatMap(pool -> pool.taints().stream())
                        .filter(taint -> !constraints.tolerates(taint))
                        .map(taint ->
                                taint.key()
                                        + (taint.value().isEmpty() ? "" : "=" + taint.value())
                                        + ":"
                                        + taint.effect())
                        .distinct()
                        .collect(Collectors.joining(", "));
        return "the matching nodes of "
                + name
                + (taints.isEmpty()
                        ? " are cordoned or not ready"
                        : " have taints that the pod does not tolerate: " + taints);
    }

    private static List<NodePool> selected(Scene scene, int cluster) {
        return scene.member(cluster).status().nodePools().stream()
                .filter(scene.request().workload().nodeConstraints()::selects)
                .toList();
    }
}
