package dev.portolan.cli.recovery;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

import java.time.Instant;

class RestorePlanTest {
    private static final Instant NOW = Instant.parse("2026-03-01T03:00:00Z");

    @Test
    void takesNoPointFromTheFutureForTheLatest() {
        RestorePlan.checkLatest(NOW.plusSeconds(60), NOW);

        assertThatThrownBy(() -> RestorePlan.checkLatest(NOW.plusSeconds(61), NOW))
                .hasMessageContainingAll("2026-03-01T03:01:01Z", "--as-of");
    }
}
