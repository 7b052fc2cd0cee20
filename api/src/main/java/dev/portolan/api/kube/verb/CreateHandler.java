package dev.portolan.api.kube.verb;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.body.RequestBodyParser;
import dev.portolan.api.kube.table.ObjectRenderer;
import dev.portolan.api.protocol.ApiErrors;
import dev.portolan.api.protocol.ApiException;
import dev.portolan.api.protocol.ApiResponse;
import dev.portolan.api.schema.VersionConversion;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.StoredObject;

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
    private final NamespaceLifecycleCheck namespaceCheck;
    private final InstantSource clock;
    private final RandomGenerator random;

    CreateHandler(
            OptimisticStore store,
            AdmissionPipeline pipeline,
            DynamicAdmissionStage dynamicAdmission,
            NamespaceLifecycleCheck namespaceCheck,
            InstantSource clock,
            RandomGenerator random) {
        this.store = store;
        this.pipeline = pipeline;
        this.dynamicAdmission = dynamicAdmission;
        this.namespaceCheck = namespaceCheck;
        this.clock = clock;
        this.random = random;
    }

    /**
     * Creates the object in the body. With {@code generateName}, a name collision is retried with a
     * new suffix.
     */
    ApiResponse.Buffered create(ResourceRequest resourceRequest) {
        ObjectNode body = RequestBodyParser.parseObject(resourceRequest.request());
        MetadataRules.reconcileWithPath(resourceRequest, "", body);
        return create(resourceRequest, body);
    }

    /** Implements {@link VerbDispatcher#dryRunCreate}. */
    Document dryRunCreate(ResourceRequest resourceRequest, ObjectNode object) {
        MetadataRules.reconcileWithPath(resourceRequest, resourceRequest.name(), object);
        return admitNew(resourceRequest, object, clock.instant()).content();
    }

    private ApiResponse.Buffered create(ResourceRequest resourceRequest, ObjectNode body) {
        String prefix = body.path("metadata").path("generateName").asText();
        boolean hasName = !body.path("metadata").path("name").asText().isEmpty();
        if (hasName || prefix.isEmpty()) {
            return createOnce(resourceRequest, body);
        }
        for (int attempt = 1; ; attempt++) {
            ObjectNode candidate = body.deepCopy();
            candidate.withObject("/metadata").put("name", prefix + randomSuffix());
            try {
                return createOnce(resourceRequest, candidate);
            } catch (ApiException e) {
                if (!e.status().reason().equals("AlreadyExists")
                        || attempt == OptimisticStore.MAX_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    private ApiResponse.Buffered createOnce(ResourceRequest resourceRequest, ObjectNode body) {
        Instant now = clock.instant();
        AdmittedObject admitted = admitNew(resourceRequest, body, now);
        StoredObject created =
                persist(
                        resourceRequest,
                        ManagedFieldsUpdater.recordUpdate(
                                resourceRequest, Optional.empty(), admitted.content(), now));
        return ApiResponse.json(
                        201,
                        ObjectRenderer.of(
                                        resourceRequest.requestedKind(),
                                        resourceRequest.request(),
                                        now)
                                .render(created))
                .withWarnings(admitted.warnings());
    }

    /**
     * Initializes the metadata of a new object and runs admission. Takes ownership of {@code body}.
     */
    AdmittedObject admitNew(ResourceRequest resourceRequest, ObjectNode body, Instant now) {
        if (body.path("metadata").hasNonNull("resourceVersion")
                && !body.path("metadata").path("resourceVersion").asText().isEmpty()) {
            throw ApiErrors.badRequest(
                    "resourceVersion should not be set on objects to be created");
        }
        namespaceCheck.requireActive(resourceRequest);
        AdmissionPipeline.Decoded decoded =
                AdmissionPipeline.decode(
                        resourceRequest.requestedKind(), body, resourceRequest.request());
        ObjectNode object =
                dynamicAdmission.mutate(
                        resourceRequest,
                        resourceRequest.conversion().toStored(decoded.object()),
                        Optional.empty());
        MetadataRules.prepareForCreate(
                resourceRequest.kind(), object, UidGenerator.next(random), now);
        KindNormalizer.normalize(resourceRequest.kind(), object);
        AdmittedObject admitted =
                pipeline.admit(resourceRequest, object, Optional.empty(), decoded.warnings());
        dynamicAdmission.validate(resourceRequest, admitted.content(), Optional.empty());
        return admitted;
    }

    /**
     * Stores a new object. A dry run only checks its size and that the name is free; it reads as
     * attempt 1, which makes the read linearizable.
     */
    StoredObject persist(ResourceRequest resourceRequest, Document admitted) {
        Document content = VersionConversion.stored(resourceRequest.kind(), admitted);
        ObjectLimits.check(content.node());
        ResourceKey key = resourceRequest.key(content.name());
        if (!resourceRequest.isDryRun()) {
            return store.create(key, content);
        }
        if (store.readForAttempt(key, 1).isPresent()) {
            throw ApiErrors.alreadyExists(key);
        }
        return DryRunResult.record(OptimisticStore.dryRunObject(key, content));
    }

    private String randomSuffix() {
        StringBuilder suffix = new StringBuilder();
        for (int i = 0; i < SUFFIX_LENGTH; i++) {
            suffix.append(SUFFIX_ALPHABET.charAt(random.nextInt(SUFFIX_ALPHABET.length())));
        }
        return suffix.toString();
    }
}
