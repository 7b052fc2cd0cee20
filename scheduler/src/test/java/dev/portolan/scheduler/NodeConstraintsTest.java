package dev.portolan.scheduler;

import static dev.portolan.model.fixture.FleetFixture.aFleet;
import static dev.portolan.model.fixture.MemberClusterFixture.aCluster;
import static dev.portolan.model.fixture.PolicyFixture.aPolicy;
import static dev.portolan.model.fixture.WorkloadFixture.aDeployment;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.cluster.NodePool;
import dev.portolan.model.cluster.Taint;
import dev.portolan.model.fixture.MemberClusterFixture;
import dev.portolan.model.fixture.PolicyFixture;
import dev.portolan.model.placement.Plan;
import dev.portolan.model.policy.ReplicaRule;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Map;

/**
 * Tests that the scheduler counts only the nodes that a pod's node selector, node affinity and
 * tolerations allow. The nodes have 1, 2 and 4 cores, so the number of one-core pods placed
 * identifies the nodes used.
 */
class NodeConstraintsTest {
    private final PolicyFixture policy = aPolicy("all").dividing(ReplicaRule.Division.Pack);
    private final MemberClusterFixture fra =
            aCluster("fra")
                    .andPool(
                            1,
                            new NodePool(
                                    Map.of(
                                            "arch",
                                            "amd64",
                                            "gen",
                                            "5",
                                            "kubernetes.io/os",
                                            "linux"),
                                    Map.of(),
                                    false,
                                    List.of()))
                    .andPool(
                            2,
                            new NodePool(
                                    Map.of("arch", "arm64", "metadata.name", "b"),
                                    Map.of("zone", List.of("x", "y"), "rack", List.of()),
                                    false,
                                    List.of()))
                    .andPool(
                            4,
                            new NodePool(
                                    Map.of("gpu", "yes", "metadata.name", "c"),
                                    Map.of(),
                                    false,
                                    List.of(new Taint("team", "ml", Taint.Effect.NoSchedule))));

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
"""
{} | 3
{'nodeSelector':{'arch':'arm64'}} | 2
{'nodeSelector':{'arch':'arm64','gen':'5'}} | 0
{'nodeSelector':{'zone':'y','rack':'17'}} | 2
{'nodeSelector':{'zone':'z'}} | 0
{'os':{'name':'linux'}} | 1
{'nodeName':'c'} | 4
{'tolerations':[{'operator':'Exists','effect':''}]} | 7
{'tolerations':[{'key':'team','value':'ml'}]} | 7
{'tolerations':[{'key':'team','value':'web'}]} | 3
{'tolerations':[{'operator':'Exists','effect':'PreferNoSchedule'}]} | 3
""")
    void countsOnlyEligibleNodes(String podSpec, int placed) {
        assertThat(9 - decide(podSpec, "1").unplaced()).isEqualTo(placed);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
"""
{'matchExpressions':[{'key':'gen','operator':'NotIn','values':['5']}]} | 2
{'matchExpressions':[{'key':'gen','operator':'Exists','values':[]}]} | 1
{'matchExpressions':[{'key':'gen','operator':'DoesNotExist','values':[]}]} | 2
{'matchExpressions':[{'key':'gen','operator':'Gt','values':['4']}]} | 1
{'matchExpressions':[{'key':'gen','operator':'Lt','values':['5']}]} | 0
{'matchExpressions':[{'key':'arch','operator':'Gt','values':['1']}]} | 0
{} | 0
{},{'matchFields':[{'key':'metadata.name','operator':'In','values':['b']}]} | 2
""")
    void appliesRequiredNodeAffinity(String terms, int placed) {
        countsOnlyEligibleNodes(
                "{'affinity':{'nodeAffinity':{'requiredDuringSchedulingIgnoredDuringExecution':"
                        + "{'nodeSelectorTerms':["
                        + terms
                        + "]}}}}",
                placed);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
"""
{'nodeSelector':{'arch':'s390x'}} | no node of fra matches arch=s390x
{'nodeSelector':{'gpu':'yes'}} | does not tolerate: team=ml:NoSchedule
{} | allow the pod on 2 of its 3 nodes
""")
    void explainsARefusal(String podSpec, String message) {
        assertThat(SchedulerFixture.verdict(decide(podSpec, "3"), "fra").toString())
                .contains(message);
    }

    @ParameterizedTest
    @CsvSource({"unschedulable", "not-ready", "unreachable"})
    void explainsTheTaintsOfUnavailableNodesInWords(String state) {
        var taint = new Taint("node.kubernetes.io/" + state, "", Taint.Effect.NoSchedule);
        fra.andPool(1, new NodePool(Map.of("disk", "ssd"), Map.of(), false, List.of(taint)));

        explainsARefusal(
                "{'nodeSelector':{'disk':'ssd'}}", "nodes of fra are cordoned or not ready");
    }

    @ParameterizedTest
    @CsvSource({"gpu, fra", "ssd, lon"})
    void runningReplicasLeaveForAMissingLabelButNotForATaint(String label, String cluster) {
        var web =
                aDeployment("web")
                        .constrainedBy("{'nodeSelector':{'" + label + "':'yes'}}")
                        .placedOn("fra", 1);
        Plan plan =
                SchedulerFixture.decide(
                        aFleet(fra, aCluster("lon")), web.requestWith(policy.avoidingDisruption()));
        assertThat(SchedulerFixture.shares(plan)).containsOnlyKeys(cluster);
    }

    private Plan decide(String podSpec, String cpu) {
        return SchedulerFixture.decide(
                aFleet(fra),
                aDeployment("web")
                        .withReplicas(9)
                        .requesting(cpu, "1Mi")
                        .constrainedBy(podSpec)
                        .requestWith(policy));
    }
}
