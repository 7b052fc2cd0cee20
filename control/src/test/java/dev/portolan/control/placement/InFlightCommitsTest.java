package dev.portolan.control.placement;

import static dev.portolan.model.fixture.ClusterFixture.aCluster;
import static dev.portolan.model.fixture.PolicyFixture.aPolicy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.control.state.Applied;
import dev.portolan.control.state.Command;
import dev.portolan.control.state.FederationState;
import dev.portolan.control.state.Result;
import dev.portolan.model.control.Term;
import dev.portolan.model.fixture.ClusterFixture;
import dev.portolan.model.placement.PlacementPreview;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Optional;

/**
 * Tests how the scheduling loop accounts for capacity while commits are in flight. Effects are applied by hand to control their order.
 */
final class InFlightCommitsTest {
    private final PlacementLoop loop = new PlacementLoop(new Nearest());
    private FederationState state =
            new Story(new Nearest())
                    .with(aCluster("fra").withCores(8))
                    .with(aPolicy("all"))
                    .apply(Manifests.deployment("batch", 1, "6"))
                    .state();

    InFlightCommitsTest() {
        List<StoredObject> objects =
                state.types().stream()
                        .flatMap(type -> state.list(type, Namespace.NONE).stream())
                        .toList();
        step(new Input.Listed(state.revision(), objects));
        step(new Input.Led(Optional.of(new Term(state.term().value() + 1))));
    }

    @Test
    void releasedCapacityIsFreeOnlyOnceTheReleaseIsCommitted() {
        Effect.Commit release = scale("batch", 0).getFirst();
        assertThat(fits("6")).as("the release may still be refused as stale").isFalse();

        step(new Input.Changed(apply(new Command.CommitPlan(release.commit())).events()));
        assertThat(fits("6")).isTrue();
    }

    @Test
    void aLateAnswerDoesNotReleaseTheReservationOfTheNextDecision() {
        Effect.Commit first = scale("batch", 0).getFirst();
        Applied applied = apply(new Command.CommitPlan(first.commit()));
        step(new Input.Changed(applied.events()));
        assertThat(scale("batch", 1)).hasSize(1);

        step(new Input.Answered(first, ((Result.Planned) applied.result()).outcome()));
        assertThat(fits("6")).isFalse();
    }

    private boolean fits(String cpu) {
        var answer = loop.preview(Manifests.deployment("urgent", 1, cpu), ClusterFixture.SINCE);
        return ((PlacementPreview.Planned) answer).plan().unplaced() == 0;
    }

    private List<Effect.Commit> scale(String name, int replicas) {
        Document template = Manifests.deployment(name, replicas, "6");
        var key = new ResourceKey(ResourceType.DEPLOYMENTS, template.namespace(), name);
        Write update = new Write.Update(key, template, Optional.empty());
        return step(new Input.Changed(apply(new Command.Transact(List.of(update))).events()));
    }

    private Applied apply(Command command) {
        Applied applied = state.apply(command);
        state = applied.next();
        return applied;
    }

    private List<Effect.Commit> step(Input input) {
        return loop.step(List.of(input), ClusterFixture.SINCE).effects().stream()
                .filter(Effect.Commit.class::isInstance)
                .map(Effect.Commit.class::cast)
                .toList();
    }
}
