package dev.portolan.scheduler;

import static dev.portolan.model.fixture.FleetFixture.aFleet;
import static dev.portolan.model.fixture.MemberClusterFixture.aCluster;
import static dev.portolan.model.fixture.PolicyFixture.aPolicy;
import static dev.portolan.model.fixture.WorkloadFixture.aDeployment;
import static dev.portolan.scheduler.SchedulerFixture.decide;
import static dev.portolan.scheduler.SchedulerFixture.shares;
import static dev.portolan.scheduler.SchedulerFixture.verdict;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.base.Splitter;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.NumaTopology;
import dev.portolan.model.fixture.MemberClusterFixture;
import dev.portolan.model.fixture.WorkloadFixture;
import dev.portolan.model.placement.PlacementRequest;
import dev.portolan.model.policy.ReplicaRule.Division;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.Json;
import dev.portolan.model.workload.PodRequest;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Map;

/**
 * Tests how many pods fit on one node of 16 free cores, whose NUMA nodes have 3 and 6 free CPUs.
 */
final class PinnedCpusTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    each NUMA node by itself     | 2        | false | 0 | 4
                    too large for any            | 7        | false | 0 | 0
                    a fraction pins nothing      | 7500m    | false | 0 | 2
                    nor does a Burstable pod     | 7 none   | false | 0 | 2
                    containers may lie apart     | 6 3      | false | 0 | 1
                    but not under the pod scope  | 6 3      | true  | 0 | 0
                    only whole CPUs count        | 3 100m   | true  | 0 | 3
                    an init container's peak     | init7 1  | false | 0 | 0
                    a sidecar is a container     | side6 3  | false | 0 | 1
                    restricted, one could do     | 7        | false | 8 | 0
                    restricted, two are needed   | 9        | false | 8 | 1
                    """)
    void countsAsTheTopologyManagerAdmits(
            String description, String containers, boolean podScope, int spanAbove, int fits) {
        assertThat(
                        placed(
                                member(podScope, spanAbove),
                                pods(containers).requestWith(aPolicy("p").dividing(Division.Pack))))
                .isEqualTo(fits);
    }

    @Test
    void pendingPodsTakeAlignedCpusButNotThoseOfRunningPods() {
        var sixCpus = ResourceVector.parse(Map.of("cpu", "6", "memory", "1Gi", "pods", "1"));
        var policy = aPolicy("p").dividing(Division.Pack);
        var member =
                member(false, 0)
                        .withPendingReservation(
                                ResourceVector.parse(Map.of("cpu", "4", "pods", "1")));

        assertThat(placed(member, pods("6").requestWith(policy))).isZero();
        assertThat(
                        placed(
                                member,
                                pods("6")
                                        .placedOn("fra", 1)
                                        .withObservedUsage("fra", sixCpus)
                                        .requestWith(policy)))
                .isOne();
    }

    @Test
    void theReservationOfAPodThatGrowsDoesNotCountAgainstIt() {
        var running = ResourceVector.parse(Map.of("cpu", "2", "memory", "1Gi", "pods", "1"));
        var member =
                member(false, 0).withPendingReservation(ResourceVector.parse(Map.of("cpu", "1")));
        var request =
                pods("3")
                        .placedOn("fra", 1)
                        .withObservedUsage("fra", running)
                        .requestWith(aPolicy("p").dividing(Division.Pack));

        assertThat(placed(member, request)).isEqualTo(3);
    }

    @Test
    void aRefusalNamesTheFreeCpusAndPreemptionFreesNone() {
        var request =
                pods("7")
                        .requestWith(aPolicy("p"))
                        .withFreedByPreemption(
                                Map.of(
                                        new ClusterName("fra"),
                                        MemberClusterFixture.nodeCapacity(8, 8)));
        assertThat(verdict(decide(aFleet(member(false, 0)), request), "fra").reason())
                .contains("needs 7 exclusive CPUs", "have 6 and 3 free");
    }

    private static int placed(MemberClusterFixture member, PlacementRequest request) {
        return shares(decide(aFleet(member), request)).getOrDefault("fra", 0);
    }

    private static MemberClusterFixture member(boolean podScope, int spanAbove) {
        return aCluster("fra")
                .withNodes(1, 16, 64)
                .withNuma(new NumaTopology(List.of(3, 6), podScope, spanAbove));
    }

    private static WorkloadFixture pods(String containers) {
        ObjectNode spec = Json.mapper().createObjectNode();
        for (String word : Splitter.on(' ').split(containers)) {
            String cpu = word.replaceAll("init|side", "");
            ObjectNode container =
                    spec.withArrayProperty(cpu.equals(word) ? "containers" : "initContainers")
                            .addObject()
                            .put("restartPolicy", word.startsWith("side") ? "Always" : "");
            if (!cpu.equals("none")) {
                container.withObject("/resources/limits").put("cpu", cpu).put("memory", "1Gi");
            }
        }
        return aDeployment("web")
                .withReplicas(9)
                .requesting(PodRequest.of(spec))
                .constrainedBy(spec.toString());
    }
}
