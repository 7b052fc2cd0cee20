package dev.portolan.api.grpc;

import dev.portolan.api.audit.AuditLog;
import dev.portolan.api.audit.AuditedRequest;
import dev.portolan.api.audit.RequestAudit;
import dev.portolan.api.kube.verb.ResourceRequest;
import dev.portolan.api.protocol.ApiException;
import dev.portolan.api.protocol.ApiResponse;
import dev.portolan.api.protocol.AuditAnnotations;
import dev.portolan.api.security.AuthenticationResult;

import io.vertx.core.MultiMap;
import io.vertx.core.net.SocketAddress;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.function.Supplier;

/**
 * Logs each write of a gRPC call as the equivalent Kubernetes request. The call's own event names
 * no object, matches no audit rule for resources, and can report a failure although objects were
 * written.
 */
record GrpcWriteAudit(
        AuditLog log, AuthenticationResult authentication, MultiMap headers, SocketAddress source) {
    private static final ScopedValue<GrpcWriteAudit> CURRENT = ScopedValue.newInstance();

    /** Runs the work of a call on the current thread, and logs its writes. */
    <T> T runInScope(Supplier<T> work) {
        return ScopedValue.where(CURRENT, this).call(work::get);
    }

    /** Executes a write, and logs it for the current call unless it is a dry run. */
    static ApiResponse.Buffered executeAndLog(
            ResourceRequest request, Supplier<ApiResponse.Buffered> write) {
        RequestAudit audit =
                CURRENT.isBound() && !request.isDryRun()
                        ? CURRENT.get().begin(request)
                        : RequestAudit.NONE;
        try {
            audit.recordRequestBody(request.request());
            ApiResponse.Buffered response = AuditAnnotations.sendTo(audit::addAnnotation, write);
            audit.completed(response);
            return response;
        } catch (ApiException e) {
            audit.completed(e.status().toResponse());
            throw e;
        } finally {
            audit.completed(500); // No effect if a response was already recorded.
        }
    }

    private RequestAudit begin(ResourceRequest request) {
        String name = URLEncoder.encode(request.name(), StandardCharsets.UTF_8).replace("+", "%20");
        String path = request.kind().pathOf(request.key(name));
        return log.begin(
                new AuditedRequest(
                        request.request().method(),
                        path,
                        "fieldManager=" + request.fieldManager(),
                        headers,
                        source,
                        _ -> {}),
                authentication);
    }
}
