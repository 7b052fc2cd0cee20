package dev.portolan.api.grpc;

import dev.portolan.api.audit.RequestAudit;
import dev.portolan.api.flow.ClientConnection;
import dev.portolan.api.flow.FlowControl;
import dev.portolan.api.flow.RequestPermit;
import dev.portolan.api.flow.ThrottledException;
import dev.portolan.api.protocol.AuditAnnotations;
import dev.portolan.api.security.UserIdentity;
import dev.portolan.model.net.GrpcStatusMessage;

import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.grpc.common.GrpcStatus;

import java.util.Optional;

/** Applies flow control to a gRPC call before its message is read. Runs on event loops. */
final class GrpcFlowControl {
    private static final ScopedValue<Future<Void>> CLOSED = ScopedValue.newInstance();

    private final Vertx vertx;
    private final FlowControl flow;

    GrpcFlowControl(Vertx vertx, FlowControl flow) {
        this.vertx = vertx;
        this.flow = flow;
    }

    /** Passes the call to {@code next}, or rejects it. */
    void admit(
            HttpServerRequest request,
            UserIdentity caller,
            RequestAudit audit,
            Handler<HttpServerRequest> next) {
        GrpcCallAudit.attach(request, audit);
        ClientConnection connection = ClientConnection.of(request);
        if (request.version() != HttpVersion.HTTP_2) {
            request.response()
                    .setStatusCode(505)
                    .end("gRPC needs HTTP/2\n")
                    .onComplete(_ -> connection.abort());
            return;
        }
        Optional<RequestPermit> opened =
                connection.beginRequest(caller)
                        ? flow.open(caller, connection.address())
                        : Optional.empty();
        if (opened.isEmpty()) {
            connection.abort();
            return;
        }
        RequestPermit permit = opened.get();
        connection.paceLike(permit);
        Promise<Void> closed = Promise.promise();
        request.response()
                .closeHandler(_ -> {
                    GrpcCallAudit.complete(request.response(), audit);
                    permit.close();
                    connection.endRequest();
                    closed.tryComplete();
                });
        try {
            permit.admit();
        } catch (ThrottledException e) {
            vertx.setTimer(ThrottledException.RESPONSE_DELAY.toMillis(), _ -> reject(request, e));
            return;
        }
        String encoding = request.getHeader("grpc-encoding");
        if (encoding == null || encoding.equals("identity")) {
            AuditAnnotations.sendTo(
                    audit::addAnnotation,
                    () -> {
                        ScopedValue.where(CLOSED, closed.future())
                                .run(() -> next.handle(new BoundedGrpcRequest(request, permit)));
                        return true;
                    });
        } else {
            // Vert.x would inflate 256 KiB to 256 MiB, on the event loop.
            request.response().putHeader("grpc-accept-encoding", "identity");
            reject(request, GrpcStatus.UNIMPLEMENTED, "compressed requests are not supported");
        }
    }

    /** Returns the end of the current call, for any reason. Call it before its handler returns. */
    static Future<Void> closed() {
        return CLOSED.get();
    }

    private static void reject(HttpServerRequest request, ThrottledException reason) {
        if (!request.response().closed()) {
            GrpcStatusMapper.addPushback(request.response().headers(), reason);
            reject(request, GrpcStatus.RESOURCE_EXHAUSTED, String.valueOf(reason.getMessage()));
        }
    }

    /** Sends a response that consists of trailers only. */
    static void reject(HttpServerRequest request, GrpcStatus status, String message) {
        request.response()
                .putHeader("content-type", "application/grpc")
                .putHeader("grpc-status", Integer.toString(status.code))
                .putHeader(GrpcStatusMessage.TRAILER, GrpcStatusMessage.encode(message))
                .end();
    }
}
