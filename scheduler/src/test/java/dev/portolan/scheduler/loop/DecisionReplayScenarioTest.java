package dev.portolan.scheduler.loop;

import static dev.portolan.model.fixture.MemberClusterFixture.aCluster;
import static dev.portolan.model.fixture.PolicyFixture.aPolicy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.control.store.state.FederationState;
import dev.portolan.control.store.state.RetentionLimits;
import dev.portolan.control.store.state.StoreCommand;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.fixture.MemberClusterFixture;
import dev.portolan.model.fixture.PolicyFixture;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.Plan;
import dev.portolan.model.placement.StoreState;
import dev.portolan.model.policy.ReplicaRule.Division;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Write;
import dev.portolan.scheduler.Scheduler;
import dev.portolan.scheduler.loop.whatif.DecisionReplayer;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * Tests that replaying a decision for {@code explain} reproduces it, even if the workloads were
 * scheduled together and competed for scarce capacity.
 */
@Execution(ExecutionMode.CONCURRENT)
@Tag("long")
final class DecisionReplayScenarioTest {
    private static final Namespace SHOP = new Namespace("shop");

    private static final int WORKLOADS = 30;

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
        StoreState state =
                new SchedulingLoopHarness(
                                Scheduler.standard(),
                                FederationState.empty(
                                                RetentionLimits.INITIAL.withHistoryChanges(100_000))
                                        .apply(new StoreCommand.Transact(writes))
                                        .next())
                        .state();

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
