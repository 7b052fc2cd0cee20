package dev.portolan.scheduler.loop;

import static dev.portolan.model.fixture.MemberClusterFixture.aCluster;
import static dev.portolan.model.fixture.PolicyFixture.aPolicy;
import static dev.portolan.scheduler.loop.SchedulingManifests.cpuOverride;
import static dev.portolan.scheduler.loop.SchedulingManifests.deployment;
import static dev.portolan.scheduler.loop.SchedulingManifests.patchOverride;
import static dev.portolan.scheduler.loop.SchedulingManifests.quota;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.fixture.PolicyFixture;
import dev.portolan.model.policy.ReplicaRule.Division;
import dev.portolan.model.simulation.Seeds;
import dev.portolan.scheduler.Scheduler;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

/**
 * Scales random workloads whose pods differ in size between members, through the loop and the state
 * machine. The usage is recomputed from the sizes that the test chose, not from the Placements'.
 */
@Tag("seeded")
final class OverriddenDemandPropertiesTest {
    private static final int CLUSTERS = 3;
    private static final int WORKLOADS = 3;
    private static final int CHANGES = 8;
    private static final List<Division> DIVISIONS = List.of(Division.values());

    @Test
    void neverExceedsCapacityOrQuota() {
        Seeds.of(60, Duration.ofSeconds(3)).forEach(OverriddenDemandPropertiesTest::check);
    }

    private static void check(long seed) {
        Random random = new Random(seed);
        var harness = new SchedulingLoopHarness(Scheduler.standard());
        int[] cores = random.ints(CLUSTERS, 2, 24).toArray();
        int quota = 4 + random.nextInt(50);
        for (int c = 0; c < CLUSTERS; c++) {
            harness.with(aCluster("c" + c).withCores(cores[c]));
        }
        harness.apply(quota("" + quota));
        int[][] podCores = new int[WORKLOADS][];
        for (int w = 0; w < WORKLOADS; w++) {
            podCores[w] = random.ints(CLUSTERS, 1, 5).toArray();
            harness.with(policy("w" + w, podCores[w], random)).apply(deployment("w" + w, 1, "2"));
        }
        for (int change = 0; change < CHANGES; change++) {
            harness.apply(deployment("w" + random.nextInt(WORKLOADS), random.nextInt(12), "2"));
            int[] used = new int[CLUSTERS];
            for (int c = 0; c < CLUSTERS; c++) {
                for (int w = 0; w < WORKLOADS; w++) {
                    used[c] +=
                            podCores[w][c]
                                    * harness.replicasByCluster("w" + w + "-deployment")
                                            .getOrDefault("c" + c, 0);
                }
                assertThat(used[c])
                        .as("seed %d: cores of c%d", seed, c)
                        .isLessThanOrEqualTo(cores[c]);
            }
            assertThat(Arrays.stream(used).sum())
                    .as("seed %d: quota", seed)
                    .isLessThanOrEqualTo(quota);
        }
        assertThat(harness.events)
                .as("seed %d", seed)
                .extracting(event -> event.reason())
                .isSubsetOf("Placed", "Unplaced");
    }

    private static PolicyFixture policy(String workload, int[] podCores, Random random) {
        PolicyFixture policy = aPolicy(workload).selecting("apps/v1", "Deployment", workload);
        if (random.nextInt(3) == 0) {
            policy.withOverride(
                    patchOverride("c0", "/spec/replicas", "" + random.nextInt(6))
                            .replace("patch-", "count-"));
        } else {
            policy.dividing(DIVISIONS.get(random.nextInt(DIVISIONS.size())));
        }
        for (int c = 0; c < CLUSTERS; c++) {
            policy.withOverride(cpuOverride("c" + c, "" + podCores[c]));
        }
        return policy;
    }
}
