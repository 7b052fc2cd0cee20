package dev.portolan.scheduler;

import static dev.portolan.model.fixture.FleetFixture.aFleet;
import static dev.portolan.model.fixture.MemberClusterFixture.aCluster;
import static dev.portolan.model.fixture.PolicyFixture.aPolicy;
import static dev.portolan.model.fixture.WorkloadFixture.aDeployment;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.placement.FleetView;
import dev.portolan.model.placement.PlacementVerdict;
import dev.portolan.model.placement.Plan;
import dev.portolan.model.policy.ReplicaRule.Division;

import org.junit.jupiter.api.Test;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Tests of the cost and carbon scores. */
final class RateTest {
    private static final FleetView FLEET =
            aFleet(
                            List.of(
                                    aCluster("cheap").inRegion("aws", "ap-south-1").withCost(0.02),
                                    aCluster("clean").inRegion("aws", "eu-north-1").withCost(0.04),
                                    aCluster("own").inRegion("", "basement")))
                    .build();

    @Test
    void choosesTheCheapestOrLowestCarbonCluster() {
        assertThat(place(5, 0).clusters().getFirst().cluster().value()).isEqualTo("cheap");
        assertThat(place(0, 5).clusters().getFirst().cluster().value()).isEqualTo("clean");
    }

    @Test
    void unknownRateCountsAsTheWorstKnown() {
        assertThat(scores(place(5, 0), "cost"))
                .isEqualTo(
                        Map.of(
                                "cheap", "100.0: 0.02 per core-hour",
                                "clean", "50.0: 0.04 per core-hour",
                                "own", "50.0: unknown, treated as the worst known value"));
        assertThat(scores(place(0, 5), "carbon"))
                .containsEntry("clean", "100.0: 8.8 g CO2e/kWh")
                .containsEntry("cheap", "1.2: 708.2 g CO2e/kWh");
    }

    private static Plan place(double cost, double carbon) {
        return Scheduler.standard()
                .decide(
                        FLEET,
                        aDeployment("web")
                                .requestWith(
                                        aPolicy("all")
                                                .dividing(Division.Pack)
                                                .withCostAndCarbonWeights(cost, carbon)),
                        Instant.EPOCH);
    }

    private static Map<String, String> scores(Plan plan, String name) {
        return plan.verdicts().stream()
                .collect(
                        Collectors.toMap(
                                verdict -> verdict.cluster().value(),
                                verdict ->
                                        verdict.scores().stream()
                                                .filter(score -> score.name().equals(name))
                                                .map(RateTest::format)
                                                .findFirst()
                                                .orElse("")));
    }

    private static String format(PlacementVerdict.Score score) {
        return score.value() + ": " + score.detail();
    }
}
