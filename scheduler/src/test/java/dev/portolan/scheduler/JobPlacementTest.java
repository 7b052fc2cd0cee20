package dev.portolan.scheduler;

import static dev.portolan.model.fixture.ClusterFixture.aCluster;
import static dev.portolan.model.fixture.FleetFixture.aFleet;
import static dev.portolan.model.fixture.PolicyFixture.aPolicy;
import static dev.portolan.model.fixture.WorkloadFixture.aJob;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.cluster.Taint;
import dev.portolan.model.fixture.ClusterFixture;
import dev.portolan.model.fixture.PolicyFixture;
import dev.portolan.model.fixture.WorkloadFixture;
import dev.portolan.model.policy.ReplicaRule;

import org.junit.jupiter.api.Test;

import java.util.Map;

class JobPlacementTest {
    private final PolicyFixture policy =
            aPolicy("all").dividing(ReplicaRule.Division.Even).atMost(1);

    @Test
    void aStartedJobFinishesOnADrainedCluster() {
        ClusterFixture drained = aCluster("fra").withTaint("drain", "", Taint.Effect.NoExecute);
        assertThat(shares(drained, aJob("sum").appliedOn("fra", 1))).containsOnlyKeys("fra");
        assertThat(shares(drained, aJob("sum").placedOn("fra", 1))).containsOnlyKeys("lon");
    }

    @Test
    void aStartedJobLeavesALostCluster() {
        assertThat(
                        shares(
                                aCluster("fra").notReadySince(ClusterFixture.SINCE),
                                aJob("sum").appliedOn("fra", 1)))
                .containsOnlyKeys("lon");
    }

    @Test
    void aJobDoesNotOverflowIntoASecondClusterGroup() {
        policy.filling("first", "fra").filling("second", "lon");
        assertThat(
                        shares(
                                aCluster("fra").withNodes(1, 2, 8),
                                aJob("sum").withReplicas(4).requesting("1", "1Mi")))
                .containsOnlyKeys("fra");
    }

    private Map<String, Integer> shares(ClusterFixture fra, WorkloadFixture job) {
        return Decisions.shares(Decisions.decide(aFleet(fra, aCluster("lon")), job.under(policy)));
    }
}
