package dev.portolan.chaos.simulation;

import static dev.portolan.model.fixture.ClusterFixture.aCluster;
import static dev.portolan.model.fixture.PolicyFixture.aPolicy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.control.placement.Effect;
import dev.portolan.control.placement.Input;
import dev.portolan.control.placement.PlacementLoop;
import dev.portolan.control.placement.RecalledDecisions;
import dev.portolan.control.state.Applied;
import dev.portolan.control.state.Command;
import dev.portolan.control.state.FederationState;
import dev.portolan.control.state.Limits;
import dev.portolan.control.state.Result;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.control.Term;
import dev.portolan.model.fixture.ClusterFixture;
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

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/**
 * Tests that replaying a decision for {@code explain} reproduces it, even if the workloads were scheduled together and competed for scarce capacity.
 */
final class RecallTest {
    private static final Namespace SHOP = new Namespace("shop");
    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");
    private static final int WORKLOADS = 30;

    private FederationState state =
            FederationState.empty(Limits.INITIAL.withHistoryChanges(100_000));

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12})
    void explainsWhatWasDecided(long seed) {
        Random random = new Random(seed);
        List<Write> writes = new ArrayList<>();
        int clusters = 3 + random.nextInt(4);
        for (int i = 0; i < clusters; i++) {
            ClusterFixture cluster =
                    aCluster("c" + i)
                            .in("cloud", "region-" + i % 3)
                            .withNodes(1 + random.nextInt(2), 16, 64)
                            .at(1 + random.nextInt(100), "c" + (i + 1) % clusters);
            writes.add(Write.create(MemberCluster.key(cluster.name()), cluster.document()));
        }
        for (Division division : List.of(Division.Pack, Division.Even, Division.Capacity)) {
            PolicyFixture policy =
                    aPolicy(division.name().toLowerCase(java.util.Locale.ROOT))
                            .selectingLabelled("apps/v1", "Deployment", "how", division.name())
                            .dividing(division)
                            .withClientsAt("c" + random.nextInt(clusters), 1);
            if (division == Division.Even) {
                policy.spreading("region", 2, 2, 0).spreading("cluster", 1, 1, 0);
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
        state = state.apply(new Command.Transact(writes)).next();
        placeAll();

        RecalledDecisions recalled = new RecalledDecisions(Scheduler.standard(), () -> state);
        List<Placement> placements =
                state.list(ResourceType.PLACEMENTS, SHOP).stream()
                        .map(object -> Placement.read(object.content()))
                        .toList();
        assertThat(placements)
                .hasSize(WORKLOADS)
                .allSatisfy(placement ->
                        assertThat(recalled.review(placement))
                                .as("%s, %s", placement.name(), placement.status().reason())
                                .map(Plan::clusters)
                                .contains(placement.spec().clusters()));
    }

    /**
 * Runs the scheduling loop on the stored state until it is idle, as a new leader would.
 */
    private void placeAll() {
        PlacementLoop loop = new PlacementLoop(Scheduler.standard());
        List<StoredObject> objects = new ArrayList<>();
        state.types().forEach(type -> objects.addAll(state.list(type, Namespace.NONE)));
        ArrayDeque<Input> inputs = new ArrayDeque<>();
        inputs.add(new Input.Listed(state.revision(), objects));
        inputs.add(new Input.Led(Optional.of(new Term(1))));
        while (!inputs.isEmpty()) {
            for (Effect effect : loop.step(List.of(inputs.remove()), NOW).effects()) {
                if (effect instanceof Effect.Commit commit) {
                    Applied applied = state.apply(new Command.CommitPlan(commit.commit()));
                    state = applied.next();
                    inputs.add(new Input.Changed(applied.events()));
                    inputs.add(
                            new Input.Answered(
                                    commit, ((Result.Planned) applied.result()).outcome()));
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
