package dev.portolan.benchmarks.placement;

import static dev.portolan.model.fixture.FleetFixture.aFleet;
import static dev.portolan.model.fixture.MemberClusterFixture.aCluster;
import static dev.portolan.model.fixture.PolicyFixture.aPolicy;
import static dev.portolan.model.fixture.WorkloadFixture.aDeployment;

import dev.portolan.model.fixture.MemberClusterFixture;
import dev.portolan.model.fixture.PolicyFixture;
import dev.portolan.model.placement.FleetView;
import dev.portolan.model.placement.PlacementRequest;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.policy.ReplicaRule;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * A deterministic generator of member clusters and workloads for the scheduler benchmarks. The
 * clusters span twenty regions. Each has ten node shapes: groups of nodes with the same total and
 * free capacity.
 */
final class GeneratedFleet {
    private static final int NODE_SHAPES = 10;
    private static final int REGIONS = 20;
    private static final int POLICIES = 20;

    private final Random random = new Random(1);
    private final int clusters;

    GeneratedFleet(int clusters) {
        this.clusters = clusters;
    }

    FleetView view() {
        return aFleet(members()).build();
    }

    /** Generates the clusters, each with a measured latency to one cluster in every region. */
    List<MemberClusterFixture> members() {
        List<MemberClusterFixture> members = new ArrayList<>();
        for (int i = 0; i < clusters; i++) {
            MemberClusterFixture member =
                    aCluster(name(i))
                            .inRegion("cloud-" + i % 3, "region-" + i % REGIONS)
                            .withoutNodes();
            for (int shape = 0; shape < NODE_SHAPES; shape++) {
                member.andNodes(
                        1 + random.nextInt(20),
                        MemberClusterFixture.nodeCapacity(16, 64),
                        MemberClusterFixture.nodeCapacity(
                                1 + random.nextInt(15), 1 + random.nextInt(60)));
            }
            for (int to = 0; to < Math.min(REGIONS, clusters); to++) {
                if (to != i) {
                    member.withLatency(1 + random.nextDouble() * 200, name(to));
                }
            }
            members.add(member);
        }
        return members;
    }

    /**
     * Generates workloads with random resource requests under twenty shared policies. Every fourth
     * has a fresh volume replica on one cluster.
     */
    List<PlacementRequest> requests(int count, int maxReplicas) {
        List<PlacementPolicy> policies = new ArrayList<>();
        for (int i = 0; i < POLICIES; i++) {
            policies.add(policy("p" + i).build());
        }
        List<PlacementRequest> requests = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            var workload =
                    aDeployment("w" + i)
                            .withReplicas(1 + random.nextInt(maxReplicas))
                            .requesting(
                                    (10 + random.nextInt(990)) + "m",
                                    (16 + random.nextInt(2_000)) + "Mi");
            if (i % 4 == 0) {
                workload.withReplicaOn(
                        name(random.nextInt(clusters)),
                        Duration.ofSeconds(random.nextInt(60)),
                        true,
                        Duration.ofMinutes(1));
            }
            requests.add(workload.requestWith(policies.get(i % POLICIES)));
        }
        return requests;
    }

    /**
     * Generates a policy that spreads over two or three regions, with one or two clusters in each.
     * Its clients are in two random regions, weighted 60 to 40.
     */
    PolicyFixture policy(String name) {
        return aPolicy(name)
                .dividing(ReplicaRule.Division.Capacity)
                .withSpread("region", 2, 3, 0)
                .withSpread("cluster", 1, 2, 0)
                .withClientsIn("region-" + random.nextInt(REGIONS), 60)
                .withClientsIn("region-" + random.nextInt(REGIONS), 40);
    }

    private static String name(int cluster) {
        return "m%05d".formatted(cluster);
    }
}
