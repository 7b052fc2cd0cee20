package dev.portolan.control.placement;

import static dev.portolan.control.placement.Manifests.deployment;
import static dev.portolan.model.fixture.ClusterFixture.aCluster;
import static dev.portolan.model.fixture.PolicyFixture.aPolicy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.control.Term;
import dev.portolan.model.placement.PluginOpinion;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;

import org.junit.jupiter.api.Test;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Tests that the scheduling loop calls placement plugins before a decision, and continues if a plugin fails or is missing.
 */
final class OpinionsTest {
    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");

    private final Nearest decider = new Nearest();
    private final PlacementLoop loop = new PlacementLoop(decider);

    private List<Effect> begin(boolean isThere) {
        List<StoredObject> objects =
                List.of(
                        stored(ResourceType.MEMBER_CLUSTERS, aCluster("fra").document()),
                        stored(
                                ResourceType.PLACEMENT_POLICIES,
                                aPolicy("all").asking("taste", 1).document()),
                        stored(ResourceType.DEPLOYMENTS, deployment("web", 1, "100m")),
                        stored(
                                isThere ? ResourceType.PLACEMENT_PLUGINS : ResourceType.CONFIG_MAPS,
                                Document.parse(
                                        """
                                        {"apiVersion": "portolan.dev/v1alpha1", "kind": "PlacementPlugin",
                                         "metadata": {"name": "taste"}, "spec": {"address": "localhost:9000"}}
                                        """)));
        return loop.step(
                        List.of(
                                new Input.Listed(new Revision(1), objects),
                                new Input.Led(Optional.of(new Term(1)))),
                        NOW)
                .effects();
    }

    @Test
    void theDecisionWaitsForTheAnswerAndSeesIt() {
        List<Effect> first = begin(true);
        assertThat(first).hasOnlyElementsOfTypes(Effect.Ask.class, Effect.Tell.class);
        Effect.Ask ask = (Effect.Ask) first.getFirst();
        assertThat(ask.clusters()).hasSize(1);
        assertThat(decider.asked).isEmpty();

        PluginOpinion opinion =
                new PluginOpinion(
                        "taste",
                        NOW,
                        List.of(new PluginOpinion.Judgement(new ClusterName("fra"), 70, "")),
                        "");
        assertThat(answer(ask, opinion, NOW)).hasAtLeastOneElementOfType(Effect.Commit.class);
        assertThat(decider.asked.getLast().opinions()).containsExactly(opinion);

        Instant later = NOW.plus(Opinions.FRESH);
        loop.step(List.of(new Input.Led(Optional.empty())), later);
        Effect.Ask again =
                (Effect.Ask)
                        loop.step(List.of(new Input.Led(Optional.of(new Term(2)))), later)
                                .effects()
                                .getFirst();
        answer(again, PluginOpinion.none("taste", later, "no answer"), later);
        assertThat(decider.asked.getLast().opinions())
                .containsExactly(new PluginOpinion("taste", NOW, opinion.clusters(), "no answer"));
    }

    @Test
    void onlyTheWorkloadIsPlacedWithoutAPlugInThatIsNotThere() {
        assertThat(begin(false)).hasAtLeastOneElementOfType(Effect.Commit.class);
        assertThat(decider.asked.getLast().opinions())
                .extracting(PluginOpinion::fault)
                .containsExactly("PlacementPlugin taste is missing or invalid");
    }

    private List<Effect> answer(Effect.Ask ask, PluginOpinion opinion, Instant now) {
        return loop.step(
                        List.of(
                                new Input.Opined(
                                        ask.placement(), ask.template().revision(), opinion)),
                        now)
                .effects();
    }

    private static StoredObject stored(ResourceType type, Document content) {
        Namespace namespace = content.namespace();
        return new StoredObject(
                new ResourceKey(type, namespace, content.name()),
                new Revision(1),
                new Revision(1),
                content);
    }
}
