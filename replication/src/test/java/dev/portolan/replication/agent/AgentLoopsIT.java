package dev.portolan.replication.agent;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

@Timeout(30)
class AgentLoopsIT {
    @Test
    void loopContinuesAfterUnexpectedException() throws InterruptedException {
        var iterations = new CountDownLatch(3);
        try (var loops = new AgentLoops("test", () -> {}, Duration.ofMillis(1))) {
            loops.repeat(
                    "orders",
                    () -> {
                        iterations.countDown();
                        throw new IllegalStateException("unexpected failure");
                    });
            assertThat(iterations.await(20, TimeUnit.SECONDS)).isTrue();
        }
    }
}
