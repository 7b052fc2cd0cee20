package dev.portolan.api;

import dev.portolan.api.admission.dynamic.DynamicAdmission;
import dev.portolan.api.audit.RequestAudit;
import dev.portolan.api.crd.CrdReconciler;
import dev.portolan.api.flow.ClientConnection;
import dev.portolan.api.kube.KubernetesApi;
import dev.portolan.api.kube.discovery.ApiDiscoveryHandler;
import dev.portolan.api.kube.http.ApiHttpHandler;
import dev.portolan.api.kube.http.SpdyUpgrades;
import dev.portolan.api.kube.review.TokenHandler;
import dev.portolan.api.kube.verb.VerbDispatcher;
import dev.portolan.api.kube.watch.WatchHandler;
import dev.portolan.api.listener.EndpointSecurity;
import dev.portolan.api.listener.HttpsListener;
import dev.portolan.api.schema.KindCatalog;
import dev.portolan.api.security.AuthenticationResult;
import dev.portolan.api.security.UserIdentity;
import dev.portolan.controller.ControllerRuntime;
import dev.portolan.model.control.Leadership;
import dev.portolan.model.control.Term;
import dev.portolan.model.resource.ResourceStore;

import io.vertx.core.Vertx;
import io.vertx.core.http.Http2Settings;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * A Kubernetes API server backed by a resource store, for kubectl, Helm and informers.
 *
 * <p>The server speaks HTTP/2 and HTTP/1.1 over TLS. Clients authenticate with a bearer token or a
 * client certificate, and are authorized by the RBAC objects in the store.
 */
public final class ApiServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ApiServer.class);

    /** Exceeds the longest watch, so only abandoned connections time out. */
    private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(70);

    /** The HTTP/2 stream limit per connection. Each informer occupies a stream for its watch. */
    private static final int MAX_CONCURRENT_STREAMS = 1000;

    private static final int MAX_URL_BYTES = 16 * 1024;
    private static final int MAX_HEADER_BYTES = 16 * 1024;

    private final HttpsListener listener;
    private final KubernetesApi api;
    private final ControllerRuntime crds;

    private ApiServer(HttpsListener listener, KubernetesApi api, ControllerRuntime crds) {
        this.listener = listener;
        this.api = api;
        this.crds = crds;
    }

    /**
     * Starts a server and blocks until it is listening. Do not call this on an event loop.
     *
     * @param kinds the kinds to serve, which must follow the same store
     * @param clock the source of creation timestamps and ages
     * @param random the source of UIDs and generated names; called from many threads
     * @throws ApiStartupException if the port cannot be opened
     */
    public static ApiServer start(
            Vertx vertx,
            ApiServerOptions options,
            ResourceStore store,
            KindCatalog kinds,
            InstantSource clock,
            RandomGenerator random,
            ProtocolMount... mounts) {
        return start(
                vertx,
                options,
                store,
                kinds,
                new DynamicAdmission(store, kinds),
                clock,
                random,
                mounts);
    }

    /** Starts a server that shares its admission policies and webhooks with other entry points. */
    public static ApiServer start(
            Vertx vertx,
            ApiServerOptions options,
            ResourceStore store,
            KindCatalog kinds,
            DynamicAdmission dynamicAdmission,
            InstantSource clock,
            RandomGenerator random,
            ProtocolMount... mounts) {
        VerbDispatcher verbs =
                new VerbDispatcher(
                        store,
                        options.admissions(),
                        dynamicAdmission,
                        options.translations(),
                        options.collectsGarbage(),
                        clock,
                        random);
        var crds = new CrdReconciler(kinds, store, verbs::deleteAll, clock);
        KubernetesApi api =
                new KubernetesApi(
                        kinds,
                        crds::updateStatuses,
                        store,
                        new ApiDiscoveryHandler(kinds, options.kubernetesVersion()),
                        verbs,
                        new WatchHandler(store, clock),
                        new TokenHandler(
                                store, options.endpoint().security().authenticator(), clock),
                        options.routes(),
                        options.interceptor(),
                        options.controllerFailure());
        EndpointSecurity security = options.endpoint().security();
        ApiHttpHandler httpHandler =
                new ApiHttpHandler(vertx, options.name(), api::handle, options.endpoint());
        HttpsListener listener =
                HttpsListener.open(
                        vertx,
                        options.endpoint(),
                        ApiServer::configureHttp,
                        SpdyUpgrades::install,
                        request -> route(request, mounts, httpHandler, security),
                        httpHandler::close);
        LOG.info("event=api-started cluster={} url={}", options.name(), listener.url());
        var ports =
                new ControllerRuntime.Ports(
                        store, Leadership.always(new Term(0)), (_, _, _, _) -> {});
        return new ApiServer(
                listener, api, ControllerRuntime.start(ports, List.of(crds.controller())));
    }

    private static void route(
            HttpServerRequest request,
            ProtocolMount[] mounts,
            ApiHttpHandler kubernetesHandler,
            EndpointSecurity security) {
        for (ProtocolMount mount : mounts) {
            if (request.uri().startsWith(mount.prefix())) {
                dispatchToMount(request, mount, security);
                return;
            }
        }
        kubernetesHandler.handle(request);
    }

    /**
     * Audits a request and passes it to a mounted protocol. The request keeps counting as open,
     * which disables the idle check: a mounted protocol closes its own connections.
     */
    private static void dispatchToMount(
            HttpServerRequest request, ProtocolMount mount, EndpointSecurity security) {
        List<X509Certificate> chain = HttpsListener.peerCertificates(request.connection());
        UserIdentity client =
                chain.isEmpty()
                        ? UserIdentity.ANONYMOUS
                        : new UserIdentity(
                                "certificate " + chain.getFirst().getSubjectX500Principal(),
                                List.of());
        ClientConnection connection = ClientConnection.of(request);
        boolean isValid =
                !chain.isEmpty() && security.authenticator().refusalOf(chain).get().isEmpty();
        if (connection.beginRequest(isValid ? client : UserIdentity.ANONYMOUS)) {
            RequestAudit audit =
                    security.audit().begin(request, new AuthenticationResult.Authenticated(client));
            HttpServerResponse response = request.response();
            Runnable completeAudit =
                    () ->
                            audit.completed(
                                    response.ended()
                                            ? response.getStatusCode()
                                            : RequestAudit.CLIENT_CLOSED_REQUEST);
            response.endHandler(_ -> completeAudit.run()).closeHandler(_ -> completeAudit.run());
            mount.handler().accept(request, isValid ? chain : List.of());
        } else {
            connection.abort();
        }
    }

    /** Returns the request handling behind this server, so that another port can share it. */
    public ApiHttpHandler.Router router() {
        return api::handle;
    }

    /** Returns the bound port. */
    public int port() {
        return listener.port();
    }

    /** Returns {@code https://HOST:PORT}, for use in a kubeconfig. */
    public String url() {
        return listener.url();
    }

    /** Stops accepting connections, and gives the requests in flight {@code grace} to finish. */
    public void drain(Duration grace) {
        listener.drain(grace);
    }

    /** Stops accepting requests, ends all watches, and blocks until the port is released. */
    @Override
    public void close() {
        listener.close();
        crds.close();
    }

    private static HttpServerOptions configureHttp(HttpServerOptions options) {
        // No compression on the event loop: it would stall all users. See GzipEncoder.
        return options.setPerFrameWebSocketCompressionSupported(false)
                .setPerMessageWebSocketCompressionSupported(false)
                .setIdleTimeout((int) IDLE_TIMEOUT.toSeconds())
                .setInitialSettings(
                        new Http2Settings().setMaxConcurrentStreams(MAX_CONCURRENT_STREAMS))
                .setMaxInitialLineLength(MAX_URL_BYTES)
                .setMaxHeaderSize(MAX_HEADER_BYTES);
    }
}
