package dev.portolan.api;

import io.vertx.core.http.HttpServerRequest;

import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Another protocol on the API server's port, which authenticates its clients itself.
 *
 * @param prefix the start of its paths
 * @param handler runs on an event loop, with the client's verified certificate chain (empty if the
 *     client showed none)
 */
public record ProtocolMount(
        String prefix, BiConsumer<HttpServerRequest, List<X509Certificate>> handler) {}
