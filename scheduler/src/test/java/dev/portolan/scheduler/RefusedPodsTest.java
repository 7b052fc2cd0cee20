package dev.portolan.scheduler;

import static dev.portolan.model.fixture.FleetFixture.aFleet;
import static dev.portolan.model.fixture.MemberClusterFixture.aCluster;
import static dev.portolan.model.fixture.PolicyFixture.aPolicy;
import static dev.portolan.model.fixture.WorkloadFixture.aDeployment;
import static dev.portolan.scheduler.SchedulerFixture.NOW;
import static dev.portolan.scheduler.SchedulerFixture.decide;
import static dev.portolan.scheduler.SchedulerFixture.shares;
import static dev.portolan.scheduler.SchedulerFixture.verdict;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.fixture.FleetFixture;
import dev.portolan.model.fixture.PolicyFixture;
import dev.portolan.model.fixture.WorkloadFixture;
import dev.portolan.model.placement.PlacementRequest;
import dev.portolan.model.placement.Plan;
import dev.portolan.model.policy.ReplicaRule;

import org.junit.jupiter.api.Test;

import java.util.Map;

/**
 * Tests scheduling when a member cluster refuses to create a workload's pods, for example because
 * of its own ResourceQuota. After a grace period of 15 seconds, the refused replicas move if
 * another cluster can take them.
 */
final class RefusedPodsTest {
    private final FleetFixture fleet = aFleet(aCluster("fra"), aCluster("lon"));
    private final PolicyFixture evenly = aPolicy("p").dividing(ReplicaRule.Division.Even);

    @Test
    void movesOnlyTheRefusedReplicasAndOnlyAfterTheGracePeriod() {
        PlacementRequest request = web(1).placedOn("fra", 3).placedOn("lon", 3).requestWith(evenly);
        assertThat(shares(decide(fleet, request, NOW.plusSeconds(14))))
                .isEqualTo(Map.of("fra", 3, "lon", 3));
        assertThat(shares(decideAfterGracePeriod(request))).isEqualTo(Map.of("fra", 1, "lon", 5));
        assertThat(
                        shares(
                                decideAfterGracePeriod(
                                        web(1).placedOn("fra", 1)
                                                .placedOn("lon", 5)
                                                .requestWith(evenly))))
                .as("the next decision")
                .isEqualTo(Map.of("fra", 1, "lon", 5));
    }

    @Test
    void doesNotMoveReplicasBackToTheRefusingCluster() {
        Plan plan = decideAfterGracePeriod(web(0).placedOn("lon", 6).requestWith(evenly));
        assertThat(shares(plan)).isEqualTo(Map.of("lon", 6));
        assertThat(verdict(plan, "fra").toString())
                .contains("fra refuses its pods: exceeded quota");
    }

    @Test
    void leavesRefusedReplicasInPlaceIfNoOtherClusterTakesThem() {
        Plan plan =
                decideAfterGracePeriod(
                        web(1).placedOn("fra", 6).requestWith(evenly.onClusters("fra")));
        assertThat(shares(plan)).isEqualTo(Map.of("fra", 6));
        assertThat(plan.unplaced()).isEqualTo(5);
    }

    @Test
    void aDuplicateLeavesOnlyForAnotherCluster() {
        assertThat(
                        shares(
                                decideAfterGracePeriod(
                                        web(0).placedOn("fra", 6)
                                                .requestWith(aPolicy("p").withMaxClusters(1)))))
                .isEqualTo(Map.of("lon", 6));
        Plan everywhere =
                decideAfterGracePeriod(
                        web(0).placedOn("fra", 6).placedOn("lon", 6).requestWith(aPolicy("p")));
        assertThat(shares(everywhere)).isEqualTo(Map.of("fra", 6, "lon", 6));
        assertThat(everywhere.unplaced()).isEqualTo(6);
    }

    /** Returns a Deployment of six replicas, of which fra creates no more than {@code accepted}. */
    private static WorkloadFixture web(int accepted) {
        return aDeployment("web").withReplicas(6).refusedBy("fra", accepted, NOW);
    }

    private Plan decideAfterGracePeriod(PlacementRequest request) {
        return decide(fleet, request, NOW.plusSeconds(15));
    }
}
