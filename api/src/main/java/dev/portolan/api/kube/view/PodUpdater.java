package dev.portolan.api.kube.view;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.body.RequestBodyParser;
import dev.portolan.api.defaults.KindDefaults;
import dev.portolan.api.kube.verb.DynamicAdmissionStage;
import dev.portolan.api.kube.verb.PatchHandler;
import dev.portolan.api.kube.verb.ResourceRequest;
import dev.portolan.api.protocol.ApiErrors;
import dev.portolan.api.protocol.ApiException;
import dev.portolan.api.protocol.ApiResponse;
import dev.portolan.api.protocol.ResponseJson;
import dev.portolan.api.protocol.ResponseWarnings;
import dev.portolan.interpreters.patch.JsonMergePatch;
import dev.portolan.interpreters.patch.PatchResult;
import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.policy.PlacementQuota;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.LabelSelector;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.view.MemberObject;
import dev.portolan.model.view.MemberObjectSource;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** Passes a {@link PodChange} to the pod's member, after RBAC and admission. Thread-safe. */
record PodUpdater(
        ResourceStore store,
        ViewReadHandler reads,
        ViewPresenter presenter,
        LiveObjects live,
        DynamicAdmissionStage admission) {
    private static final int MAX_CONFLICT_ATTEMPTS = 4;
    private static final int MAX_CACHE_POLLS = 50;
    private static final Duration CACHE_POLL_INTERVAL = Duration.ofMillis(20);

    /** The controllers that give up a pod which their selector no longer matches. */
    private static final Map<String, ResourceType> SELECTING_KINDS =
            Map.of(
                    "ReplicaSet", ResourceType.REPLICA_SETS,
                    "ReplicationController", ResourceType.REPLICATION_CONTROLLERS,
                    "StatefulSet", ResourceType.STATEFUL_SETS,
                    "DaemonSet", ResourceType.DAEMON_SETS,
                    "Job", ResourceType.JOBS);

    /**
     * Handles {@code pods/ephemeralcontainers} and {@code pods/resize}. For a template, they change
     * its only copy.
     */
    ApiResponse handle(ResourceRequest request, PodChange change) throws InterruptedException {
        Predicate<ViewEntry> visible =
                live.access().require(request, request.accessRequest().verb());
        if (!Set.of("GET", "PATCH", "PUT").contains(request.method())) {
            throw ApiErrors.methodNotAllowed();
        }
        ViewEntry entry = reads.requireMemberObject(request, visible);
        return request.method().equals("GET")
                ? ApiResponse.json(200, entry.named(request.name()).render())
                : update(request, change, entry, visible);
    }

    ApiResponse update(
            ResourceRequest request,
            PodChange change,
            ViewEntry entry,
            Predicate<ViewEntry> visible)
            throws InterruptedException {
        ViewEntry.Origin pod = entry.origin().orElseThrow();
        for (int attempt = 1; ; attempt++) {
            MemberObject current = live.requireChangeable(request, entry, visible);
            Document presented = presenter.present(current);
            boolean isCached = presented.isSameJson(entry.object().content());
            if (!isCached
                    && request.method().equals("PUT")
                    && presenter.isShown(
                            ResourceType.PODS,
                            current)) { // No event of the pod tells that the template of its owner
                // was replaced.
                reads.refresh(request, entry, presented);
            }
            Document shown =
                    new StoredObject(
                                    entry.object().key(),
                                    entry.object().created(),
                                    entry.object().revision(),
                                    presented.edit(root ->
                                            root.withObject("/metadata")
                                                    .put("name", request.name())))
                            .render();
            ObjectNode patch = admit(request, change, shown, current, isCached);
            Document result = patched(shown, patch);
            patch.withObject("/metadata")
                    .put("resourceVersion", current.content().text("metadata", "resourceVersion"));
            MemberObjectSource.Reply reply = send(request, pod, patch);
            if (reply.isSuccess()) {
                return respond(
                        request,
                        change,
                        entry,
                        result,
                        !request.isDryRun() && !result.equals(shown));
            }
            if (reply.code() != 409 || attempt == MAX_CONFLICT_ATTEMPTS) {
                throw ViewErrors.of(pod.member(), reply);
            }
        }
    }

    /**
     * Returns the merge patch for the member. It has exactly the changes that admission has seen.
     */
    private ObjectNode admit(
            ResourceRequest request,
            PodChange change,
            Document shown,
            MemberObject current,
            boolean isCached)
            throws InterruptedException {
        ObjectNode wanted =
                request.method().equals("PUT")
                        ? RequestBodyParser.parseObject(request.request())
                        : PatchHandler.applyTo(shown.mutableCopy(), request);
        String version = wanted.at("/metadata/resourceVersion").asText("");
        // A replacement that is based on the cached pod would undo what has changed since.
        if (!version.isEmpty()
                && (!version.equals(shown.text("metadata", "resourceVersion"))
                        || (request.method().equals("PUT") && !isCached))) {
            throw ApiErrors.staleResourceVersion(request.key());
        }
        change.refusedField(
                        KindDefaults.served(request.kind(), shown).node(),
                        KindDefaults.served(request.kind(), Document.wrap(wanted)).node())
                .ifPresent(field -> {
                    throw ApiErrors.forbidden(
                            request.key(),
                            "%s of a pod in a member cannot be changed; change its template"
                                    .formatted(field));
                });
        Document before = current.content();
        var key = new ResourceKey(ResourceType.PODS, before.namespace(), before.name());
        JsonNode admitted =
                admission.admitInMember(
                        request,
                        key,
                        patched(before, change.patch(shown.node(), wanted)),
                        Optional.of(before));
        ObjectNode patch = change.patch(before.node(), admitted);
        if (change == PodChange.RESIZE) {
            requireNoQuota(request, "resize a pod; change its template instead");
        } else if (change == PodChange.METADATA
                && current.template().isPresent()
                && isReleased(current, patched(before, patch))) {
            release(request, current, patch);
        }
        return patch;
    }

    private boolean isReleased(MemberObject pod, Document next) throws InterruptedException {
        JsonNode owner = ObjectFields.managingOwner(pod.content()).orElse(null);
        if (owner == null || !next.has("metadata", "ownerReferences")) {
            return owner != null;
        }
        ResourceType type = SELECTING_KINDS.get(owner.path("kind").asText());
        if (type == null || next.labels().equals(pod.content().labels())) {
            // An operator may select any label that the pod has.
            return !next.labels().entrySet().containsAll(pod.content().labels().entrySet());
        }
        return live.objects()
                .get(
                        pod.member(),
                        new ResourceKey(type, next.namespace(), owner.path("name").asText()))
                .map(MemberObject::content)
                .map(controller ->
                        type.equals(ResourceType.REPLICATION_CONTROLLERS)
                                ? new LabelSelector(
                                        controller.textMap("spec", "selector"), List.of())
                                : controller.read(LabelSelector.class, "spec", "selector"))
                .filter(selector -> selector.matches(next.labels()))
                .isEmpty();
    }

    /** Marks a pod that loses its controller, so that its user can still see and delete it. */
    private void release(ResourceRequest request, MemberObject pod, ObjectNode patch) {
        if (pod.content().items("spec", "volumes").stream()
                .anyMatch(volume -> volume.has("persistentVolumeClaim"))) {
            throw ApiErrors.forbidden(
                    request.key(),
                    "without its controller, it would go on writing to its volume after a move;"
                            + " keep the labels that the controller selects");
        }
        requireNoQuota(
                request,
                "take a pod from its controller; keep the labels that the controller selects");
        patch.withObject("/metadata/annotations")
                .put(ReleasedPods.ANNOTATION, live.released().mark(pod.template().orElseThrow()));
        ResponseWarnings.add(
                "pod " + request.name() + " leaves its controller, and runs until you delete it");
    }

    /** A quota admits templates, so it cannot refuse what a pod takes beyond its template. */
    private void requireNoQuota(ResourceRequest request, String act) {
        if (!store.listLocal(ResourceType.PLACEMENT_QUOTAS, request.namespace()).stream()
                .allMatch(quota -> live.access().mayBypass(request, quota.key()))) {
            throw ApiErrors.forbidden(
                    request.key(),
                    "under a PlacementQuota, it takes the verb \"%s\" to %s"
                            .formatted(PlacementQuota.BYPASS_VERB, act));
        }
    }

    private MemberObjectSource.Reply send(
            ResourceRequest request, ViewEntry.Origin pod, ObjectNode patch)
            throws InterruptedException {
        try {
            return live.objects()
                    .patch(
                            pod.member(),
                            pod.key(),
                            request.subresource(),
                            Document.wrap(patch),
                            request.isDryRun());
        } catch (MemberException e) {
            throw ViewErrors.ofWrite(e, request.isDryRun());
        }
    }

    private ApiResponse respond(
            ResourceRequest request,
            PodChange change,
            ViewEntry entry,
            Document result,
            boolean hasChanged)
            throws InterruptedException {
        ViewEntry.Origin pod = entry.origin().orElseThrow();
        if (!hasChanged) {
            return ApiResponse.json(200, result);
        }
        LiveObjects.logAct(request, change.act(), pod.member(), pod.key());
        if (pod.isCopy() && !request.name().equals(entry.object().key().name())) {
            ResponseWarnings.add(
                    "only the copy has the change; its name is " + entry.object().key().name());
        }
        // The view numbers the new version when it arrives, and the client may read or write again
        // at once.
        Revision revision = entry.object().revision();
        for (int poll = 0;
                poll < MAX_CACHE_POLLS && revision.equals(entry.object().revision());
                poll++) {
            Thread.sleep(CACHE_POLL_INTERVAL);
            try {
                revision = reads.cachedRevision(request, entry.object().key());
            } catch (ApiException _) {
                break; // The member has the change, so the client must not repeat it.
            }
        }
        return ApiResponse.json(200, ResponseJson.renderAt(result, revision));
    }

    private static Document patched(Document pod, ObjectNode patch) {
        return switch (JsonMergePatch.apply(pod.mutableCopy(), patch)) {
            case PatchResult.Patched(ObjectNode object) -> Document.wrap(object);
            case PatchResult.Rejected rejected -> throw ApiErrors.badRequest(rejected.message());
        };
    }
}
