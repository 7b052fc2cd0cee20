package dev.portolan.scheduler.loop.preemption;

import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.resource.Document;
import dev.portolan.model.workload.WorkloadRef;

import java.util.ArrayList;
import java.util.List;

/**
 * Splits a workload's replicas in each cluster into the smallest groups that preemption can evict.
 * Pure.
 */
final class PreemptionUnits {
    private PreemptionUnits() {}

    /**
     * Returns one unit per replica, or one per cluster for a Job or CronJob, which is not scaled.
     */
    static List<ClusterReplicas> of(Document template, List<ClusterReplicas> shares, int maxUnits) {
        boolean indivisible = WorkloadRef.of(template).isBatch();
        List<ClusterReplicas> units = new ArrayList<>();

        for (ClusterReplicas share : shares) {
            int size = indivisible ? share.replicas() : 1;
            for (int taken = 0;
                    taken < share.replicas() && units.size() < maxUnits;
                    taken += size) {
                units.add(new ClusterReplicas(share.cluster(), size));
            }
        }
        return units;
    }
}
