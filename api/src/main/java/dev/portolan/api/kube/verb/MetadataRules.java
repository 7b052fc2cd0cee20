package dev.portolan.api.kube.verb;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.defaults.KindDefaults;
import dev.portolan.api.protocol.ApiErrors;
import dev.portolan.api.protocol.ApiException;
import dev.portolan.api.protocol.ResponseJson;
import dev.portolan.api.schema.SchemaDefaults;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.api.validation.AllocatedDevices;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.workload.NewerField;
import dev.portolan.model.workload.RolloutHistory;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The rules for server-managed metadata (UID, timestamps, generation) and for separating spec from
 * status. The methods do no I/O, but modify the JSON trees passed to them.
 */
final class MetadataRules {
    private static final Set<String> NON_SPEC_FIELDS = Set.of("apiVersion", "metadata", "status");
    private static final Set<String> MAP_FIELDS = Set.of("labels", "annotations");
    private static final Set<String> STATUS_ONLY_GROUPS =
            Set.of(
                    "apiextensions.k8s.io",
                    "apiregistration.k8s.io",
                    "admissionregistration.k8s.io");
    private static final List<String> SERVER_MANAGED_FIELDS =
            List.of(
                    "uid",
                    "creationTimestamp",
                    "deletionTimestamp",
                    "deletionGracePeriodSeconds",
                    "generation");

    private MetadataRules() {}

    /**
     * Checks apiVersion, kind, namespace and name against the URL, and fills in the missing ones.
     *
     * @param name the name in the URL; empty for a POST to a collection
     * @throws ApiException 400 on a mismatch
     */
    static void reconcileWithPath(ResourceRequest request, String name, ObjectNode object) {
        ServedKind kind = request.requestedKind();
        requireEqual("API version", object.path("apiVersion").asText(), kind.apiVersion());
        requireEqual("kind", object.path("kind").asText(), kind.kind());
        object.put("apiVersion", kind.apiVersion()).put("kind", kind.kind());
        ObjectNode metadata = objectField(object, "metadata");
        // Clients render absent times as null, and absent maps as empty ones.
        metadata.properties()
                .removeIf(entry ->
                        entry.getValue().isNull()
                                || (MAP_FIELDS.contains(entry.getKey())
                                        && entry.getValue().isObject()
                                        && entry.getValue().isEmpty()));
        String namespace = metadata.path("namespace").asText();
        if (!kind.namespaced()) {
            metadata.remove("namespace");
        } else if (namespace.isEmpty()) {
            metadata.put("namespace", request.namespace().name());
        } else if (!namespace.equals(request.namespace().name())) {
            throw ApiErrors.badRequest(
                    "the namespace of the provided object does not match the namespace sent on the "
                            + "request ("
                            + namespace
                            + " is not "
                            + request.namespace()
                            + ")");
        }
        String bodyName = metadata.path("name").asText();
        if (!name.isEmpty() && bodyName.isEmpty()) {
            metadata.put("name", name);
        } else if (!name.isEmpty() && !bodyName.equals(name)) {
            throw ApiErrors.badRequest(
                    "the name of the object (%s) does not match the name on the URL (%s)"
                            .formatted(bodyName, name));
        }
    }

    /**
     * Returns the object in a field, and creates it if the field is absent or null.
     *
     * @throws ApiException 400 if the field has another type
     */
    static ObjectNode objectField(ObjectNode parent, String field) {
        if (parent.hasNonNull(field) && !parent.get(field).isObject()) {
            throw ApiErrors.badRequest(field + " must be an object");
        }
        return parent.withObjectProperty(field);
    }

    private static void requireEqual(String fieldName, String actual, String required) {
        if (!actual.isEmpty() && !actual.equals(required)) {
            throw ApiErrors.badRequest(
                    "the %s in the data (%s) does not match the expected %s (%s)"
                            .formatted(fieldName, actual, fieldName, required));
        }
    }

    /**
     * Initializes the server-managed metadata of a new object. Drops the status if the kind has
     * that subresource, and adds Kubernetes' finalizer to those in the spec of a Namespace.
     */
    static void prepareForCreate(ServedKind kind, ObjectNode object, String uid, Instant now) {
        ObjectNode metadata = (ObjectNode) object.get("metadata");
        metadata.remove(
                List.of(
                        "resourceVersion",
                        "deletionTimestamp",
                        "deletionGracePeriodSeconds",
                        "selfLink"));
        metadata.put("uid", uid);
        metadata.put("creationTimestamp", formatTime(now));
        metadata.put("generation", 1);
        if (kind.hasStatus()) {
            object.remove("status");
        }
        if (kind.type().equals(ResourceType.NAMESPACES)
                && object.at("/spec/finalizers") instanceof ArrayNode finalizers
                && !finalizers.isEmpty()
                && finalizers.valueStream().map(JsonNode::asText).noneMatch("kubernetes"::equals)) {
            finalizers.add("kubernetes");
        }
    }

    /**
     * Returns the next state of an object, with its server-managed metadata preserved. An update of
     * the main resource keeps the old status; an update of the status keeps everything but {@link
     * #mapsWrittenWithStatus}. Only {@code finalize} changes the finalizers in the spec of a
     * Namespace.
     *
     * @throws ApiException 409 if the UID differs, 403 if a finalizer is added during deletion
     */
    static ObjectNode prepareForUpdate(
            ResourceRequest request, ResourceKey key, Document old, ObjectNode submitted) {
        ObjectNode result =
                request.isStatus() || request.isFinalize() ? old.mutableCopy() : submitted;
        if (request.isStatus()) {
            mapsWrittenWithStatus(request.kind())
                    .forEach(map -> copyField(submitted, result, "/metadata", map));
        }
        if (request.kind().type().equals(ResourceType.NAMESPACES)) {
            copyField(request.isFinalize() ? submitted : old.node(), result, "/spec", "finalizers");
        }
        if (request.kind().hasStatus()) {
            JsonNode status =
                    request.isStatus() ? submitted.get("status") : old.node().get("status");
            if (status == null || status.isNull()) {
                result.remove("status");
            } else {
                result.set("status", status.deepCopy());
            }
        }
        if (request.kind().type().equals(ResourceType.RESOURCE_CLAIMS)) {
            AllocatedDevices.dropReleased(old.at("status"), result.path("status"));
        }
        ObjectNode metadata = (ObjectNode) result.get("metadata");
        String uid = submitted.path("metadata").path("uid").asText();
        if (!uid.isEmpty() && !uid.equals(old.uid())) {
            throw ApiErrors.conflict(
                    key,
                    "Precondition failed: UID in precondition: "
                            + uid
                            + ", UID in object meta: "
                            + old.uid());
        }
        metadata.remove(List.of("resourceVersion", "selfLink"));
        for (String field : SERVER_MANAGED_FIELDS) {
            JsonNode oldValue = old.at("metadata", field);
            if (oldValue.isMissingNode()) {
                metadata.remove(field);
            } else {
                metadata.set(field, oldValue);
            }
        }
        requireNoNewFinalizers(key, old, metadata);
        CustomResourceRules.addDefaults(request, result);
        ServedKind kind = request.kind();
        boolean statusIsSpec = kind.applied().isPresent() && !kind.hasStatus();
        // Writing out a default, or leaving it out again, changes nothing that runs.
        boolean changed =
                !request.isStatus()
                        && raisesGeneration(kind, old.node(), result)
                        && raisesGeneration(
                                kind,
                                KindDefaults.served(kind, old).node(),
                                KindDefaults.served(
                                                kind,
                                                SchemaDefaults.apply(kind, Document.wrap(result)))
                                        .node());
        if (changed || (statusIsSpec && !old.at("status").equals(result.path("status")))) {
            metadata.put("generation", old.at("metadata", "generation").asLong(0) + 1);
        }
        return result;
    }

    /**
     * Returns the maps in the metadata that a write of the status also changes, as in Kubernetes.
     */
    static Set<String> mapsWrittenWithStatus(ServedKind kind) {
        if (kind.origin() == ServedKind.Origin.CUSTOM
                || STATUS_ONLY_GROUPS.contains(kind.group())) {
            return Set.of();
        }
        return kind.type().equals(ResourceType.DEPLOYMENTS) ? Set.of("annotations") : MAP_FIELDS;
    }

    private static void copyField(JsonNode from, ObjectNode to, String parent, String field) {
        JsonNode value = from.at(parent).path(field);
        if (!value.isMissingNode()) {
            to.withObject(parent).set(field, value.deepCopy());
        } else if (to.at(parent) instanceof ObjectNode object) {
            object.remove(field);
        }
    }

    /** Returns a copy with a deletionTimestamp and the given finalizers. */
    static Document markForDeletion(Document object, List<String> finalizers, Instant now) {
        return object.edit(root -> {
            ObjectNode metadata = root.withObject("/metadata");
            if (!metadata.has("deletionTimestamp")) {
                metadata.put("deletionTimestamp", formatTime(now));
                if (!object.apiVersion().equals("apiextensions.k8s.io/v1")) {
                    metadata.put("deletionGracePeriodSeconds", 0);
                    metadata.put("generation", metadata.path("generation").asLong(0) + 1);
                }
            }
            metadata.putArray("finalizers");
            finalizers.forEach(((ArrayNode) metadata.get("finalizers"))::add);
        });
    }

    /** Formats a time in RFC 3339 with whole seconds, as Kubernetes does. */
    static String formatTime(Instant now) {
        return now.truncatedTo(ChronoUnit.SECONDS).toString();
    }

    private static void requireNoNewFinalizers(ResourceKey key, Document old, ObjectNode metadata) {
        if (!ObjectFields.isTerminating(old)) {
            return;
        }
        Set<String> existing = new HashSet<>(ObjectFields.finalizers(old));
        for (JsonNode finalizer : metadata.path("finalizers")) {
            if (!existing.contains(finalizer.asText())) {
                throw ApiErrors.forbidden(
                        key,
                        "no new finalizers can be added while it is being deleted: "
                                + finalizer.asText());
            }
        }
    }

    private static boolean raisesGeneration(ServedKind kind, JsonNode old, JsonNode next) {
        return !countedFields(kind.type(), old).equals(countedFields(kind.type(), next));
    }

    /** Returns the fields whose changes the generation counts. */
    private static ObjectNode countedFields(ResourceType type, JsonNode object) {
        ObjectNode fields = ResponseJson.newObject().setAll((ObjectNode) object);
        fields.remove(NON_SPEC_FIELDS);
        if (type.equals(ResourceType.DEPLOYMENTS)) {
            ObjectNode annotations = fields.putObject("metadata");
            object.at("/metadata/annotations").forEachEntry(annotations::set);
            // The server sets these again if an update omits them.
            annotations.remove(List.of(RolloutHistory.DEPLOYMENT_REVISION, NewerField.ANNOTATION));
        }
        return type.equals(ResourceType.PRIORITY_CLASSES) ? fields.removeAll() : fields;
    }
}
