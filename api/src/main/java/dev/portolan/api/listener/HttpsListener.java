package dev.portolan.api.listener;

import dev.portolan.api.flow.ClientConnection;
import dev.portolan.api.flow.ConnectionLimits;
import dev.portolan.model.net.HostPort;

import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.net.TrustOptions;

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
 * A listening port that serves HTTP/2 and HTTP/1.1 over TLS. Client certificates are requested but
 * not required. The Kubernetes API server and the gRPC server each open one and supply the request
 * handler.
 */
public final class HttpsListener implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HttpsListener.class);
    private static final Duration START_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

    private final ServingEndpoint endpoint;
    private final HttpServer server;
    private final Runnable onClose;

    private HttpsListener(ServingEndpoint endpoint, HttpServer server, Runnable onClose) {
        this.endpoint = endpoint;
        this.server = server;
        this.onClose = onClose;
    }

    /**
     * Opens a port and blocks until it is listening. Do not call this on an event loop.
     *
     * @param customizer sets server options other than the address and TLS
     * @param handler the request handler, called on event loops
     * @param onClose stops the handler's threads; runs when the listener closes or fails to open
     * @throws ApiStartupException if the port cannot be opened
     */
    public static HttpsListener open(
            Vertx vertx,
            ServingEndpoint endpoint,
            UnaryOperator<HttpServerOptions> customizer,
            Handler<HttpServerRequest> handler,
            Runnable onClose) {
        return open(vertx, endpoint, customizer, _ -> {}, handler, onClose);
    }

    /**
     * Opens a port whose connections need a setup of their own.
     *
     * @param onConnection called for each connection before its first request
     */
    public static HttpsListener open(
            Vertx vertx,
            ServingEndpoint endpoint,
            UnaryOperator<HttpServerOptions> customizer,
            Handler<HttpConnection> onConnection,
            Handler<HttpServerRequest> handler,
            Runnable onClose) {
        HttpServer server =
                vertx.createHttpServer(customizer.apply(serverOptions(endpoint)))
                        .connectionHandler(connection -> {
                            logConnectionErrors(connection);
                            abortOnceRefused(connection, endpoint.security());
                            ClientConnection.of(connection).limitAnsweredStreams();
                            onConnection.handle(connection);
                        })
                        .requestHandler(
                                endpoint.security()
                                        .authenticator()
                                        .withTokenRefresh(
                                                vertx,
                                                request -> ClientConnection.of(request).address(),
                                                handler));
        try {
            server.listen()
                    .toCompletionStage()
                    .toCompletableFuture()
                    .get(START_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            onClose.run();
            throw new ApiStartupException("cannot listen on " + endpoint, e);
        } catch (InterruptedException e) {
            onClose.run();
            Thread.currentThread().interrupt();
            throw new ApiStartupException("interrupted while starting on " + endpoint, e);
        }
        return new HttpsListener(endpoint, server, onClose);
    }

    /** Returns the bound port. */
    public int port() {
        return server.actualPort();
    }

    /** Returns {@code https://HOST:PORT}. */
    public String url() {
        return "https://" + new HostPort(endpoint.host(), port());
    }

    /**
     * Stops accepting connections, asks clients to reconnect elsewhere (GOAWAY in HTTP/2), and
     * blocks until the requests in flight have ended or {@code grace} has passed. Call {@link
     * #close} afterwards.
     */
    public void drain(Duration grace) {
        await(server.shutdown(grace.toMillis(), TimeUnit.MILLISECONDS), grace.plus(CLOSE_TIMEOUT));
    }

    /**
     * Stops accepting requests, ends the requests in flight, and blocks until the port is released.
     */
    @Override
    public void close() {
        onClose.run();
        await(server.close(), CLOSE_TIMEOUT);
    }

    private void await(Future<Void> closing, Duration timeout) {
        try {
            closing.toCompletionStage()
                    .toCompletableFuture()
                    .get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn("event=listener-close-failed url={} reason=\"{}\"", url(), e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Returns the client's verified certificate chain, leaf first, or an empty list if it presented
     * none.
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
     * Ends the connection's watches, streams and tunnels when its certificate expires or is
     * revoked.
     */
    private static void abortOnceRefused(HttpConnection connection, EndpointSecurity security) {
        List<X509Certificate> chain = peerCertificates(connection);
        if (!chain.isEmpty()) {
            ClientConnection.of(connection)
                    .abortOnceRefused(security.authenticator().refusalOf(chain));
        }
    }

    /**
     * Logs at debug level only: broken client connections are routine, and each request handles its
     * own failure.
     */
    private static void logConnectionErrors(HttpConnection connection) {
        connection.exceptionHandler(error ->
                LOG.debug(
                        "event=connection-broken client={} reason=\"{}\"",
                        connection.remoteAddress(),
                        error.toString()));
    }

    private static HttpServerOptions serverOptions(ServingEndpoint endpoint) {

        return new HttpServerOptions()
                .setHost(endpoint.host())
                .setPort(endpoint.port())
                .setSsl(true)
                .setUseAlpn(true)
                .setSslEngineOptions(new ConnectionLimits().tlsEngine())
                .setKeyCertOptions(KeyCertOptions.wrap(endpoint.createKeyManager()))
                .setTrustOptions(TrustOptions.wrap(endpoint.authority().trustManager()))
                .setClientAuth(ClientAuth.REQUEST)
                .setTcpKeepAlive(true)
                .setReuseAddress(true);
    }
}
