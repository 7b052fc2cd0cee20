package dev.portolan.control.store.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.control.Term;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.PlanCommitter.Commit;
import dev.portolan.model.placement.PlanCommitter.Committed;
import dev.portolan.model.placement.PlanCommitter.Outcome;
import dev.portolan.model.placement.PlanCommitter.OverQuota;
import dev.portolan.model.placement.PlanCommitter.QuotaViolation;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;

/**
 * Tests that the state machine enforces a namespace's PlacementQuotas when it commits a scheduling
 * decision (plan). Only plans that add replicas can be refused. The plan {@code fra=3,nyc=2} gives
 * the replicas per cluster; each requests one core, and the clusters have ample capacity.
 */
class QuotaLedgerTest {
    private static final List<String> CLUSTERS = List.of("fra", "nyc", "sin");
    private static final int SCHEDULERS = 6;
    private static final int COMMITS = 100;
    private FederationState state =
            FederationState.empty(RetentionLimits.INITIAL.withHistoryChanges(1000));

    @BeforeEach
    void createClusters() {
        CLUSTERS.forEach(
                name -> put(StateFixtures.clusterKey(name), StateFixtures.cluster(name, 1000, 0)));

        List.of("a", "b", "w0", "w1", "w2", "w3", "w4")
                .forEach(name -> put(StateFixtures.workloadKey(name), Document.parse("{}")));
    }

    @Test
    void sumsSurviveAnOverflowAndAreExactAfterIt() {
        commit("a", "fra=1");
        StoredObject small = state.get(StateFixtures.placementKey("a")).orElseThrow();
        var huge =
                new StoredObject(
                        small.key(),
                        small.revision(),
                        small.revision(),
                        small.content()
                                .edit(root ->
                                        root.withObject("/spec/request").put("memory", "1Pi")));
        CapacityLedger ledger = CapacityLedger.EMPTY;
        for (int i = 0; i <= 8_192; i++) {
            ledger = ledger.with(StateFixtures.placementKey("p" + i), huge);
        }
        for (int i = 0; i < 2; i++) {
            ledger = ledger.with(StateFixtures.placementKey("p" + i), null);
        }
        assertThat(ledger.freeFor(small.key(), new ClusterName("fra")).memory().value())
                .isEqualTo(-(8_191L << 50));
    }

    @Test
    void refusesPlanOverQuotaAndReportsAmounts() {
        putQuota("team", "\"hard\": {\"requests.cpu\": \"8\"}");
        assertThat(commit("a", "fra=3,nyc=2")).isInstanceOf(Committed.class);

        assertThat(commit("b", "fra=4"))
                .isInstanceOfSatisfying(
                        OverQuota.class,
                        overQuota ->
                                assertThat(overQuota.violations())
                                        .extracting(QuotaViolation::toString)
                                        .containsExactly(
                                                "quota team of namespace shop allows 8 cpu, of"
                                                    + " which other workloads use 5, but 4 replicas"
                                                    + " ask for 4"));
        assertThat(state.get(StateFixtures.placementKey("b"))).isEmpty();
        assertThat(commit("b", "fra=3")).isInstanceOf(Committed.class);
    }

    @Test
    void enforcesAllQuotasOfOwnNamespaceOnly() {
        putQuota("cores", "\"hard\": {\"cpu\": \"8\"}");
        putQuota("pods", "\"hard\": {\"pods\": \"2\"}");
        put(quotaKey("other", "none"), quotaOf("\"hard\": {\"pods\": \"0\"}"));

        assertThat(commit("a", "fra=3")).isInstanceOf(OverQuota.class);
        assertThat(commit("a", "fra=2")).isInstanceOf(Committed.class);
    }

    @Test
    void perClusterLimitUsesFirstMatchingEntry() {
        putQuota(
                "each",
                """
                "perCluster": [{"clusters": {"clusterNames": ["fra"]}, "hard": {"cpu": "1"}},
                               {"clusters": {"exclude": ["sin"]}, "hard": {"cpu": "3"}}]\
                """);

        assertThat(commit("a", "fra=2,nyc=4,sin=5"))
                .isInstanceOfSatisfying(
                        OverQuota.class,
                        overQuota ->
                                assertThat(overQuota.violations())
                                        .extracting(
                                                quotaViolation -> quotaViolation.limit().cluster())
                                        .containsExactly(
                                                Optional.of(new ClusterName("fra")),
                                                Optional.of(new ClusterName("nyc"))));
        assertThat(commit("a", "fra=1,nyc=3,sin=5")).isInstanceOf(Committed.class);
    }

    @Test
    void runningReplicasMayMoveOrShrinkAfterQuotaIsLowered() {
        commit("a", "fra=6");
        putQuota("team", "\"hard\": {\"cpu\": \"2\"}");

        assertThat(commit("a", "nyc=6")).isInstanceOf(Committed.class);
        assertThat(commit("a", "nyc=7")).isInstanceOf(OverQuota.class);
        assertThat(commit("a", "nyc=5")).isInstanceOf(Committed.class);
        assertThat(commit("a", "nyc=6")).isInstanceOf(OverQuota.class);
    }

    @Test
    void aQuotaThatIsRaisedOrRemovedAdmitsMore() {
        putQuota("team", "\"hard\": {\"cpu\": \"2\"}");
        assertThat(commit("a", "fra=4")).isInstanceOf(OverQuota.class);
        putQuota("team", "\"hard\": {\"cpu\": \"4\"}");
        assertThat(commit("a", "fra=4")).isInstanceOf(Committed.class);

        assertThat(commit("b", "fra=1")).isInstanceOf(OverQuota.class);
        apply(
                new StoreCommand.Transact(
                        List.of(new Write.Delete(quotaKey("shop", "team"), Optional.empty()))));
        assertThat(commit("b", "fra=1")).isInstanceOf(Committed.class);
    }

    @Test
    void snapshotPreservesQuotaUsageAndRefusals() {
        putQuota(
                "team",
                "\"hard\": {\"cpu\": \"5\"}, \"perCluster\": [{\"hard\": {\"pods\": \"4\"}}]");
        commit("a", "fra=4");
        StoreCommand.CommitPlan plan = plan(state, "b", "fra=2");
        StoreResult.SessionOpened opened =
                (StoreResult.SessionOpened) apply(new StoreCommand.OpenSession("node-1"));
        RequestId id = new RequestId(opened.client(), 1);
        StateTransition transition = state.apply(new CommandRequest(id, plan));
        assertThat(((StoreResult.PlanResult) transition.result()).outcome())
                .isInstanceOfSatisfying(
                        OverQuota.class,
                        overQuota -> assertThat(overQuota.violations()).hasSize(2));

        FederationState decoded = SnapshotCodec.decode(SnapshotCodec.encode(transition.next()));

        assertThat(decoded.resultOf(id)).contains(transition.result());
        assertThat(decoded.apply(plan).result()).isEqualTo(transition.result());
    }

    /**
     * Several schedulers plan on stale states while quotas change and Placements are created and
     * deleted.
     */
    @ParameterizedTest
    @MethodSource("dev.portolan.model.simulation.Seeds#all")
    void manySchedulersNeverReserveMoreThanTheQuotas(long seed) {
        Random random = new Random(seed);
        List<FederationState> schedulerViews = new ArrayList<>();
        for (int i = 0; i < SCHEDULERS; i++) {
            schedulerViews.add(state);
        }
        int totalLimit = 10;
        int perClusterLimit = 5;
        int committed = 0;
        for (int i = 0; i < COMMITS; i++) {
            int scheduler = random.nextInt(SCHEDULERS);
            Map<String, Integer> before = reserved();
            switch (random.nextInt(12)) {
                case 0 -> {
                    totalLimit = random.nextInt(20);
                    perClusterLimit = random.nextInt(8);
                    putQuota(
                            "team",
                            "\"hard\": {\"cpu\": \"%d\"}, \"perCluster\": [{\"hard\": {\"pods\": \"%d\"}}]"
                                    .formatted(totalLimit, perClusterLimit));
                }
                case 1 -> deletePlacement("w" + random.nextInt(5));
                case 2, 3, 4 -> schedulerViews.set(scheduler, state);
                default -> {
                    StoreCommand.CommitPlan plan =
                            randomPlan(schedulerViews.get(scheduler), random);
                    if (outcome(apply(plan)) instanceof Committed) {
                        committed++;
                    }
                }
            }
            Map<String, Integer> after = reserved();
            boolean hasQuota = state.get(quotaKey("shop", "team")).isPresent();
            for (Map.Entry<String, Integer> used : after.entrySet()) {
                int limit = used.getKey().equals("all") ? totalLimit : perClusterLimit;
                assertThat(used.getValue())
                        .as("seed %d, step %d: %s %s after %s", seed, i, totalLimit, after, before)
                        .isLessThanOrEqualTo(
                                hasQuota
                                        ? Math.max(limit, before.getOrDefault(used.getKey(), 0))
                                        : Integer.MAX_VALUE);
            }
            assertThat(state.ledger().quotas().reserved().get(StateFixtures.SHOP))
                    .map(namespaceTotals -> (int) namespaceTotals.total().pods())
                    .isEqualTo(Optional.of(after.get("all")).filter(sum -> sum > 0));
        }
        assertThat(committed).as("seed %d: committed plans", seed).isPositive();
    }

    /** Returns a plan that ignores quotas; the state machine must refuse it if it does not fit. */
    private static StoreCommand.CommitPlan randomPlan(FederationState view, Random random) {
        StringBuilder clusters = new StringBuilder();
        for (String cluster : CLUSTERS) {
            if (random.nextBoolean()) {
                clusters.append(clusters.isEmpty() ? "" : ",")
                        .append(cluster)
                        .append('=')
                        .append(1 + random.nextInt(4));
            }
        }
        return plan(view, "w" + random.nextInt(5), clusters.toString());
    }

    /** Recounts the replicas in the stored Placements, per cluster and in total (key "all"). */
    private Map<String, Integer> reserved() {
        Map<String, Integer> reserved = new TreeMap<>(Map.of("all", 0));
        for (StoredObject object : state.list(ResourceType.PLACEMENTS, StateFixtures.SHOP)) {
            Placement placement = Placement.read(object.content());
            placement
                    .spec()
                    .clusters()
                    .forEach(share -> {
                        reserved.merge("all", share.replicas(), Integer::sum);
                        reserved.merge(share.cluster().value(), share.replicas(), Integer::sum);
                    });
        }
        return reserved;
    }

    private void deletePlacement(String name) {
        apply(
                new StoreCommand.Transact(
                        List.of(
                                new Write.Delete(
                                        StateFixtures.placementKey(name), Optional.empty()))));
    }

    private void putQuota(String name, String spec) {
        put(
                quotaKey("shop", name),
                quotaOf(spec)
                        .edit(root ->
                                root.withObject("/metadata")
                                        .put("name", name)
                                        .put("namespace", "shop")));
    }

    private static Document quotaOf(String spec) {
        return Document.parse("{\"kind\": \"PlacementQuota\", \"spec\": {" + spec + "}}");
    }

    private static ResourceKey quotaKey(String namespace, String name) {
        return new ResourceKey(ResourceType.PLACEMENT_QUOTAS, Namespace.of(namespace), name);
    }

    private Outcome commit(String name, String clusters) {
        return outcome(apply(plan(state, name, clusters)));
    }

    private static StoreCommand.CommitPlan plan(
            FederationState view, String name, String clusters) {
        Commit commit = StateFixtures.commit(view, name, clusters, new Term(1));
        return new StoreCommand.CommitPlan(commit);
    }

    private static Outcome outcome(StoreResult result) {
        return ((StoreResult.PlanResult) result).outcome();
    }

    private void put(ResourceKey key, Document content) {
        apply(
                new StoreCommand.Transact(
                        List.of(
                                state.get(key).isEmpty()
                                        ? Write.create(key, content)
                                        : new Write.Update(key, content, Optional.empty()))));
    }

    private StoreResult apply(StoreCommand command) {
        StateTransition transition = state.apply(command);
        state = transition.next();
        return transition.result();
    }
}
