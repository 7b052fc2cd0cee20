package dev.portolan.api;

import io.vertx.core.http.HttpServerRequest;

import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * An additional protocol served under a path prefix of the API server's port. The protocol
 * authenticates its own clients.
 *
 * @param prefix the path prefix that selects this protocol
 * @param handler called on an event loop with the client's verified certificate chain, which is
 *     empty if the client presented none, or one that is revoked
 */
public record ProtocolMount(
        String prefix, BiConsumer<HttpServerRequest, List<X509Certificate>> handler) {}
