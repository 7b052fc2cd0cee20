package dev.portolan.control.placement;

import static dev.portolan.control.placement.Manifests.deployment;
import static dev.portolan.control.placement.Manifests.protectedApplication;
import static dev.portolan.control.placement.Manifests.statefulSet;
import static dev.portolan.model.fixture.ClusterFixture.aCluster;
import static dev.portolan.model.fixture.PolicyFixture.aPolicy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.fixture.PolicyFixture;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.WhatIf;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Tests that the scheduling loop orders and reschedules workloads according to their required affinity and anti-affinity.
 */
final class NeighboursTest {
    private static final Duration WHILE = Duration.ofSeconds(30);
    private static final ClusterName FRA = new ClusterName("fra");

    private final Story story = new Story(new Sociable());

    private static PolicyFixture forDeployment(String name) {
        return aPolicy(name).selecting("apps/v1", "Deployment", name);
    }

    @BeforeEach
    void join() {
        story.with(aCluster("fra"), aCluster("lon"));
    }

    @Test
    void followsWhatItMustBeWith() {
        story.with(aPolicy("state").selecting("apps/v1", "StatefulSet"))
                .with(forDeployment("web").with("db", "cluster"))
                .apply(protectedApplication("db", "lon", "lon"))
                .apply(statefulSet("db", "fast"), deployment("web", 2, "100m"));
        assertThat(story.shares("web-deployment")).isEqualTo(Map.of("lon", 2));

        story.apply(protectedApplication("db", "lon", "fra"));

        assertThat(story.shares("db-statefulset")).isEqualTo(Map.of("fra", 1));
        assertThat(story.shares("web-deployment")).isEqualTo(Map.of("fra", 2));
        int commits = story.commits();
        assertThat(story.pass(WHILE).commits()).isEqualTo(commits);
    }

    @Test
    void waitsAMomentInSilenceForWhatItMustBeWithAndThenUntilItRuns() {
        story.with(forDeployment("web").with("db", "cluster")).with(forDeployment("db"));
        story.apply(deployment("web", 2, "100m"));
        assertThat(story.find("web-deployment")).isEmpty();

        story.pass(WHILE);
        assertThat(story.find("web-deployment").orElseThrow().status().unplaced()).isEqualTo(2);
        assertThat(story.told).filteredOn(tell -> tell.reason().equals("Unplaced")).hasSize(1);

        story.apply(deployment("db", 1, "100m"));
        assertThat(story.shares("web-deployment")).isEqualTo(Map.of("fra", 2));
    }

    @Test
    void keepsTwoApartThatComeAtOnceWhicheverIsDecidedFirst() {
        story.with(forDeployment("bank").without("zoo", "cluster"))
                .with(forDeployment("zoo"))
                .with(forDeployment("yard").without("aviary", "cluster"))
                .with(forDeployment("aviary"));
        story.apply(deployment("bank", 1, "100m"), deployment("zoo", 1, "100m"));
        story.apply(deployment("yard", 1, "100m"), deployment("aviary", 1, "100m"));

        assertThat(story.shares("bank-deployment")).isEqualTo(Map.of("fra", 1));
        assertThat(story.shares("zoo-deployment")).isEqualTo(Map.of("lon", 1));
        assertThat(story.shares("aviary-deployment")).isEqualTo(Map.of("fra", 1));
        assertThat(story.shares("yard-deployment")).isEqualTo(Map.of("lon", 1));
    }

    @Test
    void leavesANeighbourThatBecomesWhatItIsToBeAwayFrom() {
        story.with(forDeployment("web").without("batch", "cluster")).with(forDeployment("job"));
        story.apply(deployment("web", 1, "100m"), deployment("job", 1, "100m"));
        assertThat(story.shares("web-deployment")).isEqualTo(story.shares("job-deployment"));

        story.apply(
                deployment("job", 1, "100m")
                        .edit(root -> root.withObject("/metadata/labels").put("app", "batch")));

        assertThat(story.shares("job-deployment")).isEqualTo(Map.of("fra", 1));
        assertThat(story.shares("web-deployment")).isEqualTo(Map.of("lon", 1));
    }

    @Test
    void comesToRestWhenEachMustFollowTheNext() {
        story.with(aCluster("ams"))
                .with(forDeployment("a"))
                .with(forDeployment("b"))
                .with(forDeployment("c"));
        story.apply(deployment("a", 1, "100m"));
        story.with(aCluster("ams").notReadySince(story.now()));
        story.apply(deployment("b", 1, "100m"));
        story.with(aCluster("fra").notReadySince(story.now()));
        story.apply(deployment("c", 1, "100m")).with(aCluster("ams"), aCluster("fra"));
        assertThat(story.shares("a-deployment")).containsOnlyKeys("ams");
        assertThat(story.shares("b-deployment")).containsOnlyKeys("fra");
        assertThat(story.shares("c-deployment")).containsOnlyKeys("lon");

        story.with(forDeployment("a").with("b", "cluster"))
                .with(forDeployment("b").with("c", "cluster"))
                .with(forDeployment("c").with("a", "cluster"))
                .pass(WHILE);

        int commits = story.commits();
        assertThat(story.apply(deployment("a", 2, "100m")).pass(WHILE).commits())
                .isEqualTo(commits + 1);
    }

    @Test
    void aNewLeaderHeedsNeighboursThatItHasNotLookedAtYet() {
        story.with(aPolicy("all"))
                .with(forDeployment("bank").withPriority(1).without("zoo", "cluster"));
        story.apply(deployment("zoo", 1, "100m"));
        assertThat(story.shares("zoo-deployment")).isEqualTo(Map.of("fra", 1));
        story.input(new Input.Led(Optional.empty()));
        Document[] others = new Document[PlacementLoop.MOST_UNDER_WAY];
        for (int i = 0; i < others.length; i++) {
            others[i] = deployment("car-%03d".formatted(i), 1, "1m");
        }
        story.apply(others).apply(deployment("bank", 1, "100m"));

        Rehearsal next = new Rehearsal(new Sociable(), story.state(), story.now(), told -> {});

        Placement bank =
                Placement.read(
                        next.state()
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
    void saysWhoWouldFollowIfAClusterWereLost() {
        story.with(forDeployment("db")).with(forDeployment("web").with("db", "cluster"));
        story.apply(deployment("db", 1, "100m"), deployment("web", 2, "100m"));
        WhatIf whatIf = new RehearsedWhatIf(new Sociable(), story::state, story::now);

        assertThat(whatIf.suppose(List.of(new WhatIf.Lost(FRA))).changes())
                .extracting(
                        change -> change.workload() + " to " + change.after().getFirst().cluster())
                .containsExactly("deployment/db to lon", "deployment/web to lon");
    }
}
