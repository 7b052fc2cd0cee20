package dev.portolan.members.observe;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.members.FederationUid;
import dev.portolan.members.Marks;
import dev.portolan.members.apply.Intent;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.workload.PodRequest;

import java.util.Optional;
import java.util.Set;

/**
 * Reduces a member's objects to the fields that {@link Observation} reads, before they enter the informer cache. This saves memory, because controllers copy a template of up to 1.5 MB into every pod, ReplicaSet, Job and claim. Propagated objects stay complete for drift detection. Pure.
 */
final class CachedFields {
    private static final Set<String> ENDED = Set.of("Succeeded", "Failed");

    private CachedFields() {}

    /**
 * Returns the part to cache; empty for a terminated pod.
 */
    static Optional<Document> of(ResourceType type, Document object, FederationUid federation) {
        if (type.equals(ResourceType.PODS)) {
            return ENDED.contains(object.text("status", "phase"))
                    ? Optional.empty()
                    : Optional.of(pod(object));
        }
        if (type.equals(ResourceType.EVENTS)) {
            return Optional.of(event(object));
        }
        boolean hasTemplate =
                Intent.isWorkload(type)
                        || type.equals(ResourceType.CRON_JOBS)
                        || type.equals(ResourceType.VOLUME_CLAIMS);
        boolean isCopy =
                Marks.isOurs(object, federation)
                        && object.at("metadata", "ownerReferences").isEmpty();
        return Optional.of(hasTemplate && !isCopy ? workloadOrClaim(object) : object);
    }

    private static Document pod(Document pod) {
        ObjectNode root = metadata(pod);
        ObjectNode spec = copy(pod.at("spec"), root.putObject("spec"), "nodeName");
        spec.putArray("containers")
                .addObject()
                .putObject("resources")
                .set("requests", totalRequests(pod));
        ArrayNode conditions =
                copy(pod.at("status"), root.putObject("status"), "phase").putArray("conditions");
        for (JsonNode condition : pod.at("status", "conditions")) {
            if (condition.path("type").asText().equals("Ready")) {
                copy(condition, conditions.addObject(), "type", "status", "lastTransitionTime");
            } else if (condition.path("reason").asText().equals("Unschedulable")) {
                copy(
                                condition,
                                conditions.addObject(),
                                "type",
                                "status",
                                "reason",
                                "lastTransitionTime")
                        .put("message", MessageText.abbreviate(condition.path("message").asText()));
            }
        }
        return Document.owning(root);
    }

    private static ObjectNode totalRequests(Document pod) {
        ObjectNode requests = Json.mapper().createObjectNode();
        try {
            PodRequest.of(pod.at("spec")).toList().forEach(requests::put);
            return requests.without("pods");
        } catch (DocumentException beyondLimits) {
            // With nodeName, any tenant can bind a pod that requests 100E. It must not invalidate
            // the inventory.
            return requests;
        }
    }

    private static Document event(Document event) {
        ObjectNode root = copy(event.node(), Json.mapper().createObjectNode(), "lastTimestamp");
        copy(event.at("involvedObject"), root.putObject("involvedObject"), "uid");
        return Document.owning(root.put("message", MessageText.abbreviate(event.text("message"))));
    }

    private static Document workloadOrClaim(Document object) {
        ObjectNode root = copy(object.node(), metadata(object), "kind");
        copy(
                object.at("metadata", "labels"),
                root.withObject("/metadata/labels"),
                Marks.FEDERATION);
        copy(object.at("spec"), root.putObject("spec"), "replicas");
        copy(object.at("status"), root.putObject("status"), "phase");
        return Document.owning(root);
    }

    private static ObjectNode metadata(Document object) {
        ObjectNode root = Json.mapper().createObjectNode();
        ObjectNode metadata =
                copy(
                        object.at("metadata"),
                        root.putObject("metadata"),
                        "namespace",
                        "name",
                        "uid",
                        "creationTimestamp",
                        "deletionTimestamp");
        for (JsonNode owner : object.at("metadata", "ownerReferences")) {
            copy(
                    owner,
                    metadata.withArrayProperty("ownerReferences").addObject(),
                    "apiVersion",
                    "kind",
                    "name",
                    "controller");
        }
        return root;
    }

    private static ObjectNode copy(JsonNode from, ObjectNode to, String... fields) {
        for (String field : fields) {
            if (from.hasNonNull(field)) {
                to.set(field, from.get(field));
            }
        }
        return to;
    }
}
