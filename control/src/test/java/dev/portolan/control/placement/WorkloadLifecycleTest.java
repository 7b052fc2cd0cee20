package dev.portolan.control.placement;

import static dev.portolan.model.fixture.ClusterFixture.aCluster;
import static dev.portolan.model.fixture.PolicyFixture.aPolicy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.cluster.Adoption;
import dev.portolan.model.policy.ReplicaRule;
import dev.portolan.model.resource.Condition;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Tests how the scheduling loop handles Services, DaemonSets, Jobs, and workloads adopted from member clusters.
 */
class WorkloadLifecycleTest {
    private final Nearest decider = new Nearest();
    private final Story story =
            new Story(decider)
                    .with(aCluster("fra"))
                    .with(
                            aPolicy("all")
                                    .selecting("apps/v1", "Deployment")
                                    .selecting("apps/v1", "DaemonSet")
                                    .selecting("batch/v1", "Job")
                                    .dividing(ReplicaRule.Division.Even));
    private final Document web = Manifests.deployment("web", 2, "100m");

    @Test
    void aServiceConcernsOnlyTheWorkloadsThatItSelects() {
        story.apply(web);
        decider.asked.clear();
        story.apply(Manifests.service("other"));
        assertThat(decider.asked).isEmpty();
        story.apply(Manifests.service("web"));
        assertThat(story.find("web-deployment").orElseThrow().spec().dependencies()).hasSize(2);
        story.delete(Manifests.service("web"));
        assertThat(story.find("web-deployment").orElseThrow().spec().dependencies()).hasSize(1);
    }

    @Test
    void aDaemonSetIsNeverDivided() {
        story.apply(web.edit(root -> root.put("kind", "DaemonSet")));
        assertThat(decider.asked.getLast().policy().spec().replicas())
                .isEqualTo(ReplicaRule.DUPLICATE);
    }

    @Test
    void aJobNeedsRoomForNoMorePodsThanItsCompletions() {
        story.apply(
                web.edit(root ->
                        root.put("apiVersion", "batch/v1")
                                .put("kind", "Job")
                                .withObject("/spec")
                                .put("parallelism", 100)
                                .put("completions", 3)));
        assertThat(story.shares("web-job")).isEqualTo(Map.of("fra", 3));
    }

    @Test
    void aFinishedJobLosesItsPlacementAndExpires() {
        Document job =
                web.edit(root ->
                        root.put("apiVersion", "batch/v1")
                                .put("kind", "Job")
                                .withObject("/spec")
                                .put("ttlSecondsAfterFinished", 60));
        story.apply(job).pass(Duration.ofHours(1));
        assertThat(story.find("web-job")).isPresent();
        assertThat(decider.asked.getLast().policy().spec().replicas().maxClusters()).isOne();

        var complete = Condition.of("Complete", true, "", "", story.now());
        story.apply(
                job.edit(root ->
                        root.withObject("/status")
                                .set("conditions", Json.array(List.of(complete)))));
        assertThat(story.find("web-job")).isEmpty();
        assertThat(story.pass(Duration.ofSeconds(59)).stored("Job", "web")).isPresent();
        assertThat(story.pass(Duration.ofSeconds(2)).stored("Job", "web")).isEmpty();
    }

    @Test
    void anAdoptedWorkloadWaitsForTheMembersReportAndStaysWhereItRuns() {
        Document lon =
                aCluster("lon")
                        .document()
                        .edit(root ->
                                root.withObject("/metadata/annotations")
                                        .put(Adoption.ANNOTATION, "true"));
        story.apply(lon, web);
        assertThat(story.find("web-deployment")).isEmpty();

        story.apply(withAdoptableWeb(lon));
        assertThat(story.shares("web-deployment")).isEqualTo(Map.of("lon", 2));
    }

    @Test
    void aDecisionThatNeverTookEffectYieldsToAnAdoptableCopy() {
        story.apply(web).apply(withAdoptableWeb(aCluster("lon").document()));
        assertThat(story.shares("web-deployment")).isEqualTo(Map.of("lon", 2));
    }

    private static Document withAdoptableWeb(Document member) {
        return member.edit(
                root -> root.withObject("/status/adoptable").put("shop/web-deployment", 2));
    }
}
