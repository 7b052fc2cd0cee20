package dev.portolan.cli.client;

import dev.portolan.cli.client.ClientException.Reason;
import dev.portolan.model.net.GrpcStatusMessage;

import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.Promise;
import io.vertx.core.net.SocketAddress;
import io.vertx.grpc.client.GrpcClient;
import io.vertx.grpc.client.GrpcClientRequest;
import io.vertx.grpc.client.GrpcClientResponse;
import io.vertx.grpc.client.InvalidStatusException;
import io.vertx.grpc.common.GrpcStatus;
import io.vertx.grpc.common.ServiceMethod;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/** A blocking client for a control node's gRPC APIs. Thread-safe. */
public final class GrpcCaller implements AutoCloseable {
    private final UserCredentials user;
    private final KubeconfigTransport transport;
    private final SocketAddress server;

    /**
     * @param port the gRPC port on the host of the kubeconfig's server
     */
    public GrpcCaller(UserKubeconfig kubeconfig, int port) {
        this.user = kubeconfig.user();
        this.transport = new KubeconfigTransport(kubeconfig);
        this.server = SocketAddress.inetSocketAddress(port, kubeconfig.server().getHost());
    }

    /**
     * Calls a unary method.
     *
     * @throws ClientException if the call fails or times out
     */
    public <Q, A> A call(ServiceMethod<A, Q> method, Q request) throws InterruptedException {
        return send(
                method,
                request,
                (_, response) ->
                        response.last()
                                .recover(failure ->
                                        Future.failedFuture(withStatusMessage(response, failure))));
    }

    /** A consumer of the messages of a server stream. */
    public interface MessageHandler<A> {
        void handle(A message) throws IOException, InterruptedException;
    }

    /**
     * Calls a server-streaming method. The handler runs on the calling thread, with backpressure.
     *
     * @throws ClientException if the call fails, or no message arrives for 15 seconds
     * @throws IOException if the handler throws it
     */
    public <Q, A> void stream(ServiceMethod<A, Q> method, Q request, MessageHandler<A> handler)
            throws InterruptedException, IOException {
        GrpcResponseStream<A> messages =
                send(
                        method,
                        request,
                        (call, response) ->
                                Future.succeededFuture(
                                        new GrpcResponseStream<>(
                                                transport.context(), call, response)));
        try {
            for (Optional<A> next = messages.next(); next.isPresent(); next = messages.next()) {
                handler.handle(next.get());
            }
        } finally {
            messages.cancel();
        }
    }

    private <Q, A, R> R send(
            ServiceMethod<A, Q> method,
            Q request,
            BiFunction<GrpcClientRequest<Q, A>, GrpcClientResponse<Q, A>, Future<R>> reader)
            throws InterruptedException {
        // Credential plugins block, so they run before the event loop takes over.
        MultiMap headers = user.headers().set("user-agent", KubeconfigTransport.USER_AGENT);
        Context context = transport.context();
        return KubeconfigTransport.await(
                "the gRPC API at " + server,
                () -> {
                    var client = GrpcClient.client(context.owner(), transport.client());
                    Promise<GrpcClient> onEventLoop = Promise.promise();
                    Future<R> result =
                            onEventLoop
                                    .future()
                                    .compose(grpc -> grpc.request(server, method))
                                    .compose(call -> {
                                        call.headers().addAll(headers);
                                        return call.send(request)
                                                .recover(failure ->
                                                        Future.failedFuture(withPortHint(failure)))
                                                .map(this::invalidateIfUnauthenticated)
                                                .compose(response -> reader.apply(call, response));
                                    });
                    context.runOnContext(_ -> onEventLoop.complete(client));
                    return result.toCompletionStage();
                });
    }

    private <Q, A> GrpcClientResponse<Q, A> invalidateIfUnauthenticated(
            GrpcClientResponse<Q, A> response) {
        if (response.status() == GrpcStatus.UNAUTHENTICATED) {
            user.invalidate();
        }
        return response;
    }

    /**
     * Explains a response that is not gRPC, for which Vert.x has no exception class. A gateway may
     * have sent it after forwarding the call.
     */
    private Throwable withPortHint(Throwable failure) {
        return String.valueOf(failure.getMessage()).contains("content-type")
                ? new ClientException(
                        Reason.NO_RESULT,
                        server
                                + " did not answer with gRPC; set --grpc-port to the port of"
                                + " grpc.listen")
                : failure;
    }

    /** Returns the status message of a call that has ended, or an empty string. */
    static String statusMessage(GrpcClientResponse<?, ?> response) {
        return Stream.of(response.trailers(), response.headers())
                .filter(Objects::nonNull)
                .flatMap(metadata -> metadata.getAll(GrpcStatusMessage.TRAILER).stream())
                .findFirst()
                .map(GrpcStatusMessage::decode)
                .orElse("");
    }

    /** Adds the server's status message, which Vert.x leaves out of its exception. */
    private static Throwable withStatusMessage(
            GrpcClientResponse<?, ?> response, Throwable failure) {
        String message = statusMessage(response);
        if (!(failure instanceof InvalidStatusException)) {
            return failure;
        }
        if (!message.isEmpty()) {
            return new ClientException(reasonOf(response.status()), message);
        }
        // Only Vert.x's own check of the message size gives this status without a message.
        return response.status() == GrpcStatus.RESOURCE_EXHAUSTED
                ? new ClientException("the request is larger than the gRPC API's limit of 256 KiB")
                : failure;
    }

    /** A call can consist of several writes, so even UNAVAILABLE does not rule out an effect. */
    private static Reason reasonOf(@Nullable GrpcStatus status) {
        return switch (status) {
            case UNKNOWN, DEADLINE_EXCEEDED, UNAVAILABLE, INTERNAL, CANCELLED -> Reason.NO_RESULT;
            case null -> Reason.NO_RESULT;
            default -> Reason.REJECTED;
        };
    }

    @Override
    public void close() {
        transport.close();
    }
}
