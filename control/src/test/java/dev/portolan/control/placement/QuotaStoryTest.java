package dev.portolan.control.placement;

import static dev.portolan.control.placement.Manifests.deployment;
import static dev.portolan.model.fixture.ClusterFixture.aCluster;
import static dev.portolan.model.fixture.PolicyFixture.aPolicy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.FleetView;
import dev.portolan.model.placement.PlacementDecider;
import dev.portolan.model.placement.PlacementRequest;
import dev.portolan.model.placement.Plan;
import dev.portolan.model.policy.PlacementQuota;
import dev.portolan.model.policy.QuotaLimit;
import dev.portolan.model.resource.Document;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/**
 * Tests how the scheduling loop enforces PlacementQuotas, reports their usage, and places waiting replicas when quota becomes available.
 */
final class QuotaStoryTest {
    private static final Duration WHILE = Duration.ofSeconds(30);
    private final Story story = new Story(new WithinQuotas());

    /**
 * A fake scheduler that places as many replicas on {@code fra} as the quotas allow.
 */
    private static final class WithinQuotas implements PlacementDecider {
        @Override
        public Plan decide(FleetView fleet, PlacementRequest request, Instant now) {
            int wanted = request.workload().replicas();
            int had =
                    request.current().stream()
                            .flatMap(placement -> placement.spec().clusters().stream())
                            .mapToInt(ClusterReplicas::replicas)
                            .sum();
            int admitted =
                    request.quotas().stream()
                            .mapToInt(limit -> limit.fits(request.workload().request()))
                            .min()
                            .orElse(wanted);
            int placed = Math.min(wanted, Math.max(had, admitted));
            String reason =
                    placed == wanted
                            ? "all are placed"
                            : request.quotas()
                                    .getFirst()
                                    .refusal(request.workload().request().times(wanted));
            return new Plan(
                    request.workload(),
                    request.policy(),
                    fleet.basedOn(),
                    placed == 0
                            ? List.of()
                            : List.of(new ClusterReplicas(new ClusterName("fra"), placed)),
                    wanted - placed,
                    0,
                    false,
                    List.of(),
                    List.of(),
                    Map.of(),
                    reason);
        }
    }

    @Test
    void placesWhatAQuotaHeldBackWhenItIsRaised() {
        begin("4").apply(deployment("web", 6, "1"));
        assertThat(story.shares("web-deployment")).isEqualTo(Map.of("fra", 4));
        assertThat(story.find("web-deployment").orElseThrow().status())
                .returns(2, status -> status.unplaced())
                .returns(
                        "quota team of namespace shop: 0 of 4 cpu used by others, 6 asked for",
                        status -> status.reason());

        story.apply(quota("5"));
        assertThat(story.shares("web-deployment")).isEqualTo(Map.of("fra", 5));
        story.delete(quota("5"));
        assertThat(story.shares("web-deployment")).isEqualTo(Map.of("fra", 6));
    }

    @Test
    void placesWhatWasHeldBackWhenAnotherPlacementGoesOrShrinks() {
        begin("4").apply(deployment("a", 3, "1"), deployment("b", 3, "1"));
        assertThat(story.shares("b-deployment")).isEqualTo(Map.of("fra", 1));

        story.apply(deployment("a", 2, "1"));
        assertThat(story.shares("b-deployment")).isEqualTo(Map.of("fra", 2));
        story.delete(deployment("a", 2, "1"));
        assertThat(story.shares("b-deployment")).isEqualTo(Map.of("fra", 3));
    }

    @Test
    void takesNothingAwayWhenTheQuotaIsLowered() {
        begin("4").apply(deployment("web", 3, "1"));
        story.apply(quota("1")).pass(WHILE);

        assertThat(story.shares("web-deployment")).isEqualTo(Map.of("fra", 3));
        assertThat(status())
                .returns(Map.of("cpu", "1"), PlacementQuota.Status::hard)
                .returns(Map.of("cpu", "3"), PlacementQuota.Status::used);
    }

    @Test
    void saysOnTheQuotaHowMuchIsUsedAndWritesThatOnce() {
        begin("4").apply(deployment("web", 3, "1")).pass(WHILE);
        assertThat(status().used()).isEqualTo(Map.of("cpu", "3"));

        int writes = story.writes();
        story.with(aCluster("fra").withLabel("site", "own")).pass(WHILE);
        assertThat(story.writes()).isEqualTo(writes);
    }

    @Test
    void writesAHeldBackPlacementOnlyWhenTheQuotaLeavesOtherRoom() {
        begin("4").apply(deployment("web", 9, "3"));
        String reason = story.find("web-deployment").orElseThrow().status().reason();
        int commits = story.commits();

        story.apply(deployment("small", 1, "1"));

        assertThat(story.commits()).isEqualTo(commits + 1);
        assertThat(story.find("web-deployment").orElseThrow().status().reason()).isEqualTo(reason);
    }

    @Test
    void commitsAreHeldToTheQuotaWhateverTheDecider() {
        Story careless = new Story(new Nearest());
        careless.with(aCluster("fra")).with(aPolicy("all")).apply(quota("2"));
        careless.apply(deployment("web", 3, "1")).pass(WHILE);
        assertThat(careless.find("web-deployment")).isEmpty();

        careless.apply(quota("3")).pass(WHILE);
        assertThat(careless.shares("web-deployment")).isEqualTo(Map.of("fra", 3));
    }

    @Test
    void tellsTheDeciderWhatOthersUseUnderWayIncluded() {
        begin("9").apply(deployment("a", 2, "1"), deployment("b", 2, "1"));
        Nearest asked = new Nearest();
        Story other = new Story(asked);
        other.with(aCluster("fra")).with(aPolicy("all")).apply(quota("9"));
        other.apply(deployment("a", 2, "1"), deployment("b", 2, "1"));

        assertThat(asked.asked)
                .flatExtracting(PlacementRequest::quotas)
                .extracting(QuotaLimit::used, QuotaLimit::own)
                .startsWith(
                        org.assertj.core.groups.Tuple.tuple(0L, 0L),
                        org.assertj.core.groups.Tuple.tuple(2000L, 0L));
    }

    private Story begin(String cpu) {
        return story.with(aCluster("fra").withCores(64)).with(aPolicy("all")).apply(quota(cpu));
    }

    private PlacementQuota.Status status() {
        return story.stored("PlacementQuota", "team")
                .orElseThrow()
                .content()
                .read(PlacementQuota.Status.class, "status");
    }

    private static Document quota(String cpu) {
        return Document.parse(
                """
                {"apiVersion": "portolan.dev/v1alpha1", "kind": "PlacementQuota",
                 "metadata": {"name": "team", "namespace": "shop"}, "spec": {"hard": {"cpu": "%s"}}}
                """
                        .formatted(cpu));
    }
}
