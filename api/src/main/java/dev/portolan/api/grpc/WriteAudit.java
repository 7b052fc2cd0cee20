package dev.portolan.api.grpc;

import dev.portolan.api.audit.AuditLog;
import dev.portolan.api.audit.AuditedRequest;
import dev.portolan.api.audit.RequestAudit;
import dev.portolan.api.kube.protocol.Answer;
import dev.portolan.api.kube.protocol.ApiException;
import dev.portolan.api.kube.verb.Target;
import dev.portolan.api.security.Authentication;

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
record WriteAudit(
        AuditLog log, Authentication authentication, MultiMap headers, SocketAddress source) {
    private static final ScopedValue<WriteAudit> CURRENT = ScopedValue.newInstance();

    /** Runs the work of a call on the current thread, and logs its writes. */
    <T> T during(Supplier<T> work) {
        return ScopedValue.where(CURRENT, this).call(work::get);
    }

    /**
 * Executes a write, and logs it for the current call unless it is a dry run.
 */
    static Answer.Whole logged(Target target, Supplier<Answer.Whole> write) {
        RequestAudit audit =
                CURRENT.isBound() && !target.isDryRun()
                        ? CURRENT.get().begin(target)
                        : RequestAudit.NONE;
        try {
            audit.body(target.request());
            Answer.Whole answer = write.get();
            audit.completed(answer);
            return answer;
        } catch (ApiException e) {
            audit.completed(e.failure().toAnswer());
            throw e;
        } finally {
            audit.completed(500); // No effect if a response was already recorded.
        }
    }

    private RequestAudit begin(Target target) {
        String path =
                (target.kind().group().isEmpty() ? "/api/" : "/apis/")
                        + target.kind().apiVersion()
                        + (target.namespace().isNone() ? "" : "/namespaces/" + target.namespace())
                        + "/"
                        + target.kind().plural()
                        + "/"
                        + URLEncoder.encode(target.name(), StandardCharsets.UTF_8)
                                .replace("+", "%20");
        return log.begin(
                new AuditedRequest(
                        target.request().method(),
                        path,
                        "fieldManager=" + target.fieldManager(),
                        headers,
                        source,
                        _ -> {}),
                authentication);
    }
}
