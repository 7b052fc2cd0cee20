package dev.portolan.scheduler.loop.queue;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import org.junit.jupiter.api.Test;

import java.time.Instant;

/**
 * Tests the timers that briefly delay a scheduling decision. {@code shouldWait} starts a timer if
 * there is none, and removes one that has expired.
 */
class GracePeriodTimersTest {
    private static final ResourceKey KEY = ResourceKey.of(ResourceType.PLACEMENTS, "web");

    private final GracePeriodTimers timers = new GracePeriodTimers();

    /** A timer that stayed due would make the scheduling loop spin. */
    @Test
    void expiredTimerFiresOnceEvenIfNoDecisionFollows() {
        assertThat(timers.shouldWait(KEY, Instant.EPOCH)).isTrue();
        Instant deadline = Instant.EPOCH.plus(GracePeriodTimers.GRACE_PERIOD);
        assertThat(timers.nextDeadline()).contains(deadline);
        assertThat(timers.pollExpired(deadline.minusMillis(1))).isEmpty();

        assertThat(timers.pollExpired(deadline)).containsExactly(KEY);
        assertThat(timers.pollExpired(deadline)).isEmpty();
        assertThat(timers.nextDeadline()).isEmpty();

        assertThat(timers.shouldWait(KEY, deadline)).isFalse();
        assertThat(timers.shouldWait(KEY, deadline)).isTrue();
    }
}
