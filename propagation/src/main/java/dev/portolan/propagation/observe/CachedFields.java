package dev.portolan.propagation.observe;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.members.FederationUid;
import dev.portolan.members.ManagedMetadata;
import dev.portolan.model.cluster.WorkloadAdoption;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.workload.PodRequest;
import dev.portolan.model.workload.RolloutHistory;
import dev.portolan.propagation.apply.DesiredObject;
import dev.portolan.propagation.apply.PodAdoptionRule;

import java.util.Optional;
import java.util.Set;

/**
 * Reduces a member's objects to the fields that {@link MemberViewUpdater} and {@link ObservedPod}
 * read, before they enter the informer cache. This saves memory, because controllers copy a
 * template of up to 1.5 MB into every pod, ReplicaSet, Job and claim. Propagated objects stay
 * complete for drift detection, but are kept as bytes, like those of the types that are watched on
 * demand. Pure.
 */
final class CachedFields {
    private static final Set<String> TERMINAL_PHASES = Set.of("Succeeded", "Failed");

    private CachedFields() {}

    /** Returns the part to cache; empty for a terminated pod that has no template. */
    static Optional<Document> reduce(ResourceType type, Document object, FederationUid federation) {
        boolean isPropagated =
                ManagedMetadata.isManagedBy(object, federation)
                        && object.at("metadata", "ownerReferences").isEmpty();
        if (type.equals(ResourceType.PODS)) {
            if (isPropagated
                    && !ManagedMetadata.contentDigest(object).isEmpty()
                    && hasValidRequests(object)) {
                return Optional.of(object);
            }
            return TERMINAL_PHASES.contains(object.text("status", "phase"))
                    ? Optional.empty()
                    : Optional.of(reducePod(object));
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
        if (isPropagated || !(hasTemplate || MemberObserver.alwaysWatches(type))) {
            return Optional.of(object.pack());
        }
        return Optional.of(hasTemplate ? reduceWorkloadOrClaim(type, object) : object);
    }

    /**
     * A user of the member can forge the label, so a complete pod must not invalidate the inventory
     * either.
     */
    private static boolean hasValidRequests(Document pod) {
        try {
            var _ = PodRequest.of(pod.at("spec"));
            return true;
        } catch (DocumentException beyondLimits) {
            return false;
        }
    }

    private static Document reducePod(Document pod) {
        ObjectNode root = reduceMetadata(pod);
        ObjectNode spec = copyFields(pod.at("spec"), root.putObject("spec"), "nodeName");
        spec.putArray("containers")
                .addObject()
                .putObject("resources")
                .set("requests", totalRequests(pod));
        if (pod.has("metadata", "ownerReferences") && hasValidRequests(pod)) {
            CachedWorkloads.cacheRequests(pod.at("spec"), spec);
        }
        ArrayNode conditions =
                copyFields(
                                pod.at("status"),
                                root.putObject("status"),
                                "phase",
                                "startTime",
                                "nominatedNodeName")
                        .putArray("conditions");
        for (JsonNode condition : pod.at("status", "conditions")) {
            if (condition.path("type").asText().equals("Ready")) {
                copyFields(
                        condition, conditions.addObject(), "type", "status", "lastTransitionTime");
            } else if (condition.path("reason").asText().equals("Unschedulable")) {
                ObjectNode kept = conditions.addObject();
                copyFields(condition, kept, "type", "status", "reason", "lastTransitionTime")
                        .put("message", MessageText.abbreviate(condition.path("message").asText()));
            }
        }
        ContainerTrouble.retain(pod, root);
        PodIdentity.retain(pod, root);
        UsedObjectIndex.retain(ResourceType.PODS, pod, root);
        OrphanedPods.retain(ResourceType.PODS, pod, root);
        return Document.wrap(root);
    }

    private static ObjectNode totalRequests(Document pod) {
        ObjectNode requests = Json.mapper().createObjectNode();
        try {
            PodRequest.of(pod.at("spec")).toResourceList().forEach(requests::put);
            return requests.without("pods");
        } catch (DocumentException beyondLimits) {
            // With nodeName, any tenant can bind a pod that requests 100E. It must not invalidate
            // the inventory.
            return requests;
        }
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
        copyFields(object.at("status"), root.putObject("status"), "phase", "succeeded", "failed");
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
