package dev.portolan.control.placement;

import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.resource.Document;

import java.util.ArrayList;
import java.util.List;

/** Splits a workload's shares into the smallest parts that preemption can take. Pure. */
final class PreemptionUnits {
    private PreemptionUnits() {}

    /**
     * Returns single replicas, or whole shares for a Job or CronJob, whose copies are not scaled. A
     * StatefulSet that deletes claims on a scale-down has no units.
     *
     * @param budget the most replicas in all units together
     */
    static List<ClusterReplicas> of(Document template, List<ClusterReplicas> shares, int budget) {
        if (template.text("spec", "persistentVolumeClaimRetentionPolicy", "whenScaled")
                .equals("Delete")) {
            return List.of();
        }
        boolean indivisible = WorkloadReader.ref(template).isBatch();
        List<ClusterReplicas> units = new ArrayList<>();
        int left = budget;
        for (ClusterReplicas share : shares) {
            int size = indivisible ? share.replicas() : 1;
            for (int taken = 0; taken < share.replicas() && size <= left; taken += size) {
                units.add(new ClusterReplicas(share.cluster(), size));
                left -= size;
            }
        }
        return units;
    }
}
