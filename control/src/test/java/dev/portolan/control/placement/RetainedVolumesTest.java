package dev.portolan.control.placement;

import static dev.portolan.model.fixture.ClusterFixture.aCluster;
import static dev.portolan.model.fixture.PolicyFixture.aPolicy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Document;

import org.junit.jupiter.api.Test;

import java.util.Map;
import java.util.Set;

class RetainedVolumesTest {
    private final Nearest decider = new Nearest();
    private final Document orders = Manifests.statefulSet("orders", "fast");
    private final Story story =
            new Story(decider)
                    .with(aCluster("fra"), aCluster("lon"))
                    .with(aPolicy("all").selecting("apps/v1", "StatefulSet"))
                    .apply(orders);

    @Test
    void remembersTheVolumesOfAWorkloadThatWasScaledToZero() {
        story.apply(orders.edit(root -> root.withObject("/spec").put("replicas", 0)));
        story.preview(orders);
        assertThat(decider.asked.getLast().pinnedByVolumes())
                .isEqualTo(Map.of(new ClusterName("fra"), 1));
    }

    @Test
    void aPreferredMemberDoesNotPullAWorkloadAwayFromItsData() {
        story.apply(Manifests.protectedApplication("orders", "lon", ""));
        assertThat(story.shares("orders-statefulset")).isEqualTo(Map.of("fra", 1));
    }

    @Test
    void remembersTheVolumesWhileNoPolicySelectsTheWorkload() {
        story.delete(aPolicy("all").document());
        assertThat(story.shares("orders-statefulset")).isEmpty();
        assertThat(story.find("orders-statefulset").orElseThrow().spec().replicas()).isZero();

        int commits = story.commits();
        story.with(aCluster("ams"));
        assertThat(story.commits()).isEqualTo(commits);

        decider.asked.clear();
        story.with(aPolicy("new").selecting("apps/v1", "StatefulSet"));
        assertThat(decider.asked.getFirst().pinnedByVolumes())
                .isEqualTo(Map.of(new ClusterName("fra"), 1));
    }

    @Test
    void deletesTheRecordWithTheWorkload() {
        story.delete(aPolicy("all").document()).delete(orders);
        assertThat(story.find("orders-statefulset")).isEmpty();
    }

    @Test
    void keepsNoRecordOfAWorkloadWithoutClaims() {
        Document policy = aPolicy("web").selecting("apps/v1", "Deployment").document();
        story.apply(policy, Manifests.deployment("web", 1, "100m"));
        assertThat(story.find("web-deployment")).isPresent();
        assertThat(story.delete(policy).find("web-deployment")).isEmpty();
    }

    @Test
    void findsTheOtherUsersOfAClaimWithinOneBatch() {
        story.with(aPolicy("web").selecting("apps/v1", "Deployment"));
        decider.asked.clear();
        story.apply(mounting("a", "pages"), mounting("b", "pages"), mounting("c", "logs"));
        assertThat(decider.asked.subList(0, 3))
                .extracting(request -> request.claimUsers())
                .containsExactly(
                        Map.of(), Map.of("a-deployment", Set.of(new ClusterName("fra"))), Map.of());

        story.delete(mounting("a", "pages")).preview(mounting("b", "pages"));
        assertThat(decider.asked.getLast().claimUsers()).isEmpty();
    }

    private static Document mounting(String name, String claim) {
        return Manifests.deployment(name, 1, "100m")
                .edit(root ->
                        root.withObject("/spec/template/spec")
                                .putArray("volumes")
                                .addObject()
                                .put("name", "data")
                                .putObject("persistentVolumeClaim")
                                .put("claimName", claim));
    }
}
