package dev.portolan.simulator.cluster;

import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;

/**
 * The simulated ReplicaSet controller: maintains the desired number of pods. A scale-down deletes
 * unready pods first, then the newest.
 */
final class ReplicaSetController implements SimulatedController {
    private static final Comparator<StoredObject> SCALE_DOWN_ORDER =
            Comparator.comparing(PodFields::isReady)
                    .thenComparing(pod -> pod.created(), Comparator.reverseOrder());

    @Override
    public ControllerResult reconcileAll(ControllerSnapshot snapshot, Instant now) {
        var result = new ControllerResult.Builder();
        for (StoredObject replicaSet : snapshot.list(ResourceType.REPLICA_SETS)) {
            if (!ControllerWrites.isTerminating(replicaSet)) {
                reconcile(
                        replicaSet,
                        snapshot.controlledBy(replicaSet, ResourceType.PODS),
                        now,
                        result);
            }
        }
        return result.build();
    }

    private static void reconcile(
            StoredObject replicaSet,
            List<StoredObject> owned,
            Instant now,
            ControllerResult.Builder result) {
        List<StoredObject> pods = owned.stream().filter(PodFields::isActive).toList();
        int desired = WorkloadCounts.desiredReplicas(replicaSet);
        for (int i = pods.size(); i < desired; i++) {
            String name =
                    replicaSet.key().name()
                            + "-"
                            + ControllerWrites.nameSuffix(replicaSet.content().uid() + now + i);
            result.write(
                    ControllerWrites.create(
                            ResourceType.PODS,
                            ControllerWrites.podFromTemplate(replicaSet, name, now)));
        }
        pods.stream()
                .sorted(SCALE_DOWN_ORDER)
                .limit(Math.max(0, pods.size() - desired))
                .forEach(pod -> result.write(ControllerWrites.delete(pod, now)));
        int ready = (int) pods.stream().filter(PodFields::isReady).count();
        result.write(
                ControllerWrites.update(
                        replicaSet,
                        root ->
                                root.withObject("/status")
                                        .put("replicas", pods.size())
                                        .put("fullyLabeledReplicas", pods.size())
                                        .put("readyReplicas", ready)
                                        .put("availableReplicas", ready)
                                        .put(
                                                "observedGeneration",
                                                WorkloadCounts.generation(replicaSet))));
    }
}
