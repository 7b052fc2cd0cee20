package dev.portolan.api.grpc;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.access.RbacAuthorizer;
import dev.portolan.api.body.RequestBodyParser;
import dev.portolan.api.kube.verb.ResourceRequest;
import dev.portolan.api.kube.verb.VerbDispatcher;
import dev.portolan.api.protocol.ApiException;
import dev.portolan.api.protocol.ApiRequest;
import dev.portolan.api.protocol.ApiResponse;
import dev.portolan.api.schema.KindLookup;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.api.schema.VersionConversion;
import dev.portolan.api.security.UserIdentity;
import dev.portolan.model.access.AccessRequest;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Runs manifests from gRPC calls through the Kubernetes API's write path, so they get the same
 * authorization, validation and admission as a server-side apply from kubectl. Thread-safe.
 */
final class ManifestWriter {
    static final String FIELD_MANAGER = "portolan-grpc";

    private static final Namespace DEFAULT_NAMESPACE = new Namespace("default");

    private final ResourceStore store;
    private final VerbDispatcher verbs;
    private final KindLookup kinds;
    private final RbacAuthorizer rbacAuthorizer;

    ManifestWriter(ResourceStore store, VerbDispatcher verbs, KindLookup kinds) {
        this.store = store;
        this.verbs = verbs;
        this.kinds = kinds;
        this.rbacAuthorizer = RbacAuthorizer.backedBy(store);
    }

    /**
     * Looks up a served kind.
     *
     * @throws RpcException if the kind is not served
     */
    ServedKind resolveKind(String apiVersion, String kind) {
        return kinds.byKind(apiVersion, kind)
                .orElseThrow(() ->
                        RpcException.invalid(
                                "no kind " + kind + " is served in \"" + apiVersion + "\""));
    }

    /** Returns the object as it would be stored. May modify {@code object}. */
    Document dryRun(ObjectNode object, UserIdentity caller) {
        ResourceRequest resourceRequest = applyRequest(object, caller, FIELD_MANAGER, true);
        // Authorize first, so that the error does not reveal whether the object exists.
        authorize(caller, "patch", resourceRequest.key());
        if (store.getLocal(resourceRequest.key()).isPresent()) {
            return translateErrors(() ->
                    VersionConversion.stored(resourceRequest.kind(), execute(resourceRequest)));
        }
        // An apply that creates the object ignores the resourceVersion.
        object.withObject("/metadata").remove("resourceVersion");
        return translateErrors(() -> verbs.dryRunCreate(resourceRequest, object));
    }

    /** Stores an object by server-side apply, and returns the result. */
    Document apply(ObjectNode object, UserIdentity caller, String fieldManager) {
        return execute(applyRequest(object, caller, fieldManager, false));
    }

    /**
     * Checks an RBAC permission.
     *
     * @throws RpcException if the caller lacks it
     */
    void authorize(UserIdentity caller, AccessRequest accessRequest) {
        try {
            rbacAuthorizer.require(caller, accessRequest);
        } catch (ApiException e) {
            throw RpcException.from(e);
        }
    }

    /**
     * Checks an RBAC verb on one object. Call this before revealing anything about the object,
     * including its existence.
     */
    void authorize(UserIdentity caller, String verb, ResourceKey key) {
        authorize(caller, AccessRequest.Resource.of(verb, key));
    }

    /** Executes and audits a Kubernetes API request, and returns the response body. */
    Document execute(ResourceRequest resourceRequest) {
        return translateErrors(() ->
                Document.parse(
                        GrpcWriteAudit.executeAndLog(
                                        resourceRequest,
                                        () -> (ApiResponse.Buffered) verbs.handle(resourceRequest))
                                .body()));
    }

    private static Document translateErrors(Supplier<Document> request) {
        try {
            return request.get();
        } catch (ApiException e) {
            throw RpcException.from(e);
        }
    }

    /** Builds a forced server-side apply request for the object. */
    ResourceRequest applyRequest(
            ObjectNode object, UserIdentity caller, String fieldManager, boolean dryRun) {
        ServedKind kind =
                resolveKind(object.path("apiVersion").asText(), object.path("kind").asText());
        String name = object.path("metadata").path("name").asText();
        Namespace manifestNamespace =
                Namespace.of(object.path("metadata").path("namespace").asText());
        if (name.isEmpty()) {
            throw RpcException.invalid("metadata.name is missing");
        }
        Namespace namespace =
                !kind.namespaced()
                        ? Namespace.NONE
                        : manifestNamespace.isNone() ? DEFAULT_NAMESPACE : manifestNamespace;
        Map<String, List<String>> query =
                Map.of(
                        "fieldManager",
                        List.of(fieldManager),
                        "force",
                        List.of("true"),
                        "fieldValidation",
                        List.of("Strict"));
        ApiRequest request =
                new ApiRequest(
                        "PATCH",
                        "/" + name,
                        query,
                        "application/json",
                        "application/apply-patch+yaml",
                        fieldManager,
                        Document.wrap(object).toBytes(),
                        caller);
        return new ResourceRequest(
                kind,
                namespace,
                name,
                "",
                dryRun ? request.withParameter("dryRun", "All") : request);
    }

    /**
     * Parses a YAML or JSON manifest.
     *
     * @throws RpcException if it is not exactly one object
     */
    static ObjectNode parse(String manifest) {
        try {
            return RequestBodyParser.parseYamlObject(manifest.getBytes(StandardCharsets.UTF_8));
        } catch (ApiException e) {
            throw RpcException.invalid(
                    e.status().message().replaceFirst("^the body", "the manifest"));
        }
    }
}
