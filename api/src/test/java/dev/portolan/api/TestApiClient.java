package dev.portolan.api;

import dev.portolan.model.resource.Document;

import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.ClientWebSocket;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.http.WebSocketClient;
import io.vertx.core.http.WebSocketClientOptions;
import io.vertx.core.http.WebSocketConnectOptions;
import io.vertx.core.net.PemTrustOptions;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/**
 * A blocking HTTP client for a {@link TestApiServer}. Methods that take no headers authenticate as
 * the administrator.
 */
final class TestApiClient implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Map<String, String> ADMIN_HEADERS =
            Map.of("Authorization", "Bearer " + TestApiServer.ADMIN_TOKEN);

    private final URI url;
    private final HttpClient http;
    private final WebSocketClient webSockets;

    TestApiClient(TestApiServer server, HttpVersion version) {
        this.url = URI.create(server.url());
        PemTrustOptions trust =
                new PemTrustOptions()
                        .addCertValue(Buffer.buffer(server.authority().certificatePem()));
        this.http =
                server.vertx()
                        .createHttpClient(
                                new HttpClientOptions()
                                        .setSsl(true)
                                        .setTrustOptions(trust)
                                        .setUseAlpn(true)
                                        .setProtocolVersion(version));
        this.webSockets =
                server.vertx()
                        .createWebSocketClient(
                                new WebSocketClientOptions().setSsl(true).setTrustOptions(trust));
    }

    /** A fully read HTTP response. Header names are in lower case. */
    record Response(int code, Map<String, String> headers, HttpVersion version, String text) {
        Document json() {
            return Document.parse(text);
        }
    }

    /** An open watch, which collects events as they arrive. */
    record OpenWatch(List<Document> events, Runnable closer) implements AutoCloseable {
        List<String> eventSummaries() {
            return events.stream()
                    .map(event ->
                            event.text("type") + " " + event.text("object", "metadata", "name"))
                    .toList();
        }

        @Override
        public void close() {
            closer.run();
        }
    }

    Response get(String path) {
        return request(HttpMethod.GET, path, ADMIN_HEADERS, "");
    }

    Response get(String path, Map<String, String> headers) {
        return request(HttpMethod.GET, path, headers, "");
    }

    Response post(String path, String body) {
        return request(HttpMethod.POST, path, ADMIN_HEADERS, body);
    }

    Response delete(String path) {
        return request(HttpMethod.DELETE, path, ADMIN_HEADERS, "");
    }

    Response request(HttpMethod method, String path, Map<String, String> headers, String body) {
        return await(
                http.request(options(method, path, headers))
                        .compose(request -> request.send(body))
                        .compose(response ->
                                response.body()
                                        .map(bytes ->
                                                new Response(
                                                        response.statusCode(),
                                                        headers(response),
                                                        response.version(),
                                                        bytes.toString()))));
    }

    /** Sends only the headers of an anonymous chunked POST, and returns the response status. */
    int postAnonymouslyWithoutSendingBody(String path) {
        HttpClientRequest request = await(http.request(options(HttpMethod.POST, path, Map.of())));
        request.setChunked(true).writeHead();
        try {
            return await(request.response()).statusCode();
        } finally {
            request.reset();
        }
    }

    private static Map<String, String> headers(HttpClientResponse response) {
        Map<String, String> headers = new TreeMap<>();
        response.headers()
                .forEach((name, value) -> headers.put(name.toLowerCase(Locale.ROOT), value));
        return headers;
    }

    /** Sends a GET and pauses the response after its headers, to simulate a stalled client. */
    Future<HttpClientResponse> getWithoutReadingBody(String path, Map<String, String> headers) {
        return http.request(options(HttpMethod.GET, path, headers))
                .compose(request -> {
                    Future<HttpClientResponse> paused =
                            request.response()
                                    .map(response -> response.exceptionHandler(_ -> {}).pause());
                    request.end();
                    return paused;
                });
    }

    /** Opens a watch over a streaming HTTP response. */
    OpenWatch watch(String path) {
        List<Document> events = new CopyOnWriteArrayList<>();
        HttpClientRequest request =
                await(http.request(options(HttpMethod.GET, path, ADMIN_HEADERS)));
        // Register the handler before sending: Vert.x drops data that arrives without one.
        Future<HttpClientResponse> responseFuture =
                request.response()
                        .onSuccess(stream -> {
                            StringBuilder line = new StringBuilder();
                            stream.exceptionHandler(ignored -> {});
                            stream.handler(chunk -> {
                                line.append(chunk.toString());
                                for (int end = line.indexOf("\n");
                                        end >= 0;
                                        end = line.indexOf("\n")) {
                                    events.add(Document.parse(line.substring(0, end)));
                                    line.delete(0, end + 1);
                                }
                            });
                        });
        await(request.end());
        HttpClientResponse response = await(responseFuture);
        if (response.statusCode() != 200) {
            throw new AssertionError(
                    "the watch request failed with status " + response.statusCode());
        }
        return new OpenWatch(events, () -> await(request.connection().close()));
    }

    OpenWatch watchOverWebSocket(String path) {
        List<Document> events = new CopyOnWriteArrayList<>();
        WebSocketConnectOptions options =
                new WebSocketConnectOptions()
                        .setHost(url.getHost())
                        .setPort(url.getPort())
                        .setURI(path)
                        .addHeader("Authorization", "Bearer " + TestApiServer.ADMIN_TOKEN);
        ClientWebSocket socket = webSockets.webSocket();
        socket.textMessageHandler(text -> events.add(Document.parse(text)));
        await(socket.connect(options));
        return new OpenWatch(events, () -> await(socket.close()));
    }

    private RequestOptions options(HttpMethod method, String path, Map<String, String> headers) {
        RequestOptions options =
                new RequestOptions()
                        .setMethod(method)
                        .setHost(url.getHost())
                        .setPort(url.getPort())
                        .setURI(path);
        headers.forEach(options::putHeader);
        return options;
    }

    static <T> T await(Future<T> future) {
        try {
            return future.toCompletionStage()
                    .toCompletableFuture()
                    .get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    @Override
    public void close() {
        await(http.close());
        await(webSockets.close());
    }
}
