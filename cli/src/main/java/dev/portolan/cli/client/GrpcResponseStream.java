package dev.portolan.cli.client;

import io.vertx.core.Context;
import io.vertx.grpc.client.GrpcClientRequest;
import io.vertx.grpc.client.GrpcClientResponse;
import io.vertx.grpc.common.GrpcStatus;

import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * The messages of a server stream, for one blocking reader. A slow reader applies backpressure.
 *
 * @param <A> the message type
 */
final class GrpcResponseStream<A> {
    private static final int PREFETCH = 16;

    private final Context context;
    private final GrpcClientRequest<?, A> request;
    private final GrpcClientResponse<?, A> response;

    /** Holds {@link #PREFETCH} messages at most; an empty element marks the end. */
    private final BlockingQueue<Optional<A>> queue = new LinkedBlockingQueue<>();

    /** Written before the end is put into the queue. */
    private volatile String failure = "";

    private volatile boolean ended;

    /** Must be called on the call's context, before its first message is delivered. */
    GrpcResponseStream(
            Context context, GrpcClientRequest<?, A> request, GrpcClientResponse<?, A> response) {
        this.context = context;
        this.request = request;
        this.response = response;
        response.pause();
        response.handler(message -> queue.add(Optional.of(message)));
        response.exceptionHandler(cause -> end("the connection was lost: " + cause.getMessage()));
        response.endHandler(_ -> end(statusError()));
        response.fetch(PREFETCH);
    }

    /**
     * Returns the next message; empty after the last.
     *
     * @throws ClientException if the call fails or times out
     */
    Optional<A> next() throws InterruptedException {
        Optional<A> next =
                queue.poll(KubeconfigTransport.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        if (next == null) {
            throw new ClientException(
                    "the server sent no message for "
                            + KubeconfigTransport.TIMEOUT.toSeconds()
                            + " s");
        }
        if (next.isPresent()) {
            context.runOnContext(_ -> response.fetch(1));
        } else if (!failure.isEmpty()) {
            throw new ClientException(failure);
        }
        return next;
    }

    /** Cancels the call unless it has ended, so that the server frees its watch. */
    void cancel() {
        if (!ended) {
            context.runOnContext(_ -> request.cancel());
        }
    }

    private void end(String reason) {
        ended = true;
        failure = reason;
        queue.add(Optional.empty());
    }

    private String statusError() {
        if (response.status() == GrpcStatus.OK) {
            return "";
        }
        String message = GrpcCaller.statusMessage(response);
        return message.isEmpty() ? "the server ended the call: " + response.status() : message;
    }
}
