package dev.portolan.scheduler;

import static dev.portolan.model.fixture.FleetFixture.aFleet;
import static dev.portolan.model.fixture.MemberClusterFixture.aCluster;
import static dev.portolan.model.fixture.PolicyFixture.aPolicy;
import static dev.portolan.model.fixture.WorkloadFixture.aConfigMap;
import static dev.portolan.model.fixture.WorkloadFixture.aDeployment;
import static dev.portolan.scheduler.SchedulerFixture.shares;
import static dev.portolan.scheduler.SchedulerFixture.verdict;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.fixture.MemberClusterFixture;
import dev.portolan.model.fixture.PolicyFixture;
import dev.portolan.model.fixture.WorkloadFixture;
import dev.portolan.model.placement.PlacementVerdict;
import dev.portolan.model.placement.Plan;
import dev.portolan.model.policy.ReplicaRule.Division;
import dev.portolan.model.quantity.Bytes;
import dev.portolan.model.quantity.Millicores;
import dev.portolan.model.quantity.ResourceVector;

import org.junit.jupiter.api.Test;

import java.util.Map;

/**
 * Tests that namespace quotas limit new replicas, but never remove running ones. Each replica
 * requests 3 cores. {@code withQuota} takes the limit, the resource, the amount that other
 * workloads use, and optionally the cluster to which the limit applies.
 */
final class QuotaTest {
    private final Scheduler scheduler = Scheduler.standard();

    private static WorkloadFixture web(int replicas) {
        return aDeployment("web").withReplicas(replicas).requesting("3", "1Gi");
    }

    private static PolicyFixture evenly() {
        return aPolicy("p").dividing(Division.Even);
    }

    @Test
    void aWorkloadScaledToZeroIgnoresPerClusterQuotas() {
        assertThat(decide(web(0).withQuota("4", "cpu", "0", "fra"), evenly()).unplaced()).isZero();
    }

    @Test
    void placesReplicasUpToTheQuotaAndExplainsTheRest() {
        Plan plan = decide(web(3).withQuota("16", "requests.cpu", "12"), evenly());

        assertThat(shares(plan)).isEqualTo(Map.of("fra", 1));
        assertThat(plan.unplaced()).isEqualTo(2);
        assertThat(plan.reason())
                .isEqualTo(
                        "3 replicas, divided evenly: 1 on fra; 2 replicas are unplaced; quota team"
                            + " of namespace shop allows 16 cpu, of which other workloads use 12,"
                            + " but 3 replicas ask for 9, so it admits only 1 replica");
        assertThat(verdict(plan, "lon").reason())
                .startsWith(
                        "gets no replicas, because quota team of namespace shop allows 16 cpu, of"
                                + " which other workloads use 12, but 3 replicas ask for 9");
    }

    @Test
    void placesNothingIfTheQuotaIsExhausted() {
        for (PolicyFixture policy : new PolicyFixture[] {evenly(), aPolicy("p")}) {
            Plan plan = decide(web(1).withQuota("14", "cpu", "12"), policy);

            assertThat(plan.clusters()).isEmpty();
            assertThat(plan.unplaced()).isOne();
            assertThat(plan.reason())
                    .isEqualTo(
                            "fits nowhere; quota team of namespace shop allows 14 cpu, of which"
                                + " other workloads use 12, but 1 replica asks for 3, so it admits"
                                + " none; 2 clusters are excluded by a quota");
            assertThat(verdict(plan, "fra"))
                    .returns("quota", PlacementVerdict::refusedBy)
                    .returns(
                            "quota team of namespace shop allows 14 cpu, of which other workloads"
                                    + " use 12, but 1 replica asks for 3, so it admits none",
                            PlacementVerdict::reason);
        }
    }

    @Test
    void allOrNothingPlacesNothingIfTheQuotaAdmitsOnlySome() {
        Plan plan = decide(web(3).withQuota("6", "cpu", "0"), evenly().allOrNothing());

        assertThat(plan.clusters()).isEmpty();
        assertThat(plan.unplaced()).isEqualTo(3);
        assertThat(plan.reason())
                .isEqualTo(
                        "all 3 replicas are required (allOrNothing), but only 2 can be placed;"
                            + " quota team of namespace shop allows 6 cpu, but 3 replicas ask for"
                            + " 9, so it admits only 2 replicas");
    }

    @Test
    void duplicatesUntilTheQuotaIsExhausted() {
        Plan plan = decide(web(2).withQuota("10", "cpu", "0"), aPolicy("all"));

        assertThat(shares(plan)).isEqualTo(Map.of("fra", 2, "lon", 1));
        assertThat(plan.unplaced()).isOne();
        assertThat(plan.reason())
                .endsWith("allows 10 cpu, but 4 replicas ask for 12, so it admits only 3 replicas");

        Plan singleCopy = decide(web(2).withQuota("7", "cpu", "0"), aPolicy("all"));
        assertThat(shares(singleCopy)).isEqualTo(Map.of("fra", 2));
        assertThat(singleCopy.unplaced()).as("the replicas meant for lon").isEqualTo(2);
    }

    @Test
    void strictestQuotaApplies() {
        WorkloadFixture web =
                web(5).withQuota("16", "cpu", "0")
                        .withQuota("4", "pods", "1")
                        .withQuota("2Gi", "requests.memory", "0");

        assertThat(decide(web, evenly()).reason())
                .endsWith(
                        "allows 2Gi memory, but 5 replicas ask for 5Gi, so it admits only 2"
                                + " replicas");
    }

    @Test
    void respectsAPerClusterLimit() {
        Plan plan = decide(web(4).withQuota("4", "cpu", "0", "fra"), evenly());
        assertThat(shares(plan)).isEqualTo(Map.of("fra", 1, "lon", 3));

        Plan withoutFra = decide(web(4).withQuota("4", "cpu", "2", "fra"), aPolicy("all"));
        assertThat(shares(withoutFra)).isEqualTo(Map.of("lon", 4));
        assertThat(withoutFra.capacityLimited())
                .as("a higher limit would improve the plan")
                .isTrue();
        assertThat(verdict(withoutFra, "fra").reason())
                .isEqualTo(
                        "quota team of namespace shop allows 4 cpu on fra, of which other workloads"
                                + " use 2, but 4 replicas ask for 12, so it admits none");
    }

    @Test
    void loweredQuotaLetsRunningReplicasStayAndMove() {
        WorkloadFixture running = web(3).placedOn("fra", 3).withQuota("2", "cpu", "5");
        assertThat(shares(decide(running, aPolicy("p").dividing(Division.Pack))))
                .isEqualTo(Map.of("fra", 3));

        Plan moved = decide(running, aPolicy("p").dividing(Division.Pack).excludingClusters("fra"));
        assertThat(shares(moved)).isEqualTo(Map.of("lon", 3));
        assertThat(moved.unplaced()).isZero();

        Plan scaled = decide(running.withReplicas(5), aPolicy("p").dividing(Division.Pack));
        assertThat(shares(scaled)).isEqualTo(Map.of("fra", 3));
        assertThat(scaled.unplaced()).isEqualTo(2);
    }

    @Test
    void podsMustRequestALimitedResource() {
        ResourceVector noRequests = ResourceVector.ofPod(Millicores.ZERO, Bytes.ZERO);
        Plan withoutRequests =
                decide(web(1).requesting(noRequests).withQuota("9", "cpu", "0"), evenly());
        assertThat(withoutRequests.clusters()).isEmpty();
        assertThat(withoutRequests.reason())
                .contains("limits cpu, and the pods do not say how much they request");

        Plan gpuQuotaOnly =
                decide(
                        web(1).requesting(noRequests).withQuota("0", "nvidia.com/gpu", "0"),
                        evenly());
        assertThat(gpuQuotaOnly.unplaced()).isZero();
    }

    @Test
    void quotaDoesNotBlockObjectsWithoutReplicas() {
        assertThat(decide(web(0).withQuota("0", "cpu", "0"), evenly()).clusters()).hasSize(1);
        assertThat(decide(aConfigMap("settings"), aPolicy("all")).clusters()).hasSize(2);
    }

    private Plan decide(WorkloadFixture workload, PolicyFixture policy) {
        return scheduler.decide(
                aFleet(aCluster("fra").withCores(40), aCluster("lon").withCores(40)).build(),
                workload.requestWith(policy),
                MemberClusterFixture.TRANSITION_TIME);
    }
}
