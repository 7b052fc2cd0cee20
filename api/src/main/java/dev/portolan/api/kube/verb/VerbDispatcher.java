package dev.portolan.api.kube.verb;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.access.RbacAuthorizer;
import dev.portolan.api.access.WriteAuthorizer;
import dev.portolan.api.admission.dynamic.DynamicAdmission;
import dev.portolan.api.body.ProtobufBody;
import dev.portolan.api.body.RequestBodyParser;
import dev.portolan.api.kube.table.ResponseFormat;
import dev.portolan.api.protocol.ApiErrors;
import dev.portolan.api.protocol.ApiException;
import dev.portolan.api.protocol.ApiRequest;
import dev.portolan.api.protocol.ApiResponse;
import dev.portolan.api.protocol.ResponseWarnings;
import dev.portolan.api.schema.KindRegistry;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.api.validation.AdmissionCheck;
import dev.portolan.model.policy.CopyAdmission;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;

import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/**
 * The entry point for all resource verbs except watch. It checks RBAC and dispatches to the verb's
 * handler.
 *
 * <p>Thread-safe. Calls block.
 */
public final class VerbDispatcher {
    private final RbacAuthorizer rbacAuthorizer;
    private final TranslationAdmission translation;
    private final OverriddenCopyCheck copies;
    private final ReadHandler readHandler;
    private final CreateHandler createHandler;
    private final UpdateHandler updateHandler;
    private final PatchHandler patchHandler;
    private final DeleteHandler deleteHandler;
    private final ScaleHandler scaleHandler;
    private final NamespaceDeleter namespaceDeleter;

    /**
     * Creates the handlers.
     *
     * @param collectsGarbage true if a garbage collector processes the finalizers of foreground and
     *     orphan deletion
     */
    public VerbDispatcher(
            ResourceStore store,
            List<AdmissionCheck> admissionChecks,
            DynamicAdmission dynamicAdmission,
            TranslationAdmission.Factory translations,
            boolean collectsGarbage,
            InstantSource clock,
            RandomGenerator random) {
        var dynamic = new DynamicAdmissionStage(dynamicAdmission);
        this.rbacAuthorizer = RbacAuthorizer.backedBy(store);
        OptimisticStore access = new OptimisticStore(store);
        this.namespaceDeleter = new NamespaceDeleter(store, access, clock);
        AdmissionCheck.ObjectLister objectLister = listerOf(store);
        var authorizer = new WriteAuthorizer(rbacAuthorizer, objectLister);
        this.translation =
                translations.create(
                        store,
                        dynamicAdmission.kinds(),
                        request -> ResponseWarnings.collect(() -> handle(request)));
        this.copies = new OverriddenCopyCheck(authorizer, dynamic);
        AdmissionPipeline pipeline =
                new AdmissionPipeline(
                        admissionChecks,
                        objectLister,
                        authorizer,
                        new OverrideAdmission(objectLister, rbacAuthorizer, dynamic, copies),
                        translation,
                        dynamicAdmission.kinds());
        this.readHandler = new ReadHandler(store, clock);
        this.createHandler = new CreateHandler(access, pipeline, dynamic, clock, random);

        this.updateHandler = new UpdateHandler(access, namespaceDeleter, pipeline, dynamic, clock);
        this.scaleHandler = new ScaleHandler(access, updateHandler);
        this.patchHandler =
                new PatchHandler(
                        updateHandler,
                        scaleHandler,
                        new ApplyHandler(
                                access,
                                rbacAuthorizer,
                                pipeline,
                                dynamic,
                                createHandler,
                                updateHandler,
                                clock));
        this.deleteHandler =
                new DeleteHandler(
                        access,
                        namespaceDeleter,
                        readHandler,
                        authorizer,
                        dynamic,
                        translation,
                        new ProtectedDataWarnings(store),
                        pipeline,
                        collectsGarbage,
                        clock);
    }

    /**
     * Creates the handlers of a server that has no applied kinds, no translated kinds and no
     * metrics.
     */
    public VerbDispatcher(
            ResourceStore store,
            List<AdmissionCheck> admissionChecks,
            boolean collectsGarbage,
            InstantSource clock,
            RandomGenerator random) {
        this(
                store,
                admissionChecks,
                new DynamicAdmission(store, KindRegistry.federation()),
                TranslationAdmission.NONE,
                collectsGarbage,
                clock,
                random);
    }

    /**
     * Authorizes and executes a request.
     *
     * @throws ApiException if the request is rejected
     * @throws dev.portolan.model.resource.StoreException if the store fails
     */
    public ApiResponse handle(ResourceRequest resourceRequest) {
        rbacAuthorizer.require(resourceRequest.caller(), resourceRequest.accessRequest());
        requireKnownSubresource(resourceRequest);
        if (resourceRequest.kind().definitionName().equals("v1.Endpoints")) {
            ResponseWarnings.add(
                    "v1 Endpoints is deprecated in v1.33+; use discovery.k8s.io/v1 EndpointSlice");
        }
        if (resourceRequest.kind().origin() == ServedKind.Origin.CUSTOM
                && !resourceRequest.isScale()
                && !resourceRequest.method().matches("GET|DELETE")
                && RequestBodyParser.mediaType(resourceRequest.request())
                        .equals(ProtobufBody.MEDIA_TYPE)) {
            throw ApiErrors.unsupportedMediaType("application/json, application/yaml");
        }
        // Reject an unsupported Accept header before the write, not after it.
        var _ = ResponseFormat.negotiate(resourceRequest.request());
        if (mayCreate(resourceRequest)) {
            translation.beforeCreate(resourceRequest.caller(), resourceRequest.namespace());
        }
        CustomResourceRules.begin(resourceRequest);
        return resourceRequest.name().isEmpty()
                ? handleCollection(resourceRequest)
                : handleObject(resourceRequest);
    }

    /**
     * Returns a new object as it would be stored, except for managedFields, without storing it.
     *
     * @param object the manifest, which this method takes ownership of
     * @throws ApiException if the object would be rejected
     */
    public Document dryRunCreate(ResourceRequest resourceRequest, ObjectNode object) {
        rbacAuthorizer.require(resourceRequest.caller(), resourceRequest.accessRequest("create"));
        return createHandler.dryRunCreate(resourceRequest, object);
    }

    /**
     * Deletes all objects of a type on behalf of the server, or marks those that have finalizers.
     *
     * @param stillWanted asked after the objects are listed; false cancels the deletion
     * @return true if no object is left
     */
    public boolean deleteAll(ResourceType type, BooleanSupplier stillWanted) {
        return namespaceDeleter.deleteAll(type, stillWanted);
    }

    public CopyAdmission copyAdmission() {
        return copies;
    }

    private static AdmissionCheck.ObjectLister listerOf(ResourceStore store) {
        return new AdmissionCheck.ObjectLister() {
            @Override
            public List<Document> list(ResourceType type, Namespace namespace) {
                return store.localContents(type, namespace);
            }

            @Override
            public Optional<Document> find(ResourceType type, Namespace namespace, String name) {
                return store.localContent(new ResourceKey(type, namespace, name));
            }
        };
    }

    private ApiResponse handleCollection(ResourceRequest resourceRequest) {
        return switch (resourceRequest.method()) {
            case "GET" -> readHandler.list(resourceRequest);
            case "POST" -> createHandler.create(resourceRequest);
            case "DELETE" -> deleteHandler.deleteCollection(resourceRequest);
            default -> throw ApiErrors.methodNotAllowed();
        };
    }

    private ApiResponse.Buffered handleObject(ResourceRequest resourceRequest) {
        boolean isScale = resourceRequest.isScale();
        return switch (resourceRequest.method()) {
            case "GET" ->
                    isScale ? scaleHandler.get(resourceRequest) : readHandler.get(resourceRequest);
            case "PUT" ->
                    isScale
                            ? scaleHandler.replace(resourceRequest)
                            : updateHandler.replace(resourceRequest);
            case "PATCH" -> patchHandler.patch(resourceRequest);
            case "DELETE" -> {
                if (!resourceRequest.subresource().isEmpty()) {
                    throw ApiErrors.methodNotAllowed();
                }
                yield deleteHandler.delete(resourceRequest);
            }
            default -> throw ApiErrors.methodNotAllowed();
        };
    }

    private static boolean mayCreate(ResourceRequest resourceRequest) {
        ApiRequest request = resourceRequest.request();
        return !resourceRequest.isDryRun()
                && (request.method().equals("POST") || RequestBodyParser.isApply(request));
    }

    private static void requireKnownSubresource(ResourceRequest resourceRequest) {
        boolean known =
                switch (resourceRequest.subresource()) {
                    case "" -> true;
                    case "status" -> resourceRequest.kind().hasStatus();
                    case "scale" -> resourceRequest.kind().scale().isPresent();
                    case "finalize" ->
                            resourceRequest.kind().type().equals(ResourceType.NAMESPACES)
                                    && resourceRequest.method().equals("PUT");
                    default -> false;
                };
        if (!known) {
            throw ApiErrors.pathNotFound();
        }
    }
}
