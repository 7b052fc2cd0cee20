package dev.portolan.scheduler.loop;

import static dev.portolan.model.fixture.MemberClusterFixture.aCluster;
import static dev.portolan.model.fixture.PolicyFixture.aPolicy;
import static dev.portolan.scheduler.loop.SchedulingManifests.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.fixture.MemberClusterFixture;
import dev.portolan.model.fixture.PolicyFixture;
import dev.portolan.model.policy.ClusterAffinity;
import dev.portolan.model.policy.ClusterExpression;
import dev.portolan.model.policy.ReplicaRule;
import dev.portolan.scheduler.Scheduler;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Tests that a member's capacity and its loss cause decisions only where they matter. */
final class MemberChangeCostTest {
    private final Set<String> decided = new HashSet<>();
    private final Scheduler scheduler = Scheduler.standard();
    private final SchedulingLoopHarness harness =
            new SchedulingLoopHarness((fleet, request, now) -> {
                decided.add(request.workload().ref().name());
                return scheduler.decide(fleet, request, now);
            });

    @Test
    void freedCapacityReachesOnlyTheWorkloadsThatLackedRoomThere() {
        harness.with(withFreeCores("fra", 64), withFreeCores("lon", 1))
                .with(aPolicy("all").dividing(ReplicaRule.Division.Even))
                .apply(deployment("large", 4, "2"), deployment("small", 2, "100m"));
        assertThat(harness.replicasByCluster("large-deployment")).isEqualTo(Map.of("fra", 4));
        decided.clear();

        harness.with(withFreeCores("lon", 64));

        assertThat(decided).containsExactly("large");
        assertThat(harness.replicasByCluster("large-deployment"))
                .isEqualTo(Map.of("fra", 2, "lon", 2));
    }

    @Test
    void aWorkloadReturnsToAnEarlierGroupThatHadRoomForOnlyAPartOfIt() {
        harness.with(withFreeCores("fra", 5), withFreeCores("lon", 64))
                .with(
                        aPolicy("all")
                                .dividing(ReplicaRule.Division.Even)
                                .withClusterGroup("first", "fra")
                                .withClusterGroup("second", "lon"))
                .apply(deployment("web", 4, "2"));
        assertThat(harness.replicasByCluster("web-deployment")).containsKey("lon");

        harness.with(withFreeCores("fra", 64));

        assertThat(harness.replicasByCluster("web-deployment")).isEqualTo(Map.of("fra", 4));
    }

    @Test
    void addedNodesReachOnlyTheWorkloadsWhosePolicyCanReadTheirNumber() {
        var large = List.of(new ClusterExpression("cluster.allocatable.cpu > 100.0"));
        harness.with(aCluster("fra").withNodes(20, 8, 32), aCluster("lon").withNodes(2, 8, 32))
                .with(
                        policyOf("picky")
                                .withClusterAffinity(ClusterAffinity.ANY.withCelExpressions(large)))
                .with(policyOf("plain"))
                .apply(deployment("picky", 1, "100m"), deployment("plain", 1, "100m"));
        decided.clear();

        harness.with(aCluster("lon").withNodes(20, 8, 32));

        assertThat(decided).containsExactly("picky");
        assertThat(harness.replicasByCluster("picky-deployment")).containsOnlyKeys("fra", "lon");
    }

    @Test
    void aLostMemberReachesOnlyItsOwnWorkloads() {
        harness.with(aCluster("fra"), aCluster("lon"), aCluster("ams"))
                .with(policyOf("far").onClusters("ams"))
                .with(policyOf("near").dividing(ReplicaRule.Division.Even).onClusters("fra", "lon"))
                .apply(deployment("far", 2, "100m"), deployment("near", 2, "100m"));
        decided.clear();

        harness.with(aCluster("lon").notReadySince(harness.now()))
                .advanceTime(Duration.ofMinutes(10));

        assertThat(decided).containsExactly("near");
        assertThat(harness.replicasByCluster("near-deployment")).isEqualTo(Map.of("fra", 2));
    }

    private static PolicyFixture policyOf(String workload) {
        return aPolicy(workload).selecting("apps/v1", "Deployment", workload);
    }

    private static MemberClusterFixture withFreeCores(String name, int cores) {
        return aCluster(name).withFreeCpu(1, 64, cores * 1_000L);
    }
}
