package dev.portolan.control.engines.leader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;

class TimeoutSweeperTest {
    private static final Duration LONG_TIMEOUT = Duration.ofMinutes(1);

    private final AtomicBoolean closed = new AtomicBoolean();
    private final TimeoutSweeper sweeper = new TimeoutSweeper(closed::get);

    @AfterEach
    void close() {
        closed.set(true);
    }

    @Test
    void returnsResultThatArrivesBeforeDeadline() throws Exception {
        CompletableFuture<Long> future = new CompletableFuture<>();
        CompletableFuture.delayedExecutor(50, TimeUnit.MILLISECONDS)
                .execute(() -> future.complete(7L));
        assertThat(sweeper.await(future, CallDeadline.after(LONG_TIMEOUT))).isEqualTo(7);
    }

    @Test
    void timesOutAtDeadline() {
        long start = System.nanoTime();
        assertThatThrownBy(() ->
                        sweeper.await(
                                new CompletableFuture<>(),
                                CallDeadline.after(Duration.ofMillis(100))))
                .isInstanceOf(TimeoutException.class);
        assertThat(Duration.ofNanos(System.nanoTime() - start))
                .isGreaterThanOrEqualTo(Duration.ofMillis(100));
    }

    @Test
    void distinguishesFailedFutureFromExpiredDeadline() {
        CompletableFuture<Long> failed =
                CompletableFuture.failedFuture(new TimeoutException("there"));
        assertThatThrownBy(() -> sweeper.await(failed, CallDeadline.after(LONG_TIMEOUT)))
                .isInstanceOf(ExecutionException.class)
                .hasRootCauseMessage("there");
    }
}
