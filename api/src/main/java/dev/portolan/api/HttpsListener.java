package dev.portolan.api;

import dev.portolan.api.flow.ConnectionLimits;

import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.net.PemTrustOptions;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.UnaryOperator;

import javax.net.ssl.SSLPeerUnverifiedException;

/**
 * A listening port that serves HTTP/2 and HTTP/1.1 over TLS. Client certificates are requested but not required. The Kubernetes API server and the gRPC server each open one and supply the request handler.
 */
public final class HttpsListener implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HttpsListener.class);
    private static final Duration START_DEADLINE = Duration.ofSeconds(30);
    private static final Duration CLOSE_DEADLINE = Duration.ofSeconds(10);

    private final Endpoint endpoint;
    private final HttpServer server;
    private final Runnable atEnd;

    private HttpsListener(Endpoint endpoint, HttpServer server, Runnable atEnd) {
        this.endpoint = endpoint;
        this.server = server;
        this.atEnd = atEnd;
    }

    /**
 * Opens a port and blocks until it is listening. Do not call this on an event loop.
 * @param tuning sets server options other than the address and TLS
 * @param handler the request handler, called on event loops
 * @param atEnd stops the handler's threads; runs when the listener closes or fails to open
 * @throws ApiServerException if the port cannot be opened
 */
    public static HttpsListener open(
            Vertx vertx,
            Endpoint endpoint,
            UnaryOperator<HttpServerOptions> tuning,
            Handler<HttpServerRequest> handler,
            Runnable atEnd) {
        HttpServer server =
                vertx.createHttpServer(tuning.apply(options(endpoint)))
                        .connectionHandler(HttpsListener::watchOver)
                        .requestHandler(
                                endpoint.security().authenticator().afterKeyFetch(vertx, handler));
        try {
            server.listen()
                    .toCompletionStage()
                    .toCompletableFuture()
                    .get(START_DEADLINE.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            atEnd.run();
            throw new ApiServerException("cannot listen on " + endpoint, e);
        } catch (InterruptedException e) {
            atEnd.run();
            Thread.currentThread().interrupt();
            throw new ApiServerException("interrupted while starting on " + endpoint, e);
        }
        return new HttpsListener(endpoint, server, atEnd);
    }

    /**
 * Returns the bound port.
 */
    public int port() {
        return server.actualPort();
    }

    /**
 * Returns {@code https://HOST:PORT}.
 */
    public String url() {
        String host = endpoint.host();
        return "https://" + (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port();
    }

    /**
 * Stops accepting requests, ends the requests in flight, and blocks until the port is released.
 */
    @Override
    public void close() {
        atEnd.run();
        try {
            server.close()
                    .toCompletionStage()
                    .toCompletableFuture()
                    .get(CLOSE_DEADLINE.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn("event=listener_close_failed url={} reason=\"{}\"", url(), e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
 * Returns the client's verified certificate chain, leaf first, or an empty list if it presented none.
 */
    public static List<X509Certificate> peerCertificates(HttpConnection connection) {
        try {
            List<Certificate> certificates = connection.peerCertificates();
            return certificates == null
                    ? List.of()
                    : certificates.stream().map(X509Certificate.class::cast).toList();
        } catch (SSLPeerUnverifiedException e) {
            return List.of();
        }
    }

    /**
 * Logs at debug level only: broken client connections are routine, and each request handles its own failure.
 */
    private static void watchOver(HttpConnection connection) {
        connection.exceptionHandler(broken ->
                LOG.debug(
                        "event=connection_broken client={} reason=\"{}\"",
                        connection.remoteAddress(),
                        broken.toString()));
    }

    private static HttpServerOptions options(Endpoint endpoint) {

        return new HttpServerOptions()
                .setHost(endpoint.host())
                .setPort(endpoint.port())
                .setSsl(true)
                .setUseAlpn(true)
                .setSslEngineOptions(new ConnectionLimits().tlsEngine())
                .setKeyCertOptions(KeyCertOptions.wrap(endpoint.serverKeys()))
                .setTrustOptions(
                        new PemTrustOptions()
                                .addCertValue(Buffer.buffer(endpoint.authority().certificatePem())))
                .setClientAuth(ClientAuth.REQUEST)
                .setTcpKeepAlive(true)
                .setReuseAddress(true);
    }
}
