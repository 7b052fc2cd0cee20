package dev.portolan.members.connect;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.time.Duration;

final class RequestDeadlineTest {
    private final RequestDeadline deadline = new RequestDeadline(Duration.ofSeconds(10));

    @Test
    void growsWithEachTimeoutUpToALimitAndShrinksWithFastAnswers() {
        deadline.record(deadline.current());
        assertThat(deadline.current()).hasSeconds(20);
        deadline.record(deadline.current());
        assertThat(deadline.current()).hasSeconds(30);

        for (int answer = 0; answer < 4; answer++) {
            deadline.record(Duration.ofMillis(5));
        }
        assertThat(deadline.current()).hasSeconds(10);
    }
}
