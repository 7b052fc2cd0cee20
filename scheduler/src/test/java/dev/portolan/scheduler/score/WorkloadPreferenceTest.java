package dev.portolan.scheduler.score;

import static dev.portolan.model.fixture.ClusterFixture.SINCE;
import static dev.portolan.model.fixture.ClusterFixture.aCluster;
import static dev.portolan.model.fixture.FleetFixture.aFleet;
import static dev.portolan.model.fixture.PolicyFixture.aPolicy;
import static dev.portolan.model.fixture.WorkloadFixture.aConfigMap;
import static dev.portolan.model.fixture.WorkloadFixture.aDeployment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.portolan.model.fixture.PolicyFixture;
import dev.portolan.model.placement.FleetView;
import dev.portolan.scheduler.fleet.Fleet;
import dev.portolan.scheduler.fleet.Scene;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import java.util.stream.Stream;

/**
 * Tests of preferred workload affinity. {@code cache} runs on {@code fra} and {@code batch} on {@code lon}; {@code dub} shares a region with {@code lon}.
 */
final class WorkloadPreferenceTest {
    private final Score score = new WorkloadPreference();

    static Stream<Arguments> cases() {
        return Stream.of(
                Arguments.of(
                        aPolicy("p").ratherWith(80, "cache", "cluster"),
                        new double[] {0, 100, 0},
                        "deployment/cache runs on fra (wanted, 80)"),
                Arguments.of(
                        aPolicy("p").ratherWithout(50, "batch", "region"),
                        new double[] {0, 100, 0},
                        "no app=batch in the same region as fra (unwanted, 50)"),
                Arguments.of(
                        aPolicy("p")
                                .ratherWith(30, "batch", "cluster")
                                .ratherWithout(10, "cache", "cluster"),
                        new double[] {25, 0, 100},
                        "no app=batch on fra (wanted, 30); deployment/cache runs on fra (unwanted,"
                                + " 10)"),
                Arguments.of(
                        aPolicy("p").ratherWith(80, "nobody", "cluster"),
                        new double[] {0, 0, 0},
                        "no app=nobody on fra (wanted, 80)"));
    }

    @ParameterizedTest
    @MethodSource("cases")
    void isHowMuchOfTheWeightAClusterMeets(PolicyFixture policy, double[] values, String detail) {
        FleetView view =
                aFleet(
                                aCluster("dub").in("aws", "west"),
                                aCluster("fra").in("aws", "central"),
                                aCluster("lon").in("aws", "west"))
                        .running("batch", "lon")
                        .running("cache", "fra")
                        .build();
        Scene scene =
                new Scene(new Fleet(view.members()), view, aDeployment("web").under(policy), SINCE);

        assertThat(score.values(scene, new int[] {0, 1, 2})).containsExactly(values, within(1e-9));
        assertThat(score.detail(scene, 1)).isEqualTo(detail);
    }

    @Test
    void countsByTheWeightsOfTheTermsAndNotWhereThereAreNoneOrNoPods() {
        PolicyFixture policy =
                aPolicy("p").ratherWith(50, "a", "cluster").ratherWithout(25, "b", "cluster");

        assertThat(score.weight(aDeployment("web").under(policy))).isEqualTo(1.5);
        assertThat(score.weight(aDeployment("web").under(aPolicy("p")))).isZero();
        assertThat(score.weight(aConfigMap("settings").under(policy))).isZero();
    }
}
