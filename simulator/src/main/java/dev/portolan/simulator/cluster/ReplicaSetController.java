package dev.portolan.simulator.cluster;

import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;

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
    public void reconcileAll(ControllerPass pass) {
        for (StoredObject replicaSet : pass.live(ResourceType.REPLICA_SETS)) {
            reconcile(replicaSet, pass);
        }
    }

    private static void reconcile(StoredObject replicaSet, ControllerPass pass) {
        List<StoredObject> owned = pass.snapshot().controlledBy(replicaSet, ResourceType.PODS);
        List<StoredObject> pods = owned.stream().filter(PodFields::isActive).toList();
        int desired = Math.min(WorkloadCounts.desiredReplicas(replicaSet), WorkloadCounts.MAX_PODS);
        for (int i = pods.size(); i < desired; i++) {
            String name = ControllerWrites.generateName(replicaSet, pass.now().toString() + i);
            pass.create(
                    ResourceType.PODS,
                    ControllerWrites.podFromTemplate(replicaSet, name, pass.now()));
        }
        pods.stream()
                .sorted(SCALE_DOWN_ORDER)
                .limit(Math.max(0, pods.size() - desired))
                .forEach(pass::delete);
        int ready = (int) pods.stream().filter(PodFields::isReady).count();
        pass.updateStatus(
                replicaSet,
                status ->
                        status.put("replicas", pods.size())
                                .put("fullyLabeledReplicas", pods.size())
                                .put("readyReplicas", ready)
                                .put("availableReplicas", ready)
                                .put("observedGeneration", WorkloadCounts.generation(replicaSet)));
    }
}
