package dev.portolan.members.informer;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.primitives.Ints;

import dev.portolan.members.ManagedMetadata;
import dev.portolan.model.cluster.WorkloadAdoption;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.object.ObjectSkeleton;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.LabelSelector;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Recognizes what a deletion with {@code --cascade=orphan} has left in a member. The deleted
 * workload counts as adoptable there, so a new one of its name is placed where the pods run. Pure.
 */
public final class OrphanedPods {
    /**
     * The field of a reduced object that has the {@link WorkloadAdoption#id} of its former owner.
     */
    private static final String CACHED_FIELD = "formerOwner";

    /** The field of a reduced orphan that has its labels. */
    private static final String LABELS_FIELD = "orphanLabels";

    /**
     * The field of a reduced ReplicaSet or ControllerRevision that a copy has created. Kubernetes
     * gives them the annotations of their owner.
     */
    private static final String FROM_COPY_FIELD = "fromCopy";

    private static final Map<ResourceType, ResourceType> OWNER_TYPES =
            Map.of(
                    ResourceType.PODS, ResourceType.STATEFUL_SETS,
                    ResourceType.CONTROLLER_REVISIONS, ResourceType.STATEFUL_SETS,
                    ResourceType.REPLICA_SETS, ResourceType.DEPLOYMENTS);

    private OrphanedPods() {}

    /**
     * Adds the former owner of a StatefulSet's pod or a Deployment's ReplicaSet to its reduced
     * form, and the facts that {@link #isLeftByCopy} reads.
     */
    public static void retain(ResourceType type, Document object, ObjectNode reduced) {
        int suffix = object.name().lastIndexOf('-');
        if (suffix < 0
                || !object.at("metadata", "ownerReferences").isEmpty()
                || ObjectFields.isTerminating(object)) {
            return;
        }
        String owner = object.name().substring(0, suffix);
        if (type.equals(ResourceType.PODS)
                && object.has("metadata", "labels", "statefulset.kubernetes.io/pod-name")) {
            reduced.put(
                    CACHED_FIELD, WorkloadAdoption.id(object.namespace(), "StatefulSet", owner));
            // The pod counts as a StatefulSet of one replica.
            reduced.withObject("/spec/ordinals")
                    .put("start", Ints.tryParse(object.name().substring(suffix + 1)));
        } else if (type.equals(ResourceType.REPLICA_SETS)
                && object.has("metadata", "labels", "pod-template-hash")
                && object.at("spec", "replicas").asInt() > 0) {
            reduced.put(CACHED_FIELD, WorkloadAdoption.id(object.namespace(), "Deployment", owner));
        }
        if (reduced.has(CACHED_FIELD)) {
            reduced.set(LABELS_FIELD, object.at("metadata", "labels"));
        }
        if (OWNER_TYPES.containsKey(type) && !ManagedMetadata.contentDigest(object).isEmpty()) {
            reduced.put(FROM_COPY_FIELD, true);
        }
    }

    /** Returns the labels of a pod that a StatefulSet has left; none for any other. */
    static Map<String, String> labelsOf(Document pod) {
        ObjectNode reduced = Json.mapper().createObjectNode();
        retain(ResourceType.PODS, pod, reduced);
        return reduced.has(CACHED_FIELD) ? pod.labels() : Map.of();
    }

    /** Returns the reduced form of a pod with these {@link #labelsOf labels}, if it has any. */
    static Optional<Document> reducedPod(ResourceKey key, Map<String, String> labels) {
        if (labels.isEmpty()) {
            return Optional.empty();
        }
        ObjectNode reduced = ObjectSkeleton.of("v1", "Pod", key);
        ObjectNode pod = reduced.deepCopy();
        pod.withObject("/metadata").set("labels", Json.tree(labels));
        retain(ResourceType.PODS, Document.wrap(pod), reduced);
        return Optional.of(Document.wrap(reduced));
    }

    /** Returns the workload after which a pod, a ReplicaSet or a ControllerRevision is named. */
    public static Optional<ResourceKey> namesake(ResourceKey key) {
        int suffix = key.name().lastIndexOf('-');
        return Optional.ofNullable(OWNER_TYPES.get(key.type()))
                .filter(_ -> suffix > 0)
                .map(type ->
                        new ResourceKey(type, key.namespace(), key.name().substring(0, suffix)));
    }

    /**
     * Returns true if an orphan matches a selector, and stems from a copy rather than from one of
     * the member's own workloads. A pod's origin is that of its ControllerRevision.
     */
    public static boolean isLeftByCopy(
            ResourceKey orphan, LabelSelector selector, MemberSnapshot snapshot) {
        Map<String, String> labels = new HashMap<>();
        snapshot.find(orphan)
                .orElseThrow()
                .at(LABELS_FIELD)
                .forEachEntry((name, value) -> labels.put(name, value.asText()));
        ResourceKey origin =
                orphan.type().equals(ResourceType.PODS)
                        ? new ResourceKey(
                                ResourceType.CONTROLLER_REVISIONS,
                                orphan.namespace(),
                                labels.getOrDefault("controller-revision-hash", ""))
                        : orphan;
        return selector.matches(labels)
                && snapshot.find(origin).filter(cached -> cached.has(FROM_COPY_FIELD)).isPresent();
    }

    public static Optional<String> formerOwner(Document cached) {
        return cached.optionalText(CACHED_FIELD);
    }

    /**
     * Returns true for a deleted copy that the member's garbage collector is detaching from its
     * pods.
     */
    public static boolean isOrphaning(Document cached) {
        return ObjectFields.isTerminating(cached)
                && ObjectFields.finalizers(cached).contains("orphan");
    }
}
