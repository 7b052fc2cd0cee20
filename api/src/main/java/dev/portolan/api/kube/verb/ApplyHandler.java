package dev.portolan.api.kube.verb;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.access.RbacAuthorizer;
import dev.portolan.api.body.RequestBodyParser;
import dev.portolan.api.convert.KindConversion;
import dev.portolan.api.defaults.AuthoredForm;
import dev.portolan.api.defaults.KindDefaults;
import dev.portolan.api.kube.table.ObjectRenderer;
import dev.portolan.api.patch.ApplyResult;
import dev.portolan.api.patch.FieldManager;
import dev.portolan.api.patch.ServerSideApply;
import dev.portolan.api.protocol.ApiErrors;
import dev.portolan.api.protocol.ApiException;
import dev.portolan.api.protocol.ApiResponse;
import dev.portolan.api.protocol.FailureStatus;
import dev.portolan.api.protocol.StatusCause;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.StoredObject;

import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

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
    ApiResponse.Buffered apply(ResourceRequest resourceRequest) {
        ObjectNode body = parseConfig(resourceRequest);
        MetadataRules.reconcileWithPath(resourceRequest, resourceRequest.name(), body);
        requireNoManagedFields(body);
        AdmissionPipeline.Decoded decoded =
                AdmissionPipeline.decode(
                        resourceRequest.requestedKind(), body, resourceRequest.request());
        ObjectNode config = decoded.object();
        retainWritableFields(resourceRequest, config);
        Result result = applyWithRetry(resourceRequest, config, decoded.warnings());
        return ApiResponse.json(
                        result.code(),
                        ObjectRenderer.of(
                                        resourceRequest.requestedKind(),
                                        resourceRequest.request(),
                                        clock.instant())
                                .render(result.object()))
                .withWarnings(result.warnings());
    }

    /** The applied object, with the HTTP status and warnings for the client. */
    record Result(int code, StoredObject object, List<String> warnings) {}

    /** Returns the body of an apply request, which must name its field manager. */
    static ObjectNode parseConfig(ResourceRequest resourceRequest) {
        if (resourceRequest.request().parameter("fieldManager").isEmpty()) {
            throw ApiErrors.invalid(
                    "meta.k8s.io",
                    "PatchOptions",
                    "",
                    List.of(StatusCause.required("fieldManager", "is required for apply patch")));
        }
        ObjectNode config = RequestBodyParser.parseYamlObject(resourceRequest.request().body());
        if (config.path("apiVersion").asText().isEmpty()
                || config.path("kind").asText().isEmpty()) {
            throw ApiErrors.badRequest("the applied object must have an apiVersion and a kind");
        }
        return config;
    }

    /** Applies a decoded configuration, and merges again after a concurrent write. */
    Result applyWithRetry(
            ResourceRequest resourceRequest, ObjectNode config, List<String> warnings) {
        for (int attempt = resourceRequest.isDryRun() ? 1 : 0;
                attempt < OptimisticStore.MAX_ATTEMPTS;
                attempt++) {
            Optional<StoredObject> current =
                    store.readForAttempt(resourceRequest.key(), attempt)
                            .map(stored -> CustomResourceRules.forUpdate(resourceRequest, stored));
            if (current.isPresent() && !matchesResourceVersion(config, current.get())) {
                if (attempt == 0) {
                    continue; // The local copy may be stale. Retry with a linearizable read.
                }
                throw ApiErrors.staleResourceVersion(resourceRequest.key());
            }
            Optional<Result> response =
                    current.isPresent()
                            ? update(resourceRequest, current.get(), config, warnings)
                            : create(resourceRequest, config, warnings);
            if (response.isPresent()) {
                return response.get();
            }
        }
        throw ApiErrors.staleResourceVersion(resourceRequest.key());
    }

    /** Drops the fields that the request cannot write, so that it does not take their ownership. */
    private static void retainWritableFields(ResourceRequest resourceRequest, ObjectNode config) {
        if (resourceRequest.isStatus()) {
            config.retain("apiVersion", "kind", "metadata", "status");
            config.withObject("/metadata").retain("name", "namespace", "uid", "resourceVersion");
        } else if (resourceRequest.kind().hasStatus()) {
            config.remove("status");
        }
    }

    private static boolean matchesResourceVersion(ObjectNode config, StoredObject current) {
        String expected = config.path("metadata").path("resourceVersion").asText();
        return expected.isEmpty() || expected.equals(current.revision().toString());
    }

    private Optional<Result> create(
            ResourceRequest resourceRequest, ObjectNode config, List<String> warnings) {
        if (!resourceRequest.subresource().isEmpty()) {
            throw ApiErrors.notFound(resourceRequest.key());
        }
        rbacAuthorizer.require(
                resourceRequest.request().caller(), resourceRequest.accessRequest("create"));
        String uid = config.path("metadata").path("uid").asText();
        if (!uid.isEmpty()) {
            throw ApiErrors.conflict(
                    resourceRequest.key(),
                    "uid mismatch: the provided object specified UID "
                            + uid
                            + ", and no existing object was found");
        }
        Instant now = clock.instant();
        Document applied = mergeConfig(resourceRequest, Optional.empty(), config, now);
        ObjectNode body = applied.mutableCopy();
        // As in Kubernetes, an apply that creates the object ignores the resourceVersion.
        body.withObject("/metadata").remove("resourceVersion");
        AdmittedObject admitted = createHandler.admitNew(resourceRequest, body, now);
        try {
            StoredObject created = createHandler.persist(resourceRequest, admitted.content());
            return Optional.of(resultOf(201, created, warnings, admitted));
        } catch (ApiException e) {
            if (e.status().reason().equals("AlreadyExists")) {
                // A concurrent request created the object. Retry as an update.
                return Optional.empty();
            }
            throw e;
        }
    }

    private Optional<Result> update(
            ResourceRequest resourceRequest,
            StoredObject current,
            ObjectNode config,
            List<String> warnings) {
        Instant now = clock.instant();
        Document old = current.content();
        KindConversion conversion = resourceRequest.conversion();
        Document served = conversion.toRequested(KindDefaults.served(resourceRequest.kind(), old));
        Document applied = mergeConfig(resourceRequest, Optional.of(served), config, now);
        ObjectNode authored =
                AuthoredForm.of(
                        resourceRequest.kind(),
                        old,
                        conversion.toStored(applied.mutableCopy()),
                        conversion.toStored(config.deepCopy()));
        authored = dynamicAdmission.mutate(resourceRequest, authored, Optional.of(current));
        ObjectNode next =
                MetadataRules.prepareForUpdate(
                        resourceRequest, resourceRequest.key(), old, authored);
        copyManagedFields(next, applied);
        KindNormalizer.normalize(resourceRequest.kind(), next);
        AdmittedObject admitted =
                pipeline.admit(resourceRequest, next, Optional.of(old), List.of());
        return updateHandler
                .persist(resourceRequest, current, admitted.content())
                .map(object -> resultOf(200, object, warnings, admitted));
    }

    private static Result resultOf(
            int code, StoredObject object, List<String> warnings, AdmittedObject admitted) {
        List<String> allWarnings = new ArrayList<>(warnings);
        allWarnings.addAll(admitted.warnings());
        return new Result(code, object, allWarnings);
    }

    private static Document mergeConfig(
            ResourceRequest resourceRequest,
            Optional<Document> live,
            ObjectNode config,
            Instant now) {
        ApplyResult result =
                ServerSideApply.apply(
                        resourceRequest.versions(),
                        live,
                        Document.copyOf(config),
                        new FieldManager(
                                resourceRequest.fieldManager(), resourceRequest.subresource()),
                        resourceRequest.request().flag("force"),
                        now);
        return switch (result) {
            case ApplyResult.Applied(Document object) -> object;
            case ApplyResult.Conflicts conflicts ->
                    throw conflict(
                            resourceRequest.subresource().equals("scale")
                                    ? conflicts.namingVersion(
                                            resourceRequest.kind().apiVersion(), "autoscaling/v1")
                                    : conflicts);
            case ApplyResult.Invalid(String message) ->
                    throw ApiErrors.invalid(
                            resourceRequest.kind().group(),
                            resourceRequest.kind().kind(),
                            resourceRequest.name(),
                            List.of(StatusCause.invalid("patch", message)));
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

    /**
     * Copies the new managedFields, which a status apply would lose because it keeps the old
     * metadata.
     */
    private static void copyManagedFields(ObjectNode next, Document applied) {
        if (applied.has("metadata", "managedFields")) {
            next.withObject("/metadata")
                    .set("managedFields", applied.at("metadata", "managedFields").deepCopy());
        }
    }

    private static void requireNoManagedFields(ObjectNode config) {
        if (!config.path("metadata").path("managedFields").isEmpty()) {
            throw ApiErrors.badRequest("metadata.managedFields must be nil");
        }
    }
}
