package dev.portolan.scheduler.loop;

import static dev.portolan.model.fixture.MemberClusterFixture.aCluster;
import static dev.portolan.model.fixture.PolicyFixture.aPolicy;
import static dev.portolan.scheduler.loop.SchedulingManifests.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.policy.ReplicaRule;
import dev.portolan.model.resource.Document;
import dev.portolan.scheduler.Scheduler;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.Map;

/**
 * Tests the first decision on a workload whose pods already run, but exceed a quota or a member.
 */
class AdoptionLimitsTest {
    private static final String WEB = "web-deployment";

    private final SchedulingLoopHarness harness =
            new SchedulingLoopHarness(Scheduler.standard())
                    .with(
                            aPolicy("all")
                                    .selecting("apps/v1", "Deployment")
                                    .selecting("apps/v1", "StatefulSet")
                                    .selecting("batch/v1", "Job")
                                    .dividing(ReplicaRule.Division.Even));

    @Test
    void aQuotaAdmitsAsManyAsOfANewWorkloadAndSaysSo() {
        harness.apply(running("fra", WEB, 2), podQuota(1), deployment("web", 2, "1"));

        assertThat(harness.replicasByCluster(WEB)).isEqualTo(Map.of("fra", 1));
        assertThat(harness.events.getLast().message()).contains("admits only 1 replica");

        harness.apply(podQuota(2)).advanceTime(Duration.ofMinutes(1));
        assertThat(harness.replicasByCluster(WEB)).isEqualTo(Map.of("fra", 2));
    }

    @Test
    void aWorkloadThatWaitsForQuotaStartsWhereItRuns() {
        harness.apply(running("lon", WEB, 1), aCluster("fra").withCores(64).document());
        harness.apply(podQuota(0), deployment("web", 1, "1"));
        assertThat(placement(WEB).status().reason()).contains("admits none");

        harness.apply(podQuota(1)).advanceTime(Duration.ofMinutes(1));
        assertThat(harness.replicasByCluster(WEB)).isEqualTo(Map.of("lon", 1));
    }

    @Test
    void aQuotaAdmitsTheLowestOrdinalsFirst() {
        Document db =
                SchedulingManifests.statefulSet("db", "fast")
                        .edit(root ->
                                root.withObject("/spec")
                                        .put("replicas", 4)
                                        .remove("volumeClaimTemplates"));
        harness.apply(
                running("fra", "db-statefulset", 2)
                        .edit(root ->
                                root.withObject("/status/adoptable")
                                        .put("shop/db-statefulset/firstOrdinal", 2)),
                running("lon", "db-statefulset", 2),
                podQuota(3),
                db);

        assertThat(harness.replicasByCluster("db-statefulset"))
                .isEqualTo(Map.of("lon", 2, "fra", 1));
        assertThat(placement("db-statefulset").spec().ordinals())
                .containsEntry(new ClusterName("fra"), 2L);
    }

    @Test
    void largerRequestsGetTheCapacityThatOthersLeave() {
        harness.apply(running("fra", WEB, 2), deployment("other", 1, "4"));
        harness.apply(deployment("web", 2, "4"));

        assertThat(harness.replicasByCluster(WEB)).isEqualTo(Map.of("fra", 1));
        assertThat(placement(WEB).status().reason()).contains("1 replica is unplaced");
    }

    @Test
    void aJobThatNoLongerFitsWhereItRunsWaitsAndSaysWhy() {
        Document job =
                deployment("batch", 1, "12")
                        .edit(root ->
                                root.put("apiVersion", "batch/v1")
                                        .put("kind", "Job")
                                        .withObject("/spec")
                                        .remove("replicas"));
        harness.apply(
                running("fra", "batch-job", 1), aCluster("lon").withCores(64).document(), job);

        assertThat(harness.findPlacement("batch-job")).isEmpty();
        assertThat(harness.events.getLast().message()).endsWith("fra has too little free cpu");
    }

    private Placement placement(String name) {
        return harness.findPlacement(name).orElseThrow();
    }

    private static Document running(String member, String workload, int replicas) {
        return aCluster(member)
                .withNodes(1, 10, 64)
                .document()
                .edit(root ->
                        root.withObject("/status/adoptable").put("shop/" + workload, replicas));
    }

    private static Document podQuota(int pods) {
        return SchedulingManifests.quota("1")
                .edit(root ->
                        root.withObject("/spec")
                                .putObject("hard")
                                .put("pods", Integer.toString(pods)));
    }
}
