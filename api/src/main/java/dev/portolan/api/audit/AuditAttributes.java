package dev.portolan.api.audit;

import dev.portolan.api.protocol.ApiException;
import dev.portolan.api.protocol.RequestPath;
import dev.portolan.api.protocol.RequestUrl;
import dev.portolan.api.query.FieldSelector;
import dev.portolan.model.resource.ResourceType;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The attributes of a request that audit rules match.
 *
 * @param verb the Kubernetes verb, or the lower-case HTTP method for non-resource requests,
 *     including gRPC calls
 */
record AuditAttributes(String verb, String path, Optional<RequestPath.Resource> resource) {
    /** Classifies a request. A URL that does not parse is treated as a non-resource request. */
    static AuditAttributes of(AuditedRequest request) {
        String method = request.method().toLowerCase(Locale.ROOT);
        try {
            RequestUrl url = RequestUrl.parse(request.path(), request.query());
            return RequestPath.parse(url.path()).orElse(null)
                            instanceof RequestPath.Resource resource
                    ? ofResourceRequest(method, url.path(), resource, url.query())
                    : new AuditAttributes(method, url.path(), Optional.empty());
        } catch (ApiException e) {
            return new AuditAttributes(method, request.path(), Optional.empty());
        }
    }

    private static AuditAttributes ofResourceRequest(
            String method,
            String path,
            RequestPath.Resource resource,
            Map<String, List<String>> query) {
        String verb =
                switch (method) {
                    case "get", "head", "options" -> {
                        if (resource.isWatch(query)) {
                            yield "watch";
                        }
                        yield resource.isCollection() ? "list" : "get";
                    }
                    case "post" -> "create";
                    case "put" -> "update";
                    case "delete" -> resource.isCollection() ? "deletecollection" : "delete";
                    default -> method;
                };
        String name =
                resource.isCollection() && method.equals("get")
                        ? nameFromFieldSelector(resource, query)
                        : resource.name();
        return new AuditAttributes(verb, path, Optional.of(resource.withName(name)));
    }

    private static String nameFromFieldSelector(
            RequestPath.Resource resource, Map<String, List<String>> query) {
        try {
            return FieldSelector.parse(
                            query.getOrDefault("fieldSelector", List.of("")).getFirst(),
                            new ResourceType(resource.group(), resource.plural()))
                    .requiredName()
                    .orElse("");
        } catch (ApiException | IllegalArgumentException e) {
            return ""; // The API rejects the request, and that is logged.
        }
    }

    /** Returns the namespace, or an empty string. For a Namespace object, returns its own name. */
    String namespace() {
        return resource.map(target ->
                        isFor(ResourceType.NAMESPACES) ? target.name() : target.namespace().name())
                .orElse("");
    }

    /** Returns the type of the request if its objects hold secret data. */
    Optional<ResourceType> secretType() {
        return ResourceType.SECRET_TYPES.stream().filter(this::isFor).findAny();
    }

    boolean isFor(ResourceType type) {
        return resource.filter(target ->
                        target.group().equals(type.group())
                                && target.plural().equals(type.plural()))
                .isPresent();
    }
}
