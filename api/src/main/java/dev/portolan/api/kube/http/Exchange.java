package dev.portolan.api.kube.http;

import dev.portolan.api.audit.RequestAudit;
import dev.portolan.api.flow.ClientConnection;
import dev.portolan.api.flow.RequestPermit;
import dev.portolan.api.flow.ThrottledException;
import dev.portolan.api.kube.protocol.Accept;
import dev.portolan.api.kube.protocol.Answer;
import dev.portolan.api.kube.protocol.ApiException;
import dev.portolan.api.kube.protocol.Failure;
import dev.portolan.api.kube.protocol.Failures;

import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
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
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * One HTTP request, from flow-control admission to the last byte of its response. The exchange starts on the event loop, and {@link #serve} runs on a virtual thread.
 */
final class Exchange {
    private static final Logger LOG = LoggerFactory.getLogger(Exchange.class);
    private static final Duration HANDSHAKE_DEADLINE = Duration.ofSeconds(10);

    /**
 * Limits a WebSocket ping flood: each ping queues a pong, even if the client reads nothing.
 */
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

    Exchange(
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

    RequestBody read(boolean mayHaveBody) {
        if (isUpgrade) {
            request.pause();
        }
        return RequestBody.read(request, permit, mayHaveBody && !isUpgrade);
    }

    /**
 * Waits for the body and for flow control, sends the handler's response, and closes the permit.
 */
    void serve(RequestBody body, Function<byte[], Answer> handler) {
        try (permit) {
            switch (answer(body, handler)) {
                case Answer.Whole whole -> send(whole);
                case Answer.Chunked list -> send(list);
                case Answer.Stream stream when isUpgrade -> streamToWebSocket(stream);
                case Answer.Stream stream -> streamInChunks(stream);
            }
            audit.completed(200); // Records the end of a watch.

        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            LOG.error("event=response_failed path={}", request.path(), e);
            connection.abort();
        } finally {
            audit.completed(500); // Ignored if a response was already recorded.
            connection.endRequest();
        }
    }

    private Answer answer(RequestBody body, Function<byte[], Answer> handler)
            throws InterruptedException {
        try {
            byte[] bytes = body.get(timeouts.body());
            Answer answer = permit.execute(() -> compressed(audited(handler.apply(bytes))));
            if (answer instanceof Answer.Stream) {
                permit.startWatch();
                audit.started();
            }
            return answer;
        } catch (ApiException e) {
            return e.failure().toAnswer();
        } catch (ThrottledException e) {
            Thread.sleep(ThrottledException.ANSWER_DELAY);
            return new Failure(429, "TooManyRequests", String.valueOf(e.getMessage()))
                    .retryAfter(e.retryAfterSeconds())
                    .toAnswer();
        }
    }

    /**
 * Audits a response before it is sent, so that a client cannot delay or avoid the record.
 */
    private Answer audited(Answer answer) {
        switch (answer) {
            case Answer.Whole whole -> audit.completed(whole);
            case Answer.Chunked _ -> audit.completed(200);
            case Answer.Stream _ -> {}
        }
        return answer;
    }

    private Answer compressed(Answer answer) {
        if (answer instanceof Answer.Whole whole
                && whole.body().length >= GzipEncoder.MIN_BYTES
                && acceptsGzip()) {
            try (var gzip = new GzipEncoder()) {
                return new Answer.Whole(
                                whole.code(), whole.headers(), gzip.encode(whole.body(), true))
                        .with(new Answer.Header("Content-Encoding", "gzip"));
            }
        }
        return answer;
    }

    private boolean acceptsGzip() {
        String accepted = request.getHeader(HttpHeaders.ACCEPT_ENCODING);
        return accepted != null
                && Accept.parse(accepted)
                        .named("gzip")
                        .filter(gzip -> !gzip.parameter("q").equals("0"))
                        .isPresent();
    }

    private void send(Answer.Whole whole) throws InterruptedException {
        audit.completed(whole); // Covers rejections that never reached the handler.

        permit.buffered(whole.body().length);
        try {
            writer.write(
                    () -> head(whole.code(), whole.headers()).end(Buffer.buffer(whole.body())));
        } finally {
            permit.flushed(whole.body().length);
        }
    }

    private void send(Answer.Chunked list) throws InterruptedException {
        if (!acceptsGzip()) {
            sendParts(list, list.headers(), UnaryOperator.identity());
            return;
        }
        List<Answer.Header> headers = new ArrayList<>(list.headers());
        headers.add(new Answer.Header("Content-Encoding", "gzip"));
        try (var gzip = new GzipEncoder()) {
            sendParts(list, headers, part -> gzip.encode(part, !list.parts().hasNext()));
        }
    }

    private void sendParts(
            Answer.Chunked list, List<Answer.Header> headers, UnaryOperator<byte[]> encoding)
            throws InterruptedException {
        HttpServerResponse response = request.response();
        var sink = new ConnectionSink(permit, writer, part -> response.write(Buffer.buffer(part)));
        long deadline = System.nanoTime() + timeouts.list().toNanos();
        boolean open = writer.write(() -> head(200, headers).setChunked(true).writeHead());
        try {
            while (open && list.parts().hasNext() && System.nanoTime() - deadline < 0) {
                open =
                        sink.send(() ->
                                Optional.of(encoding.apply(list.parts().next()))
                                        .filter(part -> part.length > 0));
            }
        } catch (ThrottledException e) {
            LOG.debug("event=list_throttled reason=\"{}\"", e.getMessage());
        }
        if (open && list.parts().hasNext()) {
            writer.abort();
        } else if (open) {
            writer.write(response::end);
        }
    }

    private HttpServerResponse head(int code, List<Answer.Header> headers) {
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

    private void streamInChunks(Answer.Stream stream) throws InterruptedException {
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
        List<Answer.Header> headers =
                List.of(new Answer.Header("Content-Type", stream.contentType()));
        if (writer.write(
                () ->
                        head(200, headers)
                                .closeHandler(_ -> sink.close())
                                .exceptionHandler(_ -> sink.close())
                                .setChunked(true)
                                .writeHead())) {
            run(stream, sink);
            writer.write(() -> response.closed() ? Future.succeededFuture() : response.end());
        }
    }

    private void streamToWebSocket(Answer.Stream stream) throws InterruptedException {
        ServerWebSocket socket;
        try {
            socket =
                    request.toWebSocket()
                            .toCompletionStage()
                            .toCompletableFuture()
                            .get(HANDSHAKE_DEADLINE.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.debug(
                    "event=websocket_refused path={} reason=\"{}\"", request.path(), e.toString());
            send(Failures.badRequest("the WebSocket handshake failed").failure().toAnswer());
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
        run(stream, sink);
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
 * Runs a watch. Throttling and shutdown end it cleanly, so that the client resumes from its last event.
 */
    private void run(Answer.Stream stream, ConnectionSink sink) {
        try {
            stream.source().run(sink);
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        } catch (ThrottledException e) {
            LOG.debug("event=watch_throttled reason=\"{}\"", e.getMessage());
        }
    }
}
