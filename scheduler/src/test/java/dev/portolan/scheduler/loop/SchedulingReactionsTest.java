package dev.portolan.scheduler.loop;

import static dev.portolan.model.fixture.MemberClusterFixture.aCluster;
import static dev.portolan.model.fixture.PolicyFixture.aPolicy;
import static dev.portolan.scheduler.loop.SchedulingManifests.deployment;
import static dev.portolan.scheduler.loop.SchedulingManifests.service;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.policy.ReplicaRule;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Write;
import dev.portolan.scheduler.Scheduler;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Tests what the loop does, and leaves alone, when something other than a workload itself changes.
 */
final class SchedulingReactionsTest {
    private final SchedulingLoopHarness harness =
            new SchedulingLoopHarness(Scheduler.standard())
                    .with(
                            aCluster("fra").withLatency(200, "lon"),
                            aCluster("lon").withLatency(200, "fra"))
                    .with(aPolicy("p").dividing(ReplicaRule.Division.Pack));

    @ParameterizedTest
    @CsvSource({"web, db", "db, web"})
    void callersAndCalleesFollowAMove(String moved, String follower) {
        for (String cluster : List.of("fra", "lon")) {
            harness.with(
                    aPolicy(cluster)
                            .withPriority(1)
                            .selectingLabelled("apps/v1", "Deployment", "site", cluster)
                            .onClusters(cluster));
        }
        var workloads =
                Map.of("web", deployment("web", 1, "1", "db"), "db", deployment("db", 1, "1"));
        harness.apply(service("db"), pinned(workloads.get(moved), "fra"), workloads.get(follower))
                .advanceTime(Duration.ofSeconds(5));
        assertThat(harness.replicasByCluster(follower + "-deployment")).containsOnlyKeys("fra");

        harness.apply(pinned(workloads.get(moved), "lon"));

        assertThat(harness.replicasByCluster(follower + "-deployment")).containsOnlyKeys("lon");
    }

    @Test
    void aJoinUpdatesTheReasonWithoutRepeatingTheEvent() {
        harness.apply(deployment("web", 1, "1000")).with(aCluster("ams"));

        assertThat(harness.events).extracting(event -> event.reason()).containsExactly("Unplaced");
        assertThat(harness.findPlacement("web-deployment").orElseThrow().status().reason())
                .contains("3 clusters");
    }

    @Test
    void requestsThatDoNotFitAreReportedOnce() {
        harness.with(aPolicy("p").onClusters("fra"))
                .apply(deployment("web", 1, "1"))
                .apply(deployment("web", 1, "1000"))
                .with(aCluster("ams"));

        assertThat(harness.events)
                .extracting(event -> event.reason())
                .containsOnlyOnce("RequestsDoNotFit");
    }

    @Test
    void aPolicyReportsUnknownClustersUntilTheyJoin() {
        harness.with(aPolicy("p").onClusters("ams", "dub")).apply(deployment("web", 1, "1"));
        assertThat(policyStatus()).contains("False", "UnknownCluster", "not joined: ams and dub");

        harness.with(aCluster("ams"));
        assertThat(policyStatus()).contains("True", "UnknownCluster", "not joined: dub");

        harness.with(aCluster("dub"));
        assertThat(policyStatus()).contains("True", "InForce");
    }

    @Test
    void aNamesakeOfAnotherApiGroupDoesNotTakeThePlacement() {
        Document web = deployment("web", 1, "1");
        var key =
                new ResourceKey(
                        new ResourceType("example.com", "deployments"), web.namespace(), "web");
        var namesake =
                Write.create(key, web.edit(root -> root.put("apiVersion", "example.com/v1")));

        var successor =
                new SchedulingLoopHarness(
                        Scheduler.standard(),
                        harness.apply(web).state().dryRun(List.of(namesake)).next());

        assertThat(successor.findPlacement("web-deployment"))
                .isEqualTo(harness.findPlacement("web-deployment"));
        assertThat(successor.events)
                .extracting(event -> event.involvedObject().key())
                .containsExactly(key);
    }

    private String policyStatus() {
        return harness.advanceTime(Duration.ofSeconds(5))
                .stored("PlacementPolicy", "p")
                .orElseThrow()
                .content()
                .at("status")
                .toString();
    }

    private static Document pinned(Document workload, String cluster) {
        return workload.edit(root -> root.withObject("/metadata/labels").put("site", cluster));
    }
}
