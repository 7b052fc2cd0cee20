package dev.portolan.scheduler.loop;

import static dev.portolan.model.fixture.MemberClusterFixture.aCluster;
import static dev.portolan.model.fixture.PolicyFixture.aPolicy;
import static dev.portolan.scheduler.loop.SchedulingManifests.deployment;
import static dev.portolan.scheduler.loop.SchedulingManifests.protectedApplication;
import static dev.portolan.scheduler.loop.SchedulingManifests.statefulSet;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.fixture.PolicyFixture;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.WhatIf;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.scheduler.loop.step.SchedulingInput;
import dev.portolan.scheduler.loop.whatif.LoopSimulation;
import dev.portolan.scheduler.loop.whatif.SimulatedWhatIf;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Tests that the scheduling loop orders and reschedules workloads according to their required
 * affinity and anti-affinity.
 */
final class AffinityReschedulingTest {
    private static final Duration SETTLE_TIME = Duration.ofSeconds(30);
    private static final ClusterName FRA = new ClusterName("fra");

    private final SchedulingLoopHarness harness =
            new SchedulingLoopHarness(new AffinityAwareDecider());

    private static PolicyFixture policyFor(String name) {
        return aPolicy(name).selecting("apps/v1", "Deployment", name);
    }

    @BeforeEach
    void joinClusters() {
        harness.with(aCluster("fra"), aCluster("lon"));
    }

    @Test
    void followsAffinityTargetWhenItMoves() {
        harness.with(aPolicy("state").selecting("apps/v1", "StatefulSet"))
                .with(policyFor("web").withAffinity("db", "cluster"))
                .apply(protectedApplication("db", "lon", "lon"))
                .apply(statefulSet("db", "fast"), deployment("web", 2, "100m"));
        assertThat(harness.replicasByCluster("web-deployment")).isEqualTo(Map.of("lon", 2));

        harness.apply(protectedApplication("db", "lon", "fra"));

        assertThat(harness.replicasByCluster("db-statefulset")).isEqualTo(Map.of("fra", 1));
        assertThat(harness.replicasByCluster("web-deployment")).isEqualTo(Map.of("fra", 2));
        int commits = harness.commitCount();
        assertThat(harness.advanceTime(SETTLE_TIME).commitCount()).isEqualTo(commits);
    }

    @Test
    void reportsUnplacedAfterGracePeriodAndPlacesOnceAffinityTargetExists() {
        harness.with(policyFor("web").withAffinity("db", "cluster")).with(policyFor("db"));
        harness.apply(deployment("web", 2, "100m"));
        assertThat(harness.findPlacement("web-deployment")).isEmpty();

        harness.advanceTime(SETTLE_TIME);
        assertThat(harness.findPlacement("web-deployment").orElseThrow().status().unplaced())
                .isEqualTo(2);
        assertThat(harness.events)
                .filteredOn(event -> event.reason().equals("Unplaced"))
                .hasSize(1);

        harness.apply(deployment("db", 1, "100m"));
        assertThat(harness.replicasByCluster("web-deployment")).isEqualTo(Map.of("fra", 2));
    }

    @Test
    void antiAffinityHoldsWithinBatchInEitherOrder() {
        harness.with(policyFor("bank").withAntiAffinity("zoo", "cluster"))
                .with(policyFor("zoo"))
                .with(policyFor("yard").withAntiAffinity("aviary", "cluster"))
                .with(policyFor("aviary"));
        harness.apply(deployment("bank", 1, "100m"), deployment("zoo", 1, "100m"));
        harness.apply(deployment("yard", 1, "100m"), deployment("aviary", 1, "100m"));

        assertThat(harness.replicasByCluster("bank-deployment")).isEqualTo(Map.of("fra", 1));
        assertThat(harness.replicasByCluster("zoo-deployment")).isEqualTo(Map.of("lon", 1));
        assertThat(harness.replicasByCluster("aviary-deployment")).isEqualTo(Map.of("fra", 1));
        assertThat(harness.replicasByCluster("yard-deployment")).isEqualTo(Map.of("lon", 1));
    }

    @Test
    void movesAwayWhenRelabelledWorkloadMatchesAntiAffinity() {
        harness.with(policyFor("web").withAntiAffinity("batch", "cluster")).with(policyFor("job"));
        harness.apply(deployment("web", 1, "100m"), deployment("job", 1, "100m"));
        assertThat(harness.replicasByCluster("web-deployment"))
                .isEqualTo(harness.replicasByCluster("job-deployment"));

        harness.apply(
                deployment("job", 1, "100m")
                        .edit(root -> root.withObject("/metadata/labels").put("app", "batch")));

        assertThat(harness.replicasByCluster("job-deployment")).isEqualTo(Map.of("fra", 1));
        assertThat(harness.replicasByCluster("web-deployment")).isEqualTo(Map.of("lon", 1));
    }

    @Test
    void convergesWithCyclicAffinity() {
        harness.with(aCluster("ams"))
                .with(policyFor("a"))
                .with(policyFor("b"))
                .with(policyFor("c"));
        harness.apply(deployment("a", 1, "100m"));
        harness.with(aCluster("ams").notReadySince(harness.now()));
        harness.apply(deployment("b", 1, "100m"));
        harness.with(aCluster("fra").notReadySince(harness.now()));
        harness.apply(deployment("c", 1, "100m")).with(aCluster("ams"), aCluster("fra"));
        assertThat(harness.replicasByCluster("a-deployment")).containsOnlyKeys("ams");
        assertThat(harness.replicasByCluster("b-deployment")).containsOnlyKeys("fra");
        assertThat(harness.replicasByCluster("c-deployment")).containsOnlyKeys("lon");

        harness.with(policyFor("a").withAffinity("b", "cluster"))
                .with(policyFor("b").withAffinity("c", "cluster"))
                .with(policyFor("c").withAffinity("a", "cluster"))
                .advanceTime(SETTLE_TIME);

        int commits = harness.commitCount();
        assertThat(harness.apply(deployment("a", 2, "100m")).advanceTime(SETTLE_TIME).commitCount())
                .isEqualTo(commits + 1);
    }

    @Test
    void newLeaderRespectsAntiAffinityToWorkloadsInLaterBatches() {
        harness.with(aPolicy("all"))
                .with(policyFor("bank").withPriority(1).withAntiAffinity("zoo", "cluster"));
        harness.apply(deployment("zoo", 1, "100m"));
        assertThat(harness.replicasByCluster("zoo-deployment")).isEqualTo(Map.of("fra", 1));
        harness.deliver(new SchedulingInput.LeadershipChanged(Optional.empty()));
        Document[] fillers = new Document[SchedulingLoop.MAX_IN_FLIGHT];
        for (int i = 0; i < fillers.length; i++) {
            fillers[i] = deployment("car-%03d".formatted(i), 1, "1m");
        }
        harness.apply(fillers).apply(deployment("bank", 1, "100m"));

        LoopSimulation newLeader =
                new LoopSimulation(
                        new AffinityAwareDecider(), harness.state(), harness.now(), event -> {});

        Placement bank =
                Placement.read(
                        newLeader
                                .state()
                                .get(
                                        new ResourceKey(
                                                ResourceType.PLACEMENTS,
                                                new Namespace("shop"),
                                                "bank-deployment"))
                                .orElseThrow()
                                .content());
        assertThat(bank.status().history())
                .singleElement()
                .satisfies(first ->
                        assertThat(first.clusters().getFirst().cluster().value()).isEqualTo("lon"));
    }

    @Test
    void whatIfIncludesWorkloadsThatFollowByAffinity() {
        harness.with(policyFor("db")).with(policyFor("web").withAffinity("db", "cluster"));
        harness.apply(deployment("db", 1, "100m"), deployment("web", 2, "100m"));
        WhatIf whatIf =
                new SimulatedWhatIf(new AffinityAwareDecider(), harness::state, harness::now);

        assertThat(whatIf.simulate(List.of(new WhatIf.ClusterLost(FRA))).changes())
                .extracting(
                        change -> change.workload() + " to " + change.after().getFirst().cluster())
                .containsExactly("deployment/db to lon", "deployment/web to lon");
    }
}
