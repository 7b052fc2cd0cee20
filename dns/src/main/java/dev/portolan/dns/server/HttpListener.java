package dev.portolan.dns.server;

import dev.portolan.dns.plugin.HttpLimits;
import dev.portolan.dns.plugin.Listening;
import dev.portolan.dns.plugin.tls.Credentials;
import dev.portolan.dns.plugin.tls.ServerTls;

import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.file.FileSystemOptions;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.http.Http2Settings;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.net.OpenSSLEngineOptions;
import io.vertx.core.net.ServerSSLOptions;
import io.vertx.core.net.SocketAddress;
import io.vertx.core.net.TrustOptions;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * An HTTP/1.1 and HTTP/2 listener for DNS over HTTPS or gRPC, with its own Vert.x instance. Serves requests as soon as it is open.
 */
final class HttpListener implements Listener {
    private static final Logger log = LoggerFactory.getLogger(HttpListener.class);
    private static final Duration START_WAIT = Duration.ofSeconds(30);
    private static final Duration CLOSE_WAIT = Duration.ofSeconds(2);
    private static final Duration WATCH_INTERVAL = Duration.ofSeconds(1);
    private static final long UNLIMITED = 0xffff_ffffL;

    private final Vertx vertx;

    /**
 * One server per event loop, all on the same port.
 */
    private final List<HttpServer> servers = new CopyOnWriteArrayList<>();

    private final InetSocketAddress address;
    private final Function<Listening, HttpLimits> which;
    private final HttpConnections connections = new HttpConnections();
    private volatile Duration read;
    private volatile HttpLimits limits;
    private volatile Optional<ServerTls> tls;
    private volatile Optional<Credentials> credentials;

    private HttpListener(
            InetSocketAddress wanted,
            Listening how,
            Function<Listening, HttpLimits> which,
            Function<Vertx, Handler<HttpServerRequest>> handler)
            throws IOException {
        this.which = which;
        this.limits = which.apply(how);
        this.read = how.read();
        this.tls = how.tls();
        this.credentials = tls.map(ServerTls::current);
        this.vertx =
                Vertx.vertx(
                        new VertxOptions()
                                .setEventLoopPoolSize(Runtime.getRuntime().availableProcessors())
                                .setFileSystemOptions(
                                        new FileSystemOptions()
                                                .setFileCachingEnabled(false)
                                                .setClassPathResolvingEnabled(false)));
        Handler<HttpServerRequest> answering = handler.apply(vertx);
        Handler<HttpServerRequest> requests =
                request -> {
                    connections.asks(request);
                    answerWhenWritable(request, answering);
                };
        try {
            listen(wanted, options(how), requests);
        } catch (IOException e) {
            vertx.close();
            throw e;
        }
        this.address = new InetSocketAddress(wanted.getAddress(), servers.getFirst().actualPort());
        vertx.setPeriodic(WATCH_INTERVAL.toMillis(), timer -> connections.closeSlow(read));
        vertx.setPeriodic(
                ServerTls.LOOK.toMillis(), timer -> vertx.executeBlocking(() -> renew(), false));
    }

    /**
     * Applies backpressure to HTTP/1.1 pipelining. Vert.x stops reading while a request is
     * unanswered, and would otherwise queue any number of responses for a client that reads none.
     */
    private static void answerWhenWritable(
            HttpServerRequest request, Handler<HttpServerRequest> answering) {
        if (request.version() == HttpVersion.HTTP_2 || !request.response().writeQueueFull()) {
            answering.handle(request);
            return;
        }
        request.pause();
        request.response()
                .drainHandler(_ -> {
                    request.response().drainHandler(null);
                    answering.handle(request);
                    request.resume();
                });
    }

    /**
 * Starts one server per event loop. Vert.x distributes connections among them.
 */
    private void listen(
            InetSocketAddress wanted,
            HttpServerOptions options,
            Handler<HttpServerRequest> requests)
            throws IOException {
        SocketAddress shared =
                wanted.getPort() == 0
                        ? SocketAddress.sharedRandomPort(1, wanted.getAddress().getHostAddress())
                        : SocketAddress.inetSocketAddress(wanted);
        await(
                vertx.deployVerticle(
                        () ->
                                context -> {
                                    HttpServer server =
                                            vertx.createHttpServer(options)
                                                    .connectionHandler(this::connected)
                                                    .requestHandler(requests);
                                    servers.add(server);
                                    return server.listen(shared);
                                },
                        new DeploymentOptions()
                                .setInstances(Runtime.getRuntime().availableProcessors())),
                START_WAIT);
    }

    /**
 * Binds the address and starts to serve.
 * @param which selects the HTTPS or the gRPC limits
 * @param handler creates the request handler, which runs on an event loop
 * @throws IOException if the address cannot be bound
 */
    static HttpListener open(
            InetSocketAddress wanted,
            Listening how,
            Function<Listening, HttpLimits> which,
            Function<Vertx, Handler<HttpServerRequest>> handler)
            throws IOException {
        return new HttpListener(wanted, how, which, handler);
    }

    @Override
    public InetSocketAddress address() {
        return address;
    }

    @Override
    public void start() {}

    @Override
    public void prepare(Listening next) throws IOException {
        if (next.tls().isPresent() != tls.isPresent()) {
            throw new IOException(
                    "TLS cannot be turned on or off while the port is open: restart the server");
        }
    }

    @Override
    public void serve(Listening next) {
        limits = which.apply(next);
        read = next.read();
        tls = next.tls();
        renew();
    }

    @Override
    public void close() throws IOException {
        try {
            await(
                    Future.join(
                            servers.stream().map(server -> server.shutdown(CLOSE_WAIT)).toList()),
                    CLOSE_WAIT.multipliedBy(2));
        } finally {
            await(vertx.close(), CLOSE_WAIT);
        }
    }

    /**
 * Applies a changed certificate to new connections. Returns true if it changed.
 */
    private synchronized boolean renew() {
        Optional<Credentials> now = tls.map(ServerTls::current);
        if (now.equals(credentials)) {
            return false;
        }
        credentials = now;
        ServerSSLOptions options = tlsOptions(tls.orElseThrow(), now.orElseThrow());
        for (HttpServer server : servers) {
            server.updateSSLOptions(options)
                    .onFailure(e ->
                            log.error(
                                    "event=dns.tls.renewal-failed address={} detail=\"{}\"",
                                    address,
                                    e.toString()));
        }
        return true;
    }

    private void connected(HttpConnection connection) {
        HttpLimits now = limits;
        boolean hasRoom = connections.opened(connection, now.connections());
        connection.closeHandler(closed -> connections.closed(connection));
        connection.exceptionHandler(
                e -> log.debug("event=dns.http.closed detail={}", e.toString()));
        if (!hasRoom) {
            connection.close();
        } else if (connection.protocolVersion() == HttpVersion.HTTP_2) {
            connection.updateSettings(streams(now));
        }
    }

    private HttpServerOptions options(Listening how) {
        var options =
                new HttpServerOptions()
                        .setIdleTimeout((int) HttpConnections.IDLE.toSeconds())
                        .setInitialSettings(streams(limits));
        if (how.tls().isPresent()) {
            ServerSSLOptions secure = tlsOptions(how.tls().get(), credentials.orElseThrow());
            if (OpenSSLEngineOptions.isAlpnAvailable()) {
                options.setSslEngineOptions(new OpenSSLEngineOptions());
            }
            options.setSsl(true)
                    .setUseAlpn(true)
                    .setKeyCertOptions(secure.getKeyCertOptions())
                    .setTrustOptions(secure.getTrustOptions())
                    .setClientAuth(secure.getClientAuth());
        }
        return options;
    }

    private static Http2Settings streams(HttpLimits limits) {
        return new Http2Settings()
                .setMaxConcurrentStreams(limits.streams() == 0 ? UNLIMITED : limits.streams());
    }

    private static ServerSSLOptions tlsOptions(ServerTls tls, Credentials credentials) {
        return new ServerSSLOptions()
                .setUseAlpn(true)
                .setApplicationLayerProtocols(List.of("h2", "http/1.1"))
                .setKeyCertOptions(KeyCertOptions.wrap(credentials.keys()))
                .setTrustOptions(TrustOptions.wrap(credentials.trust()))
                .setClientAuth(
                        switch (tls.clients().asked()) {
                            case NO -> ClientAuth.NONE;
                            case IF_THERE -> ClientAuth.REQUEST;
                            case YES -> ClientAuth.REQUIRED;
                        });
    }

    private static void await(Future<?> future, Duration atMost) throws IOException {
        try {
            future.toCompletionStage()
                    .toCompletableFuture()
                    .get(atMost.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw new IOException(String.valueOf(e.getCause()), e);
        } catch (TimeoutException e) {
            throw new IOException("timed out after " + atMost, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }
}
