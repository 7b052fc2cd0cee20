package dev.portolan.api;

import dev.portolan.api.audit.AuditLog;
import dev.portolan.api.audit.RequestAudit;
import dev.portolan.api.flow.ClientConnection;
import dev.portolan.api.kube.KubernetesApi;
import dev.portolan.api.kube.discovery.SelfDescription;
import dev.portolan.api.kube.http.HttpEdge;
import dev.portolan.api.kube.verb.ObjectVerbs;
import dev.portolan.api.kube.watch.Watches;
import dev.portolan.api.schema.KindRegistry;
import dev.portolan.api.schema.OpenApiDocuments;
import dev.portolan.api.security.Authentication;
import dev.portolan.api.security.Identity;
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
 * <p>The server speaks HTTP/2 and HTTP/1.1 over TLS. Clients authenticate with a bearer token or a client certificate, and are authorized by the RBAC objects in the store.
 */
public final class ApiServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ApiServer.class);

    /**
 * Exceeds the longest watch, so only abandoned connections time out.
 */
    private static final Duration IDLE_DEADLINE = Duration.ofMinutes(70);

    /**
 * The HTTP/2 stream limit per connection. Each informer occupies a stream for its watch.
 */
    private static final int MAX_STREAMS = 1000;

    private static final int MAX_URL_BYTES = 16 * 1024;
    private static final int MAX_HEADER_BYTES = 64 * 1024;

    private final HttpsListener listener;

    private ApiServer(HttpsListener listener) {
        this.listener = listener;
    }

    /**
 * Starts a server and blocks until it is listening. Do not call this on an event loop.
 * @param kinds the kinds to serve
 * @param clock the source of creation timestamps and ages
 * @param random the source of UIDs and generated names; called from many threads
 * @throws ApiServerException if the port cannot be opened
 */
    public static ApiServer start(
            Vertx vertx,
            ApiOptions options,
            ResourceStore store,
            KindRegistry kinds,
            InstantSource clock,
            RandomGenerator random,
            ProtocolMount... mounts) {
        KubernetesApi api =
                new KubernetesApi(
                        kinds,
                        store,
                        new SelfDescription(
                                kinds,
                                options.kubernetesVersion(),
                                Once.of(() -> OpenApiDocuments.of(kinds))),
                        new ObjectVerbs(
                                store,
                                options.admissions(),
                                options.collectsGarbage(),
                                clock,
                                random),
                        new Watches(store, clock),
                        options.routes());
        AuditLog audit = options.endpoint().security().audit();
        HttpEdge edge =
                new HttpEdge(
                        vertx,
                        options.name(),
                        api,
                        options.endpoint().security().authenticator(),
                        audit,
                        options.endpoint().flow());
        HttpsListener listener =
                HttpsListener.open(
                        vertx,
                        options.endpoint(),
                        ApiServer::tuned,
                        request -> route(request, mounts, edge, audit),
                        edge::close);
        LOG.info("event=api_started cluster={} url={}", options.name(), listener.url());
        return new ApiServer(listener);
    }

    private static void route(
            HttpServerRequest request,
            ProtocolMount[] mounts,
            HttpEdge kubernetes,
            AuditLog audit) {
        for (ProtocolMount mount : mounts) {
            if (request.uri().startsWith(mount.prefix())) {
                handOver(request, mount, audit);
                return;
            }
        }
        kubernetes.handle(request);
    }

    /**
 * Audits a request and passes it to a mounted protocol. The request keeps counting as open, which disables the idle check: a mounted protocol closes its own connections.
 */
    private static void handOver(
            HttpServerRequest request, ProtocolMount mount, AuditLog auditLog) {
        List<X509Certificate> chain = HttpsListener.peerCertificates(request.connection());
        Identity client =
                chain.isEmpty()
                        ? Identity.ANONYMOUS
                        : new Identity(
                                "certificate " + chain.getFirst().getSubjectX500Principal(),
                                List.of());
        ClientConnection connection = ClientConnection.of(request);
        if (connection.beginRequest(client)) {
            RequestAudit audit = auditLog.begin(request, new Authentication.Authenticated(client));
            HttpServerResponse response = request.response();
            Runnable complete =
                    () ->
                            audit.completed(
                                    response.ended()
                                            ? response.getStatusCode()
                                            : RequestAudit.CLIENT_LEFT);
            response.endHandler(_ -> complete.run()).closeHandler(_ -> complete.run());
            mount.handler().accept(request, chain);
        } else {
            connection.abort();
        }
    }

    /**
 * Returns the bound port.
 */
    public int port() {
        return listener.port();
    }

    /**
 * Returns {@code https://HOST:PORT}, for use in a kubeconfig.
 */
    public String url() {
        return listener.url();
    }

    /**
 * Stops accepting requests, ends all watches, and blocks until the port is released.
 */
    @Override
    public void close() {
        listener.close();
    }

    private static HttpServerOptions tuned(HttpServerOptions options) {
        // No compression on the event loop: it would stall all users. See GzipEncoder.
        return options.setPerFrameWebSocketCompressionSupported(false)
                .setPerMessageWebSocketCompressionSupported(false)
                .setIdleTimeout((int) IDLE_DEADLINE.toSeconds())
                .setInitialSettings(new Http2Settings().setMaxConcurrentStreams(MAX_STREAMS))
                .setMaxInitialLineLength(MAX_URL_BYTES)
                .setMaxHeaderSize(MAX_HEADER_BYTES);
    }
}
