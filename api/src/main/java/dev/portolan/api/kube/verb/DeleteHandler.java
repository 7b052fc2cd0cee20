package dev.portolan.api.kube.verb;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.access.WriteAuthorizer;
import dev.portolan.api.garbage.OwnerState;
import dev.portolan.api.protocol.ApiErrors;
import dev.portolan.api.protocol.ApiException;
import dev.portolan.api.protocol.ApiResponse;
import dev.portolan.api.protocol.ResponseJson;
import dev.portolan.api.protocol.ResponseWarnings;
import dev.portolan.api.query.ListPage;
import dev.portolan.api.schema.StoredCrd;
import dev.portolan.api.security.UserIdentity;
import dev.portolan.model.cluster.ControlState;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.workload.OrphanFinalizer;
import dev.portolan.model.workload.WorkloadRef;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The handler for {@code DELETE}. An object without finalizers is removed immediately; one with
 * finalizers gets a deletionTimestamp. Deleting a namespace also deletes its contents.
 */
final class DeleteHandler {
    private static final Set<String> PROTECTED_NAMESPACES =
            Set.of("default", "kube-system", "kube-public", Namespace.SYSTEM.name());

    private static final Set<ResourceType> ORPHANING_BY_DEFAULT =
            Set.of(ResourceType.JOBS, ResourceType.REPLICATION_CONTROLLERS);

    private final OptimisticStore store;
    private final NamespaceDeleter namespaceDeleter;
    private final ReadHandler readHandler;
    private final WriteAuthorizer authorizer;
    private final DynamicAdmissionStage dynamicAdmission;
    private final TranslationAdmission translation;
    private final ProtectedDataWarnings protectedData;
    private final AdmissionPipeline pipeline;
    private final boolean collectsGarbage;
    private final InstantSource clock;

    DeleteHandler(
            OptimisticStore store,
            NamespaceDeleter namespaceDeleter,
            ReadHandler readHandler,
            WriteAuthorizer authorizer,
            DynamicAdmissionStage dynamicAdmission,
            TranslationAdmission translation,
            ProtectedDataWarnings protectedData,
            AdmissionPipeline pipeline,
            boolean collectsGarbage,
            InstantSource clock) {
        this.store = store;
        this.namespaceDeleter = namespaceDeleter;
        this.readHandler = readHandler;
        this.authorizer = authorizer;
        this.dynamicAdmission = dynamicAdmission;
        this.translation = translation;
        this.protectedData = protectedData;
        this.pipeline = pipeline;
        this.collectsGarbage = collectsGarbage;
        this.clock = clock;
    }

    /** The result of deleting one object. */
    sealed interface Deletion {
        StoredObject object();

        record Removed(StoredObject object) implements Deletion {}

        /**
         * The object is the current revision of a workload, which Kubernetes too brings back at
         * once.
         */
        record Recreated(StoredObject object) implements Deletion {}

        /** The object remains until its finalizers, or a namespace's contents, are gone. */
        record Terminating(StoredObject object) implements Deletion {}
    }

    ApiResponse.Buffered delete(ResourceRequest request) {
        DeleteOptions options = DeleteOptions.of(request);
        return switch (delete(request.key(), options, request)) {
            case Deletion.Removed(StoredObject object) ->
                    ApiResponse.json(200, successStatus(object));
            case Deletion.Recreated(StoredObject object) -> {
                ObjectNode status = successStatus(object);
                status.withObject("/details")
                        .remove("uid"); // Otherwise kubectl waits for that UID to go.
                yield ApiResponse.json(200, status);
            }
            case Deletion.Terminating(StoredObject object) ->
                    ApiResponse.json(200, request.renderer(clock.instant()).render(object));
        };
    }

    /** Deletes the objects that match the request's selectors, one at a time. */
    ApiResponse deleteCollection(ResourceRequest request) {
        if (request.kind().type().equals(ResourceType.NAMESPACES)) {
            // Kubernetes does not support deletecollection on namespaces either.
            throw ApiErrors.methodNotAllowed();
        }
        DeleteOptions options = DeleteOptions.of(request);
        ListPage page = readHandler.page(request);
        for (StoredObject object : page.items()) {
            authorizer.authorizeDelete(request.caller(), object);
            options.checkPreconditions(object);
        }
        List<StoredObject> deleted = new ArrayList<>();
        for (StoredObject object : page.items()) {
            if (object.isDerived()) {
                continue;
            }
            try {
                deleted.add(delete(object.key(), options, request).object());
            } catch (ApiException e) {
                if (e.status().code() != 404) {
                    throw e;
                }
            } catch (StoreException e) {
                if (deleted.isEmpty() || options.dryRun() || e.isRefusal()) {
                    throw e;
                }
                throw new ApiException(
                        ApiErrors.outcomeUnknown(
                                "some of the objects are deleted: " + e.getMessage()));
            }
        }
        ListPage result = new ListPage(page.revision(), deleted, page.next(), page.remaining());
        return request.renderer(clock.instant()).renderList(result, List.of());
    }

    private Deletion delete(ResourceKey key, DeleteOptions options, ResourceRequest request) {
        if (key.type().equals(ResourceType.NAMESPACES)
                && PROTECTED_NAMESPACES.contains(key.name())) {
            throw ApiErrors.forbidden(key, "this namespace may not be deleted");
        }
        if (key.equals(ControlState.KEY)) {
            throw ApiErrors.forbidden(
                    key, "it may not be deleted; to end a pause, run `portolan resume`");
        }
        // Attempt 0 reads this node's local copy, which may be stale. Skip it for a dry run, which
        // makes no write that would detect this, and for preconditions, which could fail wrongly.
        for (int attempt = options.dryRun() || options.hasPreconditions() ? 1 : 0;
                attempt < OptimisticStore.MAX_ATTEMPTS;
                attempt++) {
            StoredObject current =
                    store.readForAttempt(key, attempt).orElseThrow(() -> ApiErrors.notFound(key));
            authorizer.authorizeDelete(request.caller(), current);
            options.checkPreconditions(current);
            dynamicAdmission.admitDelete(request, current, options);
            if (current.isDerived()) {
                ResponseWarnings.add(
                        key.name()
                                + " is the current revision of its owner, so it is back at once and"
                                + " its pods run on; to replace them, run `kubectl rollout"
                                + " restart`");
                return new Deletion.Recreated(current);
            }
            translation.admitDelete(request.caller(), key.type(), current.content());
            List<String> finalizers = finalizersOf(current, options);
            if (finalizers.contains(OrphanFinalizer.NAME)) {
                authorizer.authorizeOrphanedPods(request.caller(), key);
            }
            List<String> warnings = new ArrayList<>(protectedData.forDeletionOf(key));
            warnings.addAll(pipeline.warnOfDeletion(request, current.content()));
            Optional<Deletion> deletion = tryDelete(current, finalizers, options, request.caller());
            if (deletion.isPresent()) {
                warnings.forEach(ResponseWarnings::add);
                return deletion.get();
            }
        }
        throw ApiErrors.staleResourceVersion(key);
    }

    private Optional<Deletion> tryDelete(
            StoredObject current,
            List<String> finalizers,
            DeleteOptions options,
            UserIdentity caller) {
        boolean isNamespace = current.key().type().equals(ResourceType.NAMESPACES);
        if (options.dryRun()) {
            return Optional.of(
                    finalizers.isEmpty()
                            ? new Deletion.Removed(current)
                            : new Deletion.Terminating(current));
        }
        if (finalizers.isEmpty() && !isNamespace) {
            Optional<StoredObject> removed = store.tryRemove(current);
            if (removed.isPresent() && ObjectFields.isTerminating(current.content())) {
                namespaceDeleter.finishDeletion(current.key().namespace());
            }
            return removed.map(Deletion.Removed::new);
        }
        Document markedContent =
                MetadataRules.markForDeletion(current.content(), finalizers, clock.instant());
        Optional<StoredObject> marked =
                store.tryReplace(
                        current, isNamespace ? withTerminatingPhase(markedContent) : markedContent);
        if (isNamespace && marked.isPresent()) {
            // The namespace controller needs the failure, so that it tries again.
            return caller.equals(UserIdentity.GARBAGE_COLLECTOR)
                    ? marked.map(namespaceDeleter::deleteWithContents)
                    : marked.map(namespaceDeleter::sweepAfterWrite);
        }
        return marked.map(Deletion.Terminating::new);
    }

    private List<String> finalizersOf(StoredObject object, DeleteOptions options) {
        List<String> finalizers = new ArrayList<>(ObjectFields.finalizers(object.content()));
        if (object.key().type().equals(ResourceType.CUSTOM_RESOURCE_DEFINITIONS)
                && !ObjectFields.isTerminating(object.content())
                && !finalizers.contains(StoredCrd.CLEANUP_FINALIZER)) {
            finalizers.add(StoredCrd.CLEANUP_FINALIZER);
        }
        boolean hasPolicy = options.propagation().isPresent();
        if (!collectsGarbage || (!hasPolicy && ObjectFields.isTerminating(object.content()))) {
            return finalizers;
        }
        if (!hasPolicy
                && !OwnerState.hasPolicyFinalizer(object.content())
                && ORPHANING_BY_DEFAULT.contains(object.key().type())) {
            // The pods go with the copies: nothing in a member would count or stop them later.
            finalizers.remove(OrphanFinalizer.NAME);
            finalizers.add(OwnerState.ORPHAN_FINALIZER);
            return finalizers;
        }
        List<String> result = options.withPolicyFinalizer(finalizers);
        if (!result.contains(OwnerState.ORPHAN_FINALIZER)) {
            result.remove(OrphanFinalizer.NAME);
        } else if (!result.contains(OrphanFinalizer.NAME) && isPlacedWorkload(object)) {
            result.add(OrphanFinalizer.NAME);
        }
        return result;
    }

    private boolean isPlacedWorkload(StoredObject object) {
        return OrphanFinalizer.appliesTo(object.key().type())
                && store.readForAttempt(Placement.key(WorkloadRef.of(object)), 0).isPresent();
    }

    private static Document withTerminatingPhase(Document namespace) {
        return namespace.edit(root -> root.withObject("/status").put("phase", "Terminating"));
    }

    private static ObjectNode successStatus(StoredObject removed) {
        ObjectNode status = ResponseJson.newTypedObject("v1", "Status");
        status.put("status", "Success");
        ObjectNode details = status.putObject("details");
        details.put("name", removed.key().name());
        ResponseJson.putUnlessEmpty(details, "group", removed.key().type().group());
        details.put("kind", removed.key().type().plural());
        details.put("uid", removed.content().uid());
        return status;
    }
}
