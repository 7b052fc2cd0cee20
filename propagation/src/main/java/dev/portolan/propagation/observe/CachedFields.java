package dev.portolan.propagation.observe;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.members.FederationUid;
import dev.portolan.members.ManagedMetadata;
import dev.portolan.members.informer.OrphanedPods;
import dev.portolan.model.cluster.WorkloadAdoption;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.workload.RolloutHistory;
import dev.portolan.propagation.apply.DesiredObject;
import dev.portolan.propagation.apply.PodAdoptionRule;

import java.util.List;
import java.util.Optional;

/**
 * Reduces a member's objects to the fields that {@link MemberViewUpdater} reads, before they enter
 * the informer cache. This saves memory, because controllers copy a template of up to 1.5 MB into
 * every pod, ReplicaSet, Job and claim. Propagated objects stay complete for drift detection.
 * Objects are kept as bytes, which take a fraction of a tree. Pure.
 */
final class CachedFields {

    private CachedFields() {}

    /** Returns the part of an object to cache, if any. */
    static Optional<Document> reduce(ResourceType type, Document object, FederationUid federation) {
        return select(type, object, isPropagated(object, federation)).map(Document::pack);
    }

    private static boolean isPropagated(Document object, FederationUid federation) {
        return ManagedMetadata.isManagedBy(object, federation)
                && object.at("metadata", "ownerReferences").isEmpty();
    }

    private static Optional<Document> select(
            ResourceType type, Document object, boolean isPropagated) {
        if (type.equals(ResourceType.PODS)) {
            return Optional.of(object)
                    .filter(pod -> isPropagated && !ManagedMetadata.contentDigest(pod).isEmpty());
        }
        if (type.equals(ResourceType.ENDPOINT_SLICES)
                && object.namespace().equals(Namespace.SYSTEM)
                && object.has("metadata", "ownerReferences")) {
            return Optional.empty(); // Kubernetes makes one for each route of a gateway.
        }
        if (type.equals(ResourceType.EVENTS)) {
            return Optional.of(reduceEvent(object));
        }
        if (type.equals(ResourceType.CONTROLLER_REVISIONS) && !isPropagated) {
            ObjectNode revision = reduceMetadata(object);
            UsedObjectIndex.retain(type, object, revision);
            OrphanedPods.retain(type, object, revision);
            return Optional.of(Document.wrap(revision));
        }
        boolean hasTemplate =
                DesiredObject.isWorkload(type)
                        || type.equals(ResourceType.CRON_JOBS)
                        || type.equals(ResourceType.VOLUME_CLAIMS);
        return Optional.of(
                hasTemplate && !isPropagated ? reduceWorkloadOrClaim(type, object) : object);
    }

    private static Document reduceEvent(Document event) {
        ObjectNode root =
                copyFields(event.node(), Json.mapper().createObjectNode(), "lastTimestamp");
        copyFields(event.at("involvedObject"), root.putObject("involvedObject"), "uid");
        return Document.wrap(root.put("message", MessageText.abbreviate(event.text("message"))));
    }

    private static Document reduceWorkloadOrClaim(ResourceType type, Document object) {
        ObjectNode root = copyFields(object.node(), reduceMetadata(object), "kind");
        copyFields(
                object.at("metadata", "labels"),
                root.withObject("/metadata/labels"),
                ManagedMetadata.FEDERATION);
        // The MemberCluster may come to offer a workload for adoption by any label.
        if (!type.equals(ResourceType.VOLUME_CLAIMS)
                && !object.has("metadata", "ownerReferences")) {
            copyFields(object.at("metadata"), root.withObject("/metadata"), "labels");
        }
        if (WorkloadAdoption.isAllowedBy(object)) {
            root.withObject("/metadata/annotations").put(WorkloadAdoption.ANNOTATION, "true");
        }
        if (object.has("metadata", "labels", "pod-template-hash")) {
            copyFields(
                    object.at("metadata", "annotations"),
                    root.withObject("/metadata/annotations"),
                    RolloutHistory.DEPLOYMENT_REVISION,
                    WorkloadReport.DESIRED_REPLICAS);
        }
        copyFields(object.at("spec"), root.putObject("spec"), "replicas", "ordinals");
        if (type.equals(ResourceType.REPLICA_SETS)) {
            // A member has ten for each Deployment, and they are found by name.
            root.withObject("/metadata").remove(List.of("uid", "creationTimestamp"));
        } else {
            copyFields(
                    object.at("status"),
                    root.putObject("status"),
                    "phase",
                    "active",
                    "ready",
                    "succeeded",
                    "failed");
        }
        UsedObjectIndex.retain(type, object, root);
        OrphanedPods.retain(type, object, root);
        PodAdoptionRule.retain(type, object, root);
        return Document.wrap(root);
    }

    private static ObjectNode reduceMetadata(Document object) {
        ObjectNode root = Json.mapper().createObjectNode();
        ObjectNode metadata =
                copyFields(
                        object.at("metadata"),
                        root.putObject("metadata"),
                        "namespace",
                        "name",
                        "uid",
                        "creationTimestamp",
                        "deletionTimestamp");
        for (JsonNode owner : object.at("metadata", "ownerReferences")) {
            ObjectNode kept = metadata.withArrayProperty("ownerReferences").addObject();
            copyFields(owner, kept, "apiVersion", "kind", "name", "uid", "controller");
        }
        return root;
    }

    private static ObjectNode copyFields(JsonNode from, ObjectNode to, String... fields) {
        for (String field : fields) {
            if (from.hasNonNull(field)) {
                to.set(field, from.get(field));
            }
        }
        return to;
    }
}
