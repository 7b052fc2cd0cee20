package dev.portolan.scheduler.loop;

import static dev.portolan.model.fixture.MemberClusterFixture.aCluster;
import static dev.portolan.model.fixture.PolicyFixture.aPolicy;
import static dev.portolan.scheduler.loop.SchedulingManifests.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.policy.ReplicaRule;
import dev.portolan.model.resource.Document;
import dev.portolan.scheduler.Scheduler;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;

/** Tests how disruption budgets and priority classes affect preemption on a full cluster. */
final class PreemptionTriggersTest {
    private static final Document URGENT =
            deployment("urgent", 1, "1")
                    .edit(root ->
                            root.withObject("/spec/template/spec")
                                    .put("priorityClassName", "system-cluster-critical"));

    private final SchedulingLoopHarness harness =
            new SchedulingLoopHarness(Scheduler.standard())
                    .with(aCluster("fra").withCores(4))
                    .with(aPolicy("all").dividing(ReplicaRule.Division.Even))
                    .apply(deployment("web", 4, "1"));

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    "maxUnavailable": 0, "selector": {}                                   | 4
                    "maxUnavailable": 0                                                   | 3
                    "maxUnavailable": 0, "selector": {"matchLabels": 1}                   | 3
                    "maxUnavailable": 0, "selector": {"matchExpressions": [{"key": "a"}]} | 3
                    "maxUnavailable": "1073741824%", "selector": {}                       | 3
                    """)
    void onlyAValidSelectorProtectsPods(String spec, int survivors) {
        // Smaller pods are the second choice, and the budget of another namespace does not cover
        // them.
        harness.with(aCluster("fra").withCores(5))
                .with(aPolicy("all").inNamespace("other").dividing(ReplicaRule.Division.Even));
        harness.apply(
                deployment("small", 2, "500m")
                        .edit(root -> root.withObject("/metadata").put("namespace", "other")));
        harness.apply(budget(spec)).apply(URGENT);

        assertThat(harness.replicasByCluster("web-deployment")).containsValue(survivors);
    }

    @Test
    void aSuspendedWorkloadIsNoVictim() {
        harness.apply(
                        deployment("web", 4, "1")
                                .edit(root ->
                                        root.withObject("/metadata/annotations")
                                                .put("portolan.dev/suspend", "true")))
                .apply(URGENT);

        assertThat(harness.replicasByCluster("web-deployment")).containsValue(4);
    }

    @Test
    void aBudgetIsExceededIfThereIsNoOtherVictim() {
        Document budget = budget("\"maxUnavailable\": 0, \"selector\": {}");

        harness.apply(budget).apply(URGENT);

        assertThat(harness.replicasByCluster("web-deployment")).containsValue(3);
    }

    @Test
    void aNewDefaultPriorityAppliesToExistingWorkloads() {
        Document low =
                Document.parse(
                        """
                        {"apiVersion": "scheduling.k8s.io/v1", "kind": "PriorityClass", "metadata": {"name": "low"}, "value": -1}
                        """);
        harness.apply(
                low,
                URGENT.edit(root ->
                        root.withObject("/spec/template/spec")
                                .put("priorityClassName", "ordinary")));
        assertThat(harness.replicasByCluster("web-deployment")).containsValue(4);

        harness.apply(low.edit(root -> root.put("globalDefault", true)));
        assertThat(harness.replicasByCluster("web-deployment")).containsValue(3);
    }

    @Test
    void podsThatNeverTerminateDelayAPreemptionOnlyOnce() {
        harness.apply(deployment("web", 3, "1"));
        harness.apply(
                harness.stored("Placement", "web-deployment")
                        .orElseThrow()
                        .content()
                        .edit(root ->
                                root.withObject("/status/clusters/0")
                                        .put("cluster", "fra")
                                        .putObject("observed")
                                        .put("cpu", "4")
                                        .put("memory", "256Mi")
                                        .put("pods", "4")));
        harness.with(aCluster("fra").withFreeCpu(1, 4, 0)).apply(URGENT);
        assertThat(harness.replicasByCluster("web-deployment")).containsValue(3);

        harness.advanceTime(Duration.ofMinutes(6));

        assertThat(harness.replicasByCluster("web-deployment")).containsValue(2);
    }

    private static Document budget(String spec) {
        return Document.parse(
                """
                {"apiVersion": "policy/v1", "kind": "PodDisruptionBudget",
                 "metadata": {"namespace": "shop", "name": "web"}, "spec": {%s}}
                """
                        .formatted(spec));
    }
}
