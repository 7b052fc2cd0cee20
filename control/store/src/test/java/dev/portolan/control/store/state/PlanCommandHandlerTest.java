package dev.portolan.control.store.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.NodeGroup;
import dev.portolan.model.control.Term;
import dev.portolan.model.fixture.MemberClusterFixture;
import dev.portolan.model.placement.PlanCommitter.CapacityShortage;
import dev.portolan.model.placement.PlanCommitter.Commit;
import dev.portolan.model.placement.PlanCommitter.Committed;
import dev.portolan.model.placement.PlanCommitter.Outcome;
import dev.portolan.model.placement.PlanCommitter.Refused;
import dev.portolan.model.placement.PlanCommitter.Stale;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Tests that the state machine commits a scheduling decision (plan) only if its inputs are current
 * and the replicas it adds still fit. Cluster {@code fra} has 10 cores, 2 of them used by pods that
 * Portolan did not place. The plan {@code fra=8} puts eight replicas there, and each requests one
 * core.
 */
class PlanCommandHandlerTest {
    private FederationState state =
            FederationState.empty(RetentionLimits.INITIAL.withHistoryChanges(1000));

    @BeforeEach
    void createClusters() {
        put(StateFixtures.clusterKey("fra"), StateFixtures.cluster("fra", 10, 2));
        put(StateFixtures.clusterKey("nyc"), StateFixtures.cluster("nyc", 4, 0));
    }

    @Test
    void commitsPlanThatFits() {
        assertThat(commit("a", "fra=8")).isInstanceOf(Committed.class);
    }

    @Test
    void refusesPlanAboveFreeCapacityAndReportsShortage() {
        commit("a", "fra=5");

        assertThat(commit("b", "fra=4"))
                .isInstanceOfSatisfying(
                        Refused.class,
                        refused -> {
                            CapacityShortage shortage = refused.shortages().getFirst();
                            assertThat(shortage.cluster()).isEqualTo(new ClusterName("fra"));
                            assertThat(shortage.resource()).isEqualTo("cpu");
                            assertThat(shortage.requested().display("cpu")).isEqualTo("4");
                            assertThat(shortage.free().display("cpu")).isEqualTo("3");
                        });
        assertThat(state.get(StateFixtures.placementKey("b"))).isEmpty();
    }

    @Test
    void countsNodeGroupsAlsoAfterASnapshot() {
        var group =
                new NodeGroup(
                        "auto",
                        Map.of("group", "auto"),
                        List.of(),
                        MemberClusterFixture.nodeCapacity(4, 16),
                        2);
        put(
                StateFixtures.clusterKey("nyc"),
                StateFixtures.cluster("nyc", 4, 0)
                        .edit(root ->
                                root.withObject("/spec")
                                        .set("nodeGroups", Json.array(List.of(group)))));

        assertThat(commit("a", "nyc=5")).isInstanceOf(Committed.class);

        state = SnapshotCodec.decode(SnapshotCodec.encode(state));
        assertThat(commit("b", "nyc=8")).isInstanceOf(Refused.class);
        assertThat(commit("b", "nyc=7")).isInstanceOf(Committed.class);
    }

    @Test
    void countsRequestsThatDifferByMember() {
        put(
                StateFixtures.placementKey("a"),
                StateFixtures.placement("a", "fra=2", "")
                        .edit(root ->
                                root.withObject("/spec/clusters/0/request")
                                        .put("cpu", "3")
                                        .put("pods", "1")));

        assertThat(commit("b", "fra=3")).isInstanceOf(Refused.class);
        assertThat(commit("b", "fra=1")).isInstanceOf(Committed.class);
        assertThat(commit("b", "fra=2")).isInstanceOf(Committed.class);
    }

    @Test
    void chargesObservedUsageWhenItExceedsReservation() {
        commit("a", "fra=2");
        put(StateFixtures.placementKey("a"), StateFixtures.placement("a", "fra=2", "fra=6"));

        assertThat(commit("b", "fra=3")).isInstanceOf(Refused.class);
        assertThat(commit("b", "fra=2")).isInstanceOf(Committed.class);
    }

    @Test
    void allowsKeepingOrShrinkingOnFullCluster() {
        commit("a", "fra=8");
        put(StateFixtures.clusterKey("fra"), StateFixtures.cluster("fra", 6, 2));

        assertThat(commit("a", "fra=8,nyc=1")).isInstanceOf(Committed.class);
        assertThat(commit("a", "fra=7")).isInstanceOf(Committed.class);
        assertThat(commit("a", "fra=8")).isInstanceOf(Refused.class);
    }

    @Test
    void doesNotCountTheReservationThatIsReplaced() {
        commit("a", "fra=6");

        assertThat(commit("a", "fra=8")).isInstanceOf(Committed.class);
    }

    @Test
    void deletingPlacementFreesItsCapacity() {
        commit("a", "fra=8");
        apply(
                new StoreCommand.Transact(
                        List.of(
                                new Write.Delete(
                                        StateFixtures.placementKey("a"), Optional.empty()))));

        assertThat(commit("b", "fra=8")).isInstanceOf(Committed.class);
    }

    @Test
    void planIsStaleIfClusterIsUnknown() {
        assertThat(commit("a", "rio=1"))
                .isInstanceOfSatisfying(
                        Stale.class, stale -> assertThat(stale.message()).contains("rio"));
    }

    @Test
    void planIsStaleIfPlacementOrWorkloadChanged() {
        commit("a", "fra=1");
        Commit old = StateFixtures.commit(state, "a", "fra=2", new Term(1));
        commit("a", "fra=3");

        assertThat(outcome(apply(new StoreCommand.CommitPlan(old)))).isInstanceOf(Stale.class);

        Commit next = StateFixtures.commit(state, "a", "fra=2", new Term(1));
        put(StateFixtures.workloadKey("a"), Document.parse("{\"spec\": {\"replicas\": 7}}"));
        assertThat(outcome(apply(new StoreCommand.CommitPlan(next)))).isInstanceOf(Stale.class);
    }

    @Test
    void planIsStaleIfItsTermIsOld() {
        apply(new StoreCommand.BeginTerm(new Term(5)));

        assertThat(commit("a", "fra=1"))
                .isInstanceOfSatisfying(
                        Stale.class,
                        stale -> assertThat(stale.message()).contains("term 1 is over"));
    }

    @Test
    void planIsStaleIfItsRequestOverflows() {
        assertThat(commit("a", "fra=2147483647", "9000000000000000000")).isInstanceOf(Stale.class);
        assertThat(commit("b", "fra=8")).isInstanceOf(Committed.class);
    }

    @Test
    void keepsTheRevisionOfAPlanThatChangesNothing() {
        Revision first = ((Committed) commit("a", "fra=1")).revision();

        assertThat(commit("a", "fra=1")).isEqualTo(new Committed(first));
    }

    private Outcome commit(String name, String clusters) {
        return commit(name, clusters, "1");
    }

    private Outcome commit(String name, String clusters, String cpu) {
        ResourceKey workload = StateFixtures.workloadKey(name);
        if (state.get(workload).isEmpty()) {
            put(workload, Document.parse("{\"spec\": {}}"));
        }
        Commit commit = StateFixtures.commit(state, name, clusters, new Term(1), cpu);
        return outcome(apply(new StoreCommand.CommitPlan(commit)));
    }

    private static Outcome outcome(StoreResult result) {
        return ((StoreResult.PlanResult) result).outcome();
    }

    private void put(ResourceKey key, Document content) {
        Optional<Revision> currentRevision = state.get(key).map(StoredObject::revision);
        apply(
                new StoreCommand.Transact(
                        List.of(
                                currentRevision.isEmpty()
                                        ? Write.create(key, content)
                                        : new Write.Update(key, content, currentRevision))));
    }

    private StoreResult apply(StoreCommand command) {
        StateTransition transition = state.apply(command);
        state = transition.next();
        return transition.result();
    }
}
