package dev.portolan.control.engines.atomix;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

class AsyncCallsTest {
    @Test
    void turnsThrownExceptionIntoFailedFuture() {
        CompletableFuture<Long> result =
                AsyncCalls.invoke(() -> {
                    throw new IllegalStateException("no session");
                });

        assertThat(result)
                .isCompletedExceptionally()
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .havingRootCause()
                .withMessage("no session");
    }

    @Test
    void returnsOriginalFuture() {
        CompletableFuture<Long> pending = new CompletableFuture<>();

        assertThat(AsyncCalls.invoke(() -> pending)).isSameAs(pending);
    }
}
