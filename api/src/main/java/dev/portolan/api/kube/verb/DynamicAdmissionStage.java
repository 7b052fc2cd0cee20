package dev.portolan.api.kube.verb;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.base.Suppliers;

import dev.portolan.api.admission.dynamic.AdmissionPlugin;
import dev.portolan.api.admission.dynamic.DynamicAdmission;
import dev.portolan.api.admission.match.AdmissionContext;
import dev.portolan.api.admission.match.AdmissionRequest;
import dev.portolan.api.defaults.AuthoredForm;
import dev.portolan.api.defaults.KindDefaults;
import dev.portolan.api.protocol.ApiErrors;
import dev.portolan.api.protocol.ApiException;
import dev.portolan.api.protocol.ResponseJson;
import dev.portolan.api.schema.KindLookup;
import dev.portolan.api.schema.SchemaDefaults;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.workload.ReservationAnnotation;

import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * The bridge from the verb handlers to admission policies and webhooks. They see the served form of
 * an object, while the handlers work on its authored form.
 */
public final class DynamicAdmissionStage {
    private static final Supplier<JsonNode> NO_OBJECT = NullNode::getInstance;

    private final DynamicAdmission admission;

    public DynamicAdmissionStage(DynamicAdmission admission) {
        this.admission = admission;
    }

    /**
     * An authored object after the mutating webhooks.
     *
     * @param recordOwners returns the admitted form of the object with its new managedFields
     */
    record Mutated(ObjectNode object, UnaryOperator<Document> recordOwners) {}

    /**
     * Calls the mutating webhooks. Defaults that they leave alone do not become authored, and no
     * field manager owns what they add, unless they say so. Takes ownership of {@code object}.
     *
     * @param recordOwners adds the managedFields that the client's own write results in
     */
    Mutated mutate(
            ResourceRequest request,
            ObjectNode object,
            Optional<StoredObject> old,
            UnaryOperator<Document> recordOwners) {
        // A change of the scale is admitted as a Scale, and not again as a change of its parent.
        if (request.isScale()) {
            return new Mutated(admitScale(request, object, old.orElseThrow()), recordOwners);
        }
        ServedKind kind = request.kind();
        Supplier<JsonNode> owners =
                Suppliers.memoize(() ->
                        recordOwners
                                .apply(unmutated(request, object, old))
                                .at("metadata", "managedFields"));
        UnaryOperator<ObjectNode> serve =
                authored -> {
                    KindNormalizer.normalize(kind, authored);
                    Document document = SchemaDefaults.apply(kind, Document.wrap(authored));
                    return (old.isEmpty()
                                    ? KindDefaults.withoutGeneratedValues(kind, document)
                                    : KindDefaults.served(kind, document))
                            .mutableCopy();
                };
        Supplier<JsonNode> served =
                () -> {
                    Document owned =
                            ManagedFieldsUpdater.withFields(Document.wrap(object), owners.get());
                    return withVersion(request, serve.apply(owned.mutableCopy()), old);
                };
        Optional<JsonNode> changed =
                admission.mutate(
                        write(request, object, served, old),
                        patched -> serve.apply(decode(request, patched)));
        if (changed.isEmpty()) {
            return new Mutated(object, recordOwners);
        }
        JsonNode admitted =
                ManagedFieldsUpdater.afterWebhooks(
                        owners.get(), changed.get().at("/metadata/managedFields"));
        KindNormalizer.normalize(kind, object);
        return new Mutated(
                AuthoredForm.of(
                        kind,
                        Document.wrap(object),
                        (ObjectNode) changed.get(),
                        MissingNode.getInstance()),
                next -> ManagedFieldsUpdater.withFields(next, admitted));
    }

    /** Returns what the client itself writes. An apply has already recorded its fields. */
    private static Document unmutated(
            ResourceRequest request, ObjectNode object, Optional<StoredObject> old) {
        ObjectNode next = object.deepCopy();
        if (old.isPresent() && !request.isApply()) {
            next =
                    MetadataRules.prepareForUpdate(
                            request, old.get().key(), old.get().content(), next);
        }
        KindNormalizer.normalize(request.kind(), next);
        CustomResourceRules.addDefaults(request, next);
        return SchemaDefaults.apply(request.kind(), Document.wrap(next));
    }

    /** Holds a webhook's result to the rules for a request body. */
    private static ObjectNode decode(ResourceRequest request, ObjectNode patched) {
        ObjectLimits.check(patched);
        MetadataRules.reconcileWithPath(request, request.name(), patched);
        return SchemaDefaults.prune(request.kind(), Document.wrap(patched)).mutableCopy();
    }

    KindLookup kinds() {
        return admission.kinds();
    }

    AdmissionPlugin plugin() {
        return admission.plugin();
    }

    boolean validatesAnything() {
        return admission.validatesAnything();
    }

    /** Validates the next state of an object. */
    void validate(ResourceRequest request, Document next, Optional<StoredObject> old) {
        if (!request.isScale()) {
            Supplier<JsonNode> served =
                    () ->
                            withVersion(
                                    request,
                                    KindDefaults.served(request.kind(), next).mutableCopy(),
                                    old);
            admission.validate(write(request, next.node(), served, old));
            // The scheduler deletes a reservation when it expires.
            old.filter(stored -> ReservationAnnotation.hastensDeletion(stored.content(), next))
                    .ifPresent(stored ->
                            admitDelete(
                                    request,
                                    stored,
                                    DeleteOptions.of(
                                            request.asDryRun(), ResponseJson.newObject())));
        }
    }

    /**
     * Admits the Scale of an object, and returns the object with the replicas that webhooks chose.
     */
    private ObjectNode admitScale(ResourceRequest request, ObjectNode parent, StoredObject old) {
        ObjectNode oldScale = ScaleHandler.scaleOf(request, old.render());
        ObjectNode scale =
                oldScale.deepCopy()
                        .set(
                                "spec",
                                ScaleHandler.scaleOf(request, Document.wrap(parent)).get("spec"));
        JsonNode admitted =
                admit(
                        new AdmissionRequest(
                                AdmissionRequest.Operation.UPDATE,
                                request.conversion(),
                                request.subresource(),
                                request.key(),
                                request.caller(),
                                request.isDryRun(),
                                () -> writeOptions(request, "UpdateOptions"),
                                () -> scale,
                                () -> oldScale));
        if (!admitted.path("spec").equals(scale.path("spec"))) {
            ScaleHandler.setReplicas(request, parent, admitted);
        }
        return parent;
    }

    /**
     * Admits a stream to a pod.
     *
     * @param pod the pod's key in its cluster, whatever name the client has used
     * @param options the PodExecOptions, or their equivalent for the subresource
     * @throws ApiException if the stream is denied
     */
    public void admitConnect(ResourceRequest request, ResourceKey pod, ObjectNode options) {
        var connect =
                new AdmissionRequest(
                        AdmissionRequest.Operation.CONNECT,
                        request.conversion(),
                        request.subresource(),
                        pod,
                        request.caller(),
                        false,
                        NO_OBJECT,
                        () -> options,
                        NO_OBJECT);
        if (!admit(connect).equals(options)) {
            throw ApiErrors.forbidden(
                    pod, "a mutating webhook may not change the options of a stream");
        }
    }

    /**
     * Admits the deletion of an object.
     *
     * @throws ApiException if it is denied
     */
    public void admitDelete(ResourceRequest request, StoredObject current, DeleteOptions options) {
        var _ =
                admit(
                        new AdmissionRequest(
                                AdmissionRequest.Operation.DELETE,
                                request.conversion(),
                                "",
                                current.key(),
                                request.caller(),
                                options.dryRun(),
                                () -> deleteOptions(options),
                                NO_OBJECT,
                                served(request, Optional.of(current))));
    }

    /**
     * Admits a write to a subresource of a member's pod, and returns the object as the webhooks
     * leave it.
     *
     * @param old empty for a creation
     * @throws ApiException if it is denied
     */
    public JsonNode admitInMember(
            ResourceRequest request, ResourceKey pod, Document object, Optional<Document> old) {
        return admit(
                new AdmissionRequest(
                        old.isEmpty()
                                ? AdmissionRequest.Operation.CREATE
                                : AdmissionRequest.Operation.UPDATE,
                        request.conversion(),
                        request.subresource(),
                        pod,
                        request.caller(),
                        request.isDryRun(),
                        () ->
                                writeOptions(
                                        request, old.isEmpty() ? "CreateOptions" : "UpdateOptions"),
                        object::node,
                        () -> old.map(Document::node).orElseGet(NO_OBJECT)));
    }

    private JsonNode admit(AdmissionRequest request) {
        AdmissionRequest mutated =
                admission
                        .mutate(request, UnaryOperator.identity())
                        .map(request::withObject)
                        .orElse(request);
        admission.validate(mutated);
        return mutated.object().get();
    }

    private static AdmissionRequest write(
            ResourceRequest request,
            JsonNode authored,
            Supplier<JsonNode> served,
            Optional<StoredObject> old) {
        return new AdmissionRequest(
                old.isEmpty()
                        ? AdmissionRequest.Operation.CREATE
                        : AdmissionRequest.Operation.UPDATE,
                request.conversion(),
                request.subresource(),
                request.key(authored.path("metadata").path("name").asText()),
                request.caller(),
                request.isDryRun(),
                () -> writeOptions(request, old.isEmpty() ? "CreateOptions" : "UpdateOptions"),
                Suppliers.memoize(served::get),
                served(request, old));
    }

    private static Supplier<JsonNode> served(
            ResourceRequest request, Optional<StoredObject> stored) {
        return stored.isEmpty()
                ? NO_OBJECT
                : Suppliers.memoize(() -> AdmissionContext.served(request.kind(), stored.get()));
    }

    private static ObjectNode withVersion(
            ResourceRequest request, ObjectNode object, Optional<StoredObject> old) {
        old.ifPresent(stored ->
                object.withObjectProperty("metadata")
                        .put("resourceVersion", stored.revision().toString()));
        return object.put("apiVersion", request.kind().apiVersion());
    }

    private static ObjectNode writeOptions(ResourceRequest request, String kind) {
        ObjectNode options = options(kind, request.isDryRun());
        for (String name : List.of("fieldManager", "fieldValidation")) {
            request.request().parameter(name).ifPresent(value -> options.put(name, value));
        }
        return options;
    }

    private static ObjectNode deleteOptions(DeleteOptions options) {
        return options("DeleteOptions", options.dryRun()).setAll(options.submitted().mutableCopy());
    }

    private static ObjectNode options(String kind, boolean dryRun) {
        ObjectNode options =
                ResponseJson.newObject().put("kind", kind).put("apiVersion", "meta.k8s.io/v1");
        if (dryRun) {
            options.putArray("dryRun").add("All");
        }
        return options;
    }
}
