package dev.portolan.api.grpc;

import dev.portolan.api.access.AccessTrail;
import dev.portolan.api.audit.RequestAudit;
import dev.portolan.api.protocol.AuditAnnotations;
import dev.portolan.model.access.AccessRequest;

import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.grpc.common.GrpcStatus;

import java.util.function.BiConsumer;
import java.util.function.Supplier;

/** Completes the audit record of a gRPC call from its HTTP/2 response. */
final class GrpcCallAudit {
    private static final String STATUS_HEADER = "grpc-status";

    private GrpcCallAudit() {}

    /** Registers handlers that log the end of a call, and the start of the response for a watch. */
    static void attach(HttpServerRequest request, RequestAudit audit) {
        HttpServerResponse response = request.response();
        String path = String.valueOf(request.path());
        if (path.contains("/Watch") || path.endsWith("/Follow")) {
            response.headersEndHandler(_ -> {
                if (!response.headers().contains(STATUS_HEADER)) {
                    audit.responseStarted();
                }
            });
        }
        response.endHandler(_ -> complete(response, audit));
    }

    /**
     * Runs the work of a call, and adds each permission that it needs to the call's event. The URL
     * of a call names no object.
     */
    static <T> T namingObjects(BiConsumer<String, String> annotations, Supplier<T> work) {
        var trail = new AccessTrail();
        try {
            return AuditAnnotations.sendTo(annotations, () -> trail.record(work));
        } finally {
            int index = 0;
            for (AccessRequest access : trail.required()) {
                String name = access instanceof AccessRequest.Resource object ? object.name() : "";
                annotations.accept(
                        "authorization.portolan.dev/access-" + index++,
                        access + (name.isEmpty() ? "" : ", named \"" + name + "\""));
            }
        }
    }

    /** Logs the end of a call. Vert.x calls no end handler for a call that its client cancels. */
    static void complete(HttpServerResponse response, RequestAudit audit) {
        audit.completed(httpStatus(response));
    }

    /** Maps the status as google/rpc/code.proto does. */
    private static int httpStatus(HttpServerResponse response) {
        String status =
                (response.headers().contains(STATUS_HEADER)
                                ? response.headers()
                                : response.trailers())
                        .get(STATUS_HEADER);
        if (status == null) {
            return response.getStatusCode() == 200
                    ? RequestAudit.CLIENT_CLOSED_REQUEST
                    : response.getStatusCode();
        }
        return switch (GrpcStatus.valueOf(Integer.parseInt(status))) {
            case OK -> 200;
            case INVALID_ARGUMENT, FAILED_PRECONDITION, OUT_OF_RANGE -> 400;
            case UNAUTHENTICATED -> 401;
            case PERMISSION_DENIED -> 403;
            case NOT_FOUND -> 404;
            case ALREADY_EXISTS, ABORTED -> 409;
            case RESOURCE_EXHAUSTED -> 429;
            case CANCELLED -> RequestAudit.CLIENT_CLOSED_REQUEST;
            case UNKNOWN, INTERNAL, DATA_LOSS -> 500;
            case UNIMPLEMENTED -> 501;
            case UNAVAILABLE -> 503;
            case DEADLINE_EXCEEDED -> 504;
        };
    }
}
