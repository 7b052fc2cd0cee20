package dev.portolan.api.kube.http;

import dev.portolan.api.flow.ClientConnection;

import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * A blocking writer of one HTTP response, for use on a virtual thread. If a write times out because
 * the client does not read, the response is aborted and its buffers are freed.
 */
final class ResponseWriter {
    private final Duration timeout;
    private final Context context;
    private final HttpServerRequest request;
    private final ClientConnection connection;

    ResponseWriter(
            Context context,
            HttpServerRequest request,
            ClientConnection connection,
            Duration timeout) {
        this.timeout = timeout;
        this.context = context;
        this.request = request;
        this.connection = connection;
    }

    /** Runs a write on the event loop, and returns true if it succeeded within the timeout. */
    boolean write(Supplier<Future<?>> write) throws InterruptedException {
        CompletableFuture<Boolean> written = start(write);
        if (awaitCompletion(written)) {
            return written.join();
        }
        abort();
        return false;
    }

    /** Aborts the response so that the client cannot mistake it for a complete one. */
    void abort() throws InterruptedException {
        // On HTTP/2, reset only this stream. Close the connection if even the reset cannot be sent.
        if (request.version() != HttpVersion.HTTP_2
                || request.response().ended()
                || !awaitCompletion(start(() -> request.response().cancel()))) {
            connection.abort();
        }
    }

    private CompletableFuture<Boolean> start(Supplier<Future<?>> write) {
        var written = new CompletableFuture<Boolean>();
        context.runOnContext(_ -> {
            try {
                write.get().onComplete(result -> written.complete(result.succeeded()));
            } catch (IllegalStateException closedMeanwhile) {
                written.complete(false);
            }
        });
        return written;
    }

    private boolean awaitCompletion(CompletableFuture<Boolean> written)
            throws InterruptedException {
        try {
            written.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
            return true;
        } catch (ExecutionException | TimeoutException e) {
            return false;
        }
    }
}
