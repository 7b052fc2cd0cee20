package dev.portolan.members.connect;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.time.Duration;

final class RequestDeadlineTest {
    private long nanoTime;
    private final RequestDeadline deadline =
            new RequestDeadline(Duration.ofSeconds(10), () -> nanoTime);

    @Test
    void growsWithEachTimeoutUpToALimitAndShrinksWithFastAnswers() {
        deadline.record(deadline.current());
        assertThat(deadline.current()).hasSeconds(20);
        deadline.record(deadline.current());
        assertThat(deadline.current()).hasSeconds(30);

        nanoTime += Duration.ofSeconds(30).toNanos();
        recordFastAnswers();
        assertThat(deadline.current()).hasSeconds(10);
    }

    @Test
    void fastAnswersBetweenSlowOnesDoNotShrinkIt() {
        for (int probe = 0; probe < 5; probe++) {
            deadline.record(Duration.ofSeconds(11));
            nanoTime += Duration.ofSeconds(20).toNanos();
            recordFastAnswers();
            assertThat(deadline.current()).hasSeconds(22);
        }
    }

    private void recordFastAnswers() {
        for (int answer = 0; answer < 4; answer++) {
            deadline.record(Duration.ofMillis(5));
        }
    }
}
