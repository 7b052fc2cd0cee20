package dev.portolan.autoscaling;

import static dev.portolan.autoscaling.AutoscalerFixture.NOW;
import static dev.portolan.autoscaling.AutoscalerFixture.NO_HISTORY;
import static dev.portolan.autoscaling.AutoscalerFixture.autoscaler;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.autoscale.Autoscaler;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Instant;
import java.util.Optional;

class ScalingLimitsTest {
    private static final String POLICIES =
            "'policies': [{'type': 'Pods', 'value': 4, 'periodSeconds': 60}, {'type': 'Percent',"
                    + " 'value': 10, 'periodSeconds': 60}]";

    @ParameterizedTest(name = "{0} {1} after {2} pods {3} s ago")
    @CsvSource(
            textBlock =
                    """
                    scaleUp,   Max,      0,  0,  99, 88,  ScaleUpLimit
                    scaleUp,   Min,      0,  0,  99, 84,  ScaleUpLimit
                    scaleUp,   Disabled, 0,  0,  99, 80,  ScaleUpLimit
                    scaleUp,   Min,      3,  59, 99, 81,  ScaleUpLimit
                    scaleUp,   Min,      3,  61, 99, 84,  ScaleUpLimit
                    scaleUp,   Min,      9,  30, 99, 80,  ScaleUpLimit
                    scaleUp,   Min,      -9, 30, 99, 93,  ScaleUpLimit
                    scaleUp,   Max,      0,  0,  82, 82,  DesiredWithinRange
                    scaleDown, Max,      0,  0,  10, 72,  ScaleDownLimit
                    scaleDown, Min,      0,  0,  10, 76,  ScaleDownLimit
                    scaleDown, Disabled, 0,  0,  10, 80,  ScaleDownLimit
                    scaleDown, Max,      -5, 30, 10, 76,  ScaleDownLimit
                    scaleDown, Max,      0,  0,  900, 100, TooManyReplicas
                    scaleUp,   Max,      0,  0,  0,  1,   TooFewReplicas
                    """)
    void policiesLimitAChangeFromEighty(
            String direction,
            String select,
            int change,
            int secondsAgo,
            int proposed,
            int limit,
            String reason) {
        ScalingLimits.Limited limited =
                limits(
                                direction,
                                select,
                                NO_HISTORY.withChange(change, NOW.minusSeconds(secondsAgo)))
                        .limit(proposed);

        assertThat(limited.replicas()).isEqualTo(limit);
        assertThat(limited.condition().reason()).isEqualTo(reason);
    }

    @ParameterizedTest
    @CsvSource({"30, 80", "61, 72"})
    void aNewLeaderWaitsForThePeriodOfTheLastChange(int secondsAgo, int limit) {
        ScalingHistory history =
                ScalingHistory.start(80, Optional.of(NOW.minusSeconds(secondsAgo)), NOW);

        assertThat(limits("scaleDown", "Max", history).limit(10).replicas()).isEqualTo(limit);
    }

    @ParameterizedTest
    @CsvSource({
        "12, 59, 20, 12, ScaleUpStabilized",
        "12, 61, 20, 20, ReadyForNewScale",
        "3, 10, 20, 10, ScaleUpStabilized",
        "8, 119, 2, 8, ScaleDownStabilized",
        "8, 121, 2, 2, ReadyForNewScale",
        "30, 10, 2, 10, ScaleDownStabilized"
    })
    void windowsStabilizeAChangeFromTen(
            int earlier, int secondsAgo, int proposed, int stabilized, String reason) {
        Autoscaler autoscaler =
                autoscaler(
                        "'behavior': {'scaleUp': {'stabilizationWindowSeconds': 60}, 'scaleDown':"
                                + " {'stabilizationWindowSeconds': 120}}");

        ScalingLimits.Limited result =
                new ScalingLimits(
                                autoscaler,
                                NO_HISTORY.withRecommendation(
                                        earlier, NOW.minusSeconds(secondsAgo)),
                                10,
                                NOW)
                        .stabilize(proposed);

        assertThat(result.replicas()).isEqualTo(stabilized);
        assertThat(result.condition().reason()).isEqualTo(reason);
    }

    @Test
    void theHistoryIsBounded() {
        ScalingHistory history = NO_HISTORY;
        for (int pass = 0; pass < 1_000; pass++) {
            Instant now = NOW.plusSeconds(15L * pass);
            history = history.withRecommendation(pass, now).withChange(1, now);
        }

        assertThat(history.recommendations()).hasSize(240);
        assertThat(history.changes()).hasSize(120);
    }

    private static ScalingLimits limits(String direction, String select, ScalingHistory history) {
        return new ScalingLimits(
                autoscaler(
                        "'behavior': {'%s': {'selectPolicy': '%s', %s}}"
                                .formatted(direction, select, POLICIES)),
                history,
                80,
                NOW);
    }
}
