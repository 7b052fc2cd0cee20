package dev.portolan.api.kube.verb;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.primitives.Ints;

import dev.portolan.api.convert.KindConversion;
import dev.portolan.api.defaults.KindDefaults;
import dev.portolan.api.patch.ApiVersions;
import dev.portolan.api.patch.EmbeddedJson;
import dev.portolan.api.patch.FieldManager;
import dev.portolan.api.patch.ServerSideApply;
import dev.portolan.api.protocol.ApiException;
import dev.portolan.api.protocol.ResponseWarnings;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceType;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** The maintenance of {@code metadata.managedFields} for writes other than server-side apply. */
final class ManagedFieldsUpdater {
    private static final Set<ResourceType> REWRITTEN_TYPES =
            Set.of(ResourceType.SERVICES, ResourceType.VOLUME_CLAIMS, ResourceType.NAMESPACES);

    private ManagedFieldsUpdater() {}

    /**
     * Returns {@code next} with the changed fields assigned to the request's field manager.
     *
     * @param old the previous state; empty for a new object
     */
    static Document recordUpdate(
            ResourceRequest request, Optional<Document> old, Document next, Instant now) {
        ServedKind kind = request.kind();
        if (!KindDefaults.appliesTo(kind)) {
            return recordServed(request, old, next, now);
        }
        // As in Kubernetes, a manager also owns the defaults that its write brings about.
        Document served =
                old.isPresent()
                        ? KindDefaults.served(kind, next)
                        : KindDefaults.withoutGeneratedValues(kind, next);
        JsonNode managedFields =
                recordServed(
                                request,
                                old.map(object -> KindDefaults.served(kind, object)),
                                served,
                                now)
                        .at("metadata", "managedFields");
        return withFields(next, managedFields);
    }

    /** Returns an object with other managedFields, or with none for a missing or empty list. */
    static Document withFields(Document next, JsonNode managedFields) {
        return next.edit(root -> {
            if (managedFields.isEmpty()) {
                root.withObject("/metadata").remove("managedFields");
            } else {
                root.withObject("/metadata").set("managedFields", managedFields);
            }
        });
    }

    /** Returns the managedFields that mutating webhooks leave, or the earlier ones if invalid. */
    static JsonNode afterWebhooks(JsonNode before, JsonNode after) {
        if (after.valueStream().allMatch(ManagedFieldsUpdater::isValid)) {
            return after;
        }
        ResponseWarnings.add(
                ".metadata.managedFields was in an invalid state after admission; this could be"
                        + " caused by an outdated mutating admission controller");
        return before;
    }

    private static boolean isValid(JsonNode entry) {
        return entry.path("operation").asText().matches("Apply|Update")
                && !entry.path("apiVersion").asText("").isEmpty()
                && entry.path("fieldsType").asText().equals("FieldsV1")
                && isFieldSet(entry.path("fieldsV1"));
    }

    private static boolean isFieldSet(JsonNode set) {
        return set.propertyStream()
                .allMatch(field ->
                        isPathElement(field.getKey())
                                && field.getValue().isObject()
                                && isFieldSet(field.getValue()));
    }

    /** As in Kubernetes, an element of an unknown type is valid. */
    private static boolean isPathElement(String key) {
        if (!key.startsWith(":", 1)) {
            return key.equals(".");
        }
        return switch (key.charAt(0)) {
            case 'k' -> EmbeddedJson.parse(key.substring(2)).isObject();
            case 'v' -> !EmbeddedJson.parse(key.substring(2)).isMissingNode();
            case 'i' -> Ints.tryParse(key.substring(2)) != null;
            default -> true;
        };
    }

    /**
     * Returns the correction of the managedFields of a Service, a claim or a Namespace. Kubernetes
     * records them before it restores, generates or drops fields of the submitted object.
     */
    static UnaryOperator<Document> asSubmitted(
            ResourceRequest request, Document old, ObjectNode submitted, Instant now) {
        ServedKind kind = request.kind();
        if (!request.subresource().isEmpty() || !REWRITTEN_TYPES.contains(kind.type())) {
            return UnaryOperator.identity();
        }
        ObjectNode normalized = submitted.deepCopy();
        KindNormalizer.normalize(kind, normalized);
        Document recorded =
                recordServed(
                        request,
                        Optional.of(KindDefaults.served(kind, old)),
                        KindDefaults.withoutGeneratedValues(kind, Document.wrap(normalized)),
                        now);
        return next -> withFields(next, recorded.at("metadata", "managedFields"));
    }

    private static Document recordServed(
            ResourceRequest request, Optional<Document> old, Document next, Instant now) {
        KindConversion conversion = request.conversion();
        Function<ApiVersions, Document> update =
                versions -> {
                    Document updated =
                            ServerSideApply.update(
                                    versions,
                                    old.map(conversion::toRequested),
                                    conversion.toRequested(next),
                                    new FieldManager(request.fieldManager(), request.subresource()),
                                    now);
                    return request.isScale()
                            ? afterScaling(request, old.orElseThrow(), updated)
                            : updated;
                };
        ApiVersions all = request.versions();
        try {
            return update.apply(all);
        } catch (ApiException e) {
            // As in Kubernetes, an update in the storage version works while the webhook is down.
            Document updated =
                    update.apply(
                            conversion.versionsWithoutWebhook(
                                    all.ignoredFields(next.apiVersion())));
            ResponseWarnings.add(
                    "the managedFields of other versions were not updated: "
                            + e.status().message());
            return updated;
        }
    }

    /**
     * Kubernetes tracks the managers on the Scale, which omits a count of 0, and has no entries if
     * nobody owns the count. In both cases nobody owns it afterwards, so the next apply meets no
     * conflict.
     */
    private static Document afterScaling(ResourceRequest request, Document old, Document scaled) {
        List<JsonNode> others =
                scaled.items("metadata", "managedFields").stream()
                        .filter(entry ->
                                !entry.path("subresource").asText().equals("scale")
                                        || !entry.path("operation").asText().equals("Update"))
                        .toList();
        boolean isUnowned =
                request.kind().scale().orElseThrow().desiredReplicas(scaled) == 0
                        || Set.copyOf(others)
                                .equals(Set.copyOf(old.items("metadata", "managedFields")));
        return isUnowned && scaled.has("metadata", "managedFields")
                ? scaled.edit(root ->
                        root.withObject("/metadata").putArray("managedFields").addAll(others))
                : scaled;
    }
}
