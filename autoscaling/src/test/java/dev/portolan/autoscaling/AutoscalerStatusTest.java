package dev.portolan.autoscaling;

import static dev.portolan.autoscaling.AutoscalerFixture.NOW;
import static dev.portolan.autoscaling.AutoscalerFixture.NO_HISTORY;
import static dev.portolan.autoscaling.AutoscalerFixture.autoscaler;
import static dev.portolan.autoscaling.AutoscalerFixture.workload;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.resource.Document;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.time.Instant;

class AutoscalerStatusTest {
    @ParameterizedTest(name = "{0} after {1} s")
    @CsvSource({
        "2: 40 40, 900, false",
        "2: 44 44, 15, false",
        "2: 44 44, 300, true",
        "2: 45 45, 15, true",
        "2: 40 missing, 15, true"
    })
    void onlyAMaterialChangeIsWrittenAtOnce(String members, int ageSeconds, boolean isWritten) {
        Document stored =
                Document.parse(
                        Document.empty()
                                .edit(root ->
                                        root.set(
                                                "status",
                                                status(Document.empty(), "2: 40 40", NOW).next()))
                                .toBytes());

        AutoscalerStatus status = status(stored, members, NOW.plusSeconds(15));

        assertThat(status.needsWrite(autoscaler("").metrics(), Duration.ofSeconds(ageSeconds)))
                .isEqualTo(isWritten);
    }

    private static AutoscalerStatus status(Document stored, String members, Instant now) {
        return AutoscalerStatus.of(
                stored,
                new AutoscalerStep(autoscaler(""), 2, workload(2, members), NO_HISTORY, now)
                        .decide(),
                now);
    }
}
