package dev.portolan.scheduler.loop.whatif;

import static dev.portolan.model.fixture.MemberClusterFixture.aCluster;
import static dev.portolan.model.fixture.PolicyFixture.aPolicy;
import static dev.portolan.scheduler.loop.SchedulingManifests.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.PlacementExplainer;
import dev.portolan.model.placement.Plan;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.scheduler.loop.FirstFitDecider;
import dev.portolan.scheduler.loop.SchedulingLoopHarness;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.stream.IntStream;

/**
 * Tests that replaying a scheduling decision gives the original result, even after the federation
 * has changed.
 */
final class DecisionReplayerTest {
    private final SchedulingLoopHarness harness = new SchedulingLoopHarness(new FirstFitDecider());
    private final PlacementExplainer replayer =
            new DecisionReplayer(new FirstFitDecider(), harness::state);

    @Test
    void replaysEachDecisionOfBatchWithEarlierReservations() {
        harness.with(aCluster("ams").withCores(4), aCluster("fra").withCores(4))
                .with(aCluster("lon").withCores(8))
                .with(aPolicy("all"))
                .apply(
                        IntStream.range(0, 8)
                                .mapToObj(i -> deployment("web-" + i, 2, "1"))
                                .toArray(Document[]::new));
        List<Placement> original = placements();
        assertThat(original.stream().flatMap(placement -> placement.spec().clusters().stream()))
                .extracting(share -> share.cluster().value())
                .containsExactlyInAnyOrder("ams", "ams", "fra", "fra", "lon", "lon", "lon", "lon");

        harness.with(aCluster("aaa").withCores(64)).apply(deployment("late", 20, "1"));

        for (Placement placement : original) {
            assertThat(replayer.explain(placement))
                    .as(placement.name())
                    .map(Plan::clusters)
                    .contains(placement.spec().clusters());
        }
        assertThat(placements())
                .hasSize(9)
                .allSatisfy(placement ->
                        assertThat(replayer.explain(placement).orElseThrow().clusters())
                                .isEqualTo(placement.spec().clusters()));
    }

    private List<Placement> placements() {
        return harness.state().list(ResourceType.PLACEMENTS, Namespace.NONE).stream()
                .map(object -> Placement.read(object.content()))
                .toList();
    }
}
