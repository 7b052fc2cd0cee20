package dev.portolan.control.placement;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import org.junit.jupiter.api.Test;

import java.time.Instant;

class WaitingTest {
    private static final ResourceKey KEY = ResourceKey.of(ResourceType.PLACEMENTS, "web");

    private final Waiting waiting = new Waiting();

    /**
 * A timer that stayed due would make the scheduling loop spin.
 */
    @Test
    void whoIsOverdueIsToldOfOnceThoughNobodyDecides() {
        assertThat(waiting.waits(KEY, Instant.EPOCH)).isTrue();
        Instant end = Instant.EPOCH.plus(Waiting.PATIENCE);
        assertThat(waiting.next()).contains(end);
        assertThat(waiting.overdue(end.minusMillis(1))).isEmpty();

        assertThat(waiting.overdue(end)).containsExactly(KEY);
        assertThat(waiting.overdue(end)).isEmpty();
        assertThat(waiting.next()).isEmpty();

        assertThat(waiting.waits(KEY, end)).isFalse();
        assertThat(waiting.waits(KEY, end)).isTrue();
    }
}
