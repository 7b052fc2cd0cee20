package dev.portolan.api.kube.verb;

import dev.portolan.api.body.RequestBodyParser;
import dev.portolan.api.convert.KindConversion;
import dev.portolan.api.kube.table.ObjectRenderer;
import dev.portolan.api.patch.ApiVersions;
import dev.portolan.api.protocol.ApiErrors;
import dev.portolan.api.protocol.ApiException;
import dev.portolan.api.protocol.ApiRequest;
import dev.portolan.api.protocol.StatusCause;
import dev.portolan.api.query.ListSelector;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.api.security.UserIdentity;
import dev.portolan.model.access.AccessRequest;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * An API request together with the collection, object or subresource that its path resolves to.
 *
 * @param kind the kind in which the object is stored; see {@link #requestedKind}
 * @param name the object's name; empty for a collection
 * @param subresource the subresource; empty for the main resource
 */
public record ResourceRequest(
        ServedKind kind,
        Namespace namespace,
        String name,
        String subresource,
        ApiRequest request,
        KindConversion conversion) {
    private static final String DEFAULT_MANAGER = "unknown";

    /** Creates a request for the kind that the path names. */
    public ResourceRequest(
            ServedKind requestedKind,
            Namespace namespace,
            String name,
            String subresource,
            ApiRequest request) {
        this(
                KindConversion.of(requestedKind).stored(),
                namespace,
                name,
                subresource,
                request,
                KindConversion.of(requestedKind));
    }

    /** Returns the kind that the path names, in which the client sends and receives objects. */
    public ServedKind requestedKind() {
        return conversion.requested();
    }

    /**
     * Returns the versions for field management. Only the status subresource manages the status.
     */
    ApiVersions versions() {
        return conversion.versions(
                kind.hasStatus() && !isStatus() ? List.of(List.of("status")) : List.of());
    }

    public ResourceKey key() {
        return key(name);
    }

    /** Returns the key of an object of the requested kind in the requested namespace. */
    public ResourceKey key(String objectName) {
        return new ResourceKey(kind.type(), namespace, objectName);
    }

    /**
     * Returns true if the request has {@code dryRun=All}.
     *
     * @throws ApiException 400 for any other non-empty value
     */
    public boolean isDryRun() {
        List<String> values = request.query().getOrDefault("dryRun", List.of());
        for (String value : values) {
            if (!value.equals("All") && !value.isEmpty()) {
                throw ApiErrors.badRequest("dryRun must be All, not \"" + value + "\"");
            }
        }
        return values.contains("All");
    }

    /** Returns this request with {@code dryRun=All}. */
    public ResourceRequest asDryRun() {
        return new ResourceRequest(
                kind,
                namespace,
                name,
                subresource,
                request.withParameter("dryRun", "All"),
                conversion);
    }

    /**
     * Returns the {@code fieldManager} parameter, which defaults to the User-Agent up to its first
     * slash.
     */
    public String fieldManager() {
        return request.parameter("fieldManager")
                .or(() ->
                        Optional.of(request.userAgent().split("/", 2)[0])
                                .filter(name -> !name.isEmpty()))
                .orElse(DEFAULT_MANAGER);
    }

    /** Returns the RBAC attributes of this request, with the verb derived from the HTTP method. */
    public AccessRequest.Resource accessRequest() {
        boolean isCollection = name.isEmpty();
        return accessRequest(
                switch (request.method()) {
                    case "GET" -> isCollection ? "list" : "get";
                    case "POST" -> "create";
                    case "PUT" -> "update";
                    case "PATCH" -> "patch";
                    case "DELETE" -> isCollection ? "deletecollection" : "delete";
                    default -> throw ApiErrors.methodNotAllowed();
                });
    }

    /**
     * Returns the RBAC attributes for a verb. A list or watch that selects one name needs
     * permission for that name only.
     */
    public AccessRequest.Resource accessRequest(String verb) {
        String objectName =
                name.isEmpty() && (verb.equals("list") || verb.equals("watch"))
                        ? ListSelector.of(request, requestedKind())
                                .fields()
                                .requiredName()
                                .orElse("")
                        : name;
        return new AccessRequest.Resource(
                verb,
                requestedKind().group(),
                subresource.isEmpty() ? kind.plural() : kind.plural() + "/" + subresource,
                kind.type().equals(ResourceType.NAMESPACES) ? Namespace.of(name) : namespace,
                objectName);
    }

    boolean isApply() {
        return RequestBodyParser.isApply(request);
    }

    boolean isStatus() {
        return subresource.equals("status");
    }

    boolean isFinalize() {
        return subresource.equals("finalize");
    }

    boolean isScale() {
        return subresource.equals("scale");
    }

    public UserIdentity caller() {
        return request.caller();
    }

    public String method() {
        return request.method();
    }

    /** Returns the renderer for the version and format that the client asked for. */
    public ObjectRenderer renderer(Instant now) {
        return ObjectRenderer.of(requestedKind(), request, now);
    }

    /** Returns the 422 error for an object of this kind. */
    ApiException invalid(String objectName, StatusCause cause) {
        return ApiErrors.invalid(kind.group(), kind.kind(), objectName, List.of(cause));
    }
}
