package dev.portolan.demo;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.InstantSource;

class StoryChecksTest {
    private final StringWriter output = new StringWriter();
    private final StoryChecks checks =
            new StoryChecks(new DemoNarrator(new PrintWriter(output), InstantSource.system()));

    @Test
    void failedCheckIsPrintedAndFailsTheStory() {
        checks.check(true, "water is wet");
        checks.check(false, "the moon is a cheese");

        assertThat(checks.allPassed()).isFalse();
        assertThat(checks.summary()).isEqualTo("1 of 2 checks failed: the moon is a cheese");
        assertThat(output.toString())
                .contains("ok      water is wet", "FAILED  the moon is a cheese");
    }

    @Test
    void storyWithoutChecksDoesNotPass() {
        assertThat(checks.allPassed()).isFalse();
    }
}
