package dev.portolan.members.connect;

import io.vertx.core.Future;

import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Blocking access to Vert.x futures, with checked exceptions. Never call it on an event loop. */
public final class Futures {
    private Futures() {}

    /**
     * @throws IOException if the future fails, with the failure as its cause, or the time runs out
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
