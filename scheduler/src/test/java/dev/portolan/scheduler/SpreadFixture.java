package dev.portolan.scheduler;

import static dev.portolan.model.fixture.FleetFixture.aFleet;
import static dev.portolan.model.fixture.MemberClusterFixture.TRANSITION_TIME;
import static dev.portolan.model.fixture.MemberClusterFixture.aCluster;
import static dev.portolan.model.fixture.WorkloadFixture.aDeployment;

import dev.portolan.model.fixture.FleetFixture;
import dev.portolan.model.fixture.MemberClusterFixture;
import dev.portolan.model.fixture.PolicyFixture;
import dev.portolan.model.fixture.WorkloadFixture;
import dev.portolan.model.placement.Plan;

import java.util.Map;
import java.util.TreeMap;

/** Fleets, workloads and scheduling decisions for the tests of spread rules. */
final class SpreadFixture {
    private static final Scheduler SCHEDULER = Scheduler.standard();

    private SpreadFixture() {}

    /** Returns a cluster with capacity for the given number of one-core pods. */
    static MemberClusterFixture clusterFitting(
            int pods, String name, String region, String... zones) {
        return aCluster(name).withCores(pods).inRegion("cloud", region, zones);
    }

    static WorkloadFixture web(int replicas) {
        return aDeployment("web").withReplicas(replicas).requesting("1", "1Gi");
    }

    static Plan decide(FleetFixture fleet, WorkloadFixture workload, PolicyFixture policy) {
        return SCHEDULER.decide(fleet.build(), workload.requestWith(policy), TRANSITION_TIME);
    }

    static Map<String, Integer> shares(
            FleetFixture fleet, WorkloadFixture workload, PolicyFixture policy) {
        Map<String, Integer> shares = new TreeMap<>();
        decide(fleet, workload, policy)
                .clusters()
                .forEach(share -> shares.put(share.cluster().value(), share.replicas()));
        return shares;
    }

    static FleetFixture threeRegions() {
        return aFleet(
                clusterFitting(8, "a1", "a"),
                clusterFitting(8, "a2", "a"),
                clusterFitting(8, "b1", "b"),
                clusterFitting(8, "b2", "b"),
                clusterFitting(8, "c1", "c"));
    }

    static String reason(
            String cluster, FleetFixture fleet, WorkloadFixture workload, PolicyFixture policy) {
        return decide(fleet, workload, policy).verdicts().stream()
                .filter(verdict -> verdict.cluster().value().equals(cluster))
                .findFirst()
                .orElseThrow()
                .reason();
    }
}
