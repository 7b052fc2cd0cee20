package dev.portolan.api.kube;

import dev.portolan.api.access.Impersonation;
import dev.portolan.api.access.RbacAuthorizer;
import dev.portolan.api.kube.discovery.ApiDiscoveryHandler;
import dev.portolan.api.kube.review.AccessReviewHandler;
import dev.portolan.api.kube.review.TokenHandler;
import dev.portolan.api.kube.verb.ResourceInterceptor;
import dev.portolan.api.kube.verb.ResourceRequest;
import dev.portolan.api.kube.verb.VerbDispatcher;
import dev.portolan.api.kube.watch.WatchHandler;
import dev.portolan.api.protocol.ApiErrors;
import dev.portolan.api.protocol.ApiException;
import dev.portolan.api.protocol.ApiRequest;
import dev.portolan.api.protocol.ApiResponse;
import dev.portolan.api.protocol.NonResourceRoute;
import dev.portolan.api.protocol.RequestPath;
import dev.portolan.api.protocol.ResponseWarnings;
import dev.portolan.api.schema.KindCatalog;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.api.security.UserIdentity;
import dev.portolan.model.access.AccessRequest;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoreException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The router of the Kubernetes API: it applies impersonation and passes each request to the handler
 * for its path.
 *
 * <p>Thread-safe. Calls block, so make them on virtual threads.
 */
public final class KubernetesApi {
    private static final Logger LOG = LoggerFactory.getLogger(KubernetesApi.class);

    /** Paths that need no authentication. */
    private static final Set<String> ANONYMOUS_PATHS =
            Set.of("/version", "/version/", "/healthz", "/livez", "/readyz");

    private final KindCatalog kinds;
    private final Runnable afterCrdWrite;
    private final HealthChecks health;
    private final TokenHandler tokenHandler;
    private final ApiDiscoveryHandler discovery;
    private final VerbDispatcher dispatcher;
    private final WatchHandler watchHandler;
    private final List<NonResourceRoute> routes;
    private final ResourceInterceptor interceptor;
    private final RbacAuthorizer rbacAuthorizer;
    private final AccessReviewHandler accessReviewHandler;

    /**
     * Creates the router.
     *
     * @param afterCrdWrite called after a client has changed a CustomResourceDefinition
     * @param routes additional paths outside the Kubernetes API
     * @param controllerFailure returns the reason why the node is not live, if any
     */
    public KubernetesApi(
            KindCatalog kinds,
            Runnable afterCrdWrite,
            ResourceStore store,
            ApiDiscoveryHandler discovery,
            VerbDispatcher dispatcher,
            WatchHandler watchHandler,
            TokenHandler tokenHandler,
            List<NonResourceRoute> routes,
            ResourceInterceptor interceptor,
            Supplier<Optional<String>> controllerFailure) {
        this.interceptor = interceptor;
        this.kinds = kinds;
        this.afterCrdWrite = afterCrdWrite;
        this.health = new HealthChecks(store, controllerFailure);
        this.tokenHandler = tokenHandler;
        this.discovery = discovery;
        this.dispatcher = dispatcher;
        this.watchHandler = watchHandler;
        this.rbacAuthorizer = RbacAuthorizer.backedBy(store);
        this.accessReviewHandler = new AccessReviewHandler(rbacAuthorizer);
        this.routes =
                routes.stream()
                        .sorted(
                                Comparator.comparingInt(
                                                (NonResourceRoute route) -> route.prefix().length())
                                        .reversed())
                        .toList();
    }

    /** Handles a request. Errors are returned as Status responses, not thrown. */
    public ApiResponse handle(ApiRequest request) {
        return handle(request, Optional.empty());
    }

    /**
     * Handles a request that may impersonate another user.
     *
     * @param impersonated the identity from the {@code Impersonate-*} headers, if any
     */
    public ApiResponse handle(ApiRequest request, Optional<UserIdentity> impersonated) {
        return ResponseWarnings.collect(() -> handleOrFail(request, impersonated));
    }

    private ApiResponse handleOrFail(ApiRequest request, Optional<UserIdentity> impersonated) {
        try {
            if (impersonated.isEmpty()) {
                return route(request);
            }
            return route(
                    request.withCaller(
                            Impersonation.authorize(
                                    rbacAuthorizer, request.caller(), impersonated.get())));
        } catch (ApiException e) {
            return e.status().toResponse();
        } catch (StoreException e) {
            return ApiErrors.fromStoreException(e).toResponse();
        } catch (RuntimeException e) {
            LOG.error(
                    "event=request-failed method={} path={}", request.method(), request.path(), e);
            return ApiErrors.internal("see the server's log").toResponse();
        }
    }

    private ApiResponse route(ApiRequest request) {
        String path = request.path();
        if (request.caller().equals(UserIdentity.ANONYMOUS) && !ANONYMOUS_PATHS.contains(path)) {
            throw new ApiException(
                    403,
                    "Forbidden",
                    "forbidden: User \"system:anonymous\" cannot %s path \"%s\""
                            .formatted(request.method().toLowerCase(Locale.ROOT), path));
        }
        for (NonResourceRoute route : routes) {
            if (path.startsWith(route.prefix())) {
                if (!route.handlerAuthorizes()) {
                    rbacAuthorizer.require(
                            request.caller(),
                            new AccessRequest.NonResource(
                                    request.method().toLowerCase(Locale.ROOT), path));
                }
                return route.handler().handle(request);
            }
        }
        return switch (path) {
            case "/version", "/version/" -> discovery.version();
            default -> {
                if (path.startsWith("/openapi/")) {
                    yield discovery.openApi(request);
                }
                yield health.handle(request)
                        .orElseGet(() ->
                                route(
                                        RequestPath.parse(path)
                                                .orElseThrow(ApiErrors::pathNotFound),
                                        request));
            }
        };
    }

    private ApiResponse route(RequestPath path, ApiRequest request) {
        return switch (path) {
            case RequestPath.CoreVersions ignored -> discovery.root(true, request);
            case RequestPath.Groups ignored -> discovery.root(false, request);
            case RequestPath.Group(String group) -> discovery.group(group);
            case RequestPath.Resources(String group, String version) ->
                    discovery.resources(group, version);
            case RequestPath.Resource resource ->
                    accessReviewHandler
                            .handle(resource, request)
                            .or(() -> tokenHandler.handle(resource, request))
                            .orElseGet(() -> routeResource(resource, request));
        };
    }

    private ApiResponse routeResource(RequestPath.Resource path, ApiRequest request) {
        boolean isRead = request.method().equals("GET");
        // A write must not be pruned by a schema that another node has already replaced.
        ReadConsistency level = isRead ? ReadConsistency.LOCAL : ReadConsistency.LINEARIZABLE;
        ServedKind kind =
                kinds.byPath(path.group(), path.version(), path.plural(), level)
                        .orElseThrow(ApiErrors::pathNotFound);
        boolean hasNamespace = !path.namespace().isNone();
        if (hasNamespace && !kind.namespaced()) {
            throw ApiErrors.pathNotFound();
        }
        if (kind.namespaced() && !hasNamespace && !(isRead && path.isCollection())) {
            throw ApiErrors.badRequest(
                    "the server needs the namespace of %s: .../namespaces/NAMESPACE/%s/NAME"
                            .formatted(kind.type(), kind.plural()));
        }
        // Otherwise the audit log would name another verb or resource than the one that is served.
        if (isRead
                ? path.isWatch(request.query()) && !path.subresource().isEmpty()
                : path.legacyWatch()) {
            throw ApiErrors.pathNotFound();
        }
        if (isRead && path.isWatch(request.query())) {
            var watch =
                    new ResourceRequest(
                            kind,
                            path.namespace(),
                            path.name(),
                            "",
                            withNameSelector(path, request));
            return interceptor.handle(
                    watch,
                    /* isWatch= */ true,
                    () -> watchStore(withoutSystemSecrets(watch, "watch")));
        }
        var resourceRequest =
                new ResourceRequest(
                        kind, path.namespace(), path.name(), path.subresource(), request);
        ApiResponse response =
                interceptor.handle(
                        resourceRequest,
                        /* isWatch= */ false,
                        () -> dispatcher.handle(withoutSystemSecrets(resourceRequest, "list")));
        if (!isRead && kind.type().equals(ResourceType.CUSTOM_RESOURCE_DEFINITIONS)) {
            afterCrdWrite.run();
        }
        return response;
    }

    private ApiResponse watchStore(ResourceRequest watch) {
        rbacAuthorizer.require(watch.caller(), watch.accessRequest("watch"));
        return watchHandler.watch(watch.requestedKind(), watch.namespace(), watch.request());
    }

    /**
     * Leaves the members' credentials out of a read of all Secrets, unless the caller may read
     * them.
     */
    private ResourceRequest withoutSystemSecrets(ResourceRequest read, String verb) {
        if (!read.kind().type().equals(ResourceType.SECRETS) || !read.namespace().isNone()) {
            return read;
        }
        String hidden =
                Namespace.WITH_CREDENTIALS.stream()
                        .filter(namespace ->
                                !rbacAuthorizer.allows(
                                        read.caller(),
                                        AccessRequest.Resource.of(
                                                verb, ResourceType.SECRETS, namespace)))
                        .map(namespace -> "metadata.namespace!=" + namespace)
                        .collect(Collectors.joining(","));
        return hidden.isEmpty()
                ? read
                : new ResourceRequest(
                        read.kind(), Namespace.NONE, "", "", withFieldTerm(read.request(), hidden));
    }

    /** Turns a watch of one object into a watch of its collection with a field selector. */
    private static ApiRequest withNameSelector(RequestPath.Resource path, ApiRequest request) {
        String name = path.name();
        if (name.startsWith("=") || name.contains(",") || !name.equals(name.trim())) {
            throw ApiErrors.badRequest(
                    "a field selector cannot express the name \""
                            + name
                            + "\"; watch the collection");
        }
        return path.isCollection()
                ? request
                : withFieldTerm(request, "metadata.name=" + path.name());
    }

    private static ApiRequest withFieldTerm(ApiRequest request, String term) {
        String selector =
                term
                        + request.parameter("fieldSelector")
                                .map(existing -> "," + existing)
                                .orElse("");
        return request.withParameter("fieldSelector", selector);
    }
}
