package dev.portolan.api.kube.http;

import dev.portolan.api.audit.RequestAudit;
import dev.portolan.api.flow.ClientConnection;
import dev.portolan.api.flow.RequestPermit;
import dev.portolan.api.flow.ThrottledException;
import dev.portolan.api.protocol.AcceptHeader;
import dev.portolan.api.protocol.ApiErrors;
import dev.portolan.api.protocol.ApiException;
import dev.portolan.api.protocol.ApiResponse;
import dev.portolan.api.protocol.FailureStatus;
import dev.portolan.model.view.MemberStream;

import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.http.ServerWebSocket;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * One HTTP request, from flow-control admission to the last byte of its response. Its permit
 * charges CPU time and buffers to the user, and delays or rejects work beyond that user's limits.
 * The exchange starts on the event loop, and {@link #serve} runs on a virtual thread.
 */
final class ApiExchange {
    private static final Logger LOG = LoggerFactory.getLogger(ApiExchange.class);
    private static final Duration HANDSHAKE_TIMEOUT = Duration.ofSeconds(10);

    /** Limits a WebSocket ping flood: each ping queues a pong, even if the client reads nothing. */
    private static final int MAX_FRAMES_WHILE_STALLED = 16;

    private final Context context;
    private final HttpServerRequest request;
    private final RequestPermit permit;
    private final RequestAudit audit;
    private final ClientConnection connection;
    private final ResponseWriter writer;
    private final ClientTimeouts timeouts;
    private final boolean isUpgrade;

    /** Owned by the event loop. */
    private int framesWhileStalled;

    ApiExchange(
            Context context,
            HttpServerRequest request,
            RequestPermit permit,
            RequestAudit audit,
            ClientTimeouts timeouts) {
        this.timeouts = timeouts;
        this.audit = audit;
        this.context = context;
        this.request = request;
        this.permit = permit;
        connection = ClientConnection.of(request);
        writer = new ResponseWriter(context, request, connection, timeouts.write());
        isUpgrade =
                request.version() == HttpVersion.HTTP_1_1
                        && "websocket".equalsIgnoreCase(request.getHeader(HttpHeaders.UPGRADE));
    }

    RequestBody readBody(boolean mayHaveBody) {
        if (isUpgrade) {
            request.pause();
        }
        return RequestBody.read(request, permit, mayHaveBody && !isUpgrade);
    }

    /** Runs {@link #serve} on another thread. */
    void start(RequestBody body, Function<byte[], ApiResponse> handler, Executor virtualThreads) {
        boolean mayStream = isUpgrade || request.method().equals(HttpMethod.GET);
        if (mayStream) {
            virtualThreads.execute(() -> serve(body, handler));
        } else {
            permit.start(() -> serve(body, handler), virtualThreads);
        }
    }

    /**
     * Waits for the body and for flow control, sends the handler's response, and closes the permit.
     */
    void serve(RequestBody body, Function<byte[], ApiResponse> handler) {
        try (permit) {
            switch (computeResponse(body, handler)) {
                case ApiResponse.Buffered buffered -> send(buffered);
                case ApiResponse.Chunked list -> send(list);
                case ApiResponse.Stream stream when isUpgrade -> streamToWebSocket(stream);
                case ApiResponse.Stream stream -> streamInChunks(stream);
                case ApiResponse.Proxied proxied -> proxy(proxied);
            }
            audit.completed(200); // Records the end of a watch.

        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            LOG.error("event=response-failed path={}", request.path(), e);
            connection.abort();
        } finally {
            audit.completed(500); // Ignored if a response was already recorded.
            connection.endRequest();
        }
    }

    private ApiResponse computeResponse(RequestBody body, Function<byte[], ApiResponse> handler)
            throws InterruptedException {
        try {
            byte[] bytes = body.await(timeouts.body());
            ApiResponse response =
                    permit.execute(() -> compressIfLarge(recordInAudit(handler.apply(bytes))));
            if (response instanceof ApiResponse.Stream) {
                permit.startWatch();
                audit.responseStarted();
            } else if (response instanceof ApiResponse.Proxied) {
                permit.startPodStream();
            }
            return response;
        } catch (ApiException e) {
            return e.status().toResponse();
        } catch (ThrottledException e) {
            Thread.sleep(ThrottledException.RESPONSE_DELAY);
            return new FailureStatus(429, "TooManyRequests", String.valueOf(e.getMessage()))
                    .withRetryAfter(e.retryAfterSeconds())
                    .toResponse();
        }
    }

    /** Audits a response before it is sent, so that a client cannot delay or avoid the record. */
    private ApiResponse recordInAudit(ApiResponse response) {
        switch (response) {
            case ApiResponse.Buffered buffered -> audit.completed(buffered);
            case ApiResponse.Chunked _ -> audit.completed(200);
            case ApiResponse.Stream _, ApiResponse.Proxied _ -> {}
        }
        return response;
    }

    private ApiResponse compressIfLarge(ApiResponse response) {
        if (response instanceof ApiResponse.Buffered buffered
                && buffered.body().length >= GzipEncoder.MIN_BYTES
                && acceptsGzip()) {
            try (var gzip = new GzipEncoder()) {
                return new ApiResponse.Buffered(
                                buffered.code(),
                                buffered.headers(),
                                gzip.encode(buffered.body(), true))
                        .withHeader(new ApiResponse.Header("Content-Encoding", "gzip"));
            }
        }
        return response;
    }

    private boolean acceptsGzip() {
        String accepted = request.getHeader(HttpHeaders.ACCEPT_ENCODING);
        return accepted != null
                && AcceptHeader.parse(accepted)
                        .find("gzip")
                        .filter(gzip -> !gzip.parameter("q").equals("0"))
                        .isPresent();
    }

    private void send(ApiResponse.Buffered buffered) throws InterruptedException {
        audit.completed(buffered); // Covers rejections that never reached the handler.

        permit.reserveOutput(buffered.body().length);
        try {
            writer.write(() ->
                    prepareResponse(buffered.code(), buffered.headers())
                            .end(Buffer.buffer(buffered.body())));
        } finally {
            permit.releaseOutput(buffered.body().length);
        }
    }

    private void send(ApiResponse.Chunked list) throws InterruptedException {
        if (!acceptsGzip()) {
            sendChunks(list, list.headers(), UnaryOperator.identity());
            return;
        }
        List<ApiResponse.Header> headers = new ArrayList<>(list.headers());
        headers.add(new ApiResponse.Header("Content-Encoding", "gzip"));
        try (var gzip = new GzipEncoder()) {
            sendChunks(list, headers, chunk -> gzip.encode(chunk, !list.chunks().hasNext()));
        }
    }

    private void sendChunks(
            ApiResponse.Chunked list,
            List<ApiResponse.Header> headers,
            UnaryOperator<byte[]> encoding)
            throws InterruptedException {
        HttpServerResponse response = request.response();
        var sink =
                new ConnectionSink(permit, writer, chunk -> response.write(Buffer.buffer(chunk)));
        long deadline = System.nanoTime() + timeouts.list().toNanos();
        boolean open =
                writer.write(() -> prepareResponse(200, headers).setChunked(true).writeHead());
        try {
            while (open && list.chunks().hasNext() && System.nanoTime() - deadline < 0) {
                open =
                        sink.send(() ->
                                Optional.of(encoding.apply(list.chunks().next()))
                                        .filter(chunk -> chunk.length > 0));
            }
        } catch (ThrottledException e) {
            LOG.debug("event=list-throttled reason=\"{}\"", e.getMessage());
        }
        if (open && list.chunks().hasNext()) {
            writer.abort();
        } else if (open) {
            writer.write(response::end);
        }
    }

    private HttpServerResponse prepareResponse(int code, List<ApiResponse.Header> headers) {
        HttpServerResponse response = request.response();
        if (response.closed()) {
            throw new IllegalStateException("the client has disconnected");
        }
        if (isUpgrade) {
            request.resume();
        }
        headers.forEach(header -> response.headers().add(header.name(), header.value()));
        return response.setStatusCode(code);
    }

    private void proxy(ApiResponse.Proxied proxied) throws InterruptedException {
        var proxy = new StreamProxy(context, request, permit, writer);
        Map<String, List<String>> upgradeHeaders = proxy.upgradeHeaders();
        try (MemberStream stream = proxied.opener().open(upgradeHeaders)) {
            audit.responseStarted();
            if (upgradeHeaders.isEmpty()) {
                proxy.sendBody(stream, proxied.headers(), proxied.isMemberLost());
                audit.completed(stream.status());
            } else {
                proxy.splice(stream, proxied.isMemberLost());
                audit.completed(101);
            }
        } catch (ApiException e) {
            send(e.status().toResponse());
        }
    }

    private void streamInChunks(ApiResponse.Stream stream) throws InterruptedException {
        HttpServerResponse response = request.response();
        var sink =
                new ConnectionSink(
                        permit,
                        writer,
                        event ->
                                response.write(
                                        Buffer.buffer(event.length + 1)
                                                .appendBytes(event)
                                                .appendByte((byte) '\n')));

        if (request.version() == HttpVersion.HTTP_2) {
            context.runOnContext(_ -> connection.consolidateFlushes());
        }
        if (writer.write(
                () ->
                        prepareResponse(200, stream.headers())
                                .closeHandler(_ -> sink.close())
                                .exceptionHandler(_ -> sink.close())
                                .setChunked(true)
                                .writeHead())) {
            runWatch(stream, sink);
            writer.write(() -> response.closed() ? Future.succeededFuture() : response.end());
        }
    }

    private void streamToWebSocket(ApiResponse.Stream stream) throws InterruptedException {
        ServerWebSocket socket;
        try {
            socket =
                    request.toWebSocket()
                            .toCompletionStage()
                            .toCompletableFuture()
                            .get(HANDSHAKE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.debug(
                    "event=websocket-refused path={} reason=\"{}\"", request.path(), e.toString());
            send(ApiErrors.badRequest("the WebSocket handshake failed").status().toResponse());
            return;
        }
        var sink =
                new ConnectionSink(
                        permit,
                        writer,
                        event ->
                                socket.writeTextMessage(new String(event, StandardCharsets.UTF_8)));
        context.runOnContext(_ -> {
            if (socket.isClosed()) {
                sink.close();
                return;
            }
            socket.closeHandler(_ -> sink.close());
            socket.exceptionHandler(_ -> sink.close());
            socket.frameHandler(_ -> abortIfFlooded(socket));
        });
        runWatch(stream, sink);
        context.runOnContext(_ -> socket.close());
    }

    private void abortIfFlooded(ServerWebSocket socket) {
        framesWhileStalled =
                socket.isClosed() || socket.writeQueueFull() ? framesWhileStalled + 1 : 0;
        if (framesWhileStalled > MAX_FRAMES_WHILE_STALLED) {
            connection.abort();
        }
    }

    /**
     * Runs a watch. Throttling, revocation and shutdown end it cleanly, so that the client resumes
     * from its last event.
     */
    private void runWatch(ApiResponse.Stream stream, ConnectionSink sink) {
        try {
            stream.source().run(sink);
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        } catch (ThrottledException e) {
            LOG.debug("event=watch-throttled reason=\"{}\"", e.getMessage());
        } catch (ApiException e) {
            LOG.info("event=stream-revoked path={} reason=\"{}\"", request.path(), e.getMessage());
        }
    }
}
