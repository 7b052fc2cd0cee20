package dev.portolan.api.grpc;

import dev.portolan.api.audit.RequestAudit;
import dev.portolan.api.flow.ClientConnection;
import dev.portolan.api.flow.FlowControl;
import dev.portolan.api.flow.RequestPermit;
import dev.portolan.api.flow.ThrottledException;
import dev.portolan.api.security.Identity;

import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.grpc.common.GrpcStatus;

import java.util.Optional;

/** Applies flow control to a gRPC call before its message is read. Runs on event loops. */
final class CallAdmission {
    private final Vertx vertx;
    private final FlowControl flow;

    CallAdmission(Vertx vertx, FlowControl flow) {
        this.vertx = vertx;
        this.flow = flow;
    }

    /**
 * Passes the call to {@code next}, or rejects it.
 */
    void admit(
            HttpServerRequest request,
            Identity caller,
            RequestAudit audit,
            Handler<HttpServerRequest> next) {
        CallAudit.follow(request, audit);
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
        request.response()
                .closeHandler(_ -> {
                    CallAudit.complete(request.response(), audit);
                    permit.close();
                    connection.endRequest();
                });
        try {
            permit.admit();
        } catch (ThrottledException e) {
            vertx.setTimer(ThrottledException.ANSWER_DELAY.toMillis(), _ -> refuse(request, e));
            return;
        }
        String encoding = request.getHeader("grpc-encoding");
        if (encoding == null || encoding.equals("identity")) {
            next.handle(new BoundedCall(request, permit));
        } else {
            // Vert.x would inflate 256 KiB to 256 MiB, on the event loop.
            request.response().putHeader("grpc-accept-encoding", "identity");
            refuse(request, GrpcStatus.UNIMPLEMENTED, "compressed requests are not supported");
        }
    }

    private static void refuse(HttpServerRequest request, ThrottledException reason) {
        if (!request.response().closed()) {
            Statuses.addPushback(request.response().headers(), reason);
            refuse(request, GrpcStatus.RESOURCE_EXHAUSTED, String.valueOf(reason.getMessage()));
        }
    }

    /** Sends a response that consists of trailers only. */
    static void refuse(HttpServerRequest request, GrpcStatus status, String message) {
        request.response()
                .putHeader("content-type", "application/grpc")
                .putHeader("grpc-status", Integer.toString(status.code))
                .putHeader("grpc-message", message.replaceAll("[^ -~]|%", "?"))
                .end();
    }
}
