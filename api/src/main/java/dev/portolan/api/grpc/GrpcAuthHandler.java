package dev.portolan.api.grpc;

import dev.portolan.api.access.Impersonation;
import dev.portolan.api.access.RbacAuthorizer;
import dev.portolan.api.audit.AuditLog;
import dev.portolan.api.audit.RequestAudit;
import dev.portolan.api.kube.protocol.ApiException;
import dev.portolan.api.listener.EndpointSecurity;
import dev.portolan.api.listener.HttpsListener;
import dev.portolan.api.security.AuthenticationResult;
import dev.portolan.api.security.RequestAuthenticator;
import dev.portolan.api.security.UserIdentity;

import io.vertx.core.Handler;
import io.vertx.core.MultiMap;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.grpc.common.GrpcStatus;
import io.vertx.grpc.server.GrpcServerRequest;

import java.util.Objects;
import java.util.Optional;

/**
 * The first handler of every gRPC call: authenticates it, starts its audit record, and authorizes
 * impersonation. Health checks need no credentials.
 */
final class GrpcAuthHandler implements Handler<HttpServerRequest> {
    private static final String HEALTH_PATH_PREFIX = "/grpc.health.v1.Health/";
    private static final String AUTHORIZATION = "authorization";

    private final RequestAuthenticator authenticator;
    private final AuditLog auditLog;
    private final RbacAuthorizer rbacAuthorizer;
    private final GrpcFlowControl flowControl;
    private final Handler<HttpServerRequest> next;

    GrpcAuthHandler(
            EndpointSecurity security,
            RbacAuthorizer rbacAuthorizer,
            GrpcFlowControl flowControl,
            Handler<HttpServerRequest> next) {
        this.flowControl = flowControl;
        this.authenticator = security.authenticator();
        this.auditLog = security.audit();
        this.rbacAuthorizer = rbacAuthorizer;
        this.next = next;
    }

    @Override
    public void handle(HttpServerRequest request) {
        if (String.valueOf(request.path()).startsWith(HEALTH_PATH_PREFIX)) {
            flowControl.admit(request, UserIdentity.ANONYMOUS, RequestAudit.NONE, next);
            return;
        }
        AuthenticationResult authentication = authenticate(request.headers(), request.connection());
        RequestAudit audit = auditLog.begin(request, authentication);
        switch (authentication) {
            case AuthenticationResult.Authenticated authenticated ->
                    flowControl.admit(
                            request,
                            authenticated.identity(),
                            audit,
                            admitted -> checkImpersonation(admitted, authenticated.identity()));
            case AuthenticationResult.Anonymous anonymous ->
                    rejectUnauthenticated(
                            request,
                            audit,
                            "this call needs the metadata \"authorization: Bearer TOKEN\" or a"
                                    + " client certificate");
            case AuthenticationResult.Rejected rejected ->
                    rejectUnauthenticated(request, audit, rejected.reason());
        }
    }

    /**
     * Authorizes impersonation on a worker thread, because tenants control how many bindings must
     * be read.
     */
    private void checkImpersonation(HttpServerRequest request, UserIdentity caller) {
        Optional<UserIdentity> impersonated;
        try {
            impersonated = Impersonation.fromHeaders(request.headers());
        } catch (ApiException e) {
            GrpcFlowControl.reject(request, GrpcStatus.INVALID_ARGUMENT, e.status().message());
            return;
        }
        if (impersonated.isEmpty()) {
            next.handle(request);
            return;
        }
        request.pause();
        Objects.requireNonNull(Vertx.currentContext())
                .executeBlocking(() -> {
                    if (!request.response().closed()) {
                        Impersonation.authorize(rbacAuthorizer, caller, impersonated.get());
                    }
                    return true;
                })
                .onComplete(result -> {
                    request.resume();
                    if (request.response().closed()) {
                        return;
                    }
                    if (result.succeeded()) {
                        next.handle(request);
                    } else {
                        GrpcFlowControl.reject(
                                request,
                                result.cause() instanceof ApiException
                                        ? GrpcStatus.PERMISSION_DENIED
                                        : GrpcStatusMapper.statusOf(result.cause()),
                                String.valueOf(result.cause().getMessage()));
                    }
                });
    }

    /** Returns the identity that an admitted call acts as. */
    UserIdentity caller(GrpcServerRequest<?, ?> call) {
        if (authenticate(call.headers(), call.connection())
                instanceof AuthenticationResult.Authenticated authenticated) {
            return Impersonation.fromHeaders(call.headers())
                    .map(UserIdentity::withAuthenticatedGroup)
                    .orElse(authenticated.identity());
        }
        throw new RpcException(RpcException.Reason.FORBIDDEN, "the token is no longer valid");
    }

    GrpcWriteAudit writeAudit(GrpcServerRequest<?, ?> call) {
        return new GrpcWriteAudit(
                auditLog,
                authenticate(call.headers(), call.connection()),
                call.headers(),
                call.connection().remoteAddress());
    }

    private AuthenticationResult authenticate(MultiMap headers, HttpConnection connection) {
        return authenticator.authenticate(
                Optional.ofNullable(headers.get(AUTHORIZATION)),
                () -> HttpsListener.peerCertificates(connection));
    }

    private void rejectUnauthenticated(
            HttpServerRequest request, RequestAudit audit, String reason) {
        flowControl.admit(
                request,
                UserIdentity.ANONYMOUS,
                audit,
                admitted -> GrpcFlowControl.reject(admitted, GrpcStatus.UNAUTHENTICATED, reason));
    }
}
