package dev.portolan.simulator.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The simulated Deployment controller: keeps one ReplicaSet per pod template. A rolling update
 * scales the newest up within {@code maxSurge} and the others down within {@code maxUnavailable}.
 * {@code Recreate} scales the others down first.
 */
final class DeploymentController implements SimulatedController {
    private static final String HASH_LABEL = "pod-template-hash";
    private static final String REVISION_ANNOTATION = "deployment.kubernetes.io/revision";
    private static final int DEFAULT_HISTORY_LIMIT = 10;

    @Override
    public void reconcileAll(ControllerPass pass) {
        for (StoredObject deployment : pass.live(ResourceType.DEPLOYMENTS)) {
            reconcile(deployment, pass);
        }
    }

    private static void reconcile(StoredObject deployment, ControllerPass pass) {
        List<StoredObject> replicaSets =
                pass.snapshot().controlledBy(deployment, ResourceType.REPLICA_SETS);
        String hash = PodTemplateHash.of(deployment.content());
        List<StoredObject> old =
                replicaSets.stream()
                        .filter(replicaSet -> !hash.equals(templateHash(replicaSet)))
                        .toList();
        Optional<StoredObject> newest =
                replicaSets.stream()
                        .filter(replicaSet -> hash.equals(templateHash(replicaSet)))
                        .findFirst();
        if (deployment.content().at("spec", "paused").asBoolean()) {
            scaleWhilePaused(deployment, replicaSets, pass);
        } else if (newest.isEmpty()) {
            int initialSize =
                    usesRecreateStrategy(deployment) && totalReplicas(old) > 0
                            ? 0
                            : initialReplicas(deployment, old);
            createReplicaSet(deployment, hash, initialSize, replicaSets, pass);
        } else {
            RolloutSizes rollout = RolloutSizes.of(deployment, newest.get(), old);
            scale(newest.get(), rollout.newest(), pass);
            rollout.old().forEach((replicaSet, size) -> scale(replicaSet, size, pass));
        }
        pruneHistory(deployment, old, pass);
        updateStatus(deployment, newest, replicaSets, pass);
    }

    /**
     * Gives a change of the replicas to the largest ReplicaSet. Kubernetes divides it in
     * proportion.
     */
    private static void scaleWhilePaused(
            StoredObject deployment, List<StoredObject> replicaSets, ControllerPass pass) {
        int missing =
                WorkloadCounts.desiredReplicas(deployment)
                        - replicaSets.stream().mapToInt(WorkloadCounts::desiredReplicas).sum();
        replicaSets.stream()
                .max(
                        Comparator.comparingInt(WorkloadCounts::desiredReplicas)
                                .thenComparing(StoredObject::created))
                .ifPresent(largest ->
                        scale(
                                largest,
                                Math.max(0, WorkloadCounts.desiredReplicas(largest) + missing),
                                pass));
    }

    private static int initialReplicas(StoredObject deployment, List<StoredObject> old) {
        int desired = WorkloadCounts.desiredReplicas(deployment);
        return Math.clamp(desired + maxSurge(deployment) - (long) totalReplicas(old), 0, desired);
    }

    private static void createReplicaSet(
            StoredObject deployment,
            String hash,
            int size,
            List<StoredObject> replicaSets,
            ControllerPass pass) {
        ObjectNode replicaSet =
                ControllerWrites.newObject(
                        "apps/v1",
                        "ReplicaSet",
                        deployment.key().namespace(),
                        deployment.key().name() + "-" + hash,
                        pass.now());
        ControllerWrites.setController(replicaSet, deployment);
        JsonNode template = deployment.content().at("spec", "template");
        ObjectNode metadata = replicaSet.withObject("/metadata");
        metadata.set("labels", template.path("metadata").path("labels").deepCopy());
        metadata.withObject("/labels").put(HASH_LABEL, hash);
        metadata.putObject("annotations")
                .put(REVISION_ANNOTATION, Integer.toString(maxRevision(replicaSets) + 1));
        ObjectNode spec = replicaSet.putObject("spec").put("replicas", size);
        spec.set("selector", deployment.content().at("spec", "selector").deepCopy());
        spec.withObject("/selector/matchLabels").put(HASH_LABEL, hash);
        spec.set("template", template.deepCopy());
        spec.withObject("/template/metadata/labels").put(HASH_LABEL, hash);
        pass.create(ResourceType.REPLICA_SETS, replicaSet);
    }

    /** Sets the size. A change increments the generation, as in an API server. */
    private static void scale(StoredObject replicaSet, int size, ControllerPass pass) {
        if (replicaSet.content().at("spec", "replicas").asInt(-1) != size) {
            int generation = replicaSet.content().at("metadata", "generation").asInt();
            pass.update(
                    replicaSet,
                    root -> {
                        root.withObject("/spec").put("replicas", size);
                        root.withObject("/metadata").put("generation", generation + 1);
                    });
        }
    }

    /** Deletes the oldest empty ReplicaSets beyond {@code revisionHistoryLimit}. */
    private static void pruneHistory(
            StoredObject deployment, List<StoredObject> old, ControllerPass pass) {
        int limit =
                deployment
                        .content()
                        .at("spec", "revisionHistoryLimit")
                        .asInt(DEFAULT_HISTORY_LIMIT);
        List<StoredObject> idle =
                old.stream()
                        .filter(replicaSet -> WorkloadCounts.desiredReplicas(replicaSet) == 0)
                        .filter(replicaSet ->
                                WorkloadCounts.statusCount(replicaSet, "replicas") == 0)
                        .sorted(Comparator.comparing(StoredObject::created))
                        .toList();
        idle.stream().limit(Math.max(0, idle.size() - limit)).forEach(pass::remove);
    }

    private static void updateStatus(
            StoredObject deployment,
            Optional<StoredObject> newest,
            List<StoredObject> replicaSets,
            ControllerPass pass) {
        int desired = WorkloadCounts.desiredReplicas(deployment);
        int ready = sum(replicaSets, "readyReplicas");
        int replicas = sum(replicaSets, "replicas");
        int updated =
                newest.map(replicaSet -> WorkloadCounts.statusCount(replicaSet, "replicas"))
                        .orElse(0);
        Optional<String> revision =
                newest.map(found ->
                        found.content().text("metadata", "annotations", REVISION_ANNOTATION));
        boolean available = ready >= desired - maxUnavailable(deployment);
        boolean complete = updated == desired && replicas == desired && ready == desired;
        pass.update(
                deployment,
                root -> {
                    revision.ifPresent(number ->
                            root.withObject("/metadata/annotations")
                                    .put(REVISION_ANNOTATION, number));
                    ObjectNode status = root.withObject("/status");
                    status.put("observedGeneration", WorkloadCounts.generation(deployment))
                            .put("replicas", replicas)
                            .put("updatedReplicas", updated)
                            .put("readyReplicas", ready)
                            .put("availableReplicas", ready)
                            .put("unavailableReplicas", Math.max(0, desired - ready));
                    PodFields.setCondition(
                            status,
                            "Available",
                            available,
                            available ? "MinimumReplicasAvailable" : "MinimumReplicasUnavailable",
                            ready + " of " + desired + " replicas are available.",
                            pass.now());
                    PodFields.setCondition(
                            status,
                            "Progressing",
                            true,
                            complete ? "NewReplicaSetAvailable" : "ReplicaSetUpdated",
                            updated + " of " + desired + " replicas have the newest template.",
                            pass.now());
                });
    }

    private static int sum(List<StoredObject> replicaSets, String statusField) {
        return replicaSets.stream()
                .mapToInt(replicaSet -> WorkloadCounts.statusCount(replicaSet, statusField))
                .sum();
    }

    private static boolean usesRecreateStrategy(StoredObject deployment) {
        return deployment.content().text("spec", "strategy", "type").equals("Recreate");
    }

    private static int maxSurge(StoredObject deployment) {
        return WorkloadCounts.resolveIntOrPercent(
                deployment.content().at("spec", "strategy", "rollingUpdate", "maxSurge"),
                WorkloadCounts.desiredReplicas(deployment),
                true);
    }

    private static int maxUnavailable(StoredObject deployment) {
        return WorkloadCounts.resolveIntOrPercent(
                deployment.content().at("spec", "strategy", "rollingUpdate", "maxUnavailable"),
                WorkloadCounts.desiredReplicas(deployment),
                false);
    }

    private static String templateHash(StoredObject replicaSet) {
        return replicaSet.content().labels().getOrDefault(HASH_LABEL, "");
    }

    private static int totalReplicas(List<StoredObject> replicaSets) {
        return replicaSets.stream()
                .mapToInt(replicaSet ->
                        Math.max(
                                WorkloadCounts.desiredReplicas(replicaSet),
                                WorkloadCounts.statusCount(replicaSet, "replicas")))
                .sum();
    }

    private static int maxRevision(List<StoredObject> replicaSets) {
        return replicaSets.stream()
                .mapToInt(replicaSet ->
                        Integer.parseInt(
                                replicaSet
                                        .content()
                                        .annotations()
                                        .getOrDefault(REVISION_ANNOTATION, "0")))
                .max()
                .orElse(0);
    }

    /** The next replica counts of a Deployment's ReplicaSets. */
    private record RolloutSizes(int newest, Map<StoredObject, Integer> old) {
        static RolloutSizes of(
                StoredObject deployment, StoredObject newest, List<StoredObject> old) {
            int desired = WorkloadCounts.desiredReplicas(deployment);
            int size = WorkloadCounts.desiredReplicas(newest);
            int newSize;
            if (size >= desired) {
                newSize = desired;
            } else if (usesRecreateStrategy(deployment)) {
                newSize = totalReplicas(old) > 0 ? size : desired;
            } else {
                long surgeBudget =
                        desired + (long) maxSurge(deployment) - size - totalReplicas(old);
                newSize = Math.clamp(size + surgeBudget, size, desired);
            }
            return new RolloutSizes(newSize, scaleDownOld(deployment, newest, old));
        }

        private static Map<StoredObject, Integer> scaleDownOld(
                StoredObject deployment, StoredObject newest, List<StoredObject> old) {
            int ready = retainedReadyReplicas(newest);
            for (StoredObject replicaSet : old) {
                ready += retainedReadyReplicas(replicaSet);
            }
            int removableReady =
                    usesRecreateStrategy(deployment)
                            ? Integer.MAX_VALUE
                            : ready
                                    - (WorkloadCounts.desiredReplicas(deployment)
                                            - maxUnavailable(deployment));
            Map<StoredObject, Integer> sizes = new LinkedHashMap<>();
            for (StoredObject replicaSet : old) {
                int size = WorkloadCounts.desiredReplicas(replicaSet);
                int unready = Math.max(0, size - retainedReadyReplicas(replicaSet));
                int removed = Math.min(size, unready + Math.max(0, removableReady));
                removableReady -= Math.max(0, removed - unready);
                sizes.put(replicaSet, size - removed);
            }
            return sizes;
        }

        /**
         * Returns the number of ready pods, excluding those that a pending scale-down will remove.
         */
        private static int retainedReadyReplicas(StoredObject replicaSet) {
            return Math.min(
                    WorkloadCounts.desiredReplicas(replicaSet),
                    WorkloadCounts.statusCount(replicaSet, "readyReplicas"));
        }
    }
}
