package dev.portolan.api.grpc;

import dev.portolan.api.EndpointSecurity;
import dev.portolan.api.HttpsListener;
import dev.portolan.api.access.Impersonation;
import dev.portolan.api.access.Permissions;
import dev.portolan.api.audit.AuditLog;
import dev.portolan.api.audit.RequestAudit;
import dev.portolan.api.kube.protocol.ApiException;
import dev.portolan.api.security.Authentication;
import dev.portolan.api.security.Authenticator;
import dev.portolan.api.security.Identity;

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
 * The first handler of every gRPC call: authenticates it, starts its audit record, and authorizes impersonation. Health checks need no credentials.
 */
final class Callers implements Handler<HttpServerRequest> {
    private static final String HEALTH = "/grpc.health.v1.Health/";
    private static final String AUTHORIZATION = "authorization";

    private final Authenticator authenticator;
    private final AuditLog auditLog;
    private final Permissions permissions;
    private final CallAdmission admission;
    private final Handler<HttpServerRequest> next;

    Callers(
            EndpointSecurity security,
            Permissions permissions,
            CallAdmission admission,
            Handler<HttpServerRequest> next) {
        this.admission = admission;
        this.authenticator = security.authenticator();
        this.auditLog = security.audit();
        this.permissions = permissions;
        this.next = next;
    }

    @Override
    public void handle(HttpServerRequest request) {
        if (String.valueOf(request.path()).startsWith(HEALTH)) {
            admission.admit(request, Identity.ANONYMOUS, RequestAudit.NONE, next);
            return;
        }
        Authentication authentication = authenticate(request.headers(), request.connection());
        RequestAudit audit = auditLog.begin(request, authentication);
        switch (authentication) {
            case Authentication.Authenticated known ->
                    admission.admit(
                            request,
                            known.identity(),
                            audit,
                            admitted -> checkImpersonation(admitted, known.identity()));
            case Authentication.Anonymous nobody ->
                    refuse(
                            request,
                            audit,
                            "this call needs the metadata \"authorization: Bearer TOKEN\" or a"
                                    + " client certificate");
            case Authentication.Refused refused -> refuse(request, audit, refused.why());
        }
    }

    /**
 * Authorizes impersonation on a worker thread, because tenants control how many bindings must be read.
 */
    private void checkImpersonation(HttpServerRequest request, Identity caller) {
        Optional<Identity> wanted;
        try {
            wanted = Impersonation.requested(request.headers());
        } catch (ApiException e) {
            CallAdmission.refuse(request, GrpcStatus.INVALID_ARGUMENT, e.failure().message());
            return;
        }
        if (wanted.isEmpty()) {
            next.handle(request);
            return;
        }
        request.pause();
        Objects.requireNonNull(Vertx.currentContext())
                .executeBlocking(() -> {
                    if (!request.response().closed()) {
                        Impersonation.require(permissions, caller, wanted.get());
                    }
                    return true;
                })
                .onComplete(checked -> {
                    request.resume();
                    if (request.response().closed()) {
                        return;
                    }
                    if (checked.succeeded()) {
                        next.handle(request);
                    } else {
                        CallAdmission.refuse(
                                request,
                                checked.cause() instanceof ApiException
                                        ? GrpcStatus.PERMISSION_DENIED
                                        : Statuses.of(checked.cause()),
                                String.valueOf(checked.cause().getMessage()));
                    }
                });
    }

    /** Returns the identity that an admitted call acts as. */
    Identity caller(GrpcServerRequest<?, ?> call) {
        if (authenticate(call.headers(), call.connection())
                instanceof Authentication.Authenticated known) {
            return Impersonation.requested(call.headers())
                    .map(Identity::authenticated)
                    .orElse(known.identity());
        }
        throw new QueryException(QueryException.Reason.FORBIDDEN, "the token is no longer valid");
    }

    WriteAudit writeAudit(GrpcServerRequest<?, ?> call) {
        return new WriteAudit(
                auditLog,
                authenticate(call.headers(), call.connection()),
                call.headers(),
                call.connection().remoteAddress());
    }

    private Authentication authenticate(MultiMap headers, HttpConnection connection) {
        return authenticator.authenticate(
                Optional.ofNullable(headers.get(AUTHORIZATION)),
                () -> HttpsListener.peerCertificates(connection));
    }

    private void refuse(HttpServerRequest request, RequestAudit audit, String why) {
        admission.admit(
                request,
                Identity.ANONYMOUS,
                audit,
                admitted -> CallAdmission.refuse(admitted, GrpcStatus.UNAUTHENTICATED, why));
    }
}
