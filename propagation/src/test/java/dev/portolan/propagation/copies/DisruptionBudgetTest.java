package dev.portolan.propagation.copies;

import static dev.portolan.members.MemberTestManifests.json;
import static dev.portolan.model.fixture.MemberClusterFixture.aCluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;

import dev.portolan.control.store.InMemoryStore;
import dev.portolan.members.ManagedMetadata;
import dev.portolan.model.autoscale.Autoscaler;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Write;
import dev.portolan.model.workload.DisruptionBudget;
import dev.portolan.propagation.observe.ModelMember;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;

/** Tests a budget over three members, whose disruption controllers and evictions the test plays. */
class DisruptionBudgetTest {
    private static final ClusterName AMS = new ClusterName("ams");
    private static final ClusterName FRA = new ClusterName("fra");
    private static final ClusterName LON = new ClusterName("lon");
    private static final List<ClusterName> ALL = List.of(AMS, FRA, LON);
    private static final ResourceKey BUDGET =
            new ResourceKey(ResourceType.DISRUPTION_BUDGETS, Namespace.of("shop"), "web");

    @AutoClose private final InMemoryStore store = new InMemoryStore();
    private final Map<ClusterName, ModelMember> members = Maps.toMap(ALL, ModelMember::new);
    private final Map<ClusterName, Integer> healthy = new HashMap<>();
    private ModelFederation federation;
    private int share;

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '"',
            value = {
                "Divide, 1, 'minAvailable': 2, 2, 1",
                "Divide, 1, 'maxUnavailable': 1, 2, 1",
                "Divide, 3, 'minAvailable': '50%', 5, 4",
                "Divide, 2, 'maxUnavailable': '20%', 4, 2",
                "Divide, 1, 'minAvailable': 4, 4, 0",
                "Duplicate, 1, 'minAvailable': 2, 2, 1",
                "Duplicate, 3, 'minAvailable': 2, 2, 3",
                "Duplicate, 3, 'maxUnavailable': 1, 8, 1"
            })
    void membersTogetherAllowWhatTheStatusSays(
            String mode, int replicas, String amount, int desired, int allowed) {
        deploy(mode, replicas, amount);

        assertThat(status()).containsExactly(3 * replicas, 3 * replicas, desired, allowed);
        assertThat(ALL.stream().mapToInt(this::allowedIn).sum()).isEqualTo(allowed);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"'maxUnavailable': 1", "'maxUnavailable': '10%'", "'minAvailable': '50%'"})
    void aNewCopyAllowsNothingUntilItHasItsShare(String amount) {
        propagate("Divide", 2, amount, ALL);

        assertThat(ALL).map(this::allowedIn).containsOnly(0);
    }

    @Test
    void aBudgetInOneMemberIsCreatedAsWritten() {
        propagate("Divide", 2, "'maxUnavailable': 1", List.of(AMS));

        assertThat(copyIn(AMS).at("spec")).isEqualTo(template().at("spec"));
        assertThat(federation.writes).noneMatch(write -> write.contains("PATCH"));
    }

    @Test
    void aCordonAttractsTheDisruptionUntilItIsForgotten() {
        deploy("Divide", 1, "'minAvailable': 2");
        assertThat(holdersDuring(90)).containsAll(ALL);

        var _ =
                members.get(FRA)
                        .edit(
                                ResourceKey.of(ResourceType.NODES, "n0"),
                                root -> root.putObject("spec").put("unschedulable", true));
        assertThat(holdersDuring(200)).containsExactly(FRA);
        assertThat(holdersDuring(200)).containsAll(ALL);
    }

    @Test
    void theLatestRequestGetsTheDisruption() {
        deploy("Divide", 1, "'maxUnavailable': 1");
        for (ClusterName member : ALL) {
            var _ =
                    members.get(member)
                            .edit(
                                    BUDGET,
                                    root ->
                                            root.withObject("/metadata/annotations")
                                                    .put(
                                                            DisruptionBudget.EVICTION_REQUESTED,
                                                            Long.toString(
                                                                    federation
                                                                            .now()
                                                                            .getEpochSecond())));
            settle();
            assertThat(allowedIn(member)).isOne();
        }
    }

    @Test
    void aBudgetWithEnoughForAllCausesNoWrites() {
        deploy("Divide", 2, "'minAvailable': 2");
        federation.writes.clear();

        assertThat(holdersDuring(90)).containsAll(ALL);
        assertThat(federation.writes).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"'minAvailable': 2", "'maxUnavailable': 1"})
    void thePodsOfALostMemberUseUpTheBudget(String amount) {
        deploy("Divide", 1, amount);
        members.get(LON).toggleReady();

        assertThat(holdersDuring(90)).doesNotContain(AMS, FRA);
        assertThat(status()).containsExactly(3, 2, 2, 0);
    }

    @Test
    void anUnreadyPodMayGoOnlyWhileTheBudgetIsMet() {
        deploy("Divide", 1, "'minAvailable': 2");
        healthy.put(AMS, 0);
        settle();
        assertThat(copyIn(AMS).text("spec", "unhealthyPodEvictionPolicy")).isEqualTo("AlwaysAllow");

        healthy.put(FRA, 0);
        settle();
        assertThat(copyIn(AMS).has("spec", "unhealthyPodEvictionPolicy")).isFalse();
    }

    @Test
    void theStatusFollowsThePodsWhileAMemberRefusesAnEdit() {
        deploy("Divide", 2, "'minAvailable': 2");
        federation.refusing.add(LON);
        update(
                BUDGET,
                template()
                        .edit(root -> {
                            root.withObject("/metadata").put("generation", 1);
                            root.withObject("/spec").put("minAvailable", 3);
                        }));

        healthy.put(AMS, 1);
        settle();

        assertThat(template().at("status", "currentHealthy").asInt()).isEqualTo(5);
        assertThat(template().at("status", "observedGeneration").asInt()).isZero();

        federation.refusing.clear();
        federation.advance(Duration.ofMinutes(1));
        settle();
        assertThat(template().at("status", "observedGeneration").asInt()).isOne();
    }

    @Test
    void copiesGetTheWholeBudgetBackWhenItSelectsNoTemplate() {
        deploy("Divide", 1, "'minAvailable': '50%'");
        store.write(
                new Write.Delete(
                        new ResourceKey(ResourceType.DEPLOYMENTS, BUDGET.namespace(), "web"),
                        Optional.empty()));
        settle();

        assertThat(ALL)
                .allSatisfy(member ->
                        assertThat(copyIn(member).at("spec")).isEqualTo(template().at("spec")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"'minAvailable': 4", "'maxUnavailable': 2"})
    void lateWatchesTimeoutsAndNewLeadersNeverAllowTooMuch(String amount) {
        deploy("Divide", 2, amount);
        var random = new Random(1);
        int evictions = 0;
        for (int step = 0; step < 1000; step++) {
            ClusterName member = ALL.get(random.nextInt(3));
            switch (random.nextInt(12)) {
                case 0 -> {
                    int allowed = allowedIn(member);
                    evictions += allowed;
                    healthy.merge(member, -allowed, Integer::sum);
                }
                case 1, 2 -> healthy.put(member, share);
                case 3 -> federation.stalledWatches.add(member);
                case 4 -> federation.stalledWatches.clear();
                case 5 -> federation.patchesTimeOut = random.nextBoolean();
                default -> runDisruptionController(member);
            }
            if (step % 100 == 99) {
                federation = new ModelFederation(store, members, federation.now());
            }
            federation.advance(Duration.ofSeconds(random.nextInt(15)));
            assertThat(ALL.stream().mapToInt(name -> healthy.get(name) - allowedIn(name)).sum())
                    .as("step %d", step)
                    .isGreaterThanOrEqualTo(4);
        }
        assertThat(evictions).isGreaterThan(10);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'maxUnavailable': 1",
                "'minAvailable': '50%'",
                "'minAvailable': 2, 'unhealthyPodEvictionPolicy': 'IfHealthyBudget'"
            })
    void aKeptCopyGetsTheWholeBudgetBack(String amount) {
        deploy("Divide", 1, amount);
        update(
                BUDGET,
                template()
                        .edit(root ->
                                root.withObject("/metadata/annotations")
                                        .put("portolan.dev/on-delete", "Keep")));
        Document written = template();

        store.write(new Write.Delete(BUDGET, Optional.empty()));
        store.write(
                new Write.Delete(
                        new ResourceKey(
                                ResourceType.PLACEMENTS,
                                BUDGET.namespace(),
                                "web-poddisruptionbudget"),
                        Optional.empty()));
        settle();

        for (ClusterName member : ALL) {
            assertThat(copyIn(member).labels()).doesNotContainKey(ManagedMetadata.FEDERATION);
            assertThat(copyIn(member).at("spec")).isEqualTo(written.at("spec"));
        }
    }

    @Test
    void theOthersTakeTurnsWithWhatASuspendedMemberLeaves() {
        deploy("Divide", 3, "'minAvailable': 3");
        ResourceKey suspended = ResourceKey.of(ResourceType.MEMBER_CLUSTERS, LON.value());
        update(
                suspended,
                aCluster(LON.value())
                        .document()
                        .edit(root -> root.withObject("/spec").put("suspend", true)));
        healthy.put(AMS, 1);
        healthy.put(FRA, 2);
        settle();

        assertThat(holdersDuring(90)).containsAll(ALL);
        assertThat(ALL.stream().mapToInt(this::allowedIn).sum()).isEqualTo(3);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anEditDoesNotReachAMemberThatThePolicyMayNoLongerUse(boolean isPerMember) {
        deploy("Divide", 2, "'maxUnavailable': 3");
        var policy = new ResourceKey(ResourceType.PLACEMENT_POLICIES, BUDGET.namespace(), "web");
        update(
                policy,
                store.get(policy, ReadConsistency.LOCAL)
                        .orElseThrow()
                        .content()
                        .edit(root -> root.withObject("/status/author").put("user", "edda")));

        update(
                BUDGET,
                template()
                        .edit(root -> {
                            root.withObject("/spec").put("maxUnavailable", 0);
                            root.withObject("/metadata/annotations")
                                    .put(Autoscaler.PER_MEMBER_ANNOTATION, "" + isPerMember);
                        }));

        assertThat(ALL).map(this::allowedIn).containsOnly(1);
    }

    private void update(ResourceKey key, Document content) {
        store.write(
                Write.update(
                        key,
                        content,
                        store.get(key, ReadConsistency.LOCAL).orElseThrow().revision()));
        settle();
    }

    private void deploy(String mode, int replicas, String amount) {
        propagate(mode, replicas, amount, ALL);
        members.values().forEach(ModelMember::runControllers);
        settle();
    }

    private void propagate(String mode, int replicas, String amount, List<ClusterName> targets) {
        share = replicas;
        for (ClusterName member : ALL) {
            PropagationCostTest.create(
                    store, ResourceType.MEMBER_CLUSTERS, aCluster(member.value()).document());
            healthy.put(member, replicas);
        }
        create(
                ResourceType.PLACEMENT_POLICIES,
                "portolan.dev/v1alpha1",
                "PlacementPolicy",
                "'resourceSelectors': [{'apiVersion': 'apps/v1', 'kind': 'Deployment'}, {'apiVersion': 'policy/v1', 'kind': 'PodDisruptionBudget'}], 'replicas': {'mode': '%s'}"
                        .formatted(mode));
        create(
                ResourceType.DEPLOYMENTS,
                "apps/v1",
                "Deployment",
                "'template': {'metadata': {'labels': {'app': 'web'}}}");
        create(
                BUDGET.type(),
                "policy/v1",
                "PodDisruptionBudget",
                "'selector': {'matchLabels': {'app': 'web'}}, " + amount);
        place("apps/v1", "Deployment", replicas, targets);
        place("policy/v1", "PodDisruptionBudget", 0, targets);
        federation = new ModelFederation(store, members, Instant.EPOCH);
        federation.advance(Duration.ZERO);
    }

    private void create(ResourceType type, String apiVersion, String kind, String spec) {
        PropagationCostTest.create(
                store,
                type,
                json(
                        "{'apiVersion': '%s', 'kind': '%s', 'metadata': {'namespace': 'shop', 'name': 'web'}, 'spec': {%s}}"
                                .formatted(apiVersion, kind, spec)));
    }

    private void place(String apiVersion, String kind, int replicas, List<ClusterName> targets) {
        PropagationCostTest.create(
                store,
                ResourceType.PLACEMENTS,
                json(
                        """
                        {'metadata': {'namespace': 'shop', 'name': 'web-%s'},
                         'spec': {'workload': {'apiVersion': '%s', 'kind': '%s', 'name': 'web'},
                                  'policy': 'PlacementPolicy shop/web', 'replicas': %d, 'clusters': %s}}
                        """
                                .formatted(
                                        kind.toLowerCase(Locale.ROOT),
                                        apiVersion,
                                        kind,
                                        targets.size() * replicas,
                                        targets.stream()
                                                .map(member ->
                                                        "{'cluster': '%s', 'replicas': %d}"
                                                                .formatted(member, replicas))
                                                .toList())));
    }

    private Set<ClusterName> holdersDuring(int seconds) {
        Set<ClusterName> holders = new HashSet<>();
        Instant end = federation.now().plusSeconds(seconds);
        while (federation.now().isBefore(end)) {
            federation.advance(Duration.ofSeconds(5));
            settle();
            ALL.stream().filter(member -> allowedIn(member) > 0).forEach(holders::add);
        }
        return holders;
    }

    private void settle() {
        for (int round = 0; round < 4; round++) {
            ALL.forEach(this::runDisruptionController);
            federation.advance(Duration.ZERO);
        }
    }

    private void runDisruptionController(ClusterName member) {
        Document status =
                json(
                        "{'observedGeneration': %d, 'expectedPods': %d, 'currentHealthy': %d, 'desiredHealthy': %d, 'conditions': [{}]}"
                                .formatted(
                                        copyIn(member).at("metadata", "generation").asInt(1),
                                        share,
                                        healthy.get(member),
                                        floorIn(member)));
        if (!status.node().equals(copyIn(member).at("status"))) {
            var _ = members.get(member).edit(BUDGET, root -> root.set("status", status.node()));
        }
    }

    private int allowedIn(ClusterName member) {
        return Math.max(0, healthy.get(member) - floorIn(member));
    }

    private int floorIn(ClusterName member) {
        return (int) DisruptionBudget.read(copyIn(member)).desiredHealthy(share);
    }

    private Document copyIn(ClusterName member) {
        return members.get(member).find(BUDGET).orElseThrow();
    }

    private Document template() {
        return store.get(BUDGET, ReadConsistency.LOCAL).orElseThrow().content();
    }

    private List<Integer> status() {
        return Stream.of("expectedPods", "currentHealthy", "desiredHealthy", "disruptionsAllowed")
                .map(field -> template().at("status", field).asInt(-1))
                .toList();
    }
}
