package dev.portolan.scheduler.loop;

import static dev.portolan.model.fixture.MemberClusterFixture.aCluster;
import static dev.portolan.model.fixture.PolicyFixture.aPolicy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.control.store.InMemoryStore;
import dev.portolan.model.control.Leadership;
import dev.portolan.model.control.Term;
import dev.portolan.model.fixture.MemberClusterFixture;
import dev.portolan.model.placement.PlacementPlugin;
import dev.portolan.model.placement.PlacementPluginClient;
import dev.portolan.model.placement.PlacementPreview;
import dev.portolan.model.placement.PlanCommitter;
import dev.portolan.model.placement.StoreState;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Write;
import dev.portolan.scheduler.loop.step.SchedulingEffect;
import dev.portolan.scheduler.loop.step.SchedulingInput;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;

/**
 * Tests how the scheduling loop accounts for capacity while commits are in flight: decided, but not
 * yet seen on the watch. A commit can still be refused, so new reservations count at once and
 * released ones count until it succeeds. Effects are applied by hand to control their order.
 */
final class InFlightCommitsTest {
    private final SchedulingLoop loop = new SchedulingLoop(new FirstFitDecider());
    private StoreState state =
            new SchedulingLoopHarness(new FirstFitDecider())
                    .with(aCluster("fra").withCores(8))
                    .with(aPolicy("all"))
                    .apply(SchedulingManifests.deployment("batch", 1, "6"))
                    .state();

    InFlightCommitsTest() {
        step(new SchedulingInput.Listed(state.revision(), state.listAll()));
        step(
                new SchedulingInput.LeadershipChanged(
                        Optional.of(new Term(state.term().value() + 1))));
    }

    @Test
    void releasedCapacityIsFreeOnlyOnceTheReleaseIsCommitted() {
        SchedulingEffect.Commit release = scale("batch", 0).getFirst();
        assertThat(fits("6")).as("the release may still be refused as stale").isFalse();

        step(new SchedulingInput.Changed(apply(state.dryRun(release.commit())).events()));
        assertThat(fits("6")).isTrue();
    }

    @Test
    void lateCommitResultDoesNotReleaseReservationOfNextDecision() {
        SchedulingEffect.Commit first = scale("batch", 0).getFirst();
        var applied = apply(state.dryRun(first.commit()));
        step(new SchedulingInput.Changed(applied.events()));
        assertThat(scale("batch", 1)).hasSize(1);

        step(new SchedulingInput.CommitCompleted(first, applied.outcome()));
        assertThat(fits("6")).isFalse();
    }

    @Test
    void anUnexpectedExceptionEndsTheCommit() {
        SchedulingEffect.Commit commit = scale("batch", 0).getFirst();
        var result = new CompletableFuture<SchedulingInput>();
        PlanCommitter broken =
                _ -> {
                    throw new IllegalStateException("a bug");
                };
        try (var store = new InMemoryStore();
                var runner =
                        new SchedulingEffectRunner(
                                store,
                                broken,
                                Leadership.always(commit.commit().term()),
                                (_, _, _, _) -> {},
                                PlacementPluginClient.none(),
                                InstantSource.system(),
                                Executors.newVirtualThreadPerTaskExecutor())) {
            runner.run(List.of(commit), result::complete);

            assertThat(result)
                    .succeedsWithin(Duration.ofSeconds(30))
                    .isInstanceOf(SchedulingInput.WriteFailed.class);
        }
    }

    /** A second failure waits the initial 50 ms again, which shows that the first was forgotten. */
    @Test
    void aDeletedWorkloadLeavesNoBackoffBehind() {
        Instant now = MemberClusterFixture.TRANSITION_TIME;
        var failure =
                new SchedulingInput.WriteFailed(
                        new ResourceKey(ResourceType.PLACEMENTS, new Namespace("shop"), "gone"),
                        "timeout");
        step(failure);
        Instant later = now.plusSeconds(60);
        var _ = loop.step(List.of(), later);

        assertThat(loop.step(List.of(failure), later).wakeAt()).contains(later.plusMillis(50));
    }

    /** A namespace may have 256 decisions under way, including the ones that wait for a plugin. */
    @Test
    void unansweredPluginCallsCountAgainstTheNamespacesBudget() {
        var shop = new Namespace("shop");
        List<Write> writes = new ArrayList<>();
        writes.add(
                Write.create(
                        PlacementPlugin.key("slow"),
                        Document.parse(
                                """
                                {"apiVersion": "portolan.dev/v1alpha1", "kind": "PlacementPlugin",
                                 "metadata": {"name": "slow"}, "spec": {"address": "localhost:1"}}
                                """)));
        writes.add(
                new Write.Update(
                        new ResourceKey(ResourceType.PLACEMENT_POLICIES, shop, "all"),
                        aPolicy("all").withPlugin("slow", 1).document(),
                        Optional.empty()));
        for (int i = 0; i < 300; i++) {
            writes.add(
                    Write.create(
                            new ResourceKey(ResourceType.DEPLOYMENTS, shop, "web-" + i),
                            SchedulingManifests.deployment("web-" + i, 1, "1m")));
        }
        var changed = new SchedulingInput.Changed(apply(state.dryRun(writes)).events());
        Instant now = MemberClusterFixture.TRANSITION_TIME;

        assertThat(loop.step(List.of(changed), now).effects())
                .filteredOn(SchedulingEffect.CallPlugin.class::isInstance)
                .hasSize(256);
        assertThat(loop.step(List.of(), now).effects()).isEmpty();
    }

    private boolean fits(String cpu) {
        var result =
                loop.preview(
                        SchedulingManifests.deployment("urgent", 1, cpu),
                        MemberClusterFixture.TRANSITION_TIME);
        return ((PlacementPreview.Planned) result).plan().unplaced() == 0;
    }

    private List<SchedulingEffect.Commit> scale(String name, int replicas) {
        Document template = SchedulingManifests.deployment(name, replicas, "6");
        var key = new ResourceKey(ResourceType.DEPLOYMENTS, template.namespace(), name);
        Write update = new Write.Update(key, template, Optional.empty());
        return step(new SchedulingInput.Changed(apply(state.dryRun(List.of(update))).events()));
    }

    private <T> StoreState.DryRun<T> apply(StoreState.DryRun<T> applied) {
        state = applied.next();
        return applied;
    }

    private List<SchedulingEffect.Commit> step(SchedulingInput input) {
        return loop.step(List.of(input), MemberClusterFixture.TRANSITION_TIME).effects().stream()
                .filter(SchedulingEffect.Commit.class::isInstance)
                .map(SchedulingEffect.Commit.class::cast)
                .toList();
    }
}
