package dev.portolan.dns.plugin.grpc;

import dev.portolan.dns.upstream.ClientTls;
import dev.portolan.dns.wire.DnsPacket;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.file.FileSystemOptions;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.http.PoolOptions;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.net.SocketAddress;
import io.vertx.core.net.TrustOptions;
import io.vertx.grpc.client.GrpcClient;
import io.vertx.grpc.client.GrpcClientResponse;
import io.vertx.grpc.client.InvalidStatusException;
import io.vertx.grpc.common.GrpcStatus;
import io.vertx.grpc.common.ServiceName;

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
 * A blocking client for {@code coredns.dns.DnsService/Query}. All calls run on one event loop, and calls to the same upstream share connections. Thread-safe.
 */
final class GrpcCalls implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(GrpcCalls.class);
    private static final ServiceName SERVICE = ServiceName.create(DnsPacket.SERVICE);
    private static final Duration CLOSE_WAIT = Duration.ofSeconds(2);

    private final HttpClientOptions options;
    private final int connections;
    private volatile Optional<Client> client = Optional.empty();

    private record Client(Vertx vertx, GrpcClient grpc) {}

    /**
 * Creates a client that is not yet started.
 * @param tls the TLS settings, or empty for plaintext
 * @param connections the connection limit per upstream
 */
    GrpcCalls(Optional<ClientTls> tls, int connections) {
        this.connections = connections;
        this.options = new HttpClientOptions().setProtocolVersion(HttpVersion.HTTP_2);
        tls.ifPresentOrElse(
                how -> {
                    options.setSsl(true)
                            .setUseAlpn(true)
                            .setTrustOptions(TrustOptions.wrap(how.trust()));
                    how.key().map(KeyCertOptions::wrap).ifPresent(options::setKeyCertOptions);
                },
                () -> options.setHttp2ClearTextUpgrade(false));
    }

    /**
 * Starts the event loop. Must precede the first query.
 */
    void start() {
        Vertx vertx =
                Vertx.vertx(
                        new VertxOptions()
                                .setEventLoopPoolSize(1)
                                .setFileSystemOptions(
                                        new FileSystemOptions()
                                                .setFileCachingEnabled(false)
                                                .setClassPathResolvingEnabled(false)));
        var pool = new PoolOptions().setHttp2MaxSize(connections);
        client =
                Optional.of(
                        new Client(
                                vertx,
                                GrpcClient.client(vertx, vertx.createHttpClient(options, pool))));
    }

    /**
 * Sends a DNS message and waits for the response.
 * @return the response in wire format, or empty if the gRPC status is NOT_FOUND
 * @throws IOException if the call fails or times out
 */
    Optional<byte[]> ask(SocketAddress upstream, byte[] message, Duration timeout)
            throws IOException {
        Client now = client.orElseThrow(() -> new IOException("closed"));
        var answer = new CompletableFuture<Buffer>();
        now.vertx()
                .runOnContext(_ ->
                        call(now.grpc(), upstream, message, timeout)
                                .onSuccess(answer::complete)
                                .onFailure(answer::completeExceptionally));
        try {
            Buffer packet = answer.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
            return Optional.of(DnsPacket.read(packet.getBytes()));
        } catch (TimeoutException e) {
            throw new SocketTimeoutException("no answer within " + timeout.toMillis() + " ms");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        } catch (ExecutionException e) {
            Throwable cause = Objects.requireNonNull(e.getCause());
            if (cause instanceof InvalidStatusException status
                    && status.actualStatus() == GrpcStatus.NOT_FOUND) {
                return Optional.empty();
            }
            throw new IOException(cause.toString(), cause);
        }
    }

    private static Future<Buffer> call(
            GrpcClient grpc, SocketAddress upstream, byte[] message, Duration timeout) {
        return Future.succeededFuture(upstream)
                .compose(grpc::request)
                .compose(request ->
                        request.serviceName(SERVICE)
                                .methodName(DnsPacket.METHOD)
                                .timeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                                .send(Buffer.buffer(DnsPacket.of(message))))
                .compose(GrpcClientResponse::last);
    }

    /**
 * Stops the event loop. Calls in flight fail.
 */
    @Override
    public void close() throws InterruptedException {
        Optional<Client> last = client;
        client = Optional.empty();
        if (last.isPresent()) {
            try {
                last.get()
                        .vertx()
                        .close()
                        .toCompletionStage()
                        .toCompletableFuture()
                        .get(CLOSE_WAIT.toNanos(), TimeUnit.NANOSECONDS);
            } catch (ExecutionException | TimeoutException e) {
                log.warn("event=dns.grpc.close-failed", e);
            }
        }
    }
}
