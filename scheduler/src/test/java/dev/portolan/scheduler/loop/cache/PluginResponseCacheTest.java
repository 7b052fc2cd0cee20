package dev.portolan.scheduler.loop.cache;

import static dev.portolan.model.fixture.MemberClusterFixture.aCluster;
import static dev.portolan.model.fixture.PolicyFixture.aPolicy;
import static dev.portolan.scheduler.loop.SchedulingManifests.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.control.Term;
import dev.portolan.model.placement.PluginResponse;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.scheduler.loop.FirstFitDecider;
import dev.portolan.scheduler.loop.SchedulingLoop;
import dev.portolan.scheduler.loop.step.SchedulingEffect;
import dev.portolan.scheduler.loop.step.SchedulingInput;

import org.junit.jupiter.api.Test;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Tests that the scheduling loop calls placement plugins before a decision, and continues if a
 * plugin fails or is missing.
 */
final class PluginResponseCacheTest {
    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");

    private final FirstFitDecider decider = new FirstFitDecider();
    private SchedulingLoop loop = new SchedulingLoop(decider);

    private List<SchedulingEffect> startLoop(boolean pluginExists, StoredObject... further) {
        List<StoredObject> objects =
                List.of(
                        stored(ResourceType.MEMBER_CLUSTERS, aCluster("fra").document()),
                        stored(
                                ResourceType.PLACEMENT_POLICIES,
                                aPolicy("all").withPlugin("taste", 1).document()),
                        stored(ResourceType.DEPLOYMENTS, deployment("web", 1, "100m")),
                        stored(
                                pluginExists
                                        ? ResourceType.PLACEMENT_PLUGINS
                                        : ResourceType.CONFIG_MAPS,
                                Document.parse(
                                        """
                                        {"apiVersion": "portolan.dev/v1alpha1", "kind": "PlacementPlugin",
                                         "metadata": {"name": "taste"}, "spec": {"address": "localhost:9000"}}
                                        """)));
        return loop.step(
                        List.of(
                                new SchedulingInput.Listed(
                                        new Revision(1),
                                        Stream.concat(objects.stream(), Stream.of(further))
                                                .toList()),
                                new SchedulingInput.LeadershipChanged(Optional.of(new Term(1)))),
                        NOW)
                .effects();
    }

    @Test
    void waitsForPluginResponseAndReusesItWhenLaterCallFails() {
        List<SchedulingEffect> initialEffects = startLoop(true);
        assertThat(initialEffects)
                .hasOnlyElementsOfTypes(
                        SchedulingEffect.CallPlugin.class, SchedulingEffect.RecordEvent.class);
        SchedulingEffect.CallPlugin call = (SchedulingEffect.CallPlugin) initialEffects.getFirst();
        assertThat(call.clusters()).hasSize(1);
        assertThat(decider.requests).isEmpty();

        PluginResponse response =
                new PluginResponse(
                        "taste",
                        NOW,
                        List.of(new PluginResponse.ClusterResult(new ClusterName("fra"), 70, "")),
                        "");
        assertThat(respond(call, response, NOW))
                .hasAtLeastOneElementOfType(SchedulingEffect.Commit.class);
        assertThat(decider.requests.getLast().pluginResponses()).containsExactly(response);

        Instant later = NOW.plus(PluginResponseCache.TTL);
        loop.step(List.of(new SchedulingInput.LeadershipChanged(Optional.empty())), later);
        SchedulingEffect.CallPlugin secondCall =
                (SchedulingEffect.CallPlugin)
                        loop.step(
                                        List.of(
                                                new SchedulingInput.LeadershipChanged(
                                                        Optional.of(new Term(2)))),
                                        later)
                                .effects()
                                .getFirst();
        respond(secondCall, PluginResponse.failed("taste", later, "no answer"), later);
        assertThat(decider.requests.getLast().pluginResponses())
                .containsExactly(
                        new PluginResponse("taste", NOW, response.clusters(), "no answer"));
    }

    @Test
    void placesWorkloadWhenPluginIsMissing() {
        assertThat(startLoop(false)).hasAtLeastOneElementOfType(SchedulingEffect.Commit.class);
        assertThat(decider.requests.getLast().pluginResponses())
                .extracting(PluginResponse::fault)
                .containsExactly("PlacementPlugin taste is missing or invalid");
    }

    @Test
    void aNewLoopKeepsTheStoredRefusalsOfAPluginThatItCannotCall() {
        var call = (SchedulingEffect.CallPlugin) startLoop(true).getFirst();
        var results =
                List.of(new PluginResponse.ClusterResult(new ClusterName("lon"), 0, "too warm"));
        var response = new PluginResponse("taste", NOW, results, "");
        Document placement =
                respond(call, response, NOW).stream()
                        .filter(SchedulingEffect.Commit.class::isInstance)
                        .map(effect -> ((SchedulingEffect.Commit) effect).commit().placement())
                        .findFirst()
                        .orElseThrow()
                        .edit(root ->
                                root.withObject("/status")
                                        .set("opinions", Json.array(List.of(response))));

        loop = new SchedulingLoop(decider);
        startLoop(true, stored(ResourceType.PLACEMENTS, placement));
        respond(call, PluginResponse.failed("taste", NOW, "no answer"), NOW);

        assertThat(decider.requests.getLast().pluginResponses())
                .containsExactly(new PluginResponse("taste", NOW, results, "no answer"));
    }

    private List<SchedulingEffect> respond(
            SchedulingEffect.CallPlugin call, PluginResponse response, Instant now) {
        return loop.step(
                        List.of(
                                new SchedulingInput.PluginResponded(
                                        call.placement(), call.template().revision(), response)),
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
