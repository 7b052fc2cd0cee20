package dev.portolan.members.connect;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.resource.Document;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.http.PoolOptions;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.net.PemTrustOptions;
import io.vertx.core.net.ProxyOptions;
import io.vertx.core.net.ProxyType;

import java.net.URI;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * The HTTP client for requests that users cause in one member. It shares no connection with the
 * control loops, so a user cannot use up their streams or stall them. API requests share HTTP/2
 * connections. A pod's stream has its own HTTP/1.1 connection, because it may be upgraded or read
 * slowly. Nothing is opened before the first request. Thread-safe.
 */
public final class StreamingClient implements AutoCloseable {
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(15);
    private static final Duration PING_INTERVAL = Duration.ofSeconds(5);
    private static final int READ_IDLE_TIMEOUT_SECONDS = 15;
    private static final int MAX_HTTP2_CONNECTIONS = 4;
    private static final int MAX_POD_STREAMS = 1024;

    /** Exceeds the sum of the streams' windows, so that a paused watch cannot stall the others. */
    private static final int CONNECTION_WINDOW_BYTES = 1 << 30;

    private final Vertx vertx;
    private final ClusterName member;
    private final MemberAccess access;
    private final Optional<TunnelProxy> tunnel;

    // guarded by this
    private final Map<HttpVersion, HttpClient> clients = new EnumMap<>(HttpVersion.class);
    private boolean closed;

    StreamingClient(
            Vertx vertx, ClusterName member, MemberAccess access, Optional<TunnelProxy> tunnel) {
        this.vertx = vertx;
        this.member = member;
        this.access = access;
        this.tunnel = tunnel;
    }

    /**
     * Sends an API request, and blocks until the response begins.
     *
     * @param path the encoded path and query, without a leading slash
     * @throws MemberException UNREACHABLE if no response arrives in time
     */
    public StreamedResponse send(
            String method, String path, Map<String, List<String>> headers, Optional<Document> body)
            throws InterruptedException {
        return exchange(
                HttpVersion.HTTP_2,
                options(method, path, headers),
                request ->
                        body.isEmpty()
                                ? request.send()
                                : request.send(YamlSafeJson.of(body.get())));
    }

    /**
     * Like {@link #send}, for a request on a connection of its own.
     *
     * @param headers with {@code Upgrade}, they ask for a protocol upgrade
     */
    public StreamedResponse openStream(
            String method, String path, Map<String, List<String>> headers, byte[] body)
            throws InterruptedException {
        RequestOptions options = options(method, path, headers);
        return !headers.containsKey("Upgrade")
                ? exchange(
                        HttpVersion.HTTP_1_1,
                        options.putHeader("Connection", "close"),
                        request ->
                                body.length == 0
                                        ? request.send()
                                        : request.send(Buffer.buffer(body)))
                : exchange(
                        HttpVersion.HTTP_1_1,
                        options.putHeader("Connection", "Upgrade"),
                        HttpClientRequest::connect);
    }

    private StreamedResponse exchange(
            HttpVersion version,
            RequestOptions options,
            Function<HttpClientRequest, Future<HttpClientResponse>> send)
            throws InterruptedException {
        HttpClient client = client(version);
        var response = new StreamedResponse(member, vertx.getOrCreateContext());
        response.start(() -> client.request(options), send);
        response.awaitHead(RESPONSE_TIMEOUT);
        return response;
    }

    private RequestOptions options(String method, String path, Map<String, List<String>> headers) {
        RequestOptions options =
                new RequestOptions()
                        .setMethod(HttpMethod.valueOf(method))
                        .setAbsoluteURI(access.endpoint().replaceAll("/+$", "") + "/" + path)
                        .setConnectTimeout(RESPONSE_TIMEOUT.toMillis())
                        .putHeader("User-Agent", "portolan");
        headers.forEach((name, values) -> values.forEach(value -> options.addHeader(name, value)));
        MemberCredentials credentials = access.credentials();
        credentials
                .token()
                .map(token -> "Bearer " + token)
                .or(() -> credentials.basicAuth().map(MemberCredentials.BasicAuth::header))
                .ifPresent(value -> options.putHeader("Authorization", value));
        return options;
    }

    private synchronized HttpClient client(HttpVersion version) {
        if (closed) {
            throw MemberException.unreachable(member, "the connection is closed");
        }
        return clients.computeIfAbsent(version, this::newClient);
    }

    private HttpClient newClient(HttpVersion version) {
        HttpClientOptions options = transport().setProtocolVersion(version);
        var builder =
                vertx.httpClientBuilder()
                        .with(
                                new PoolOptions()
                                        .setHttp1MaxSize(MAX_POD_STREAMS)
                                        .setHttp2MaxSize(MAX_HTTP2_CONNECTIONS));
        if (version == HttpVersion.HTTP_2) {
            options.setUseAlpn(true)
                    .setHttp2ConnectionWindowSize(CONNECTION_WINDOW_BYTES)
                    .setReadIdleTimeout(READ_IDLE_TIMEOUT_SECONDS);
            builder.withConnectHandler(this::keepAlive);
        }
        return builder.with(options).build();
    }

    private HttpClientOptions transport() {
        var options =
                new HttpClientOptions()
                        .setTcpKeepAlive(true)
                        .setConnectTimeout((int) RESPONSE_TIMEOUT.toMillis());
        MemberCredentials credentials = access.credentials();
        credentials
                .caCertificate()
                .ifPresent(pem ->
                        options.setTrustOptions(
                                new PemTrustOptions().addCertValue(Buffer.buffer(pem))));
        credentials
                .clientCertificate()
                .map(MemberCredentials.ClientCertificate::identity)
                .ifPresent(identity ->
                        options.setKeyCertOptions(KeyCertOptions.wrap(identity.keyManagers())));
        credentials
                .serverName()
                .ifPresent(name ->
                        options.setSslEngineOptions(
                                new ServerNameEngineOptions(
                                        URI.create(access.endpoint()).getHost(), name)));
        tunnel.ifPresent(proxy ->
                options.setProxyOptions(
                        new ProxyOptions()
                                .setType(ProxyType.HTTP)
                                .setHost("127.0.0.1")
                                .setPort(proxy.port())
                                .setUsername(proxy.user())
                                .setPassword(proxy.password())));
        return options.setSsl(access.endpoint().startsWith("https:"));
    }

    /** Pings, so that the read idle timeout closes a dead connection but not an idle watch. */
    private void keepAlive(HttpConnection connection) {
        if (connection.protocolVersion() == HttpVersion.HTTP_2) {
            long timer =
                    vertx.setPeriodic(
                            PING_INTERVAL.toMillis(),
                            _ -> connection.ping(Buffer.buffer(new byte[Long.BYTES])));
            connection.closeHandler(_ -> vertx.cancelTimer(timer));
        }
    }

    /** Closes all connections, which fails the open responses. */
    @Override
    public synchronized void close() {
        closed = true;
        clients.values().forEach(HttpClient::close);
        clients.clear();
    }
}
