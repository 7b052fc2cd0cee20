package dev.portolan.scheduler.loop;

import static dev.portolan.scheduler.loop.ScenarioObjects.deployment;
import static dev.portolan.scheduler.loop.ScenarioObjects.job;
import static dev.portolan.scheduler.loop.ScenarioObjects.member;
import static dev.portolan.scheduler.loop.ScenarioObjects.newLoop;
import static dev.portolan.scheduler.loop.ScenarioObjects.priorityClass;
import static dev.portolan.scheduler.loop.ScenarioObjects.with;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.placement.PlacementPreview;
import dev.portolan.model.resource.Document;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;

/** Tests which waiting workload gets the room of a member with three cores. */
final class WaitingLineTest {
    private final SchedulingLoopHarness harness =
            newLoop().with(ScenarioObjects.batchPolicy()).with(member("fra", 3));

    @BeforeEach
    void fill() {
        harness.apply(job("a", 1), job("b", 1), job("c", 1));
    }

    @Test
    void priorityGoesFirstThenTheNamespaceThatUsesLeastThenAge() {
        Document guest = with(job("guest", 1), "/metadata", "{'namespace': 'bank'}");
        harness.with(ScenarioObjects.batchPolicy().inNamespace("bank"))
                .apply(with(priorityClass("polite", 1), "", "{'preemptionPolicy': 'Never'}"));
        harness.apply(job("old", 1))
                .apply(job("new", 1))
                .apply(guest)
                .apply(deployment("vip", 1, "1", "polite"));
        assertThat(reasonFor(job("new", 1))).startsWith("it is number 4 in line");

        assertThat(finish("a").replicasByCluster("vip-deployment")).isNotEmpty();
        assertThat(finish("b").replicasByCluster("old-job")).isEmpty();
        assertThat(reasonFor(guest)).doesNotContain("in line");
        assertThat(finish("c").replicasByCluster("old-job")).isNotEmpty();
        assertThat(harness.replicasByCluster("new-job")).isEmpty();
    }

    @Test
    void aStreamOfSmallJobsDoesNotStarveALargeOne() {
        harness.apply(job("large", 3)).apply(job("d", 1));

        finish("a").apply(job("e", 1));
        assertThat(reasonFor(job("large", 3)))
                .startsWith("it is number 1 in line, and waits for runs in fra to end");
        assertThat(reasonFor(job("e", 1))).contains("number 3", "a Job that is ahead in line");
        finish("b");

        assertThat(finish("c").replicasByCluster("large-job")).containsEntry("fra", 3);
        assertThat(finish("large").replicasByCluster("e-job")).isNotEmpty();
    }

    @Test
    void aJobThatNoMemberAdmitsIsNotInLine() {
        Document lost = with(job("lost", 1), "/metadata", "{'namespace': 'bank'}");
        harness.with(ScenarioObjects.batchPolicy().inNamespace("bank").onClusters("lon"))
                .apply(lost)
                .apply(job("d", 1));

        assertThat(reasonFor(lost)).doesNotContain("in line");
        assertThat(reasonFor(job("d", 1))).startsWith("it is number 1 in line");
    }

    @Test
    void aJobThatCouldNeverFitHoldsUpNothing() {
        harness.apply(job("huge", 4)).apply(job("d", 1));

        assertThat(finish("a").replicasByCluster("d-job")).isNotEmpty();
    }

    @Test
    void aJobOnItsLastPodIsNotPreemptedForRoomThatItNoLongerHolds() {
        finish("a");
        finish("b").apply(job("ending", 2));
        harness.apply(
                with(
                        harness.stored("Placement", "ending-job").orElseThrow().content(),
                        "/status",
                        "{'clusters': [{'cluster': 'fra', 'idle': 1}]}"));
        finish("c").apply(priorityClass("high", 9)).apply(deployment("web", 2, "1", "high"));

        harness.apply(
                with(job("urgent", 2), "/spec/template/spec", "{'priorityClassName': 'high'}"));

        assertThat(harness.findPlacement("ending-job").orElseThrow().toString())
                .doesNotContain("were preempted");
    }

    @Test
    void aTurnHoldsUpNoService() {
        harness.apply(job("large", 3));

        assertThat(
                        finish("a")
                                .apply(deployment("web", 1, "1", ""))
                                .replicasByCluster("web-deployment"))
                .isNotEmpty();
    }

    @Test
    void aTurnLapsesIfNoRunEnds() {
        harness.apply(job("large", 3)).apply(job("d", 1));

        assertThat(finish("a").advanceTime(Duration.ofMinutes(59)).replicasByCluster("d-job"))
                .isEmpty();
        assertThat(harness.advanceTime(Duration.ofMinutes(1)).replicasByCluster("d-job"))
                .isNotEmpty();
        assertThat(finish("d").apply(job("e", 1)).replicasByCluster("e-job")).isNotEmpty();
    }

    @Test
    void aCronJobGoesToAFullMemberAndHoldsNothingThere() {
        assertThat(harness.apply(nightly()).replicasByCluster("nightly-cronjob"))
                .containsOnlyKeys("fra");
        assertThat(finish("a").apply(job("d", 1)).replicasByCluster("d-job")).isNotEmpty();
    }

    @Test
    void aCronJobLeavesAFullMemberBeforeItsRun() {
        finish("a").apply(nightly()).apply(job("d", 1)).with(member("lon", 1));
        harness.apply(job("e", 1));
        assertThat(finish("b").replicasByCluster("nightly-cronjob")).containsOnlyKeys("lon");

        harness.advanceTime(Duration.ofHours(11).minusSeconds(20));

        assertThat(harness.replicasByCluster("nightly-cronjob")).containsOnlyKeys("fra");
    }

    @Test
    void aCronJobTriesAMemberThatHasRefusedItLongAgo() {
        finish("a").apply(nightly());
        Document placement = harness.stored("Placement", "nightly-cronjob").orElseThrow().content();
        harness.apply(
                with(
                        placement,
                        "/status",
                        "{'clusters': [{'cluster': 'fra', 'refusal': {'since':"
                            + " '2026-01-01T00:00:00Z', 'retryAt': '2026-01-01T00:05:00Z'}}]}"));
        harness.with(member("lon", 1)).advanceTime(Duration.ofHours(1));
        assertThat(harness.replicasByCluster("nightly-cronjob")).containsOnlyKeys("lon");

        harness.delete(member("lon", 1).document()).advanceTime(Duration.ofMinutes(10));

        assertThat(harness.replicasByCluster("nightly-cronjob")).containsOnlyKeys("fra");
    }

    @Test
    void aCronJobPrefersAFullMemberToOneThatHasRefusedIt() {
        harness.with(member("lon", 9)).apply(nightly());
        Document placement = harness.stored("Placement", "nightly-cronjob").orElseThrow().content();

        harness.apply(
                with(
                        placement,
                        "/status",
                        "{'clusters': [{'cluster': 'lon', 'refusal': {'since':"
                            + " '2026-01-01T00:00:00Z', 'retryAt': '2026-01-01T00:00:15Z'}}]}"));

        assertThat(harness.advanceTime(Duration.ofHours(1)).replicasByCluster("nightly-cronjob"))
                .containsOnlyKeys("fra");
    }

    private static Document nightly() {
        Document job = job("nightly", 1);
        return job.edit(root ->
                root.put("kind", "CronJob")
                        .putObject("spec")
                        .put("schedule", "0 11 * * *")
                        .putObject("jobTemplate")
                        .set("spec", job.at("spec")));
    }

    private SchedulingLoopHarness finish(String name) {
        return harness.apply(
                with(
                        job(name, 1),
                        "/status",
                        "{'conditions': [{'type': 'Complete', 'status': 'True'}]}"));
    }

    private String reasonFor(Document workload) {
        return ((PlacementPreview.Planned) harness.preview(workload)).plan().reason();
    }
}
