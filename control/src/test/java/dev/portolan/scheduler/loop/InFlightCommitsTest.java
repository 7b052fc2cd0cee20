package dev.portolan.scheduler.loop;

import static dev.portolan.model.fixture.MemberClusterFixture.aCluster;
import static dev.portolan.model.fixture.PolicyFixture.aPolicy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.control.state.FederationState;
import dev.portolan.control.state.StateTransition;
import dev.portolan.control.state.StoreCommand;
import dev.portolan.control.state.StoreResult;
import dev.portolan.model.control.Term;
import dev.portolan.model.fixture.MemberClusterFixture;
import dev.portolan.model.placement.PlacementPreview;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;
import dev.portolan.scheduler.loop.step.SchedulingEffect;
import dev.portolan.scheduler.loop.step.SchedulingInput;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Optional;

/**
 * Tests how the scheduling loop accounts for capacity while commits are in flight. Effects are
 * applied by hand to control their order.
 */
final class InFlightCommitsTest {
    private final SchedulingLoop loop = new SchedulingLoop(new FirstFitDecider());
    private FederationState state =
            new SchedulingLoopHarness(new FirstFitDecider())
                    .with(aCluster("fra").withCores(8))
                    .with(aPolicy("all"))
                    .apply(SchedulingManifests.deployment("batch", 1, "6"))
                    .state();

    InFlightCommitsTest() {
        List<StoredObject> objects =
                state.types().stream()
                        .flatMap(type -> state.list(type, Namespace.NONE).stream())
                        .toList();
        step(new SchedulingInput.Listed(state.revision(), objects));
        step(
                new SchedulingInput.LeadershipChanged(
                        Optional.of(new Term(state.term().value() + 1))));
    }

    @Test
    void releasedCapacityIsFreeOnlyOnceTheReleaseIsCommitted() {
        SchedulingEffect.Commit release = scale("batch", 0).getFirst();
        assertThat(fits("6")).as("the release may still be refused as stale").isFalse();

        step(
                new SchedulingInput.Changed(
                        apply(new StoreCommand.CommitPlan(release.commit())).events()));
        assertThat(fits("6")).isTrue();
    }

    @Test
    void lateCommitResultDoesNotReleaseReservationOfNextDecision() {
        SchedulingEffect.Commit first = scale("batch", 0).getFirst();
        StateTransition stateTransition = apply(new StoreCommand.CommitPlan(first.commit()));
        step(new SchedulingInput.Changed(stateTransition.events()));
        assertThat(scale("batch", 1)).hasSize(1);

        step(
                new SchedulingInput.CommitCompleted(
                        first, ((StoreResult.PlanResult) stateTransition.result()).outcome()));
        assertThat(fits("6")).isFalse();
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
        return step(
                new SchedulingInput.Changed(
                        apply(new StoreCommand.Transact(List.of(update))).events()));
    }

    private StateTransition apply(StoreCommand command) {
        StateTransition stateTransition = state.apply(command);
        state = stateTransition.next();
        return stateTransition;
    }

    private List<SchedulingEffect.Commit> step(SchedulingInput input) {
        return loop.step(List.of(input), MemberClusterFixture.TRANSITION_TIME).effects().stream()
                .filter(SchedulingEffect.Commit.class::isInstance)
                .map(SchedulingEffect.Commit.class::cast)
                .toList();
    }
}
