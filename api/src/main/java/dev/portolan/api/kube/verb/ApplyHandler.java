package dev.portolan.api.kube.verb;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Sets;

import dev.portolan.api.access.RbacAuthorizer;
import dev.portolan.api.body.FieldValidation;
import dev.portolan.api.body.RequestBodyParser;
import dev.portolan.api.convert.KindConversion;
import dev.portolan.api.defaults.AuthoredForm;
import dev.portolan.api.defaults.KindDefaults;
import dev.portolan.api.patch.ApplyResult;
import dev.portolan.api.patch.FieldManager;
import dev.portolan.api.patch.ServerSideApply;
import dev.portolan.api.protocol.ApiErrors;
import dev.portolan.api.protocol.ApiException;
import dev.portolan.api.protocol.ApiRequest;
import dev.portolan.api.protocol.ApiResponse;
import dev.portolan.api.protocol.FailureStatus;
import dev.portolan.api.protocol.StatusCause;
import dev.portolan.api.schema.VersionConversion;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.StoredObject;

import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The handler for server-side apply. It creates the object or merges the applied configuration into
 * it, and retries after concurrent writes. Attempt 0 may read this node's stale local copy; later
 * attempts are linearizable. A dry run starts at attempt 1, because it makes no write that would
 * detect a stale read.
 */
final class ApplyHandler {
    private final OptimisticStore store;
    private final RbacAuthorizer rbacAuthorizer;
    private final AdmissionPipeline pipeline;
    private final DynamicAdmissionStage dynamicAdmission;
    private final CreateHandler createHandler;
    private final UpdateHandler updateHandler;
    private final InstantSource clock;

    ApplyHandler(
            OptimisticStore store,
            RbacAuthorizer rbacAuthorizer,
            AdmissionPipeline pipeline,
            DynamicAdmissionStage dynamicAdmission,
            CreateHandler createHandler,
            UpdateHandler updateHandler,
            InstantSource clock) {
        this.store = store;
        this.rbacAuthorizer = rbacAuthorizer;
        this.pipeline = pipeline;
        this.dynamicAdmission = dynamicAdmission;
        this.createHandler = createHandler;
        this.updateHandler = updateHandler;
        this.clock = clock;
    }

    /**
     * Applies the request body.
     *
     * @throws ApiException if the request is rejected; a 409 lists the fields that conflict with
     *     other managers
     */
    ApiResponse.Buffered apply(ResourceRequest request) {
        ObjectNode body = parseConfig(request);
        MetadataRules.reconcileWithPath(request, request.name(), body);
        requireNoManagedFields(body);
        // As in Kubernetes, an apply refuses unknown fields whatever fieldValidation says.
        ApiRequest lenient = request.request().withParameter("fieldValidation", "Ignore");
        AdmissionPipeline.Decoded decoded =
                AdmissionPipeline.decode(request.requestedKind(), body, lenient);
        if (!decoded.unknownFields().isEmpty()) {
            throw ApiErrors.badRequest(
                    decoded.unknownFields().stream()
                            .map(path -> "." + path + ": field not declared in schema")
                            .collect(
                                    Collectors.joining(
                                            ", ", "failed to create typed patch object: ", "")));
        }
        ObjectNode config = decoded.object();
        retainWritableFields(request, config);
        return applyWithRetry(request, config).toResponse(request, clock.instant());
    }

    /** Returns the body of an apply request, which must name its field manager. */
    static ObjectNode parseConfig(ResourceRequest request) {
        if (request.request().parameter("fieldManager").isEmpty()) {
            throw ApiErrors.invalid(
                    "meta.k8s.io",
                    "PatchOptions",
                    "",
                    List.of(StatusCause.required("fieldManager", "is required for apply patch")));
        }
        List<String> duplicates = new ArrayList<>();
        var config = (ObjectNode) RequestBodyParser.parsePatch(request.request(), duplicates);
        FieldValidation.report(duplicates, request.request());
        if (config.path("apiVersion").asText().isEmpty()
                || config.path("kind").asText().isEmpty()) {
            throw ApiErrors.badRequest("the applied object must have an apiVersion and a kind");
        }
        return config;
    }

    /** Applies a decoded configuration, and merges again after a concurrent write. */
    WriteResult applyWithRetry(ResourceRequest request, ObjectNode config) {
        for (int attempt = request.isDryRun() ? 1 : 0;
                attempt < OptimisticStore.MAX_ATTEMPTS;
                attempt++) {
            Optional<StoredObject> current =
                    store.readForAttempt(request.key(), attempt)
                            .map(stored -> VersionConversion.served(request.kind(), stored));
            if (current.isPresent() && !matchesResourceVersion(config, current.get())) {
                if (attempt == 0) {
                    continue; // The local copy may be stale. Retry with a linearizable read.
                }
                throw ApiErrors.staleResourceVersion(request.key());
            }
            Optional<WriteResult> response =
                    current.isPresent()
                            ? update(request, current.get(), config)
                            : create(request, config);
            if (response.isPresent()) {
                return response.get();
            }
        }
        throw ApiErrors.staleResourceVersion(request.key());
    }

    /** Drops the fields that the request cannot write, so that it does not take their ownership. */
    private static void retainWritableFields(ResourceRequest request, ObjectNode config) {
        if (request.isStatus()) {
            config.retain("apiVersion", "kind", "metadata", "status");
            config.withObject("/metadata")
                    .retain(
                            Sets.union(
                                    Set.of("name", "namespace", "uid", "resourceVersion"),
                                    MetadataRules.mapsWrittenWithStatus(request.kind())));
        } else if (request.kind().hasStatus()) {
            config.remove("status");
        }
    }

    private static boolean matchesResourceVersion(ObjectNode config, StoredObject current) {
        String expected = config.path("metadata").path("resourceVersion").asText();
        return expected.isEmpty() || expected.equals(current.revision().toString());
    }

    private Optional<WriteResult> create(ResourceRequest request, ObjectNode config) {
        if (!request.subresource().isEmpty()) {
            throw ApiErrors.notFound(request.key());
        }
        rbacAuthorizer.require(request.caller(), request.accessRequest("create"));
        String uid = config.path("metadata").path("uid").asText();
        if (!uid.isEmpty()) {
            throw ApiErrors.conflict(
                    request.key(),
                    "uid mismatch: the provided object specified UID "
                            + uid
                            + ", and no existing object was found");
        }
        Instant now = clock.instant();
        Document applied = mergeConfig(request, Optional.empty(), config, now);
        ObjectNode body = applied.mutableCopy();
        // As in Kubernetes, an apply that creates the object ignores the resourceVersion.
        body.withObject("/metadata").remove("resourceVersion");
        CreateHandler.NewObject admitted = createHandler.admitNew(request, body, now);
        try {
            StoredObject created =
                    createHandler.persist(request, admitted.content(), admitted.parents());
            return Optional.of(new WriteResult(201, created, admitted.warnings()));
        } catch (ApiException e) {
            if (e.status().reason().equals("AlreadyExists")) {
                // A concurrent request created the object. Retry as an update.
                return Optional.empty();
            }
            throw e;
        }
    }

    private Optional<WriteResult> update(
            ResourceRequest request, StoredObject current, ObjectNode config) {
        Instant now = clock.instant();
        Document old = current.content();
        KindConversion conversion = request.conversion();
        Document served = conversion.toRequested(KindDefaults.served(request.kind(), old));
        Document merged = mergeConfig(request, Optional.of(served), config, now);
        Document applied =
                request.isScale() ? ScaleHandler.withReplicas(request, served, merged) : merged;
        ObjectNode authored =
                AuthoredForm.of(
                        request.kind(),
                        old,
                        conversion.toStored(applied.mutableCopy()),
                        conversion.toStored(config.deepCopy()));
        JsonNode owners = applied.at("metadata", "managedFields");
        DynamicAdmissionStage.Mutated mutated =
                dynamicAdmission.mutate(
                        request,
                        authored,
                        Optional.of(current),
                        written -> ManagedFieldsUpdater.withFields(written, owners));
        ObjectNode next =
                MetadataRules.prepareForUpdate(request, request.key(), old, mutated.object());
        KindNormalizer.normalize(request.kind(), next);
        AdmittedObject admitted = pipeline.admit(request, next, Optional.of(old));
        return updateHandler
                .persist(request, current, mutated.recordOwners().apply(admitted.content()))
                .map(object -> new WriteResult(200, object, admitted.warnings()));
    }

    private static Document mergeConfig(
            ResourceRequest request, Optional<Document> live, ObjectNode config, Instant now) {
        ApplyResult result =
                ServerSideApply.apply(
                        request.versions(),
                        live,
                        Document.copyOf(config),
                        new FieldManager(request.fieldManager(), request.subresource()),
                        request.request().flag("force"),
                        now);
        return switch (result) {
            case ApplyResult.Applied(Document object) -> object;
            case ApplyResult.Conflicts conflicts ->
                    throw conflict(
                            request.isScale()
                                    ? conflicts.namingVersion(
                                            request.kind().apiVersion(), "autoscaling/v1")
                                    : conflicts);
            case ApplyResult.Invalid(String message) ->
                    throw request.invalid(request.name(), StatusCause.invalid("patch", message));
        };
    }

    private static ApiException conflict(ApplyResult.Conflicts conflicts) {
        List<StatusCause> causes =
                conflicts.conflicts().stream()
                        .map(conflict ->
                                new StatusCause(
                                        "FieldManagerConflict",
                                        conflict.field(),
                                        conflict.message()))
                        .toList();
        return new ApiException(
                new FailureStatus(409, "Conflict", conflicts.message()).withCauses(causes));
    }

    private static void requireNoManagedFields(ObjectNode config) {
        if (!config.path("metadata").path("managedFields").isEmpty()) {
            throw ApiErrors.badRequest("metadata.managedFields must be nil");
        }
    }
}
