package dev.portolan.propagation.observe;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.primitives.Ints;

import dev.portolan.model.cluster.WorkloadAdoption;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceType;

import java.util.Optional;

/**
 * Recognizes what a deletion with {@code --cascade=orphan} has left in a member. The deleted
 * workload counts as adoptable there, so a new one of its name is placed where the pods run. Pure.
 */
final class OrphanedPods {
    /**
     * The field of a reduced object that has the {@link WorkloadAdoption#id} of its former owner.
     */
    private static final String CACHED_FIELD = "formerOwner";

    private OrphanedPods() {}

    /**
     * Adds the former owner of a StatefulSet's pod or a Deployment's ReplicaSet to its reduced
     * form.
     */
    static void retain(ResourceType type, Document object, ObjectNode reduced) {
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
    }

    static Optional<String> formerOwner(Document cached) {
        return cached.optionalText(CACHED_FIELD);
    }

    /**
     * Returns true for a deleted copy that the member's garbage collector is detaching from its
     * pods.
     */
    static boolean isOrphaning(Document cached) {
        return ObjectFields.isTerminating(cached)
                && ObjectFields.finalizers(cached).contains("orphan");
    }
}
