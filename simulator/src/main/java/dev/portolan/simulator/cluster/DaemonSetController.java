package dev.portolan.simulator.cluster;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;

import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The simulated DaemonSet controller: runs one pod on every node that matches the template's node
 * selector and affinity.
 */
final class DaemonSetController implements SimulatedController {
    private static final String HASH_LABEL = "controller-revision-hash";

    @Override
    public void reconcileAll(ControllerPass pass) {
        for (StoredObject daemonSet : pass.live(ResourceType.DAEMON_SETS)) {
            reconcile(daemonSet, pass);
        }
    }

    private static void reconcile(StoredObject daemonSet, ControllerPass pass) {
        String hash = PodTemplateHash.of(daemonSet.content());
        List<String> nodes =
                pass.snapshot().list(ResourceType.NODES).stream()
                        .filter(node ->
                                PodScheduler.matchesNode(
                                        daemonSet.content().at("spec", "template", "spec"),
                                        node.content().labels()))
                        .map(node -> node.key().name())
                        .toList();
        List<StoredObject> pods = pass.snapshot().controlledBy(daemonSet, ResourceType.PODS);
        Map<String, StoredObject> byNode =
                pods.stream()
                        .collect(
                                Collectors.toMap(
                                        PodFields::nodeName, Function.identity(), (a, b) -> a));
        for (String node : nodes) {
            if (!byNode.containsKey(node)) {
                String name = ControllerWrites.generateName(daemonSet, node + pass.now());
                ObjectNode pod = ControllerWrites.podFromTemplate(daemonSet, name, pass.now());
                pod.withObject("/spec").put("nodeName", node);
                pod.withObject("/metadata/labels").put(HASH_LABEL, hash);
                pass.create(ResourceType.PODS, pod);
            }
        }
        boolean allReady = pods.stream().allMatch(PodFields::isReadyAndActive);
        pods.stream().filter(pod -> !nodes.contains(PodFields.nodeName(pod))).forEach(pass::delete);
        List<StoredObject> updated =
                pods.stream()
                        .filter(pod -> hash.equals(pod.content().labels().get(HASH_LABEL)))
                        .toList();
        if (allReady) {
            pods.stream().filter(pod -> !updated.contains(pod)).findFirst().ifPresent(pass::delete);
        }
        int ready = (int) pods.stream().filter(PodFields::isReadyAndActive).count();
        pass.updateStatus(
                daemonSet,
                status ->
                        status.put("observedGeneration", WorkloadCounts.generation(daemonSet))
                                .put("desiredNumberScheduled", nodes.size())
                                .put("currentNumberScheduled", pods.size())
                                .put("updatedNumberScheduled", updated.size())
                                .put("numberReady", ready)
                                .put("numberAvailable", ready)
                                .put("numberUnavailable", Math.max(0, nodes.size() - ready))
                                .put("numberMisscheduled", 0));
    }
}
