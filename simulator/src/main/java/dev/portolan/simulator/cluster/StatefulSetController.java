package dev.portolan.simulator.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.workload.StatefulSetOrdinals;

import java.time.Instant;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The simulated StatefulSet controller. Creates pods and their claims in ordinal order, or all at
 * once with the {@code Parallel} policy. Scales down and updates from the highest ordinal. Claims
 * outlive their pods.
 */
final class StatefulSetController implements SimulatedController {
    private static final String HASH_LABEL = "controller-revision-hash";

    @Override
    public void reconcileAll(ControllerPass pass) {
        for (StoredObject statefulSet : pass.live(ResourceType.STATEFUL_SETS)) {
            TreeMap<Integer, StoredObject> pods = new TreeMap<>();
            for (StoredObject pod : pass.snapshot().controlledBy(statefulSet, ResourceType.PODS)) {
                pods.put(ordinal(pod) - StatefulSetOrdinals.start(statefulSet.content()), pod);
            }
            reconcile(statefulSet, pods, pass);
            updateStatus(statefulSet, pods, pass);
        }
    }

    private static void reconcile(
            StoredObject statefulSet,
            NavigableMap<Integer, StoredObject> pods,
            ControllerPass pass) {
        int desired =
                Math.min(WorkloadCounts.desiredReplicas(statefulSet), WorkloadCounts.MAX_PODS);
        boolean parallel =
                statefulSet.content().text("spec", "podManagementPolicy").equals("Parallel");
        for (int index = 0; index < desired; index++) {
            StoredObject pod = pods.get(index);
            if (pod == null) {
                int ordinal = StatefulSetOrdinals.start(statefulSet.content()) + index;
                createClaims(statefulSet, ordinal, pass);
                pass.create(ResourceType.PODS, newPod(statefulSet, ordinal, pass.now()));
            } else if (PodFields.isTerminal(pod)) {
                pass.delete(pod);
            } else if (!PodFields.isRunning(pod) && !ControllerWrites.isTerminating(pod)) {
                createClaims(statefulSet, ordinal(pod), pass);
            }
            if (!parallel && (pod == null || !PodFields.isReadyAndActive(pod))) {
                return;
            }
        }
        var excess = new TreeMap<>(pods);
        excess.subMap(0, desired).clear();
        for (StoredObject pod : excess.descendingMap().values()) {
            pass.delete(pod);
            if (!parallel) {
                return;
            }
        }
        rollingUpdate(statefulSet, pods, pass);
    }

    /** Deletes the outdated pod with the highest ordinal, once all pods are ready. */
    private static void rollingUpdate(
            StoredObject statefulSet,
            NavigableMap<Integer, StoredObject> pods,
            ControllerPass pass) {
        boolean onDelete =
                statefulSet.content().text("spec", "updateStrategy", "type").equals("OnDelete");
        boolean allReady = pods.values().stream().allMatch(PodFields::isReadyAndActive);
        if (onDelete || !allReady) {
            return;
        }
        int partition = StatefulSetOrdinals.partition(statefulSet.content());
        pods.tailMap(partition, true).descendingMap().values().stream()
                .filter(pod -> !isUpdated(pod, statefulSet))
                .findFirst()
                .ifPresent(pass::delete);
    }

    private static void createClaims(StoredObject statefulSet, int ordinal, ControllerPass pass) {
        Namespace namespace = statefulSet.key().namespace();
        for (JsonNode template : statefulSet.content().items("spec", "volumeClaimTemplates")) {
            String name = claimName(statefulSet, template, ordinal);
            if (pass.snapshot().get(ResourceType.VOLUME_CLAIMS, namespace, name).isEmpty()) {
                ObjectNode claim =
                        ControllerWrites.newObject(
                                "v1", "PersistentVolumeClaim", namespace, name, pass.now());
                ControllerWrites.copyTemplate(template, claim);
                statefulSet
                        .content()
                        .textMap("spec", "selector", "matchLabels")
                        .forEach(claim.withObject("/metadata/labels")::put);
                pass.create(ResourceType.VOLUME_CLAIMS, claim);
            }
        }
    }

    private static ObjectNode newPod(StoredObject statefulSet, int ordinal, Instant now) {
        String name = statefulSet.key().name() + "-" + ordinal;
        ObjectNode pod = ControllerWrites.podFromTemplate(statefulSet, name, now);
        pod.withObject("/metadata/labels")
                .put("statefulset.kubernetes.io/pod-name", name)
                .put("apps.kubernetes.io/pod-index", Integer.toString(ordinal))
                .put(HASH_LABEL, updateRevision(statefulSet));
        ObjectNode spec = pod.withObject("/spec");
        spec.put("hostname", name)
                .put("subdomain", statefulSet.content().text("spec", "serviceName"));
        ArrayNode volumes = spec.withArray("volumes");
        for (JsonNode template : statefulSet.content().items("spec", "volumeClaimTemplates")) {
            volumes.addObject()
                    .put("name", template.path("metadata").path("name").asText())
                    .putObject("persistentVolumeClaim")
                    .put("claimName", claimName(statefulSet, template, ordinal));
        }
        return pod;
    }

    private static String claimName(StoredObject statefulSet, JsonNode template, int ordinal) {
        return template.path("metadata").path("name").asText()
                + "-"
                + statefulSet.key().name()
                + "-"
                + ordinal;
    }

    private static void updateStatus(
            StoredObject statefulSet,
            NavigableMap<Integer, StoredObject> owned,
            ControllerPass pass) {
        List<StoredObject> pods = List.copyOf(owned.values());
        int ready = (int) pods.stream().filter(PodFields::isReadyAndActive).count();
        int updated = (int) pods.stream().filter(pod -> isUpdated(pod, statefulSet)).count();
        String revision = updateRevision(statefulSet);
        boolean complete = updated == pods.size();
        String currentRevision = statefulSet.content().text("status", "currentRevision");
        pass.updateStatus(
                statefulSet,
                status ->
                        status.put("observedGeneration", WorkloadCounts.generation(statefulSet))
                                .put("replicas", pods.size())
                                .put("readyReplicas", ready)
                                .put("availableReplicas", ready)
                                .put("updatedReplicas", updated)
                                .put("currentReplicas", complete ? updated : pods.size() - updated)
                                .put("updateRevision", revision)
                                .put(
                                        "currentRevision",
                                        complete || currentRevision.isEmpty()
                                                ? revision
                                                : currentRevision)
                                .put("collisionCount", 0));
    }

    private static boolean isUpdated(StoredObject pod, StoredObject statefulSet) {
        return updateRevision(statefulSet).equals(pod.content().labels().get(HASH_LABEL));
    }

    private static String updateRevision(StoredObject statefulSet) {
        return statefulSet.key().name() + "-" + PodTemplateHash.of(statefulSet.content());
    }

    private static int ordinal(StoredObject pod) {
        String name = pod.key().name();
        return Integer.parseInt(name.substring(name.lastIndexOf('-') + 1));
    }
}
