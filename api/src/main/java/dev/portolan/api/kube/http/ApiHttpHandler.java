package dev.portolan.api.kube.http;

import dev.portolan.api.access.AccessTrail;
import dev.portolan.api.access.Impersonation;
import dev.portolan.api.audit.AuditLog;
import dev.portolan.api.audit.RequestAudit;
import dev.portolan.api.flow.ClientConnection;
import dev.portolan.api.flow.FlowControl;
import dev.portolan.api.flow.RequestPermit;
import dev.portolan.api.kube.KubernetesApi;
import dev.portolan.api.listener.HttpsListener;
import dev.portolan.api.listener.RequestTracer;
import dev.portolan.api.listener.ServingEndpoint;
import dev.portolan.api.protocol.ApiErrors;
import dev.portolan.api.protocol.ApiRequest;
import dev.portolan.api.protocol.ApiResponse;
import dev.portolan.api.protocol.AuditAnnotations;
import dev.portolan.api.protocol.RequestUrl;
import dev.portolan.api.security.AuthenticationResult;
import dev.portolan.api.security.RequestAuthenticator;
import dev.portolan.api.security.UserIdentity;

import io.vertx.core.Vertx;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The HTTP entry point of the Kubernetes API. It authenticates each request on the event loop,
 * applies flow control, and runs a {@link Router} on a virtual thread.
 */
public final class ApiHttpHandler implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ApiHttpHandler.class);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

    private final Vertx vertx;
    private final Router api;
    private final RequestAuthenticator authenticator;
    private final AuditLog auditLog;
    private final FlowControl flowControl;
    private final RequestTracer tracer;
    private final ExecutorService executor;

    /** The responder to authenticated requests, such as {@link KubernetesApi}. It may block. */
    @FunctionalInterface
    public interface Router {
        ApiResponse handle(ApiRequest request, Optional<UserIdentity> impersonated);
    }

    /**
     * Creates the handler.
     *
     * @param name the prefix of thread names
     */
    public ApiHttpHandler(Vertx vertx, String name, Router api, ServingEndpoint endpoint) {
        this.auditLog = endpoint.security().audit();
        this.vertx = vertx;
        this.api = api;
        this.authenticator = endpoint.security().authenticator();
        this.flowControl = endpoint.flowControl();
        this.tracer = endpoint.tracer();
        this.executor =
                Executors.newThreadPerTaskExecutor(
                        Thread.ofVirtual().name(name + "-api-", 0).factory());
    }

    /** Handles a request; called on its event loop. */
    public void handle(HttpServerRequest request) {
        AuthenticationResult authentication = authenticate(request);
        UserIdentity caller =
                authentication instanceof AuthenticationResult.Authenticated authenticated
                        ? authenticated.identity()
                        : UserIdentity.ANONYMOUS;
        ClientConnection connection = ClientConnection.of(request);
        Optional<RequestPermit> permit =
                connection.beginRequest(caller)
                        ? flowControl.open(caller, connection.address())
                        : Optional.empty();
        if (permit.isEmpty()) {
            connection.abort();
            return;
        }
        connection.paceLike(permit.get());
        RequestAudit audit = auditLog.begin(request, authentication);
        var exchange =
                new ApiExchange(
                        vertx.getOrCreateContext(),
                        request,
                        permit.get(),
                        audit,
                        ClientTimeouts.DEFAULT);
        // No path that is open to anonymous clients takes a body.
        RequestBody body = exchange.readBody(!caller.equals(UserIdentity.ANONYMOUS));
        Function<byte[], ApiResponse> handler =
                authentication instanceof AuthenticationResult.Rejected
                        ? _ -> ApiErrors.unauthorized().status().toResponse()
                        : bytes ->
                                guarded(
                                        request,
                                        authentication,
                                        permit.get(),
                                        () -> callApi(request, caller, bytes, audit));
        try {
            exchange.start(body, handler, executor);
        } catch (RejectedExecutionException closing) {
            permit.get().close();
            connection.abort();
        }
    }

    private AuthenticationResult authenticate(HttpServerRequest request) {
        return authenticator.authenticate(
                Optional.ofNullable(request.getHeader(HttpHeaders.AUTHORIZATION)),
                () -> HttpsListener.peerCertificates(request.connection()));
    }

    /**
     * Calls the API, and makes a stream end with the permissions that opened it. A watch also ends
     * with its credentials. A pod's stream does not, because a client cannot resume it with a
     * renewed token.
     */
    private ApiResponse guarded(
            HttpServerRequest request,
            AuthenticationResult authentication,
            RequestPermit permit,
            Supplier<ApiResponse> call) {
        var trail = new AccessTrail();
        ApiResponse response = trail.record(call);
        if (response instanceof ApiResponse.Proxied) {
            permit.guardOutput(trail::requireStillGranted);
        } else if (response instanceof ApiResponse.Stream) {
            permit.guardOutput(() -> {
                if (!authenticate(request).equals(authentication)) {
                    throw ApiErrors.unauthorized();
                }
                trail.requireStillGranted();
            });
        }
        return response;
    }

    private ApiResponse callApi(
            HttpServerRequest request, UserIdentity caller, byte[] body, RequestAudit audit) {
        Optional<UserIdentity> impersonated = Impersonation.fromHeaders(request.headers());
        RequestUrl url = RequestUrl.parse(request.path(), request.query());
        var apiRequest =
                new ApiRequest(
                        request.method().name(),
                        url.path(),
                        url.query(),
                        header(request, HttpHeaders.ACCEPT),
                        header(request, HttpHeaders.CONTENT_TYPE),
                        header(request, HttpHeaders.USER_AGENT),
                        body,
                        caller);
        audit.recordRequestBody(apiRequest);
        return AuditAnnotations.sendTo(
                audit::addAnnotation,
                () ->
                        tracer.traceRequest(
                                apiRequest,
                                request.headers(),
                                () -> api.handle(apiRequest, impersonated)));
    }

    private static String header(HttpServerRequest request, CharSequence name) {
        String value = request.getHeader(name);
        return value == null ? "" : value;
    }

    /** Interrupts running requests, including watches, and waits briefly for them to end. */
    @Override
    public void close() {
        executor.shutdownNow();
        try {
            if (!executor.awaitTermination(CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                LOG.warn("event=api-requests-linger");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
