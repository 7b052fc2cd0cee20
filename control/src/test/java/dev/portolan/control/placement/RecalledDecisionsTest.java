package dev.portolan.control.placement;

import static dev.portolan.control.placement.Manifests.deployment;
import static dev.portolan.model.fixture.ClusterFixture.aCluster;
import static dev.portolan.model.fixture.PolicyFixture.aPolicy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.PlacementReview;
import dev.portolan.model.placement.Plan;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceType;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.stream.IntStream;

/**
 * Tests that replaying a scheduling decision gives the original result, even after the federation has changed.
 */
final class RecalledDecisionsTest {
    private final Story story = new Story(new Nearest());
    private final PlacementReview review = new RecalledDecisions(new Nearest(), story::state);

    @Test
    void eachOfABatchIsDecidedOnTheFleetAsTheOnesBeforeItLeftIt() {
        story.with(aCluster("ams").withCores(4), aCluster("fra").withCores(4))
                .with(aCluster("lon").withCores(8))
                .with(aPolicy("all"))
                .apply(
                        IntStream.range(0, 8)
                                .mapToObj(i -> deployment("web-" + i, 2, "1"))
                                .toArray(Document[]::new));
        List<Placement> before = placements();
        assertThat(before.stream().flatMap(placement -> placement.spec().clusters().stream()))
                .extracting(share -> share.cluster().value())
                .containsExactlyInAnyOrder("ams", "ams", "fra", "fra", "lon", "lon", "lon", "lon");

        story.with(aCluster("aaa").withCores(64)).apply(deployment("late", 20, "1"));

        for (Placement placement : before) {
            assertThat(review.review(placement))
                    .as(placement.name())
                    .map(Plan::clusters)
                    .contains(placement.spec().clusters());
        }
        assertThat(placements())
                .hasSize(9)
                .allSatisfy(placement ->
                        assertThat(review.review(placement).orElseThrow().clusters())
                                .isEqualTo(placement.spec().clusters()));
    }

    private List<Placement> placements() {
        return story.state().list(ResourceType.PLACEMENTS, Namespace.NONE).stream()
                .map(object -> Placement.read(object.content()))
                .toList();
    }
}
