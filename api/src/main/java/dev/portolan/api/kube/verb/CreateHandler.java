package dev.portolan.api.kube.verb;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.body.RequestBodyParser;
import dev.portolan.api.protocol.ApiErrors;
import dev.portolan.api.protocol.ApiException;
import dev.portolan.api.protocol.ApiResponse;
import dev.portolan.api.schema.VersionConversion;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.workload.CustomKind;

import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** The handler for {@code POST} to a collection, which creates an object. */
final class CreateHandler {
    private static final String SUFFIX_ALPHABET = "bcdfghjklmnpqrstvwxz2456789";
    private static final int SUFFIX_LENGTH = 5;

    private final OptimisticStore store;
    private final AdmissionPipeline pipeline;
    private final DynamicAdmissionStage dynamicAdmission;
    private final InstantSource clock;
    private final RandomGenerator random;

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
        ObjectNode body = RequestBodyParser.parseObject(request.request());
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
        String prefix = body.path("metadata").path("generateName").asText();
        boolean hasName = !body.path("metadata").path("name").asText().isEmpty();
        if (hasName || prefix.isEmpty()) {
            return createOnce(request, body);
        }
        for (int attempt = 1; ; attempt++) {
            ObjectNode candidate = body.deepCopy();
            candidate.withObject("/metadata").put("name", prefix + randomSuffix());
            try {
                return createOnce(request, candidate);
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
        AdmittedObject admitted = admitNew(request, body, now);
        StoredObject created =
                persist(
                        request,
                        ManagedFieldsUpdater.recordUpdate(
                                request, Optional.empty(), admitted.content(), now));
        return new WriteResult(201, created, admitted.warnings()).toResponse(request, now);
    }

    /**
     * Initializes the metadata of a new object and runs admission. Takes ownership of {@code body}.
     */
    AdmittedObject admitNew(ResourceRequest request, ObjectNode body, Instant now) {
        if (body.path("metadata").hasNonNull("resourceVersion")
                && !body.path("metadata").path("resourceVersion").asText().isEmpty()) {
            throw ApiErrors.badRequest(
                    "resourceVersion should not be set on objects to be created");
        }
        requireActiveNamespace(request);
        AdmissionPipeline.Decoded decoded =
                AdmissionPipeline.decode(request.requestedKind(), body, request.request());
        ObjectNode object =
                dynamicAdmission.mutate(
                        request, request.conversion().toStored(decoded.object()), Optional.empty());
        MetadataRules.prepareForCreate(request.kind(), object, UidGenerator.next(random), now);
        KindNormalizer.normalize(request.kind(), object);
        AdmittedObject admitted =
                pipeline.admit(request, object, Optional.empty(), decoded.warnings());
        dynamicAdmission.validate(request, admitted.content(), Optional.empty());
        return admitted;
    }

    /**
     * Checks that the namespace of a create request is active, like Kubernetes' NamespaceLifecycle
     * admission plugin.
     *
     * @throws ApiException 404 if it does not exist, 403 if it is terminating
     */
    private void requireActiveNamespace(ResourceRequest request) {
        if (!request.kind().namespaced()) {
            return;
        }
        ResourceKey key = ResourceKey.of(ResourceType.NAMESPACES, request.namespace().name());
        StoredObject namespace =
                store.readForAttempt(key, 0).orElseThrow(() -> ApiErrors.notFound(key));
        if (ObjectFields.isTerminating(namespace.content())) {
            throw ApiErrors.forbidden(
                    request.key(),
                    "unable to create new content in namespace "
                            + request.namespace()
                            + " because it is being terminated");
        }
    }

    /**
     * Stores a new object. A dry run only checks its size and that the name is free; it reads as
     * attempt 1, which makes the read linearizable.
     */
    StoredObject persist(ResourceRequest request, Document admitted) {
        Document content = VersionConversion.stored(request.kind(), admitted);
        ObjectLimits.checkServed(request.kind(), content, Document.empty());
        ResourceKey key = request.key(content.name());
        if (!request.isDryRun()) {
            StoredObject created = store.create(key, content);
            request.kind()
                    .applied()
                    .ifPresent(
                            applied -> undoIfUndefined(created, applied.definition().revision()));
            return created;
        }
        if (store.readForAttempt(key, 1).isPresent()) {
            throw ApiErrors.alreadyExists(key);
        }
        return DryRunResult.record(OptimisticStore.dryRunObject(key, content));
    }

    /**
     * Removes a new custom object if its definition was deleted during the request. A deletion that
     * this node does not see yet follows the object in the log, and so finds it.
     */
    private void undoIfUndefined(StoredObject created, Revision admittedUnder) {
        boolean isDefined =
                store.readLocal(CustomKind.definitionKey(created.key().type()))
                        .filter(crd ->
                                crd.revision().equals(admittedUnder)
                                        || !(crd.created().isAfter(admittedUnder)
                                                || ObjectFields.isTerminating(crd.content())))
                        .isPresent();
        if (!isDefined) {
            var _ = store.tryRemove(created);
            throw CustomResourceRules.definitionIsTerminating(created.key());
        }
    }

    private String randomSuffix() {
        StringBuilder suffix = new StringBuilder();
        for (int i = 0; i < SUFFIX_LENGTH; i++) {
            suffix.append(SUFFIX_ALPHABET.charAt(random.nextInt(SUFFIX_ALPHABET.length())));
        }
        return suffix.toString();
    }
}
