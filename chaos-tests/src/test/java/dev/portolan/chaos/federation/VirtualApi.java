package dev.portolan.chaos.federation;

import dev.portolan.api.crd.CrdReconciler;
import dev.portolan.api.kube.KubernetesApi;
import dev.portolan.api.kube.discovery.ApiDiscoveryHandler;
import dev.portolan.api.kube.http.ApiHttpHandler;
import dev.portolan.api.kube.review.TokenHandler;
import dev.portolan.api.kube.verb.ResourceInterceptor;
import dev.portolan.api.kube.verb.VerbDispatcher;
import dev.portolan.api.kube.watch.WatchHandler;
import dev.portolan.api.protocol.ApiRequest;
import dev.portolan.api.protocol.ApiResponse;
import dev.portolan.api.protocol.NonResourceRoute;
import dev.portolan.api.protocol.RequestUrl;
import dev.portolan.api.schema.KindCatalog;
import dev.portolan.api.security.BearerTokens;
import dev.portolan.api.security.RequestAuthenticator;
import dev.portolan.api.security.UserIdentity;
import dev.portolan.controller.Controller;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceStore;

import java.io.ByteArrayOutputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;

/** The real handlers of a Kubernetes API server, called by an administrator without a network. */
final class VirtualApi {
    static final String KUBERNETES_VERSION = "v1.34.3";
    private static final UserIdentity ADMINISTRATOR = UserIdentity.administrator("operator");

    private final KubernetesApi api;
    private final CrdReconciler crds;

    VirtualApi(
            ResourceStore store,
            KindCatalog kinds,
            VerbDispatcher verbs,
            List<NonResourceRoute> routes,
            InstantSource clock) {
        crds = new CrdReconciler(kinds, store, verbs::deleteAll, clock);
        api =
                new KubernetesApi(
                        kinds,
                        crds::updateStatuses,
                        store,
                        new ApiDiscoveryHandler(kinds, KUBERNETES_VERSION),
                        verbs,
                        new WatchHandler(store, clock),
                        new TokenHandler(store, new RequestAuthenticator(BearerTokens.NONE), clock),
                        routes,
                        ResourceInterceptor.NONE,
                        Optional::empty);
    }

    ApiHttpHandler.Router router() {
        return api::handle;
    }

    Controller<?> crdController() {
        return crds.controller();
    }

    ApiResponse.Buffered send(
            String method, URI uri, String accept, String contentType, String body) {
        RequestUrl url = RequestUrl.parse(uri.getRawPath(), uri.getRawQuery());
        ApiResponse response =
                api.handle(
                        new ApiRequest(
                                method,
                                url.path(),
                                url.query(),
                                accept,
                                contentType,
                                "simulation",
                                body.getBytes(StandardCharsets.UTF_8),
                                ADMINISTRATOR));
        if (response instanceof ApiResponse.Chunked list) {
            var bytes = new ByteArrayOutputStream();
            list.chunks().forEachRemaining(bytes::writeBytes);
            return new ApiResponse.Buffered(200, list.headers(), bytes.toByteArray());
        }
        var buffered = (ApiResponse.Buffered) response;
        if (buffered.code() == 500) {
            throw new Violation(
                    Violation.Invariant.NO_INTERNAL_ERROR,
                    method + " " + uri + ": " + Document.parse(buffered.body()).text("message"));
        }
        return buffered;
    }
}
