package dev.portolan.api.audit;

import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.SocketAddress;

import org.jspecify.annotations.Nullable;

import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The request line, headers and client address that an audit event is built from.
 *
 * @param path the raw path, still percent-encoded
 * @param query the raw query string, or null if there is none
 * @param onAuditId receives the audit ID if the request is logged
 */
public record AuditedRequest(
        String method,
        String path,
        @Nullable String query,
        MultiMap headers,
        @Nullable SocketAddress source,
        Consumer<String> onAuditId) {
    /**
     * Describes an HTTP request, whose response gets the audit ID in the header {@code Audit-Id}.
     */
    public static AuditedRequest of(HttpServerRequest request) {
        return new AuditedRequest(
                request.method().name(),
                Objects.requireNonNullElse(request.path(), "/"),
                request.query(),
                request.headers(),
                request.remoteAddress(),
                id -> request.response().putHeader("Audit-Id", id));
    }

    /**
     * Returns the verb of a resource request. For an unknown HTTP method, it is that method's name.
     */
    public Optional<String> resourceVerb() {
        AuditAttributes attributes = AuditAttributes.of(this);
        return attributes.resource().map(_ -> attributes.verb());
    }

    String uri() {
        return query == null ? path : path + "?" + query;
    }
}
