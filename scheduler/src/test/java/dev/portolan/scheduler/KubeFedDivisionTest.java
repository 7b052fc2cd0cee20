package dev.portolan.scheduler;

import static dev.portolan.model.fixture.FleetFixture.aFleet;
import static dev.portolan.model.fixture.MemberClusterFixture.TRANSITION_TIME;
import static dev.portolan.model.fixture.MemberClusterFixture.aCluster;
import static dev.portolan.model.fixture.PolicyFixture.aPolicy;
import static dev.portolan.model.fixture.WorkloadFixture.aDeployment;
import static dev.portolan.scheduler.SchedulerConformance.shares;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.model.fixture.PolicyFixture;
import dev.portolan.model.fixture.WorkloadFixture;
import dev.portolan.model.placement.Plan;
import dev.portolan.model.policy.ReplicaRule.Division;

import org.junit.jupiter.api.Test;

import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

final class KubeFedDivisionTest {
    private final PolicyFixture policy = aPolicy("p").dividing(Division.KubeFed);

    @Test
    void takesMinimumsOffTheTopWhereWeightedCountsThemIn() {
        policy.withReplicaLimits(10, 0, "a").withClusterWeight(1, "a", "b");

        Plan plan = decide(web(50));

        assertThat(plan.reason())
                .isEqualTo("50 replicas, divided as in KubeFed: 30 on a and 20 on b");
        assertThat(plan.verdicts().getLast().reason()).endsWith("gives c no weight");
        policy.dividing(Division.Weighted);
        assertThat(shares(decide(web(50)))).isEqualTo(Map.of("a", 25, "b", 25));
    }

    @Test
    void keepsReplicasAtWeightZeroButNotWithoutAPreference() {
        policy.withClusterWeight(1, "a").withClusterWeight(0, "b").avoidingDisruption();

        assertThat(shares(decide(web(9).placedOn("b", 4).placedOn("c", 5))))
                .isEqualTo(Map.of("a", 5, "b", 4));
    }

    @Test
    void countsTheWeightOfAClusterWithAMaximumOfZeroInTheFirstRound() {
        policy.withClusterWeight(2, "a").withClusterWeight(1);

        policy.excludingClusters("c");
        assertThat(shares(decide(web(2)))).isEqualTo(Map.of("a", 1, "b", 1));
        policy.onClusters("a", "b");
        assertThat(shares(decide(web(2)))).isEqualTo(Map.of("a", 2));
    }

    @Test
    void leavesReplicasBeyondAllCapacityUnplaced() {
        policy.withReplicaLimits(150, 0, "a").withReplicaLimits(0, 20);

        Plan plan = decide(web(200));

        assertThat(shares(plan)).isEqualTo(Map.of("a", 100, "b", 20, "c", 20));
        assertThat(plan.unplaced()).isEqualTo(60);
    }

    @Test
    void spreadsSingleReplicasByTheNamesOfTheirWorkloads() {
        assertThat(
                        IntStream.range(0, 20)
                                .mapToObj(i -> decide(aDeployment(i + "-web").withReplicas(1)))
                                .map(plan -> plan.clusters().getFirst().cluster().value()))
                .containsOnly("a", "b", "c");
    }

    @Test
    void refusesRulesThatKubeFedLacks() {
        assertThatThrownBy(aPolicy("p").dividing(Division.KubeFed).withMaxClusters(2)::build)
                .hasMessageContaining("use division Weighted");
        assertThatThrownBy(policy.withSpread("region", 2, 0, 0)::build)
                .hasMessageContaining("use division Weighted");
    }

    private static WorkloadFixture web(int replicas) {
        return aDeployment("web").withReplicas(replicas).requesting("1", "1Gi");
    }

    private Plan decide(WorkloadFixture workload) {
        var clusters = Stream.of("a", "b", "c").map(name -> aCluster(name).withNodes(100, 1, 4));
        return Scheduler.standard()
                .decide(
                        aFleet(clusters.toList()).build(),
                        workload.requestWith(policy),
                        TRANSITION_TIME);
    }
}
