package dev.portolan.scheduler.score;

import static dev.portolan.model.fixture.FleetFixture.aFleet;
import static dev.portolan.model.fixture.MemberClusterFixture.TRANSITION_TIME;
import static dev.portolan.model.fixture.MemberClusterFixture.aCluster;
import static dev.portolan.model.fixture.PolicyFixture.aPolicy;
import static dev.portolan.model.fixture.WorkloadFixture.aConfigMap;
import static dev.portolan.model.fixture.WorkloadFixture.aDeployment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.portolan.model.fixture.PolicyFixture;
import dev.portolan.model.placement.FleetView;
import dev.portolan.scheduler.fleet.FleetIndex;
import dev.portolan.scheduler.fleet.SchedulingContext;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import java.util.stream.Stream;

/**
 * Tests of preferred workload affinity. {@code cache} runs on {@code fra} and {@code batch} on
 * {@code lon}; {@code dub} shares a region with {@code lon}.
 */
final class WorkloadAffinityScorerTest {
    private final ClusterScorer scorer = new WorkloadAffinityScorer();

    static Stream<Arguments> cases() {
        return Stream.of(
                Arguments.of(
                        aPolicy("p").withPreferredAffinity(80, "cache", "cluster"),
                        new double[] {0, 100, 0},
                        "deployment/cache runs on fra (affinity of weight 80)"),
                Arguments.of(
                        aPolicy("p").withPreferredAntiAffinity(50, "batch", "region"),
                        new double[] {0, 100, 0},
                        "no workload with app=batch runs in the same region as fra (anti-affinity"
                                + " of weight 50)"),
                Arguments.of(
                        aPolicy("p")
                                .withPreferredAffinity(30, "batch", "cluster")
                                .withPreferredAntiAffinity(10, "cache", "cluster"),
                        new double[] {25, 0, 100},
                        "no workload with app=batch runs on fra (affinity of weight 30);"
                                + " deployment/cache runs on fra (anti-affinity of weight 10)"),
                Arguments.of(
                        aPolicy("p").withPreferredAffinity(80, "nobody", "cluster"),
                        new double[] {0, 0, 0},
                        "no workload with app=nobody runs on fra (affinity of weight 80)"));
    }

    @ParameterizedTest
    @MethodSource("cases")
    void scoresTheWeightedFractionOfSatisfiedTerms(
            PolicyFixture policy, double[] values, String detail) {
        FleetView view =
                aFleet(
                                aCluster("dub").inRegion("aws", "west"),
                                aCluster("fra").inRegion("aws", "central"),
                                aCluster("lon").inRegion("aws", "west"))
                        .withWorkload("batch", "lon")
                        .withWorkload("cache", "fra")
                        .build();
        SchedulingContext context =
                new SchedulingContext(
                        new FleetIndex(view.members()),
                        view,
                        aDeployment("web").requestWith(policy),
                        TRANSITION_TIME);

        assertThat(scorer.score(context, new int[] {0, 1, 2}))
                .containsExactly(values, within(1e-9));
        assertThat(scorer.explain(context, 1)).isEqualTo(detail);
    }

    @Test
    void weightSumsTheTermsAndIsZeroWithoutTermsOrPods() {
        PolicyFixture policy =
                aPolicy("p")
                        .withPreferredAffinity(50, "a", "cluster")
                        .withPreferredAntiAffinity(25, "b", "cluster");

        assertThat(scorer.weight(aDeployment("web").requestWith(policy))).isEqualTo(1.5);
        assertThat(scorer.weight(aDeployment("web").requestWith(aPolicy("p")))).isZero();
        assertThat(scorer.weight(aConfigMap("settings").requestWith(policy))).isZero();
    }
}
