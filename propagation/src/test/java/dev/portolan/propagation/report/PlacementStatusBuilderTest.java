package dev.portolan.propagation.report;

import static dev.portolan.members.MemberTestManifests.json;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.placement.CopyProblem;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.resource.Condition;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.propagation.apply.MemberFacts;
import dev.portolan.propagation.observe.MemberView;
import dev.portolan.propagation.observe.TestMemberViews;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Tests the status of a Placement, the scheduler's decision for one workload. Here it assigns a
 * share of two replicas, of 100 millicores each, to {@code fra}.
 */
class PlacementStatusBuilderTest {
    private static final ClusterName FRA = new ClusterName("fra");
    private static final ClusterName LON = new ClusterName("lon");
    private static final ResourceKey WEB =
            new ResourceKey(ResourceType.DEPLOYMENTS, Namespace.of("shop"), "web");
    private static final ResourceKey SETTINGS =
            new ResourceKey(ResourceType.CONFIG_MAPS, Namespace.of("shop"), "settings");

    private final Map<ClusterName, MemberView> views = new HashMap<>();
    private final Map<ClusterName, Boolean> upToDate = new HashMap<>();
    private Document stored =
            json(
                    """
                    {'metadata': {'namespace': 'shop', 'name': 'web-deployment'},
                     'spec': {'workload': {'apiVersion': 'apps/v1', 'kind': 'Deployment', 'name': 'web'},
                              'replicas': 2, 'clusters': [{'cluster': 'fra', 'replicas': 2}],
                              'dependencies': [{'group': '', 'plural': 'configmaps', 'name': 'settings'}]},
                     'status': {'reason': 'kept as it is'}}
                    """);

    @Test
    void isHealthyOnceEveryReplicaIsReady() {
        views.put(FRA, TestMemberViews.running(FRA, WEB, 2));
        upToDate.put(FRA, true);
        Placement placement = updateStatus();
        assertThat(condition(placement, Placement.APPLIED).isTrue()).isTrue();
        assertThat(condition(placement, Placement.HEALTHY).isTrue()).isTrue();
        assertThat(placement.status().reason()).isEqualTo("kept as it is");
        assertThat(placement.status().clusters().getFirst().observed().cpu().value())
                .isEqualTo(200);
    }

    @Test
    void isHealthyAtAnAutoscalersCountBelowTheShare() {
        var facts =
                new MemberFacts(
                        Set.of(),
                        Map.of(),
                        Map.of(WEB, "web"),
                        Map.of(),
                        Map.of(),
                        Set.of(),
                        Set.of());
        views.put(FRA, TestMemberViews.withFacts(TestMemberViews.running(FRA, WEB, 1), facts));
        assertThat(condition(updateStatus(), Placement.HEALTHY).isTrue())
                .as("before the share is applied")
                .isFalse();
        upToDate.put(FRA, true);
        assertThat(condition(updateStatus(), Placement.HEALTHY).isTrue()).isTrue();
    }

    @Test
    void unchangedStatusCausesNoWrite() {
        views.put(FRA, TestMemberViews.running(FRA, WEB, 2));
        upToDate.put(FRA, true);
        updateStatus();
        assertThat(
                        new PlacementStatusBuilder(
                                        Placement.read(stored), WEB, views, Map.of(), Instant.MAX)
                                .next(stored, upToDate))
                .isEmpty();
    }

    @Test
    void aMemberThatKeepsMoreThanItsShareSaysWhy() {
        views.put(FRA, TestMemberViews.running(FRA, WEB, 3));

        assertThat(condition(updateStatus(), Placement.APPLIED).message())
                .contains("fra (scales down to its share as the replicas in other members");
    }

    @Test
    void conditionsNameFailingClusterAndCause() {
        views.put(
                FRA,
                TestMemberViews.withProblem(
                        TestMemberViews.ready(FRA), SETTINGS, "exists and is not managed"));
        Placement placement = updateStatus();
        assertThat(condition(placement, Placement.APPLIED).message())
                .isEqualTo(
                        "not yet applied to: fra (configmaps settings: exists and is not managed)");
        assertThat(placement.status().clusters().getFirst().notApplied())
                .contains(CopyProblem.Reason.WriteFailed);
        assertThat(condition(placement, Placement.HEALTHY).message())
                .isEqualTo("0 of 2 replicas are ready");
    }

    @Test
    void replicasOfUnreachableMemberAreNotReady() {
        views.put(FRA, TestMemberViews.unreachable(TestMemberViews.running(FRA, WEB, 2)));
        Placement.ClusterStatus fra = updateStatus().status().clusters().getFirst();
        assertThat(fra.ready()).isZero();
        assertThat(fra.observed().cpu().value()).as("its pods may still run").isEqualTo(200);
        assertThat(fra.message()).contains("Unreachable");
    }

    @Test
    void includesMemberThatWorkloadIsStillLeaving() {
        views.put(FRA, TestMemberViews.running(FRA, WEB, 2));
        views.put(LON, TestMemberViews.running(LON, WEB, 1));
        assertThat(updateStatus().status().clusters())
                .extracting(Placement.ClusterStatus::cluster)
                .containsExactly(FRA, LON);
    }

    @Test
    void keepsPreviousLeadersStatusUntilMemberIsObserved() {
        views.put(FRA, TestMemberViews.running(FRA, WEB, 2));
        updateStatus();
        views.clear();
        assertThat(updateStatus().status().clusters().getFirst().ready()).isEqualTo(2);
    }

    @Test
    void replicasThatAreAboutToBeRemovedAreNotHealthy() {
        views.put(FRA, TestMemberViews.running(FRA, WEB, 1));
        views.put(LON, TestMemberViews.running(LON, WEB, 1));

        assertThat(condition(updateStatus(), Placement.HEALTHY).message())
                .isEqualTo("1 of 2 replicas are ready");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    deployments  | {}                                  | 'replicas': 3, 'updatedReplicas': 1 | the rollout has not finished
                    deployments  | {}                                  | 'replicas': 2, 'updatedReplicas': 2 | ""
                    statefulsets | {}                                  | 'replicas': 2, 'updatedReplicas': 1 | the rollout has not finished
                    statefulsets | {'rollingUpdate': {'partition': 1}} | 'replicas': 2, 'updatedReplicas': 1 | ""
                    statefulsets | {'type': 'OnDelete'}                | 'replicas': 2                       | ""
                    daemonsets   | {}                                  | 'currentNumberScheduled': 2, 'updatedNumberScheduled': 1 | the rollout has not finished
                    daemonsets   | {}                                  | 'desiredNumberScheduled': 2, 'numberReady': 1            | 1 of 2 pods are ready
                    """)
    void namesAnUnfinishedRolloutThoughOldPodsAreReady(
            String plural, String strategy, String status, String message) {
        var key = new ResourceKey(new ResourceType("apps", plural), WEB.namespace(), "web");
        Document copy =
                json(
                        "{'spec': {'replicas': 2, 'updateStrategy': %s}, 'status': {%s}}"
                                .formatted(strategy, status));
        views.put(FRA, TestMemberViews.withObject(FRA, key, copy));

        Document next =
                new PlacementStatusBuilder(
                                Placement.read(stored), key, views, Map.of(), Instant.EPOCH)
                        .next(stored, Map.of(FRA, true))
                        .orElseThrow();

        assertThat(Placement.read(next).status().clusters().getFirst().message())
                .isEqualTo(message);
    }

    @ParameterizedTest
    @CsvSource({"false, 2", "true, 0"})
    void aSuspendedCustomWorkloadHoldsNoCapacity(boolean suspend, int holding) {
        var key = new ResourceKey(new ResourceType("example.com", "runs"), WEB.namespace(), "web");
        Document copy = json("{'spec': {'suspend': %s}}".formatted(suspend));
        views.put(FRA, TestMemberViews.withObject(FRA, key, copy));
        stored = stored.edit(root -> root.withObject("/spec/request").put("pods", "3"));

        Placement placement =
                Placement.read(
                        new PlacementStatusBuilder(
                                        Placement.read(stored), key, views, Map.of(), Instant.EPOCH)
                                .next(stored, Map.of(FRA, true))
                                .orElseThrow());

        assertThat(placement.holdingReplicas(placement.spec().clusters().getFirst()))
                .isEqualTo(holding);
    }

    private Placement updateStatus() {
        stored =
                new PlacementStatusBuilder(
                                Placement.read(stored), WEB, views, Map.of(), Instant.EPOCH)
                        .next(stored, upToDate)
                        .orElse(stored);
        return Placement.read(stored);
    }

    private static Condition condition(Placement placement, String type) {
        return placement.status().conditions().stream()
                .filter(condition -> condition.type().equals(type))
                .findFirst()
                .orElseThrow();
    }
}
