package dev.portolan.api.kube.http;

import dev.portolan.api.flow.RequestPermit;
import dev.portolan.api.flow.ThrottledException;
import dev.portolan.api.protocol.ApiErrors;
import dev.portolan.api.protocol.ApiException;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A request body that is collected on the event loop, within the size limit and the user's
 * flow-control limit.
 */
final class RequestBody {
    /** The same limit as in Kubernetes. */
    private static final int MAX_BYTES = 3 * 1024 * 1024;

    private final CompletableFuture<byte[]> result = new CompletableFuture<>();
    private Buffer received = Buffer.buffer(0);

    private RequestBody() {}

    /**
     * Admits the request and starts reading. The body of a rejected request is read and discarded,
     * so that the client receives the response.
     *
     * @param expectsBody false to complete immediately with an empty body
     */
    static RequestBody read(HttpServerRequest request, RequestPermit permit, boolean expectsBody) {
        var body = new RequestBody();
        try {
            permit.admit();
        } catch (ThrottledException e) {
            body.fail(e);
        }
        if (expectsBody) {
            request.handler(chunk -> body.append(chunk, permit));
            request.exceptionHandler(cause ->
                    body.fail(
                            ApiErrors.badRequest("the body is incomplete: " + cause.getMessage())));
            request.endHandler(_ -> body.complete());
        } else {
            body.complete();
        }
        return body;
    }

    /**
     * Waits for the whole body.
     *
     * @throws ApiException 400 if it is incomplete, 408 on timeout, 413 if it is too large
     * @throws ThrottledException if the user has reached a flow-control limit
     */
    byte[] await(Duration timeout) throws InterruptedException {
        try {
            return result.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw (RuntimeException) Objects.requireNonNull(e.getCause());
        } catch (TimeoutException e) {
            var timedOut =
                    new ApiException(
                            408,
                            "Timeout",
                            "the body did not arrive within " + timeout.toSeconds() + " s");
            fail(timedOut);
            throw timedOut;
        }
    }

    private synchronized void append(Buffer chunk, RequestPermit permit) {
        if (result.isDone()) {
            return;
        }
        if (received.length() + chunk.length() > MAX_BYTES) {
            fail(ApiErrors.tooLarge("the body is larger than " + MAX_BYTES + " bytes"));
            return;
        }
        try {
            permit.reserveInput(chunk.length());
            received.appendBuffer(chunk);
        } catch (ThrottledException e) {
            fail(e);
        }
    }

    private synchronized void complete() {
        result.complete(received.getBytes());
        received = Buffer.buffer(0);
    }

    private synchronized void fail(RuntimeException reason) {
        result.completeExceptionally(reason);
        received = Buffer.buffer(0);
    }
}
