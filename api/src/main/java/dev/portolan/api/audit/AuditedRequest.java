package dev.portolan.api.audit;

import io.vertx.core.MultiMap;
import io.vertx.core.net.SocketAddress;

import org.jspecify.annotations.Nullable;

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
    String uri() {
        return query == null ? path : path + "?" + query;
    }
}
