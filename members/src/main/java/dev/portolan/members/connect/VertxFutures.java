package dev.portolan.members.connect;

import io.vertx.core.Future;

import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Blocking access to Vert.x futures, with checked exceptions. Never call it on an event loop. */
public final class VertxFutures {
    private VertxFutures() {}

    /**
     * Waits for the result.
     *
     * @throws IOException on timeout, or if the future fails; the failure is then its cause
     */
    public static <T> T await(Future<T> future, Duration timeout)
            throws IOException, InterruptedException {
        try {
            return future.toCompletionStage()
                    .toCompletableFuture()
                    .get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
            throw new IOException(cause.getMessage(), cause);
        } catch (TimeoutException e) {
            throw new IOException("no answer within " + timeout.toSeconds() + " s", e);
        }
    }
}
