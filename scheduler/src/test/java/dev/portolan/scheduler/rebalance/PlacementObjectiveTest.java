package dev.portolan.scheduler.rebalance;

import static dev.portolan.model.fixture.FleetFixture.aFleet;
import static dev.portolan.model.fixture.MemberClusterFixture.aCluster;
import static dev.portolan.model.fixture.PolicyFixture.aPolicy;
import static dev.portolan.model.fixture.WorkloadFixture.aDeployment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.portolan.model.fixture.PolicyFixture;
import dev.portolan.model.placement.FleetView;
import dev.portolan.model.placement.PlacementRequest;
import dev.portolan.model.policy.ReplicaRule;
import dev.portolan.model.policy.ReplicaRule.Division;
import dev.portolan.model.rebalance.ObjectiveValue;
import dev.portolan.scheduler.SchedulerProfile;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * Tests the function that the rebalancer minimizes: first unplaced replicas, then violations of the
 * policy, then cost in lost score points.
 */
class PlacementObjectiveTest {
    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");

    /** Two regions of two clusters: a and b in the north, c and d in the south. */
    private static final FleetView FLEET =
            aFleet(
                            aCluster("a").inRegion("own", "north"),
                            aCluster("b").inRegion("own", "north"),
                            aCluster("c").inRegion("own", "south"),
                            aCluster("d").inRegion("own", "south"))
                    .build();

    @ParameterizedTest(name = "{0}: {2} has {3} violations")
    @MethodSource
    void countsRuleViolations(String rule, PolicyFixture policy, String shares, long violations) {
        int[] replicas = Arrays.stream(shares.split(" ")).mapToInt(Integer::parseInt).toArray();
        PlacementRequest request =
                aDeployment("web").withReplicas(Arrays.stream(replicas).sum()).requestWith(policy);

        ObjectiveValue value = objective(FLEET, request).value(new int[][] {replicas});

        assertThat(value.unplaced()).isZero();
        assertThat(value.violations()).isEqualTo(violations);
    }

    /**
     * Returns rows of a name, a policy, the replicas on clusters a to d, and the expected
     * violations. Each replica, cluster or region by which a rule is missed counts as one
     * violation.
     */
    static Stream<Arguments> countsRuleViolations() {
        return Stream.of(
                Arguments.of("packed in one", packed(), "4 0 0 0", 0),
                Arguments.of("packed in one", packed(), "3 1 0 0", 1),
                Arguments.of("packed in two regions", packed("region", 2, 0, 0), "2 0 2 0", 0),
                Arguments.of("packed in two regions", packed("region", 2, 0, 0), "4 0 0 0", 1),
                Arguments.of("packed in two regions", packed("region", 2, 0, 0), "2 0 1 1", 1),
                Arguments.of("at most one region", packed("region", 0, 1, 0), "2 0 2 0", 2),
                Arguments.of("skew of one", packed("region", 2, 0, 1), "3 0 1 0", 1),
                Arguments.of("even", even(), "1 1 1 1", 0),
                Arguments.of("even", even(), "2 1 1 1", 0),
                Arguments.of("even", even(), "3 1 0 1", 2),
                Arguments.of(
                        "even in two", even().withMinClusters(2).withMaxClusters(2), "3 0 0 2", 0),
                Arguments.of(
                        "even in two", even().withMinClusters(2).withMaxClusters(2), "4 0 0 1", 2),
                Arguments.of(
                        "even in two", even().withMinClusters(2).withMaxClusters(2), "5 0 0 0", 5),
                Arguments.of("limits", packed().withReplicaLimits(2, 3), "4 0 0 0", 1),
                Arguments.of("limits", packed().withReplicaLimits(2, 3), "3 1 0 0", 2),
                Arguments.of(
                        "groups",
                        packed().withClusterGroup("own", "a").withClusterGroup("cloud", "c"),
                        "0 0 3 0",
                        3),
                Arguments.of("affinity", packed().onClusters("a"), "1 0 0 0", 0));
    }

    private static PolicyFixture packed() {
        return aPolicy("packed").dividing(Division.Pack);
    }

    private static PolicyFixture packed(
            String topologyKey, int minGroups, int maxGroups, int skew) {
        return packed().withSpread(topologyKey, minGroups, maxGroups, skew);
    }

    private static PolicyFixture even() {
        return aPolicy("even").dividing(Division.Even);
    }

    @Test
    void comparesUnplacedReplicasThenViolationsThenCost() {
        assertThat(new ObjectiveValue(0, 9, 0).isBetterThan(new ObjectiveValue(1, 0, 0))).isTrue();
        assertThat(new ObjectiveValue(0, 0, 1e9).isBetterThan(new ObjectiveValue(0, 1, 0)))
                .isTrue();
        assertThat(new ObjectiveValue(0, 0, 1).isBetterThan(new ObjectiveValue(0, 0, 2))).isTrue();
        assertThat(new ObjectiveValue(0, 0, 2).isBetterThan(new ObjectiveValue(0, 0, 2))).isFalse();
    }

    @Test
    void costIsTheWeightedLossOfScore() {
        FleetView fleet = aFleet(aCluster("a"), aCluster("b")).withRtt("a", "b", 50).build();
        PlacementRequest request =
                aDeployment("web")
                        .withReplicas(2)
                        .requesting("4", "16Gi")
                        .requestWith(packed().withClientsAt("a", 100));
        PlacementObjective objective = objective(fleet, request);

        // 50 ms halves the latency score, whose weight is 2. On 16 cores the replicas raise
        // utilization from 0 to 25% and then to 50%, which costs 12.5 + 37.5.
        double near = objective.value(new int[][] {{2, 0}}).cost();
        double far = objective.value(new int[][] {{0, 2}}).cost();

        assertThat(objective.demands().getFirst().cost(0)).isLessThan(5);
        assertThat(far - near)
                .isCloseTo(
                        2
                                * (objective.demands().getFirst().cost(1)
                                        - objective.demands().getFirst().cost(0)),
                        within(1e-9));
        assertThat(near - 2 * objective.demands().getFirst().cost(0)).isCloseTo(50, within(1e-9));
    }

    @Test
    void skipsDuplicatedAndFixedWeightWorkloads() {
        PlacementRequest duplicated = aDeployment("everywhere").requestWith(aPolicy("all"));
        PlacementRequest weighted =
                aDeployment("fixed")
                        .requestWith(
                                aPolicy("weighed")
                                        .dividing(Division.Weighted)
                                        .withClusterWeight(1, "a"));

        assertThat(duplicated.policy().spec().replicas().mode())
                .isEqualTo(ReplicaRule.Mode.Duplicate);
        assertThat(objective(FLEET, duplicated, weighted).demands()).isEmpty();
    }

    private static PlacementObjective objective(FleetView fleet, PlacementRequest... requests) {
        return PlacementObjective.of(SchedulerProfile.standard(), fleet, List.of(requests), NOW);
    }
}
