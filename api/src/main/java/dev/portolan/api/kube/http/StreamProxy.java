package dev.portolan.api.kube.http;

import dev.portolan.api.flow.RequestPermit;
import dev.portolan.api.flow.ThrottledException;
import dev.portolan.api.protocol.ApiException;
import dev.portolan.api.protocol.ApiResponse;
import dev.portolan.api.protocol.RequestPath;
import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.view.MemberStream;

import io.netty.handler.ssl.SslHandler;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.internal.net.NetSocketInternal;
import io.vertx.core.net.NetSocket;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Copies a member's stream to the client and, after a protocol upgrade, the client's bytes to the
 * member. Each direction has one chunk in flight, so the slower side sets the pace. The end of
 * either side closes the other.
 */
final class StreamProxy {
    private static final Logger LOG = LoggerFactory.getLogger(StreamProxy.class);
    private static final Duration IDLE_CHECK_INTERVAL = Duration.ofSeconds(2);
    private static final Duration LINGER = Duration.ofSeconds(30);

    /** The only request headers that reach the member. Credentials and impersonation must not. */
    private static final List<String> REQUEST_HEADERS =
            List.of(
                    "Upgrade",
                    "Sec-WebSocket-Key",
                    "Sec-WebSocket-Version",
                    "Sec-WebSocket-Protocol",
                    "X-Stream-Protocol-Version");

    private static final List<String> RESPONSE_HEADERS =
            List.of(
                    "Upgrade",
                    "Sec-WebSocket-Accept",
                    "Sec-WebSocket-Protocol",
                    "X-Stream-Protocol-Version");

    /** The headers of a pod's own response that reach the client. A log is always plain text. */
    private static final List<String> BODY_HEADERS =
            List.of("Content-Type", "Content-Encoding", "Cache-Control", "Location");

    private final Context context;
    private final HttpServerRequest request;
    private final RequestPermit permit;
    private final ResponseWriter writer;

    StreamProxy(
            Context context,
            HttpServerRequest request,
            RequestPermit permit,
            ResponseWriter writer) {
        this.context = context;
        this.request = request;
        this.permit = permit;
        this.writer = writer;
    }

    /** Returns the headers of the client's handshake; empty if it asks for no upgrade. */
    Map<String, List<String>> upgradeHeaders() {
        Map<String, List<String>> headers = new HashMap<>();
        if (request.canUpgradeToWebSocket() || SpdyUpgrades.isRequestedBy(request)) {
            REQUEST_HEADERS.stream()
                    .filter(request.headers()::contains)
                    .forEach(name -> headers.put(name, request.headers().getAll(name)));
        }
        return headers;
    }

    /**
     * Sends the stream as a chunked text response. A broken stream aborts it, so that it does not
     * look complete.
     */
    void sendBody(
            MemberStream stream, List<ApiResponse.Header> headers, BooleanSupplier isMemberLost)
            throws InterruptedException {
        HttpServerResponse response = request.response();
        boolean isProxied =
                RequestPath.parse(Objects.requireNonNull(request.path()))
                        .filter(path ->
                                path instanceof RequestPath.Resource resource
                                        && resource.subresource().equals(RequestPath.PROXY))
                        .isPresent();
        var sink =
                new ConnectionSink(permit, writer, chunk -> response.write(Buffer.buffer(chunk)));
        boolean started =
                writer.write(() -> {
                    headers.forEach(
                            header -> response.headers().add(header.name(), header.value()));
                    response.putHeader("Content-Type", "text/plain");
                    if (isProxied) {
                        BODY_HEADERS.stream()
                                .filter(name -> !stream.header(name).isEmpty())
                                .forEach(name -> response.headers().set(name, stream.header(name)));
                    }
                    return response.closed()
                            ? Future.failedFuture("the client has disconnected")
                            : response.setStatusCode(stream.status())
                                    .putHeader("X-Content-Type-Options", "nosniff")
                                    .closeHandler(_ -> stream.close())
                                    .exceptionHandler(_ -> stream.close())
                                    .setChunked(true)
                                    .writeHead();
                });
        if (started && copy(stream, sink, isMemberLost)) {
            writer.write(() -> response.closed() ? Future.succeededFuture() : response.end());
        } else {
            writer.abort();
        }
    }

    /** Completes the client's handshake with the member's answer, and joins the two connections. */
    void splice(MemberStream stream, BooleanSupplier isMemberLost) throws InterruptedException {
        var client = new CompletableFuture<NetSocket>();
        boolean upgraded =
                writer.write(() -> {
                    MultiMap headers = request.response().headers().add("Connection", "Upgrade");
                    RESPONSE_HEADERS.forEach(name -> headers.add(name, stream.header(name)));
                    return request.resume()
                            .toNetSocket()
                            .map(socket -> {
                                forwardInput(socket, stream);
                                return client.complete(socket);
                            });
                });
        if (!upgraded) {
            writer.abort();
            return;
        }
        NetSocket socket = client.join();
        try {
            var _ =
                    copy(
                            stream,
                            new ConnectionSink(
                                    permit, writer, chunk -> socket.write(Buffer.buffer(chunk))),
                            isMemberLost);
        } finally {
            context.runOnContext(_ -> closeLingering(socket));
        }
    }

    /**
     * Ends the output with a TLS close_notify, and discards input until the client closes. If input
     * arrived at a closed socket, TCP would reset the connection and drop the output that a slow
     * client has not read yet.
     */
    private void closeLingering(NetSocket socket) {
        SslHandler tls =
                ((NetSocketInternal) socket)
                        .channelHandlerContext()
                        .pipeline()
                        .get(SslHandler.class);
        if (tls != null) { // Absent once the connection is closed.
            long timer = context.owner().setTimer(LINGER.toMillis(), _ -> socket.close());
            socket.handler(_ -> {}).closeHandler(_ -> context.owner().cancelTimer(timer)).resume();
            var _ = tls.closeOutbound();
        }
    }

    private void forwardInput(NetSocket socket, MemberStream stream) {
        socket.closeHandler(_ -> stream.close());
        socket.exceptionHandler(_ -> stream.close());
        socket.handler(bytes -> {
            socket.pause();
            long delayNanos = permit.chargeStreamInput(bytes.length());
            var _ =
                    stream.write(bytes.getBytes())
                            .whenComplete((_, failure) -> {
                                if (failure == null) {
                                    resumeAfter(socket, TimeUnit.NANOSECONDS.toMillis(delayNanos));
                                }
                            });
        });
    }

    private void resumeAfter(NetSocket socket, long delayMillis) {
        if (delayMillis > 0) {
            context.owner().setTimer(delayMillis, _ -> resumeAfter(socket, 0));
        } else {
            context.runOnContext(_ -> socket.resume());
        }
    }

    /** Returns true if the member's stream ended normally. */
    private boolean copy(MemberStream stream, ConnectionSink sink, BooleanSupplier isMemberLost)
            throws InterruptedException {
        try {
            for (Optional<byte[]> chunk = stream.read(IDLE_CHECK_INTERVAL);
                    chunk.isPresent();
                    chunk = stream.read(IDLE_CHECK_INTERVAL)) {
                if (chunk.get().length == 0
                        ? isMemberLost.getAsBoolean() || !sink.isOpen()
                        : !sink.send(chunk.get())) {
                    return false;
                }
            }
            return true;
        } catch (MemberException | ThrottledException e) {
            LOG.debug("event=stream-broken path={} reason=\"{}\"", request.path(), e.getMessage());
            return false;
        } catch (ApiException e) {
            LOG.info("event=stream-revoked path={} reason=\"{}\"", request.path(), e.getMessage());
            return false;
        }
    }
}
