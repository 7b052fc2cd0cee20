package dev.portolan.scheduler.loop;

import static dev.portolan.model.fixture.MemberClusterFixture.aCluster;
import static dev.portolan.model.fixture.PolicyFixture.aPolicy;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;

import dev.portolan.model.cluster.Taint;
import dev.portolan.model.fixture.MemberClusterFixture;
import dev.portolan.model.fixture.PolicyFixture;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.policy.ReplicaRule;
import dev.portolan.model.rebalance.RebalanceBudget;
import dev.portolan.model.resource.Document;
import dev.portolan.model.workload.StatefulSetOrdinals;
import dev.portolan.scheduler.Scheduler;
import dev.portolan.scheduler.loop.rebalancing.RebalancePlanner;
import dev.portolan.scheduler.rebalance.Rebalancer;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** Tests the ordinals of a divided StatefulSet. A layout has the member of each ordinal, from 0. */
class StatefulSetOrdinalsTest {
    private final SchedulingLoopHarness harness =
            new SchedulingLoopHarness(Scheduler.standard())
                    .with(member("a"), member("b"))
                    .with(evenly());
    private Document template = SchedulingManifests.statefulSet("db", "fast");

    @Test
    void scalingChangesOnlyTheHighestOrdinals() {
        assertThat(scale(4)).isEqualTo("aabb");
        assertThat(scale(6)).isEqualTo("aabbbb");
        assertThat(placement().status().reason()).contains("pods keep their ordinals");
        assertThat(scale(1)).isEqualTo("a");
        assertThat(scale(0)).isEmpty();
        harness.with(member("c"));
        assertThat(scale(3)).isEqualTo("aab");
        assertThat(scale(8)).isEqualTo("aabbbbcc");
    }

    @Test
    void aLimitOfTheLastMemberLeavesReplicasUnplaced() {
        harness.with(evenly().withReplicaLimits(0, 3, "b"));
        scale(4);
        assertThat(scale(6)).isEqualTo("aabbb");
        assertThat(placement().status().unplaced()).isEqualTo(1);
    }

    @Test
    void theAuthorsFirstOrdinalMovesNoPod() {
        assertThat(scale(2, 4)).isEqualTo("..aabb");
        harness.apply(
                withClaims(member("a"), List.of(2, 3)), withClaims(member("b"), List.of(4, 5)));
        assertThat(scale(3, 4)).isEqualTo("...abbb");
        assertThat(scale(5, 1)).isEqualTo(".....b");
        assertThat(scale(0, 6)).isEqualTo("aaaabb");
    }

    @Test
    void aRecreatedStatefulSetFindsEachClaim() {
        harness.apply(
                withClaims(member("a"), List.of(3)), withClaims(member("b"), List.of(0, 1, 2)));
        assertThat(scale(2)).isEqualTo("bb");
        assertThat(scale(5)).isEqualTo("bbbaa");
    }

    @Test
    void podsThatRepeatTheirOrdinalsKeepTheirClaims() {
        harness.apply(
                withClaims(member("a"), List.of(0, 1)), withClaims(member("b"), List.of(0, 1)));
        assertThat(scale(4)).isEqualTo("**");
        assertThat(scale(6)).isEqualTo("***");
        assertThat(placement().status().reason()).contains("ordinals repeat");
    }

    @Test
    void adoptedPodsKeepTheirOrdinals() {
        template = template.edit(root -> root.withObject("/spec").remove("volumeClaimTemplates"));
        harness.apply(
                member("a")
                        .document()
                        .edit(root ->
                                root.withObject("/status/adoptable")
                                        .put("shop/db-statefulset", 2)
                                        .put("shop/db-statefulset/firstOrdinal", 2)),
                member("b")
                        .document()
                        .edit(root ->
                                root.withObject("/status/adoptable")
                                        .put("shop/db-statefulset", 2)));
        assertThat(scale(4)).isEqualTo("bbaa");
        assertThat(scale(6)).isEqualTo("bbbaaa");
    }

    @Test
    void podsBelowThePartitionStayInTheirMembers() {
        template = template.edit(root -> root.withObject("/spec").remove("volumeClaimTemplates"));
        harness.with(member("c"));
        assertThat(scale(5)).isEqualTo("aabbc");

        setPartition(4);
        assertThat(scale(3)).isEqualTo("aab");
        assertThat(placement().status().reason()).contains("pods below the partition");
        harness.with(member("d"));
        assertThat(layout()).isEqualTo("aab");

        setPartition(0);
        assertThat(scale(3).chars().distinct()).hasSize(3);
    }

    @Test
    void podsBelowThePartitionLeaveADrainedMemberAndMakeRoomForMore() {
        template = template.edit(root -> root.withObject("/spec").remove("volumeClaimTemplates"));
        setPartition(4);
        harness.with(evenly().withReplicaLimits(0, 2, "b"));
        assertThat(scale(4)).isEqualTo("aabb");
        assertThat(scale(6)).isEqualTo("aaaabb");
        harness.with(drained("b"));
        assertThat(layout()).isEqualTo("aaaaaa");
    }

    @Test
    void aRebalanceLeavesAPartitionedRolloutAlone() {
        template = template.edit(root -> root.withObject("/spec").remove("volumeClaimTemplates"));
        harness.with(evenly().withoutRescheduling());
        scale(6);
        harness.with(member("c"));
        var planner = new RebalancePlanner(Rebalancer.standard(), harness::state, harness::now);
        var budget = new RebalanceBudget(10, 10);
        assertThat(planner.propose(budget).waves()).isNotEmpty();

        setPartition(4);
        scale(6);

        assertThat(planner.propose(budget).waves()).isEmpty();
    }

    private void setPartition(int partition) {
        template =
                template.edit(root ->
                        root.withObject("/spec/updateStrategy/rollingUpdate")
                                .put("partition", partition));
    }

    @Test
    void aFailoverMovesOnlyThePodsOfTheLostMember() {
        harness.with(member("c"));
        scale(6);
        harness.with(drained("a"));
        assertThat(layout()).isEqualTo("aabbcc");
        harness.with(evenly().withoutVolumeAffinity());
        assertThat(layout()).isEqualTo("bbbbcc");
        harness.with(member("a"));
        assertThat(layout()).isEqualTo("bbaacc");
    }

    @Test
    void anOverrideForAnotherStatefulSetRenumbersNoPod() {
        scale(4);
        harness.with(evenly().withOverride(numbering("other")));
        assertThat(scale(2)).isEqualTo("aa");
    }

    @Test
    void podsThatAnOverrideNumbersGrowInEveryMember() {
        harness.with(evenly().withOverride(numbering("db")));
        scale(4);
        assertThat(scale(6)).isEqualTo("***");
    }

    private static String numbering(String statefulSet) {
        return """
        {'name': 'numbers', 'clusters': {'clusterNames': ['b']},
         'resourceSelectors': [{'apiVersion': 'apps/v1', 'kind': 'StatefulSet', 'name': '%s'}],
         'jsonPatch': [{'op': 'add', 'path': '/spec/ordinals', 'value': {'start': 100}}]}
        """
                .formatted(statefulSet);
    }

    @Test
    void protectedPodsKeepTheirOrdinalsInEveryPrimary() {
        harness.apply(SchedulingManifests.protectedApplication("db", "a", "a"));
        assertThat(scale(2, 3)).isEqualTo("..aaa");
        harness.apply(
                withClaims(member("a"), List.of(2, 3, 4)),
                SchedulingManifests.protectedApplication("db", "a", "b"));
        assertThat(layout()).isEqualTo("..bbb");
        assertThat(scale(2, 1)).isEqualTo("..b");
        harness.apply(SchedulingManifests.protectedApplication("db", "a", "a"));
        assertThat(scale(2, 4)).isEqualTo("..aaaa");
    }

    @Test
    void duplicatesHaveAllOrdinals() {
        scale(4);
        harness.with(aPolicy("all").selecting("apps/v1", "StatefulSet"));
        assertThat(layout()).isEqualTo("****");
    }

    @Test
    void podsReturnToTheirClaimsAfterDuplicate() {
        harness.apply(
                withClaims(member("a"), List.of(3)), withClaims(member("b"), List.of(0, 1, 2)));
        assertThat(scale(4)).isEqualTo("bbba");
        for (List<String> names : List.of(List.of("a", "b"), List.of("a", "b", "c"))) {
            harness.with(aPolicy("all").selecting("apps/v1", "StatefulSet"));
            names.forEach(name -> harness.apply(withClaims(member(name), List.of(0, 1, 2, 3))));
            assertThat(layout()).isEqualTo("****");
            harness.with(evenly());
            assertThat(layout()).isEqualTo("bbba");
            assertThat(scale(2)).isEqualTo("bb");
            assertThat(scale(4)).isEqualTo("bbba");
        }
    }

    @Test
    void theOnlyMemberKeepsAllPodsAfterDuplicate() {
        harness.apply(withClaims(member("b"), List.of(0, 1, 2, 3)));
        assertThat(scale(4)).isEqualTo("bbbb");
        harness.with(aPolicy("all").selecting("apps/v1", "StatefulSet")).with(evenly());
        assertThat(layout()).isEqualTo("bbbb");
    }

    @Test
    void theRangesOutliveThePolicy() {
        scale(4);
        scale(6);
        harness.delete(evenly().document()).advanceTime(Duration.ofHours(1)).with(evenly());
        assertThat(layout()).isEqualTo("aabbbb");
        harness.with(aPolicy("all").selecting("apps/v1", "StatefulSet"));
        harness.delete(evenly().document()).advanceTime(Duration.ofHours(1));
        assertThat(layout()).isEqualTo("******");
        harness.with(evenly());
        assertThat(layout()).isEqualTo("aabbbb");
    }

    @Test
    void noHistoryPartsAnOrdinalFromItsClaim() {
        var random = new Random(1);
        for (int round = 0; round < 30; round++) {
            Map<Integer, Character> claims = new HashMap<>();
            for (int step = 0; step < 12; step++) {
                for (String name : List.of("a", "b", "c")) {
                    harness.apply(
                            withClaims(
                                    random.nextInt(6) == 0 ? drained(name) : member(name),
                                    Maps.filterValues(claims, holder -> holder == name.charAt(0))
                                            .keySet()));
                }
                String layout = scale(random.nextInt(3), random.nextInt(step + 3));
                assertThat(layout).doesNotContain("*");
                for (int ordinal = 0; ordinal < layout.length(); ordinal++) {
                    char member = layout.charAt(ordinal);
                    if (member != '.') {
                        assertThat(claims.computeIfAbsent(ordinal, _ -> member))
                                .as("round %d: %s with the claims %s", round, layout, claims)
                                .isEqualTo(member);
                    }
                }
            }
            harness.delete(template);
        }
    }

    private String scale(int replicas) {
        return scale(0, replicas);
    }

    private String scale(int start, int replicas) {
        template =
                template.edit(root ->
                        root.withObject("/spec")
                                .put("replicas", replicas)
                                .putObject("ordinals")
                                .put("start", start));
        harness.apply(template);
        return layout();
    }

    /** A dot is an ordinal without a member, and an asterisk one with several. */
    private String layout() {
        char[] members = ".".repeat(20).toCharArray();
        placement()
                .spec()
                .assignedOrdinals(StatefulSetOrdinals.start(template))
                .forEach((member, range) -> {
                    for (int i = (int) range.start(); i < range.end(); i++) {
                        members[i] = members[i] == '.' ? member.value().charAt(0) : '*';
                    }
                });
        return new String(members).replaceFirst("[.]+$", "");
    }

    private Placement placement() {
        return harness.findPlacement("db-statefulset").orElseThrow();
    }

    private static PolicyFixture evenly() {
        return aPolicy("all")
                .selecting("apps/v1", "StatefulSet")
                .dividing(ReplicaRule.Division.Even);
    }

    private static MemberClusterFixture member(String name) {
        return aCluster(name).withCores(32).withStorageClass("fast", "ssd");
    }

    private static MemberClusterFixture drained(String name) {
        return member(name).withTaint(Taint.DRAINED, "", Taint.Effect.NoExecute);
    }

    private static Document withClaims(MemberClusterFixture member, Collection<Integer> ordinals) {
        return member.document()
                .edit(root ->
                        ordinals.forEach(ordinal ->
                                root.withArray("/status/volumeClaims/shop")
                                        .add("data-db-" + ordinal)));
    }
}
