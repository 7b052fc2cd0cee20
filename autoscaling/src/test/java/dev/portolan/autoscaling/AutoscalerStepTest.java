package dev.portolan.autoscaling;

import static dev.portolan.autoscaling.AutoscalerFixture.CPU_50;
import static dev.portolan.autoscaling.AutoscalerFixture.NOW;
import static dev.portolan.autoscaling.AutoscalerFixture.NO_HISTORY;
import static dev.portolan.autoscaling.AutoscalerFixture.autoscaler;
import static dev.portolan.autoscaling.AutoscalerFixture.workload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.model.autoscale.Autoscaler;
import dev.portolan.model.autoscale.AutoscalerMetric;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Document;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;

class AutoscalerStepTest {
    private static final String MEMORY =
            "{'type': 'Resource', 'resource': {'name': 'memory', 'target': {'averageValue':"
                    + " '20Mi'}}}";
    private static final String QUEUE =
            "{'type': 'External', 'external': {'metric': {'name': 'queue'}, 'target': {'value':"
                    + " '5'}}}";

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    above the target                        | 3 | 2: 60 80; 1: 100                 | 5 | DesiredWithinRange
                    below the target                        | 4 | 2: 10 20; 2: 30 20               | 2 | DesiredWithinRange
                    at the upper tolerance                  | 2 | 2: 55 55                         | 2 | DesiredWithinRange
                    just above it                           | 2 | 2: 56 56                         | 3 | DesiredWithinRange
                    each member's own requests              | 2 | 1: 100/400; 1: 20                | 1 | DesiredWithinRange
                    pod-level requests                      | 2 | 2: podlevel90 podlevel90         | 1 | DesiredWithinRange
                    a sidecar counts                        | 2 | 2: sidecar100 sidecar100         | 2 | DesiredWithinRange
                    a terminating pod does not              | 2 | 2: 50 50 terminating900          | 2 | DesiredWithinRange
                    pending pods damp a scale-up            | 4 | 4: 100 110 pending pending       | 4 | DesiredWithinRange
                    but allow a scale-down                  | 4 | 4: 20 20 pending pending         | 1 | DesiredWithinRange
                    a starting pod's CPU is ignored         | 2 | 2: 50 starting900                | 2 | DesiredWithinRange
                    also within a window of being ready     | 2 | 2: 60 warming900                 | 2 | DesiredWithinRange
                    and if it never was ready               | 2 | 2: 60 neverready900              | 2 | DesiredWithinRange
                    a pod that became unready counts        | 2 | 2: 60 failing140                 | 4 | DesiredWithinRange
                    unplaced replicas do not scale down     | 9 | 2: 75 75                         | 9 | DesiredWithinRange
                    a missing pod is idle in a scale-up     | 3 | 3: 120 120 missing               | 5 | DesiredWithinRange
                    a missing pod holds                     | 4 | 4: 1 1 1 missing                 | 4 | MissingMetrics
                    a stale sample holds                    | 4 | 4: 1 1 1 stale1                  | 4 | MissingMetrics
                    a sample without a container holds      | 4 | 4: 1 1 1 partial1                | 4 | MissingMetrics
                    a lost member holds                     | 4 | 3: 1 1 1; 1: lost                | 4 | MissingMetrics
                    but allows a scale-up                   | 4 | 3: 100 100 100; 1: lost          | 6 | DesiredWithinRange
                    duplicated, up                          | 2 | 2: 100 100; 2: 50 50             | 3 | DesiredWithinRange
                    duplicated, down                        | 2 | 2: 20 20; 2: 30 30               | 1 | DesiredWithinRange
                    duplicated, survivors carry the load    | 2 | 2: 100 100; 2: lost              | 4 | DesiredWithinRange
                    duplicated, a member that runs nothing  | 2 | 2: 40 40; 2: pending pending     | 2 | DesiredWithinRange
                    at most twice as many                   | 3 | 3: 900 900 900                   | 6 | ScaleUpLimit
                    or four                                 | 1 | 1: 900                           | 4 | ScaleUpLimit
                    idle                                    | 2 | 2: 0 0                           | 1 | TooFewReplicas
                    no samples                              | 2 | 2: missing missing               | 2 | FailedGetResourceMetric
                    no ready pods                           | 2 | 2: starting1 starting1           | 2 | FailedGetResourceMetric
                    no request                              | 2 | 2: 1 1/0                         | 2 | FailedGetResourceMetric
                    a target at zero                        | 0 | 0:                               | 0 | ScalingDisabled
                    """)
    void scalesOnHalfTheRequestedCpu(
            String name, int current, String members, int desired, String reason) {
        ScalingDecision decision = decide("", current, members);

        assertThat(decision.desired()).as(name).isEqualTo(desired);
        assertThat(decision.conditions().getLast().reason()).isEqualTo(reason);
    }

    @Test
    void theHighestMetricDecides() {
        ScalingDecision decision =
                decide("'metrics': [%s, %s]".formatted(CPU_50, MEMORY), 2, "2: 30 30");

        assertThat(decision.desired()).isEqualTo(3);
        assertThat(decision.reason()).isEqualTo("memory resource above target");
        assertThat(decision.metrics())
                .extracting(metric -> metric.at("/resource/current/averageValue").asText())
                .containsExactly("30m", "30Mi");
    }

    @Test
    void aContainerMetricIgnoresTheOtherContainers() {
        ScalingDecision decision =
                decide(
                        "'metrics': [{'type': 'ContainerResource', 'containerResource': {'name':"
                                + " 'cpu', 'container': 'main', 'target': {'averageUtilization':"
                                + " 50}}}]",
                        2,
                        "2: sidecar100 sidecar100");

        assertThat(decision.desired()).isEqualTo(4);
        assertThat(decision.reason())
                .isEqualTo(
                        "cpu container resource utilization (percentage of request) above target");
    }

    @Test
    void aFailedMetricAllowsOnlyAScaleUp() {
        String metrics = "'metrics': [%s, %s]".formatted(QUEUE, CPU_50);
        ScalingDecision idle = decide(metrics, 2, "2: 1 1");

        assertThat(decide(metrics, 2, "2: 100 100").desired()).isEqualTo(4);
        assertThat(idle.desired()).isEqualTo(2);
        assertThat(idle.warnings().keySet())
                .containsExactly("FailedGetExternalMetric", "FailedComputeMetricsReplicas");
    }

    @Test
    void theBoundsApplyWithoutMetrics() {
        assertThat(decide("'minReplicas': 3", 2, "2: lost").desired()).isEqualTo(3);
        assertThat(decide("'maxReplicas': 3", 5, "5: lost").desired()).isEqualTo(3);
    }

    @Test
    void aNewLeaderWaitsOneStabilizationWindow() {
        assertThat(idleAfter(ScalingHistory.start(2, Optional.empty(), NOW.minusSeconds(299))))
                .isEqualTo(2);
        assertThat(idleAfter(ScalingHistory.start(2, Optional.empty(), NOW.minusSeconds(301))))
                .isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"2: lost", "2: 1 missing"})
    void theWindowStartsAnewAfterMissingMetrics(String members) {
        int recommendation = decide("", 2, members).recommendation();

        assertThat(idleAfter(NO_HISTORY.withRecommendation(recommendation, NOW.minusSeconds(15))))
                .isEqualTo(2);
    }

    @Test
    void limitsTheWorkOfOneAutoscaler() {
        assertThatThrownBy(() ->
                        autoscaler(
                                "'metrics': [%s]"
                                        .formatted(
                                                String.join(",", Collections.nCopies(33, CPU_50)))))
                .hasMessageStartingWith("spec.metrics: has 33");
        assertThatThrownBy(() ->
                        autoscaler(
                                "'behavior': {'scaleUp': {'policies': [%s{}]}}"
                                        .formatted("{},".repeat(32))))
                .hasMessageStartingWith("spec.behavior.scaleUp.policies: has 33");
    }

    @Test
    void anExtremeRatioEndsAtTheMaximum() {
        ScalingDecision decision =
                decide(
                        "'maxReplicas': 3, 'metrics': [%s]"
                                .formatted(MEMORY.replace("20Mi", "1e-9999")),
                        2,
                        "2: 8000000000000 8000000000000");

        assertThat(decision.desired()).isEqualTo(3);
    }

    private static int idleAfter(ScalingHistory history) {
        return new AutoscalerStep(autoscaler(""), 2, workload(2, "2: 1 1"), history, NOW)
                .decide()
                .desired();
    }

    @Test
    void takesOverFromTheMembersOnlyOnceItKnowsAllTheirCounts() {
        var scaled =
                new WorkloadUsage.Member(
                        new ClusterName("a"),
                        1,
                        4,
                        List.of(),
                        Optional.of("web"),
                        Optional.empty());
        var unseen =
                new WorkloadUsage.Member(
                        new ClusterName("b"),
                        1,
                        1,
                        List.of(),
                        Optional.empty(),
                        Optional.of("member b is not Ready"));

        ScalingDecision waiting = takeOver(scaled, unseen);

        assertThat(waiting.changesCount()).isFalse();
        assertThat(Autoscaler.wasPerMember(withStatusOf(waiting))).isTrue();
        assertThat(takeOver(scaled, scaled).desired()).isEqualTo(8);
        assertThat(Autoscaler.wasPerMember(withStatusOf(takeOver(scaled, scaled)))).isFalse();
    }

    private static ScalingDecision takeOver(WorkloadUsage.Member... members) {
        return new AutoscalerStep(
                        autoscaler(""),
                        2,
                        new WorkloadUsage(2, List.of(members), Map.of()),
                        NO_HISTORY,
                        NOW)
                .takeOverFromMembers();
    }

    private static Document withStatusOf(ScalingDecision decision) {
        return Document.empty()
                .edit(root ->
                        root.set(
                                "status",
                                AutoscalerStatus.of(Document.empty(), decision, NOW).next()));
    }

    private static ScalingDecision decide(String spec, int current, String members) {
        return new AutoscalerStep(
                        autoscaler(spec), current, workload(current, members), NO_HISTORY, NOW)
                .decide();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    Pods     | AverageValue | 10 | 3 | 2: 20 10; 1: 20     | 5
                    Pods     | AverageValue | 10 | 3 | 2: 1 missing; 1: 1  | 3
                    Object   | Value        | 20 | 3 | 2: 20 10; 1: 10     | 6
                    External | AverageValue | 10 | 3 | 2: 5 5; 1: 5        | 2
                    External | AverageValue | 10 | 2 | 2: 15 15; 2: 15 15  | 3
                    External | AverageValue | 10 | 3 | 2: 1 1; 1: lost     | 3
                    External | AverageValue | 10 | 2 | 2: 9 9; 2: pending  | 2
                    External | Value        | 10 | 2 | 2: missing missing  | 2
                    """)
    void followsTheResultsOfQueries(
            String type,
            AutoscalerMetric.TargetType targetType,
            int target,
            int current,
            String members,
            int desired) {
        Autoscaler spec =
                autoscaler(
                        "'metrics': ["
                                + AutoscalerFixture.jobsMetric(type, targetType, target)
                                + "]");
        WorkloadUsage usage = AutoscalerFixture.withResults(workload(current, members), spec);

        assertThat(new AutoscalerStep(spec, current, usage, NO_HISTORY, NOW).decide().desired())
                .isEqualTo(desired);
    }
}
