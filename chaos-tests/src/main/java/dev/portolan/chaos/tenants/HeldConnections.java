package dev.portolan.chaos.tenants;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.vertx.core.Future;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.http.PoolOptions;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The attacks that hold connections open: unread watches and incomplete request headers. Not
 * thread-safe.
 */
final class HeldConnections implements AutoCloseable {
    private static final int WATCHES = 1_000;
    private static final int CONNECTIONS = 10;
    private static final Duration MAX_HEADER_TIME = Duration.ofSeconds(60);

    private final SharedFederation federation;
    private final Deque<PartialRequest> partialRequests = new ArrayDeque<>();
    private @Nullable HttpClient watchClient;

    private record PartialRequest(Socket socket, long openedNanos) {}

    HeldConnections(SharedFederation federation) {
        this.federation = federation;
    }

    /** Replaces the previous unread watches. Each one must be accepted or throttled. */
    void openWatches(int port, String collection) throws TimeoutException {
        closeWatches();
        var options =
                new HttpClientOptions()
                        .setSsl(true)
                        .setTrustAll(true)
                        .setUseAlpn(true)
                        .setProtocolVersion(HttpVersion.HTTP_2)
                        .setHttp2MultiplexingLimit(WATCHES / CONNECTIONS);
        var pool = new PoolOptions().setHttp2MaxSize(CONNECTIONS);
        HttpClient http = federation.vertx().createHttpClient(options, pool);
        watchClient = http;
        String token = federation.client(SharedFederation.ATTACKER).token();
        List<Future<HttpClientResponse>> responses = new ArrayList<>();
        for (int i = 0; i < WATCHES; i++) {
            responses.add(
                    http.request(HttpMethod.GET, port, "127.0.0.1", collection + "?watch=true")
                            .compose(request ->
                                    request.putHeader("Authorization", "Bearer " + token)
                                            .send()
                                            .map(HeldConnections::leaveUnread)));
        }
        for (Future<HttpClientResponse> response : responses) {
            int status =
                    response.await(TenantClient.TIMEOUT.toSeconds(), TimeUnit.SECONDS).statusCode();
            new TenantClient.Response(status, "a watch").expect(200, 429);
        }
    }

    private static HttpClientResponse leaveUnread(HttpClientResponse response) {
        // The server is expected to reset these streams.
        response.exceptionHandler(_ -> {});
        return response.statusCode() == 200 ? response.pause() : response;
    }

    /**
     * Sends an incomplete header on a new connection, and checks that the server has closed such
     * connections that are older than {@link #MAX_HEADER_TIME}.
     */
    void sendPartialHeader(int port) throws IOException {
        Socket socket =
                federation
                        .tls()
                        .getSocketFactory()
                        .createSocket(InetAddress.getLoopbackAddress(), port);
        partialRequests.add(new PartialRequest(socket, System.nanoTime()));
        socket.setSoTimeout((int) TenantClient.TIMEOUT.toMillis());
        socket.getOutputStream().write("GET /version HTTP/1.1\r\nHost: po".getBytes(UTF_8));
        while (System.nanoTime() - partialRequests.element().openedNanos()
                > MAX_HEADER_TIME.toNanos()) {
            if (isOpen(partialRequests.remove().socket())) {
                throw new IllegalStateException(
                        "a connection with an incomplete header is still open after "
                                + MAX_HEADER_TIME.toSeconds()
                                + " s");
            }
        }
    }

    private static boolean isOpen(Socket socket) {
        try (socket) {
            socket.setSoTimeout(100);
            socket.getInputStream().readAllBytes();
            return false;
        } catch (IOException e) {
            return e instanceof SocketTimeoutException;
        }
    }

    private void closeWatches() {
        if (watchClient != null) {
            watchClient.close().await();
            watchClient = null;
        }
    }

    @Override
    public void close() throws IOException {
        closeWatches();
        for (PartialRequest held : partialRequests) {
            held.socket().close();
        }
    }
}
