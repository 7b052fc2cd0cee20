package dev.portolan.scheduler;

import static dev.portolan.model.fixture.FleetFixture.aFleet;
import static dev.portolan.model.fixture.MemberClusterFixture.aCluster;
import static dev.portolan.model.fixture.PolicyFixture.aPolicy;
import static dev.portolan.model.fixture.WorkloadFixture.aJob;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.cluster.Taint;
import dev.portolan.model.fixture.MemberClusterFixture;
import dev.portolan.model.fixture.PolicyFixture;
import dev.portolan.model.fixture.WorkloadFixture;
import dev.portolan.model.placement.Plan;
import dev.portolan.model.policy.ReplicaRule;

import org.junit.jupiter.api.Test;

import java.util.Map;

/**
 * Tests that a Job is placed whole in one cluster, and stays there once it has started, because a
 * move would repeat finished work. {@code placedOn} only assigns the Job to a cluster; {@code
 * appliedOn} also reports it as created there, which counts as started.
 */
class JobPlacementTest {
    private final PolicyFixture policy =
            aPolicy("all").dividing(ReplicaRule.Division.Even).withMaxClusters(1);

    @Test
    void aPendingJobMovesOnlyIfNoPodRuns() {
        assertThat(
                        shares(
                                aCluster("fra"),
                                aJob("sum")
                                        .withReplicas(4)
                                        .placedOn("fra", 4)
                                        .withPendingPods(
                                                "fra", 4, MemberClusterFixture.TRANSITION_TIME)))
                .containsOnlyKeys("lon");
        assertThat(
                        shares(
                                aCluster("fra"),
                                aJob("sum")
                                        .withReplicas(4)
                                        .placedOn("fra", 4)
                                        .withPendingPods(
                                                "fra", 2, MemberClusterFixture.TRANSITION_TIME, 2)))
                .isEqualTo(Map.of("fra", 4));
    }

    @Test
    void aRefusedJobIsNotSplitWithASmallerCluster() {
        WorkloadFixture job =
                aJob("sum")
                        .withReplicas(4)
                        .requesting("1", "1Mi")
                        .refusedBy("lon", 0, MemberClusterFixture.TRANSITION_TIME)
                        .placedOn("lon", 4);
        assertThat(shares(aCluster("fra").withNodes(1, 2, 8), job)).isEqualTo(Map.of("lon", 4));
    }

    @Test
    void aStartedJobFinishesOnADrainedCluster() {
        MemberClusterFixture drained =
                aCluster("fra").withTaint("drain", "", Taint.Effect.NoExecute);
        assertThat(shares(drained, aJob("sum").appliedOn("fra", 1))).containsOnlyKeys("fra");
        assertThat(shares(drained, aJob("sum").placedOn("fra", 1))).containsOnlyKeys("lon");
    }

    @Test
    void aStartedJobLeavesALostCluster() {
        assertThat(
                        shares(
                                aCluster("fra").notReadySince(MemberClusterFixture.TRANSITION_TIME),
                                aJob("sum").appliedOn("fra", 1)))
                .containsOnlyKeys("lon");
    }

    @Test
    void aJobSkipsAClusterGroupThatCannotHoldAllOfIt() {
        policy.withClusterGroup("first", "fra").withClusterGroup("second", "lon");
        assertThat(
                        shares(
                                aCluster("fra").withNodes(1, 2, 8),
                                aJob("sum").withReplicas(4).requesting("1", "1Mi")))
                .isEqualTo(Map.of("lon", 4));
    }

    @Test
    void aJobWaitsUntilAllOfItsPodsFit() {
        Plan plan =
                SchedulerFixture.decide(
                        aFleet(aCluster("fra").withNodes(1, 2, 8)),
                        aJob("sum").withReplicas(4).requesting("1", "1Mi").requestWith(policy));
        assertThat(plan.clusters()).isEmpty();
        assertThat(SchedulerFixture.verdict(plan, "fra").reason())
                .contains("capacity for 2 of the 4 pods");
    }

    private Map<String, Integer> shares(MemberClusterFixture fra, WorkloadFixture job) {
        return SchedulerFixture.shares(
                SchedulerFixture.decide(aFleet(fra, aCluster("lon")), job.requestWith(policy)));
    }
}
