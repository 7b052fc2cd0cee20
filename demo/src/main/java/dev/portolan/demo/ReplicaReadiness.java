package dev.portolan.demo;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.resource.MessageText;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The ready and desired replica counts of a set of placements, which show when the demo's shop is
 * up.
 *
 * @param ready the ready replicas, counting no more in a cluster than are assigned to it
 * @param desired the desired replicas
 * @param surplus the ready replicas beyond a cluster's assignment; a move deletes them once their
 *     replacements are ready
 */
record ReplicaReadiness(int ready, int desired, int surplus) {
    static ReplicaReadiness of(List<Placement> placements) {
        int ready = 0;
        int desired = 0;
        int surplus = 0;
        for (Placement placement : placements) {
            Map<ClusterName, Integer> assigned = new HashMap<>();
            placement
                    .spec()
                    .clusters()
                    .forEach(share -> assigned.put(share.cluster(), share.replicas()));
            int total = assigned.values().stream().mapToInt(Integer::intValue).sum();
            desired += Math.max(total, placement.spec().replicas());
            for (Placement.ClusterStatus status : placement.status().clusters()) {
                int counted = Math.min(status.ready(), assigned.getOrDefault(status.cluster(), 0));
                ready += counted;
                surplus += status.ready() - counted;
            }
        }
        return new ReplicaReadiness(ready, desired, surplus);
    }

    boolean isComplete() {
        return desired > 0 && ready >= desired;
    }

    String describe() {
        String text =
                ready
                        + " of "
                        + MessageText.count(desired, "replica is", "replicas are")
                        + " ready";
        return surplus == 0
                ? text
                : text + "; " + surplus + " more still run on their previous clusters";
    }
}
