package dev.portolan.api.kube.verb;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.base.Ascii;

import dev.portolan.api.protocol.ApiErrors;
import dev.portolan.api.protocol.ApiException;
import dev.portolan.api.protocol.ApiResponse;
import dev.portolan.api.protocol.StatusCause;
import dev.portolan.api.schema.VersionConversion;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;
import dev.portolan.model.workload.CustomKind;

import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/** The handler for {@code POST} to a collection, which creates an object. */
final class CreateHandler {
    /** With its suffix, a generated name is short enough for a label. */
    private static final int MAX_PREFIX_LENGTH = 58;

    private static final String SUFFIX_ALPHABET = "bcdfghjklmnpqrstvwxz2456789";
    private static final int SUFFIX_LENGTH = 5;

    private final OptimisticStore store;
    private final AdmissionPipeline pipeline;
    private final DynamicAdmissionStage dynamicAdmission;
    private final InstantSource clock;
    private final RandomGenerator random;

    /**
     * An object that is ready to be created.
     *
     * @param parents its Namespace and its CustomResourceDefinition, if it has them, with the
     *     revisions at which admission found them active
     */
    record NewObject(Document content, List<String> warnings, Map<ResourceKey, Revision> parents) {}

    CreateHandler(
            OptimisticStore store,
            AdmissionPipeline pipeline,
            DynamicAdmissionStage dynamicAdmission,
            InstantSource clock,
            RandomGenerator random) {
        this.store = store;
        this.pipeline = pipeline;
        this.dynamicAdmission = dynamicAdmission;
        this.clock = clock;
        this.random = random;
    }

    /**
     * Creates the object in the body. With {@code generateName}, a name collision is retried with a
     * new suffix.
     */
    ApiResponse.Buffered create(ResourceRequest request) {
        ObjectNode body = AdmissionPipeline.parse(request);
        MetadataRules.reconcileWithPath(request, "", body);
        return create(request, body);
    }

    /** Implements {@link VerbDispatcher#dryRunCreate}. */
    Document dryRunCreate(ResourceRequest request, ObjectNode object) {
        MetadataRules.reconcileWithPath(request, request.name(), object);
        return VersionConversion.stored(
                request.kind(), admitNew(request, object, clock.instant()).content());
    }

    private ApiResponse.Buffered create(ResourceRequest request, ObjectNode body) {
        if (!needsGeneratedName(body)) {
            return createOnce(request, body);
        }
        for (int attempt = 1; ; attempt++) {
            try {
                return createOnce(request, body.deepCopy());
            } catch (ApiException e) {
                if (!e.status().reason().equals("AlreadyExists")
                        || attempt == OptimisticStore.MAX_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    private ApiResponse.Buffered createOnce(ResourceRequest request, ObjectNode body) {
        Instant now = clock.instant();
        NewObject admitted = admitNew(request, body, now);
        StoredObject created = persist(request, admitted.content(), admitted.parents());
        return new WriteResult(201, created, admitted.warnings()).toResponse(request, now);
    }

    /**
     * Initializes the metadata of a new object and runs admission. Takes ownership of {@code body}.
     */
    NewObject admitNew(ResourceRequest request, ObjectNode body, Instant now) {
        if (body.path("metadata").hasNonNull("resourceVersion")
                && !body.path("metadata").path("resourceVersion").asText().isEmpty()) {
            throw ApiErrors.badRequest(
                    "resourceVersion should not be set on objects to be created");
        }
        Map<ResourceKey, Revision> parents = activeParents(request);
        AdmissionPipeline.Decoded decoded =
                AdmissionPipeline.decode(request.requestedKind(), body, request.request());
        DynamicAdmissionStage.Mutated mutated =
                dynamicAdmission.mutate(
                        request,
                        request.conversion().toStored(decoded.object()),
                        Optional.empty(),
                        next ->
                                request.isApply()
                                        ? next
                                        : ManagedFieldsUpdater.recordUpdate(
                                                request, Optional.empty(), next, now));
        ObjectNode object = mutated.object();
        if (needsGeneratedName(object)) {
            String prefix = object.at("/metadata/generateName").asText();
            object.withObject("/metadata")
                    .put("name", Ascii.truncate(prefix, MAX_PREFIX_LENGTH, "") + randomSuffix());
        }
        MetadataRules.prepareForCreate(request.kind(), object, UidGenerator.next(random), now);
        KindNormalizer.normalize(request.kind(), object);
        AdmittedObject admitted = pipeline.admit(request, object, Optional.empty());
        Document content = mutated.recordOwners().apply(admitted.content());
        dynamicAdmission.validate(request, content, Optional.empty());
        return new NewObject(content, admitted.warnings(), parents);
    }

    private static boolean needsGeneratedName(JsonNode object) {
        return object.at("/metadata/name").asText("").isEmpty()
                && !object.at("/metadata/generateName").asText("").isEmpty();
    }

    /**
     * Returns the {@link NewObject#parents}. Checks that the namespace is active, like Kubernetes'
     * NamespaceLifecycle admission plugin; {@link CustomResourceRules} checks the definition.
     *
     * @throws ApiException 404 if the namespace does not exist, 403 if it is terminating
     */
    private Map<ResourceKey, Revision> activeParents(ResourceRequest request) {
        Map<ResourceKey, Revision> parents = new TreeMap<>();
        request.kind()
                .applied()
                .ifPresent(applied ->
                        parents.put(
                                CustomKind.definitionKey(request.kind().type()),
                                applied.definition().revision()));
        if (request.kind().namespaced()) {
            ResourceKey key = ResourceKey.of(ResourceType.NAMESPACES, request.namespace().name());
            StoredObject namespace =
                    requireActive(request.key(), key, store.readForAttempt(key, 0));
            parents.put(key, namespace.revision());
        }
        return parents;
    }

    private static StoredObject requireActive(
            ResourceKey object, ResourceKey parent, Optional<StoredObject> found) {
        if (found.isPresent() && !ObjectFields.isTerminating(found.get().content())) {
            return found.get();
        }
        if (!parent.type().equals(ResourceType.NAMESPACES)) {
            throw CustomResourceRules.definitionIsTerminating(object);
        }
        if (found.isEmpty()) {
            throw ApiErrors.notFound(parent);
        }
        // Controllers stop retrying when they see this cause.
        var cause =
                new StatusCause(
                        "NamespaceTerminating",
                        "metadata.namespace",
                        "namespace " + parent.name() + " is being terminated");
        throw new ApiException(
                ApiErrors.forbidden(
                                object,
                                "unable to create new content in namespace "
                                        + parent.name()
                                        + " because it is being terminated")
                        .status()
                        .withCauses(List.of(cause)));
    }

    /**
     * Stores a new object, unless the deletion of a parent has begun. The store checks that in the
     * same transaction, so a later deletion finds the object. A dry run only checks its size and
     * that the name is free; it reads as attempt 1, which makes the read linearizable.
     */
    StoredObject persist(
            ResourceRequest request, Document admitted, Map<ResourceKey, Revision> parents) {
        Document content = VersionConversion.stored(request.kind(), admitted);
        ObjectLimits.checkServed(request.kind(), content, Document.empty());
        ResourceKey key = request.key(content.name());
        if (!request.isDryRun()) {
            return createUnder(parents, key, content);
        }
        if (store.readForAttempt(key, 1).isPresent()) {
            throw ApiErrors.alreadyExists(key);
        }
        return DryRunResult.record(OptimisticStore.dryRunObject(key, content));
    }

    private StoredObject createUnder(
            Map<ResourceKey, Revision> parents, ResourceKey key, Document content) {
        for (int attempt = 0; attempt < OptimisticStore.MAX_ATTEMPTS; attempt++) {
            Map<ResourceKey, Revision> current = new TreeMap<>(parents);
            current.replaceAll((parent, admitted) -> currentRevision(key, parent, admitted));
            Optional<StoredObject> created =
                    store.tryCreate(new Write.Create(key, content, current));
            if (created.isPresent()) {
                return created.get();
            }
        }
        throw ApiErrors.conflict(key, "its namespace or definition keeps changing; try again");
    }

    /**
     * Returns the revision of a parent that is still active. This node's copy suffices: after a
     * refused write, it has the change that caused the refusal.
     */
    private Revision currentRevision(ResourceKey object, ResourceKey parent, Revision admitted) {
        Optional<StoredObject> found = store.readLocal(parent);
        if (found.isPresent() && found.get().revision().equals(admitted)) {
            return admitted;
        }
        StoredObject active = requireActive(object, parent, found);
        if (active.created().isAfter(admitted)) {
            throw ApiErrors.conflict(object, parent + " was deleted and created again; try again");
        }
        return active.revision();
    }

    private String randomSuffix() {
        StringBuilder suffix = new StringBuilder();
        for (int i = 0; i < SUFFIX_LENGTH; i++) {
            suffix.append(SUFFIX_ALPHABET.charAt(random.nextInt(SUFFIX_ALPHABET.length())));
        }
        return suffix.toString();
    }
}
