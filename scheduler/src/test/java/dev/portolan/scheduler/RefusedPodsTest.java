package dev.portolan.scheduler;

import static dev.portolan.model.fixture.ClusterFixture.aCluster;
import static dev.portolan.model.fixture.FleetFixture.aFleet;
import static dev.portolan.model.fixture.PolicyFixture.aPolicy;
import static dev.portolan.model.fixture.WorkloadFixture.aDeployment;
import static dev.portolan.scheduler.Decisions.NOW;
import static dev.portolan.scheduler.Decisions.decide;
import static dev.portolan.scheduler.Decisions.shares;
import static dev.portolan.scheduler.Decisions.verdict;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.fixture.FleetFixture;
import dev.portolan.model.fixture.PolicyFixture;
import dev.portolan.model.fixture.WorkloadFixture;
import dev.portolan.model.placement.PlacementRequest;
import dev.portolan.model.placement.Plan;
import dev.portolan.model.policy.ReplicaRule;

import org.junit.jupiter.api.Test;

import java.util.Map;

/** Decisions about a workload whose pods a cluster refuses to create. */
final class RefusedPodsTest {
    private final FleetFixture fleet = aFleet(aCluster("fra"), aCluster("lon"));
    private final PolicyFixture evenly = aPolicy("p").dividing(ReplicaRule.Division.Even);

    @Test
    void movesOnlyTheRefusedReplicasAndOnlyAfterTheGracePeriod() {
        PlacementRequest request = web(1).placedOn("fra", 3).placedOn("lon", 3).under(evenly);
        assertThat(shares(decide(fleet, request, NOW.plusSeconds(14))))
                .isEqualTo(Map.of("fra", 3, "lon", 3));
        assertThat(shares(later(request))).isEqualTo(Map.of("fra", 1, "lon", 5));
        assertThat(shares(later(web(1).placedOn("fra", 1).placedOn("lon", 5).under(evenly))))
                .as("the next decision")
                .isEqualTo(Map.of("fra", 1, "lon", 5));
    }

    @Test
    void doesNotSendThemBack() {
        Plan plan = later(web(0).placedOn("lon", 6).under(evenly));
        assertThat(shares(plan)).isEqualTo(Map.of("lon", 6));
        assertThat(verdict(plan, "fra").toString())
                .contains("fra refuses its pods: exceeded quota");
    }

    @Test
    void leavesThemInPlaceIfNoOtherClusterTakesThem() {
        Plan plan = later(web(1).placedOn("fra", 6).under(evenly.onClusters("fra")));
        assertThat(shares(plan)).isEqualTo(Map.of("fra", 6));
        assertThat(plan.unplaced()).isEqualTo(5);
    }

    @Test
    void aDuplicateLeavesOnlyForAnotherCluster() {
        assertThat(shares(later(web(0).placedOn("fra", 6).under(aPolicy("p").atMost(1)))))
                .isEqualTo(Map.of("lon", 6));
        Plan everywhere = later(web(0).placedOn("fra", 6).placedOn("lon", 6).under(aPolicy("p")));
        assertThat(shares(everywhere)).isEqualTo(Map.of("fra", 6, "lon", 6));
        assertThat(everywhere.unplaced()).isEqualTo(6);
    }

    private static WorkloadFixture web(int accepted) {
        return aDeployment("web").withReplicas(6).refusedBy("fra", accepted, NOW);
    }

    private Plan later(PlacementRequest request) {
        return decide(fleet, request, NOW.plusSeconds(15));
    }
}
