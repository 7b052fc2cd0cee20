package dev.portolan.api.kube.verb;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.defaults.AuthoredForm;
import dev.portolan.api.defaults.KindDefaults;
import dev.portolan.api.protocol.ApiErrors;
import dev.portolan.api.protocol.ApiException;
import dev.portolan.api.protocol.ApiResponse;
import dev.portolan.api.protocol.StatusCause;
import dev.portolan.api.schema.VersionConversion;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;

import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * The handler for {@code PUT}, and the read-modify-write loop that patches and scaling share with
 * it. Attempt 0 may read this node's stale local copy; later attempts are linearizable. A dry run
 * starts at attempt 1, because it makes no write that would detect a stale read.
 */
final class UpdateHandler {
    private final OptimisticStore store;
    private final NamespaceDeleter namespaceDeleter;
    private final AdmissionPipeline pipeline;
    private final DynamicAdmissionStage dynamicAdmission;
    private final InstantSource clock;

    UpdateHandler(
            OptimisticStore store,
            NamespaceDeleter namespaceDeleter,
            AdmissionPipeline pipeline,
            DynamicAdmissionStage dynamicAdmission,
            InstantSource clock) {
        this.store = store;
        this.namespaceDeleter = namespaceDeleter;
        this.pipeline = pipeline;
        this.dynamicAdmission = dynamicAdmission;
        this.clock = clock;
    }

    /** Replaces an object or its status with the request body. */
    ApiResponse.Buffered replace(ResourceRequest request) {
        ObjectNode body = AdmissionPipeline.parse(request);
        return update(
                request,
                new ObjectMutation(_ -> body.deepCopy(), _ -> ExplicitFields.ofReplacement(body)));
    }

    /** Applies a mutation and responds with the updated object. */
    ApiResponse.Buffered update(ResourceRequest request, ObjectMutation mutation) {
        return updateWithRetry(request, mutation).toResponse(request, clock.instant());
    }

    /**
     * Applies a mutation, and recomputes it after a concurrent write.
     *
     * @throws ApiException 404 if the object does not exist, 409 on a conflict, or an error from
     *     the mutation or from admission
     */
    WriteResult updateWithRetry(ResourceRequest request, ObjectMutation mutation) {
        ResourceKey key = request.key();
        for (int attempt = request.isDryRun() ? 1 : 0;
                attempt < OptimisticStore.MAX_ATTEMPTS;
                attempt++) {
            StoredObject current =
                    store.readForAttempt(key, attempt)
                            .map(stored -> VersionConversion.served(request.kind(), stored))
                            .orElseThrow(() -> ApiErrors.notFound(key));
            ObjectNode served = current.render().mutableCopy();
            KindDefaults.addTo(request.kind(), served);
            ObjectNode desired = mutation.change().apply(request.conversion().toRequested(served));
            MetadataRules.reconcileWithPath(request, request.name(), desired);
            String expectedVersion = desired.path("metadata").path("resourceVersion").asText();
            if (expectedVersion.isEmpty()
                    && !request.isScale()
                    && CustomResourceRules.governs(request.kind())) {
                throw request.invalid(
                        request.name(),
                        StatusCause.invalid(
                                "metadata.resourceVersion", "0: must be specified for an update"));
            }
            if (!expectedVersion.isEmpty()
                    && !expectedVersion.equals(current.revision().toString())) {
                if (attempt == 0) {
                    // The local copy may be stale. Retry with a linearizable read.
                    continue;
                }
                throw ApiErrors.staleResourceVersion(key);
            }
            Optional<WriteResult> result =
                    tryUpdate(request, current, desired, mutation.explicitFields().apply(desired));
            if (result.isPresent()) {
                return result.get();
            }
        }
        throw ApiErrors.staleResourceVersion(key);
    }

    private Optional<WriteResult> tryUpdate(
            ResourceRequest request, StoredObject current, ObjectNode desired, JsonNode explicit) {
        Instant now = clock.instant();
        AdmissionPipeline.Decoded decoded =
                AdmissionPipeline.decode(request.requestedKind(), desired, request.request());
        UnaryOperator<Document> asSubmitted =
                ManagedFieldsUpdater.asSubmitted(request, current.content(), decoded.object(), now);
        ObjectNode authored =
                AuthoredForm.of(
                        request.kind(),
                        current.content(),
                        request.conversion().toStored(decoded.object()),
                        explicit);
        DynamicAdmissionStage.Mutated mutated =
                dynamicAdmission.mutate(
                        request,
                        authored,
                        Optional.of(current),
                        written ->
                                asSubmitted.apply(
                                        ManagedFieldsUpdater.recordUpdate(
                                                request,
                                                Optional.of(current.content()),
                                                written,
                                                now)));
        ObjectNode next =
                MetadataRules.prepareForUpdate(
                        request, current.key(), current.content(), mutated.object());
        KindNormalizer.normalize(request.kind(), next);
        AdmittedObject admitted = pipeline.admit(request, next, Optional.of(current.content()));
        return persist(request, current, mutated.recordOwners().apply(admitted.content()))
                .map(object -> new WriteResult(200, object, admitted.warnings()));
    }

    /**
     * Passes the next state to admission policies and validating webhooks, and stores it unless
     * this is a dry run. A terminating object without finalizers is removed instead; a namespace
     * only once it is empty.
     *
     * @return empty if a concurrent write came first
     */
    Optional<StoredObject> persist(
            ResourceRequest request, StoredObject current, Document admitted) {
        Document next = VersionConversion.stored(request.kind(), admitted);
        ObjectLimits.checkServed(request.kind(), next, current.content());
        dynamicAdmission.validate(request, admitted, Optional.of(current));
        if (request.isDryRun()) {
            return Optional.of(
                    DryRunResult.record(
                            new StoredObject(
                                    current.key(), current.created(), current.revision(), next)));
        }
        if (current.key().type().equals(ResourceType.NAMESPACES)
                && ObjectFields.isTerminating(next)) {
            Optional<StoredObject> replaced = store.tryReplace(current, next);
            replaced.ifPresent(
                    _ -> namespaceDeleter.finishDeletion(Namespace.of(current.key().name())));
            return replaced;
        }
        if (ObjectFields.isTerminating(next) && ObjectFields.finalizers(next).isEmpty()) {
            Optional<StoredObject> removed = store.tryRemove(current);
            removed.ifPresent(object -> namespaceDeleter.finishDeletion(object.key().namespace()));
            return removed;
        }
        return store.tryReplace(current, next);
    }
}
