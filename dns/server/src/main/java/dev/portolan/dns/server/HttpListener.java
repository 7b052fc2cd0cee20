package dev.portolan.dns.server;

import dev.portolan.dns.plugin.ClientMemory;
import dev.portolan.dns.plugin.HttpLimits;
import dev.portolan.dns.plugin.ListenerOptions;
import dev.portolan.dns.tls.DnsTlsCredentials;
import dev.portolan.dns.tls.ReloadingTlsConfig;

import io.netty.handler.codec.http2.Http2Error;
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
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * An HTTP/1.1 and HTTP/2 listener for DNS over HTTPS or gRPC, with its own Vert.x instance. Serves
 * requests as soon as it is open.
 */
final class HttpListener implements DnsListener {
    private static final Logger log = LoggerFactory.getLogger(HttpListener.class);
    private static final Duration START_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration TIMEOUT_CHECK_INTERVAL = Duration.ofSeconds(1);
    private static final long UNLIMITED = 0xffff_ffffL;

    /** Short headers take twenty times their size when they are parsed. */
    private static final int MAX_HTTP1_HEADER_BYTES = 4 << 10;

    /** An HTTP/2 stream with its body, without headers. */
    private static final int STREAM_BYTES = (3 << 10) + HttpQueryResponder.MAX_QUERY_BYTES;

    private static final int HEADER_BYTES = 96;

    private final Vertx vertx;
    private final ClientMemory memory;

    /** One server per event loop, all on the same port. */
    private final List<HttpServer> servers = new CopyOnWriteArrayList<>();

    private final InetSocketAddress address;
    private final Function<ListenerOptions, HttpLimits> limitsSelector;
    private final HttpConnectionTracker connections = new HttpConnectionTracker();
    private volatile Duration readTimeout;
    private volatile HttpLimits limits;
    private volatile Optional<ReloadingTlsConfig> tls;
    private volatile Optional<DnsTlsCredentials> credentials;

    private HttpListener(
            InetSocketAddress bindAddress,
            ListenerOptions listenerOptions,
            ClientMemory memory,
            Function<ListenerOptions, HttpLimits> limitsSelector,
            Function<Vertx, Handler<HttpServerRequest>> handlerFactory)
            throws IOException {
        this.memory = memory;
        this.limitsSelector = limitsSelector;
        this.limits = limitsSelector.apply(listenerOptions);
        this.readTimeout = listenerOptions.readTimeout();
        this.tls = listenerOptions.tls();
        this.credentials = tls.map(ReloadingTlsConfig::current);
        this.vertx =
                Vertx.builder()
                        .withTransport(new MeteredTransport(memory))
                        .with(
                                new VertxOptions()
                                        .setEventLoopPoolSize(
                                                Runtime.getRuntime().availableProcessors())
                                        .setFileSystemOptions(
                                                new FileSystemOptions()
                                                        .setFileCachingEnabled(false)
                                                        .setClassPathResolvingEnabled(false)))
                        .build();
        Handler<HttpServerRequest> delegate = handlerFactory.apply(vertx);
        Handler<HttpServerRequest> requestHandler =
                request -> {
                    if (request.version() == HttpVersion.HTTP_2 && !tryAdmitStream(request)) {
                        request.response().reset(Http2Error.REFUSED_STREAM.code());
                        return;
                    }
                    connections.trackRequest(request);
                    answerWhenWritable(request, delegate);
                };
        try {
            listen(bindAddress, serverOptions(listenerOptions), requestHandler);
        } catch (IOException e) {
            vertx.close();
            throw e;
        }
        this.address =
                new InetSocketAddress(bindAddress.getAddress(), servers.getFirst().actualPort());
        vertx.setPeriodic(
                TIMEOUT_CHECK_INTERVAL.toMillis(), timer -> connections.closeTimedOut(readTimeout));
        vertx.setPeriodic(
                ReloadingTlsConfig.RELOAD_INTERVAL.toMillis(),
                timer -> vertx.executeBlocking(() -> reloadCertificate(), false));
    }

    /** A stream holds memory until its client has read the response. */
    private boolean tryAdmitStream(HttpServerRequest request) {
        long bytes = STREAM_BYTES + 2L * request.uri().length();
        for (Map.Entry<String, String> header : request.headers()) {
            bytes += HEADER_BYTES + header.getKey().length() + header.getValue().length();
        }
        Optional<ClientMemory.Reservation> stream =
                memory.tryReserve(
                        HttpQueryResponder.address(request.connection().remoteAddress())
                                .getAddress(),
                        bytes);
        stream.ifPresent(held -> request.response().closeHandler(_ -> held.close()));
        return stream.isPresent();
    }

    /**
     * Applies backpressure to HTTP/1.1 pipelining. Vert.x stops reading while a request is
     * unanswered, and would otherwise queue any number of responses for a client that reads none.
     */
    private static void answerWhenWritable(
            HttpServerRequest request, Handler<HttpServerRequest> delegate) {
        if (request.version() == HttpVersion.HTTP_2 || !request.response().writeQueueFull()) {
            delegate.handle(request);
            return;
        }
        request.pause();
        request.response()
                .drainHandler(_ -> {
                    request.response().drainHandler(null);
                    delegate.handle(request);
                    request.resume();
                });
    }

    /** Starts one server per event loop. Vert.x distributes connections among them. */
    private void listen(
            InetSocketAddress bindAddress,
            HttpServerOptions options,
            Handler<HttpServerRequest> requestHandler)
            throws IOException {
        SocketAddress shared =
                bindAddress.getPort() == 0
                        ? SocketAddress.sharedRandomPort(
                                1, bindAddress.getAddress().getHostAddress())
                        : SocketAddress.inetSocketAddress(bindAddress);
        var perCore =
                new DeploymentOptions().setInstances(Runtime.getRuntime().availableProcessors());
        Supplier<Future<HttpServer>> listener =
                () -> {
                    HttpServer server =
                            vertx.createHttpServer(options)
                                    .connectionHandler(this::onConnect)
                                    .requestHandler(requestHandler);
                    servers.add(server);
                    return server.listen(shared);
                };
        // Vert.x requires a separate object for each instance.
        await(vertx.deployVerticle(() -> _ -> listener.get(), perCore), START_TIMEOUT);
    }

    /**
     * Binds the address and starts to serve.
     *
     * @param limitsSelector selects the HTTPS or the gRPC limits
     * @param handlerFactory creates the request handler, which runs on an event loop
     * @throws IOException if the address cannot be bound
     */
    static HttpListener open(
            InetSocketAddress bindAddress,
            ListenerOptions listenerOptions,
            ClientMemory memory,
            Function<ListenerOptions, HttpLimits> limitsSelector,
            Function<Vertx, Handler<HttpServerRequest>> handlerFactory)
            throws IOException {
        return new HttpListener(
                bindAddress, listenerOptions, memory, limitsSelector, handlerFactory);
    }

    @Override
    public InetSocketAddress address() {
        return address;
    }

    @Override
    public void start() {}

    @Override
    public void prepareOptions(ListenerOptions newOptions) throws IOException {
        if (newOptions.tls().isPresent() != tls.isPresent()) {
            throw new IOException(
                    "TLS cannot be turned on or off while the port is open: restart the server");
        }
    }

    @Override
    public void applyOptions(ListenerOptions newOptions) {
        limits = limitsSelector.apply(newOptions);
        readTimeout = newOptions.readTimeout();
        tls = newOptions.tls();
        reloadCertificate();
    }

    @Override
    public void close() throws IOException {
        try {
            await(
                    Future.join(
                            servers.stream()
                                    .map(server -> server.shutdown(CLOSE_TIMEOUT))
                                    .toList()),
                    CLOSE_TIMEOUT.multipliedBy(2));
        } finally {
            await(vertx.close(), CLOSE_TIMEOUT);
        }
    }

    /** Applies a changed certificate to new connections. Returns true if it changed. */
    private synchronized boolean reloadCertificate() {
        Optional<DnsTlsCredentials> current = tls.map(ReloadingTlsConfig::current);
        if (current.equals(credentials)) {
            return false;
        }
        credentials = current;
        ServerSSLOptions options = tlsOptions(tls.orElseThrow(), current.orElseThrow());
        for (HttpServer server : servers) {
            server.updateSSLOptions(options)
                    .onFailure(e ->
                            log.error(
                                    "event=dns-tls-renewal-failed address={} detail=\"{}\"",
                                    address,
                                    e.toString()));
        }
        return true;
    }

    private void onConnect(HttpConnection connection) {
        HttpLimits current = limits;
        boolean accepted = connections.tryAdd(connection, current.maxConnections());
        connection.closeHandler(closed -> connections.remove(connection));
        connection.exceptionHandler(
                e -> log.debug("event=dns-http-closed detail={}", e.toString()));
        if (!accepted) {
            connection.close();
        } else if (connection.protocolVersion() == HttpVersion.HTTP_2) {
            connection.updateSettings(http2Settings(current));
        }
    }

    private HttpServerOptions serverOptions(ListenerOptions listenerOptions) {
        var options =
                new HttpServerOptions()
                        .setIdleTimeout((int) HttpConnectionTracker.IDLE_TIMEOUT.toSeconds())
                        .setMaxHeaderSize(MAX_HTTP1_HEADER_BYTES)
                        .setInitialSettings(http2Settings(limits));
        if (listenerOptions.tls().isPresent()) {
            ServerSSLOptions sslOptions =
                    tlsOptions(listenerOptions.tls().get(), credentials.orElseThrow());
            if (OpenSSLEngineOptions.isAlpnAvailable()) {
                options.setSslEngineOptions(new OpenSSLEngineOptions());
            }
            options.setSsl(true)
                    .setUseAlpn(true)
                    .setKeyCertOptions(sslOptions.getKeyCertOptions())
                    .setTrustOptions(sslOptions.getTrustOptions())
                    .setClientAuth(sslOptions.getClientAuth());
        }
        return options;
    }

    private static Http2Settings http2Settings(HttpLimits limits) {
        return new Http2Settings()
                .setMaxConcurrentStreams(
                        limits.maxStreams() == 0 ? UNLIMITED : limits.maxStreams());
    }

    private static ServerSSLOptions tlsOptions(
            ReloadingTlsConfig tls, DnsTlsCredentials credentials) {
        return new ServerSSLOptions()
                .setUseAlpn(true)
                .setApplicationLayerProtocols(List.of("h2", "http/1.1"))
                .setKeyCertOptions(KeyCertOptions.wrap(credentials.keyManagerFactory()))
                .setTrustOptions(TrustOptions.wrap(credentials.trustManager()))
                .setClientAuth(
                        switch (tls.clientAuth().requirement()) {
                            case NONE -> ClientAuth.NONE;
                            case OPTIONAL -> ClientAuth.REQUEST;
                            case REQUIRED -> ClientAuth.REQUIRED;
                        });
    }

    private static void await(Future<?> future, Duration timeout) throws IOException {
        try {
            future.toCompletionStage()
                    .toCompletableFuture()
                    .get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw new IOException(String.valueOf(e.getCause()), e);
        } catch (TimeoutException e) {
            throw new IOException("timed out after " + timeout, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }
}
