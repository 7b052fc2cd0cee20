package dev.portolan.dns.plugin.grpc;

import dev.portolan.dns.upstream.UpstreamTls;
import dev.portolan.dns.wire.DnsPacket;
import dev.portolan.model.net.GrpcFrame;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.file.FileSystemOptions;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.http.PoolOptions;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.net.SocketAddress;
import io.vertx.core.net.TrustOptions;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A blocking client for {@code coredns.dns.DnsService/Query}. All calls run on one event loop, and
 * calls to the same upstream share connections. Thread-safe.
 */
final class DnsGrpcClient implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(DnsGrpcClient.class);
    private static final String NOT_FOUND = "5";
    private static final int MAX_WAITING_CALLS = 4096;
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

    private final HttpClientOptions options;
    private final int maxConnections;
    private volatile Optional<RunningClient> client = Optional.empty();

    private record RunningClient(Vertx vertx, HttpClient http) {}

    /**
     * Creates a client that is not yet started.
     *
     * @param tls the TLS settings, or empty for plaintext
     * @param maxConnections the connection limit per upstream
     */
    DnsGrpcClient(Optional<UpstreamTls> tls, int maxConnections) {
        this.maxConnections = maxConnections;
        this.options = new HttpClientOptions().setProtocolVersion(HttpVersion.HTTP_2);
        tls.ifPresentOrElse(
                tlsSettings -> {
                    options.setSsl(true)
                            .setUseAlpn(true)
                            .setTrustOptions(TrustOptions.wrap(tlsSettings.trustManager()));
                    tlsSettings
                            .keyManager()
                            .map(KeyCertOptions::wrap)
                            .ifPresent(options::setKeyCertOptions);
                },
                () -> options.setHttp2ClearTextUpgrade(false));
    }

    /** Starts the event loop. Must precede the first query. */
    void start() {
        var noFiles =
                new FileSystemOptions()
                        .setFileCachingEnabled(false)
                        .setClassPathResolvingEnabled(false);
        Vertx vertx =
                Vertx.vertx(
                        new VertxOptions().setEventLoopPoolSize(1).setFileSystemOptions(noFiles));
        var pool =
                new PoolOptions()
                        .setHttp2MaxSize(maxConnections)
                        .setMaxWaitQueueSize(MAX_WAITING_CALLS);
        client = Optional.of(new RunningClient(vertx, vertx.createHttpClient(options, pool)));
    }

    /**
     * Sends a DNS message and waits for the response.
     *
     * @return the response in wire format, or empty if the gRPC status is NOT_FOUND
     * @throws IOException if the call fails or times out
     */
    Optional<byte[]> exchange(SocketAddress upstream, byte[] message, Duration timeout)
            throws IOException {
        RunningClient running = client.orElseThrow(() -> new IOException("closed"));
        var response = new CompletableFuture<Optional<byte[]>>();
        running.vertx()
                .runOnContext(_ ->
                        call(running, upstream, message, timeout)
                                .onSuccess(response::complete)
                                .onFailure(response::completeExceptionally));
        try {
            Optional<byte[]> packet = response.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
            return packet.isEmpty() ? packet : Optional.of(DnsPacket.unwrap(packet.get()));
        } catch (TimeoutException e) {
            throw new SocketTimeoutException("no answer within " + timeout.toMillis() + " ms");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        } catch (ExecutionException e) {
            Throwable cause = Objects.requireNonNull(e.getCause());
            throw new IOException(cause.toString(), cause);
        }
    }

    private static Future<Optional<byte[]>> call(
            RunningClient running, SocketAddress upstream, byte[] message, Duration timeout) {
        long millis = Math.max(1, timeout.toMillis());
        var target =
                new RequestOptions()
                        .setMethod(HttpMethod.POST)
                        .setHost(upstream.host())
                        .setPort(upstream.port())
                        .setServer(upstream)
                        .setURI("/" + DnsPacket.SERVICE + "/" + DnsPacket.METHOD)
                        .putHeader("content-type", "application/grpc")
                        .putHeader("te", "trailers")
                        .putHeader("grpc-timeout", millis + "m");
        return Future.succeededFuture(target)
                .compose(running.http()::request)
                .compose(request -> {
                    // Otherwise a silent upstream would keep the stream.
                    long timer = running.vertx().setTimer(millis, _ -> request.cancel());
                    return request.send(Buffer.buffer(GrpcFrame.wrap(DnsPacket.wrap(message))))
                            .compose(DnsGrpcClient::read)
                            .onComplete(_ -> running.vertx().cancelTimer(timer));
                });
    }

    private static Future<Optional<byte[]>> read(HttpClientResponse response) {
        Buffer packet = Buffer.buffer();
        response.handler(data -> {
            if (packet.appendBuffer(data).length() > GrpcFrame.PREFIX_BYTES + DnsPacket.MAX_BYTES) {
                response.handler(null).request().cancel();
            }
        });
        return response.end()
                .map(_ -> {
                    String status =
                            String.valueOf(
                                    (response.trailers().isEmpty()
                                                    ? response.headers()
                                                    : response.trailers())
                                            .get("grpc-status"));
                    return status.equals(NOT_FOUND)
                            ? Optional.empty()
                            : Optional.of(GrpcFrame.unwrap(status, packet.getBytes()));
                });
    }

    /** Stops the event loop. Calls in flight fail. */
    @Override
    public void close() throws InterruptedException {
        Optional<RunningClient> running = client;
        client = Optional.empty();
        if (running.isPresent()) {
            try {
                running.get()
                        .vertx()
                        .close()
                        .toCompletionStage()
                        .toCompletableFuture()
                        .get(CLOSE_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
            } catch (ExecutionException | TimeoutException e) {
                log.warn("event=dns-grpc-close-failed", e);
            }
        }
    }
}
