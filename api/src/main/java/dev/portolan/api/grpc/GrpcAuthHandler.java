package dev.portolan.api.grpc;

import dev.portolan.api.audit.AuditLog;
import dev.portolan.api.audit.RequestAudit;
import dev.portolan.api.listener.EndpointSecurity;
import dev.portolan.api.listener.HttpsListener;
import dev.portolan.api.security.AuthenticationResult;
import dev.portolan.api.security.RequestAuthenticator;
import dev.portolan.api.security.UserIdentity;

import io.vertx.core.Handler;
import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.grpc.common.GrpcStatus;
import io.vertx.grpc.server.GrpcServerRequest;

import java.util.Optional;

/**
 * The first handler of every gRPC call: authenticates it, starts its audit record, and applies flow
 * control. Health checks need no credentials.
 */
final class GrpcAuthHandler implements Handler<HttpServerRequest> {
    private static final String HEALTH_PATH_PREFIX = "/grpc.health.v1.Health/";
    private static final String AUTHORIZATION = "authorization";

    private final RequestAuthenticator authenticator;
    private final AuditLog auditLog;

    private final GrpcFlowControl flowControl;
    private final Handler<HttpServerRequest> next;

    GrpcAuthHandler(
            EndpointSecurity security,
            GrpcFlowControl flowControl,
            Handler<HttpServerRequest> next) {
        this.flowControl = flowControl;
        this.authenticator = security.authenticator();
        this.auditLog = security.audit();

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
                    flowControl.admit(request, authenticated.identity(), audit, next);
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
     * Verifies the credentials of an admitted call again, and returns the identity before
     * impersonation.
     *
     * @throws RpcException if they have expired or been revoked
     */
    UserIdentity caller(GrpcServerRequest<?, ?> call) {
        if (authenticate(call.headers(), call.connection())
                instanceof AuthenticationResult.Authenticated authenticated) {
            return authenticated.identity();
        }
        throw new RpcException(RpcException.Reason.UNAUTHENTICATED, "the token is no longer valid");
    }

    GrpcWriteAudit writeAudit(GrpcServerRequest<?, ?> call, UserIdentity caller) {
        return new GrpcWriteAudit(
                auditLog,
                new AuthenticationResult.Authenticated(caller),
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
