package dev.portolan.api.kube.verb;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.protocol.ApiErrors;
import dev.portolan.api.protocol.ApiRequest;
import dev.portolan.api.schema.KindLookup;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.model.override.OverrideTarget;
import dev.portolan.model.placement.WhatIf;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Applies manifests in server-side dry runs, with the caller's permissions and full admission. Each
 * result goes into a scratch store, so that a later manifest sees the earlier ones, such as its
 * Namespace. Not thread-safe.
 */
public final class DryRunApplier {
    private static final String KUBECTL = "kubectl";
    private static final String CLIENT_SIDE_APPLY = "kubectl-client-side-apply";

    private final ScratchStore store;
    private final VerbDispatcher verbs;
    private final KindLookup kinds;
    private final ApiRequest request;

    /**
     * @param verbs the handlers over {@code store}
     * @param request the diff request, with the parameters {@code namespace} and {@code
     *     fieldManager}
     */
    public DryRunApplier(
            ScratchStore store, VerbDispatcher verbs, KindLookup kinds, ApiRequest request) {
        this.store = store;
        this.verbs = verbs;
        this.kinds = kinds;
        this.request = request;
    }

    /**
     * Returns the object as it would be stored; empty if its content would not change.
     *
     * @throws dev.portolan.api.protocol.ApiException if the apply would be refused
     */
    public Optional<WhatIf.ObjectApplied> apply(Document manifest) {
        ResourceRequest apply = applyRequest(manifest);
        ResourceKey key = apply.key();
        Optional<Document> before = store.localContent(key);
        if (apply.fieldManager().equals(KUBECTL)) {
            before.ifPresent(
                    object -> put(key, object.edit(DryRunApplier::takeOverClientSideApply)));
        }
        Optional<Document> after =
                DryRunResult.of(() -> verbs.handle(apply)).object().map(StoredObject::content);
        after.ifPresent(object -> put(key, object));
        return after.filter(object ->
                        !before.map(OverrideTarget::authoredFields)
                                .equals(Optional.of(OverrideTarget.authoredFields(object))))
                .map(object -> new WhatIf.ObjectApplied(key, object));
    }

    /**
     * Makes the fields of {@code kubectl apply} those of a server-side apply, as kubectl does when
     * it switches. A field that the manifest no longer has is then removed, as the client would.
     */
    private static void takeOverClientSideApply(ObjectNode object) {
        JsonNode entries = object.path("metadata").path("managedFields");
        if (entries.valueStream().noneMatch(entry -> isEntryOf(entry, KUBECTL, "Apply"))) {
            entries.valueStream()
                    .filter(entry -> isEntryOf(entry, CLIENT_SIDE_APPLY, "Update"))
                    .findFirst()
                    .ifPresent(entry ->
                            ((ObjectNode) entry).put("manager", KUBECTL).put("operation", "Apply"));
        }
    }

    private static boolean isEntryOf(JsonNode entry, String manager, String operation) {
        return entry.path("manager").asText().equals(manager)
                && entry.path("operation").asText().equals(operation)
                && !entry.has("subresource");
    }

    private void put(ResourceKey key, Document object) {
        var _ =
                store.write(
                        store.getLocal(key).isPresent()
                                ? new Write.Update(key, object, Optional.empty())
                                : Write.create(key, object));
    }

    private ResourceRequest applyRequest(Document manifest) {
        ServedKind kind =
                kinds.byKind(manifest.apiVersion(), manifest.kind())
                        .orElseThrow(() ->
                                ApiErrors.badRequest(
                                        "no matches for kind \"%s\" in version \"%s\""
                                                .formatted(
                                                        manifest.kind(), manifest.apiVersion())));
        if (manifest.name().isEmpty()) {
            throw ApiErrors.badRequest("a " + manifest.kind() + " has no metadata.name");
        }
        Namespace namespace =
                manifest.namespace().isNone()
                        ? Namespace.of(request.parameter("namespace").orElse("default"))
                        : manifest.namespace();
        // The scratch store's revisions are not those that a client has seen.
        Document body =
                manifest.edit(root -> root.withObject("/metadata").remove("resourceVersion"));
        var patch =
                new ApiRequest(
                        "PATCH",
                        request.path(),
                        Map.of(
                                "fieldManager",
                                        List.of(request.parameter("fieldManager").orElse(KUBECTL)),
                                "fieldValidation", List.of("Strict"),
                                "force", List.of("true"),
                                "dryRun", List.of("All")),
                        "application/json",
                        "application/apply-patch+yaml",
                        request.userAgent(),
                        body.toBytes(),
                        request.caller());
        return new ResourceRequest(
                kind, kind.namespaced() ? namespace : Namespace.NONE, manifest.name(), "", patch);
    }
}
