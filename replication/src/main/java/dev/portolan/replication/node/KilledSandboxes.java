package dev.portolan.replication.node;

import dev.portolan.replication.ReplicationException;

import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.net.SocketAddress;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Stops the sandboxes that outlive the kill of their pods, as those of CRI-O do. The kubelet then
 * creates a new sandbox, and runs the gate again. Safety does not depend on this class: until it
 * has acted, the {@link Watchdog} keeps such a pod frozen.
 */
public final class KilledSandboxes {
    private static final Logger LOG = LoggerFactory.getLogger(KilledSandboxes.class);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);

    /** The protobuf tag of {@code StopPodSandboxRequest.pod_sandbox_id}. */
    private static final byte ID_TAG = 0x0a;

    private final Watchdog watchdog;
    private final Path socket;

    public KilledSandboxes(Watchdog watchdog, NodeFiles node) {
        this(watchdog, node.resolve("/run/crio/crio.sock"));
    }

    KilledSandboxes(Watchdog watchdog, Path socket) {
        this.watchdog = watchdog;
        this.socket = socket;
    }

    /**
     * Stops the sandboxes of the pods that the watchdog has emptied.
     *
     * @throws ReplicationException if the runtime does not confirm that
     */
    public void poll() {
        try {
            for (PodCgroup pod : watchdog.expired()) {
                for (String id : pod.sandboxes()) {
                    if (pod.processes().isEmpty()) {
                        stop(id);
                        pod.removeSandbox(id);
                        LOG.info("event=sandbox-stopped id={}", id);
                    }
                }
            }
        } catch (IOException | ExecutionException | TimeoutException e) {
            throw new ReplicationException(
                    "cannot stop a killed pod's sandbox through %s; the pod stays frozen until you delete it"
                            .formatted(socket),
                    e);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Calls the CRI's {@code StopPodSandbox}, which also succeeds for an unknown ID. The call is so
     * rare that it gets an event loop of its own.
     */
    private void stop(String id)
            throws IOException, ExecutionException, TimeoutException, InterruptedException {
        Buffer message =
                Buffer.buffer()
                        .appendByte((byte) 0) // not compressed
                        .appendInt(2 + id.length())
                        .appendByte(ID_TAG)
                        .appendByte((byte) id.length())
                        .appendString(id);
        RequestOptions request =
                new RequestOptions()
                        .setServer(SocketAddress.domainSocketAddress(socket.toString()))
                        .setHost("localhost")
                        .setPort(80)
                        .setMethod(HttpMethod.POST)
                        .setURI("/runtime.v1.RuntimeService/StopPodSandbox")
                        .putHeader("content-type", "application/grpc")
                        .putHeader("te", "trailers");
        Vertx vertx = Vertx.vertx();
        var client =
                vertx.createHttpClient(
                        new HttpClientOptions()
                                .setProtocolVersion(HttpVersion.HTTP_2)
                                .setHttp2ClearTextUpgrade(false));
        try {
            HttpClientResponse response =
                    client.request(request)
                            .compose(call ->
                                    call.send(message).compose(head -> head.body().map(head)))
                            .toCompletionStage()
                            .toCompletableFuture()
                            .get(STOP_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            if (!trailer(response, "grpc-status").equals("0")) {
                throw new IOException("the runtime refuses: " + trailer(response, "grpc-message"));
            }
        } finally {
            var _ = client.close().onComplete(_ -> vertx.close());
        }
    }

    /** A gRPC response without a message has its trailers among the headers. */
    private static String trailer(HttpClientResponse response, String name) {
        return Optional.ofNullable(response.getTrailer(name))
                .or(() -> Optional.ofNullable(response.getHeader(name)))
                .orElse("");
    }
}
