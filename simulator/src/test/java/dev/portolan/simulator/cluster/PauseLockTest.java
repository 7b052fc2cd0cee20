package dev.portolan.simulator.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

@Timeout(20)
class PauseLockTest {
    private final PauseLock pauseLock = new PauseLock();

    @Test
    void pauseWaitsForStepInFlight() throws InterruptedException {
        var entered = new CountDownLatch(1);
        var finish = new CountDownLatch(1);
        var finished = new AtomicBoolean();
        Thread step =
                startStep(() -> {
                    entered.countDown();
                    await(finish);
                    finished.set(true);
                });
        await(entered);
        Thread.ofVirtual().start(finish::countDown);
        assertThat(pauseLock.pause()).isTrue();
        assertThat(finished).isTrue();
        step.join();
    }

    @Test
    void stepsBlockUntilResume() throws InterruptedException {
        assertThat(pauseLock.pause()).isTrue();
        assertThat(pauseLock.isRunning()).isFalse();
        var done = new CountDownLatch(1);
        Thread step = startStep(done::countDown);
        assertThat(done.await(50, TimeUnit.MILLISECONDS)).isFalse();
        pauseLock.resume();
        assertThat(done.await(10, TimeUnit.SECONDS)).isTrue();
        assertThat(step.join(Duration.ofSeconds(10))).isTrue();
        pauseLock.awaitRunning();
    }

    @Test
    void pauseTimesOutIfAStepNeverEnds() throws InterruptedException {
        var entered = new CountDownLatch(1);
        var finish = new CountDownLatch(1);
        startStep(() -> {
            entered.countDown();
            await(finish);
        });
        await(entered);
        assertThat(pauseLock.pause()).isFalse();
        assertThat(pauseLock.isRunning()).isFalse();
        finish.countDown();
    }

    private Thread startStep(Runnable step) {
        return Thread.ofVirtual()
                .start(() -> {
                    try {
                        pauseLock.runStep(step);
                    } catch (InterruptedException e) {
                        throw new AssertionError(e);
                    }
                });
    }

    private static void await(CountDownLatch latch) {
        try {
            assertThat(latch.await(10, TimeUnit.SECONDS)).isTrue();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }
}
