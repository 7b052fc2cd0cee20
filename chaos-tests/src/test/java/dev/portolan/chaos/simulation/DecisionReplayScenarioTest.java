package dev.portolan.chaos.simulation;

import static dev.portolan.model.fixture.MemberClusterFixture.aCluster;
import static dev.portolan.model.fixture.PolicyFixture.aPolicy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.control.store.state.FederationState;
import dev.portolan.control.store.state.RetentionLimits;
import dev.portolan.control.store.state.StateTransition;
import dev.portolan.control.store.state.StoreCommand;
import dev.portolan.control.store.state.StoreResult;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.control.Term;
import dev.portolan.model.fixture.MemberClusterFixture;
import dev.portolan.model.fixture.PolicyFixture;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.Plan;
import dev.portolan.model.policy.ReplicaRule.Division;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;
import dev.portolan.scheduler.Scheduler;
import dev.portolan.scheduler.loop.SchedulingLoop;
import dev.portolan.scheduler.loop.step.SchedulingEffect;
import dev.portolan.scheduler.loop.step.SchedulingInput;
import dev.portolan.scheduler.loop.whatif.DecisionReplayer;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/**
 * Tests that replaying a decision for {@code explain} reproduces it, even if the workloads were
 * scheduled together and competed for scarce capacity.
 */
@Execution(ExecutionMode.CONCURRENT)
@Tag("long")
final class DecisionReplayScenarioTest {
    private static final Namespace SHOP = new Namespace("shop");
    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");
    private static final int WORKLOADS = 30;

    private FederationState state =
            FederationState.empty(RetentionLimits.INITIAL.withHistoryChanges(100_000));

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12})
    void replayReproducesEveryCommittedDecision(long seed) {
        Random random = new Random(seed);
        List<Write> writes = new ArrayList<>();
        int clusters = 3 + random.nextInt(4);
        for (int i = 0; i < clusters; i++) {
            MemberClusterFixture cluster =
                    aCluster("c" + i)
                            .inRegion("cloud", "region-" + i % 3)
                            .withNodes(1 + random.nextInt(2), 16, 64)
                            .withLatency(1 + random.nextInt(100), "c" + (i + 1) % clusters);
            writes.add(Write.create(MemberCluster.key(cluster.name()), cluster.document()));
        }
        for (Division division : List.of(Division.Pack, Division.Even, Division.Capacity)) {
            PolicyFixture policy =
                    aPolicy(division.name().toLowerCase(java.util.Locale.ROOT))
                            .selectingLabelled("apps/v1", "Deployment", "how", division.name())
                            .dividing(division)
                            .withClientsAt("c" + random.nextInt(clusters), 1);
            if (division == Division.Even) {
                policy.withSpread("region", 2, 2, 0).withSpread("cluster", 1, 1, 0);
            }
            writes.add(
                    Write.create(
                            new ResourceKey(
                                    ResourceType.PLACEMENT_POLICIES,
                                    SHOP,
                                    policy.document().name()),
                            policy.document()));
        }
        for (int i = 0; i < WORKLOADS; i++) {
            Document deployment = deployment("w" + i, random);
            writes.add(
                    Write.create(
                            new ResourceKey(ResourceType.DEPLOYMENTS, SHOP, deployment.name()),
                            deployment));
        }
        state = state.apply(new StoreCommand.Transact(writes)).next();
        placeAll();

        DecisionReplayer replay = new DecisionReplayer(Scheduler.standard(), () -> state);
        List<Placement> placements =
                state.list(ResourceType.PLACEMENTS, SHOP).stream()
                        .map(object -> Placement.read(object.content()))
                        .toList();
        assertThat(placements)
                .hasSize(WORKLOADS)
                .allSatisfy(placement ->
                        assertThat(replay.explain(placement))
                                .as("%s, %s", placement.name(), placement.status().reason())
                                .map(Plan::clusters)
                                .contains(placement.spec().clusters()));
    }

    /** Runs the scheduling loop on the stored state until it is idle, as a new leader would. */
    private void placeAll() {
        SchedulingLoop loop = new SchedulingLoop(Scheduler.standard());
        List<StoredObject> objects = new ArrayList<>();
        state.types().forEach(type -> objects.addAll(state.list(type, Namespace.NONE)));
        ArrayDeque<SchedulingInput> inputs = new ArrayDeque<>();
        inputs.add(new SchedulingInput.Listed(state.revision(), objects));
        inputs.add(new SchedulingInput.LeadershipChanged(Optional.of(new Term(1))));
        while (!inputs.isEmpty()) {
            for (SchedulingEffect effect : loop.step(List.of(inputs.remove()), NOW).effects()) {
                if (effect instanceof SchedulingEffect.Commit commit) {
                    StateTransition stateTransition =
                            state.apply(new StoreCommand.CommitPlan(commit.commit()));
                    state = stateTransition.next();
                    inputs.add(new SchedulingInput.Changed(stateTransition.events()));
                    inputs.add(
                            new SchedulingInput.CommitCompleted(
                                    commit,
                                    ((StoreResult.PlanResult) stateTransition.result()).outcome()));
                }
            }
        }
    }

    private static Document deployment(String name, Random random) {
        return Document.parse(
                """
                {"apiVersion": "apps/v1", "kind": "Deployment",
                 "metadata": {"name": "%1$s", "namespace": "shop", "uid": "uid-%1$s", "labels": {"how": "%2$s"}},
                 "spec": {"replicas": %3$d, "template": {"spec": {"containers": [
                   {"name": "main", "resources": {"requests": {"cpu": "%4$dm", "memory": "%5$dMi"}}}]}}}}
                """
                        .formatted(
                                name,
                                List.of("Pack", "Even", "Capacity").get(random.nextInt(3)),
                                2 + random.nextInt(4),
                                100 + 100 * random.nextInt(18),
                                100 + 100 * random.nextInt(30)));
    }
}
