package dev.portolan.scheduler.loop;

import static dev.portolan.model.fixture.MemberClusterFixture.aCluster;
import static dev.portolan.model.fixture.PolicyFixture.aPolicy;
import static dev.portolan.scheduler.loop.DemandFixtures.evenly;
import static dev.portolan.scheduler.loop.DemandFixtures.inGang;
import static dev.portolan.scheduler.loop.DemandFixtures.pool;
import static dev.portolan.scheduler.loop.SchedulingManifests.cpuOverride;
import static dev.portolan.scheduler.loop.SchedulingManifests.deployment;
import static dev.portolan.scheduler.loop.SchedulingManifests.overridePolicy;
import static dev.portolan.scheduler.loop.SchedulingManifests.patchOverride;
import static dev.portolan.scheduler.loop.SchedulingManifests.quota;
import static dev.portolan.scheduler.loop.SchedulingManifests.service;
import static dev.portolan.scheduler.loop.SchedulingManifests.statefulSet;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.Taint;
import dev.portolan.model.fixture.PolicyFixture;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.PlacementPreview;
import dev.portolan.model.placement.Plan;
import dev.portolan.model.placement.WhatIf;
import dev.portolan.model.rebalance.RebalanceBudget;
import dev.portolan.model.rebalance.ReplicaMove;
import dev.portolan.model.resource.Document;
import dev.portolan.scheduler.Scheduler;
import dev.portolan.scheduler.loop.rebalancing.RebalancePlanner;
import dev.portolan.scheduler.loop.whatif.DecisionReplayer;
import dev.portolan.scheduler.loop.whatif.SimulatedWhatIf;
import dev.portolan.scheduler.rebalance.Rebalancer;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Tests that the loop counts a workload as the overrides render it for each member. Members {@code
 * fra} and {@code lon} have 8 cores each, and a pod requests one unless it is overridden.
 */
final class OverriddenDemandTest {
    private static final String WEB = "web-deployment";
    private static final ClusterName LON = new ClusterName("lon");

    private final SchedulingLoopHarness harness =
            new SchedulingLoopHarness(Scheduler.standard())
                    .with(aCluster("fra").withCores(8), aCluster("lon").withCores(8));

    @Test
    void fitsAndReservesEachMembersOwnRequest() {
        harness.with(
                        evenly().selecting("apps/v1", "Deployment", "web")
                                .withOverride(cpuOverride("lon", "3")))
                .apply(deployment("web", 8, "1"));

        assertThat(harness.replicasByCluster(WEB)).hasToString("{fra=6, lon=2}");
        assertThat(web().spec().clusters())
                .map(share -> share.request().map(pod -> pod.display("cpu")))
                .containsExactly(Optional.empty(), Optional.of("3"));
        assertThat(web().status().history().getFirst().clusters())
                .allMatch(share -> share.request().isEmpty());
        assertThat(explain().verdicts().getLast().reason())
                .startsWith(
                        "gets 2 of 8 replicas, each requesting 3 cpu and 64Mi memory in this"
                                + " member; has room for 2 replicas");

        harness.with(aPolicy("other").selecting("apps/v1", "Deployment", "other").onClusters("lon"))
                .apply(deployment("other", 5, "1"));
        assertThat(harness.replicasByCluster("other-deployment")).hasToString("{lon=2}");
    }

    @Test
    void commitsMoreOfASmallerPodThanOfTheTemplates() {
        harness.with(evenly().withOverride(cpuOverride("lon", "500m")))
                .apply(deployment("web", 99, "1"));

        assertThat(harness.replicasByCluster(WEB)).hasToString("{fra=8, lon=16}");
    }

    @ParameterizedTest
    @CsvSource({"2, '{fra=4, lon=4}', 8", "3, '{fra=6, lon=2}', 6", "9, '{fra=8}', 0"})
    void replicasThatAnOverrideEnlargesBeyondTheirMemberMove(
            String cpu, String shares, String reserved) {
        harness.with(evenly()).apply(deployment("web", 8, "1"));

        harness.with(evenly().withOverride(cpuOverride("lon", cpu)));

        assertThat(harness.replicasByCluster(WEB)).hasToString(shares);
        assertThat(web().spec().reservedOn(LON).display("cpu")).isEqualTo(reserved);
    }

    @Test
    void replicasMoveIfTheOverrideThatMadeThemFitIsRemoved() {
        harness.with(evenly().onClusters("lon").withOverride(cpuOverride("lon", "500m")))
                .apply(deployment("web", 12, "1"));

        harness.with(evenly().avoidingDisruption());

        assertThat(harness.replicasByCluster(WEB)).hasToString("{fra=4, lon=8}");
    }

    @Test
    void enlargedReplicasStayIfTheyFitNowhere() {
        harness.with(evenly()).apply(deployment("web", 16, "1"));

        harness.with(evenly().withOverride(cpuOverride("lon", "100")));

        assertThat(harness.replicasByCluster(WEB)).hasToString("{fra=8, lon=8}");
    }

    @Test
    void anObjectThatOnlyAnOverrideRefersToFollowsToThatMember() {
        harness.with(
                        evenly().withOverride(
                                        patchOverride(
                                                        "lon",
                                                        "/spec/template/spec/imagePullSecrets",
                                                        "[{'name': 'mirror'}]")
                                                .replace("replace", "add")))
                .apply(deployment("web", 2, "1"));

        assertThat(web().spec().dependencies())
                .containsExactly(
                        new Placement.Dependency("", "configmaps", "web-settings", List.of()),
                        new Placement.Dependency("", "secrets", "mirror", List.of(LON)));
    }

    @Test
    void usesEachMembersOwnNodeSelector() {
        harness.with(
                        aCluster("fra").andPool(8, pool("hdd")),
                        aCluster("lon").andPool(8, pool("nvme")))
                .with(
                        evenly().withOverride(
                                        patchOverride(
                                                "lon",
                                                "/spec/template/spec/nodeSelector/disk",
                                                "'nvme'")))
                .apply(
                        deployment("web", 4, "1")
                                .edit(root ->
                                        root.withObject("/spec/template/spec/nodeSelector")
                                                .put("disk", "ssd")));

        assertThat(harness.replicasByCluster(WEB)).hasToString("{lon=4}");
    }

    @Test
    void anOverriddenCountBecomesTheShareOfADuplicate() {
        harness.apply(deployment("web", 3, "1"));

        assertThat(countsWith(3, 5)).isEqualTo("{fra=3, lon=5} of 3, 0 unplaced");
        assertThat(web().status().reason())
                .isEqualTo("3 replicas for each cluster, unless overridden: 3 on fra and 5 on lon");
        assertThat(countsWith(3, 9)).isEqualTo("{fra=3, lon=8} of 3, 1 unplaced");
        assertThat(countsWith(2, 0)).isEqualTo("{fra=2, lon=0} of 2, 0 unplaced");
        assertThat(countsWith(0, 0)).isEqualTo("{fra=0, lon=0} of 0, 0 unplaced");
        harness.apply(deployment("web", 0, "1"));
        assertThat(countsWith(0, 2)).isEqualTo("{fra=0, lon=2} of 0, 0 unplaced");
    }

    @Test
    void aScaleUpThatChangesNoShareIsRecordedAsDecided() {
        harness.apply(deployment("web", 3, "1"));
        String counts = countsWith(2, 0);
        assertThat(web().spec().templateReplicas()).contains(3);

        harness.apply(deployment("web", 4, "1"));

        assertThat(countsWith(2, 0)).isEqualTo(counts);
        assertThat(web().spec().templateReplicas()).contains(4);
    }

    @Test
    void aMemberWithoutReplicasDoesNotReplaceTheLastRunningCopy() {
        harness.apply(deployment("web", 3, "1"));
        assertThat(countsWith(3, 0)).startsWith("{fra=3, lon=0}");

        harness.with(aCluster("fra").withCores(8).withTaint("gone", "", Taint.Effect.NoExecute));
        assertThat(harness.replicasByCluster(WEB)).hasToString("{fra=3, lon=0}");
    }

    @Test
    void aNewLabelChangesTheReservationEvenIfThePolicyIgnoresClusterChanges() {
        harness.with(
                        evenly().withoutRescheduling()
                                .withOverride(
                                        cpuOverride("lon", "2")
                                                .replace(
                                                        "'clusterNames': ['lon']",
                                                        "'labelSelector': {'matchLabels': {'size':"
                                                                + " 'large'}}")))
                .apply(deployment("web", 4, "1"));
        assertThat(web().spec().reservedOn(LON).display("cpu")).isEqualTo("2");

        harness.with(aCluster("lon").withCores(8).withLabel("size", "large"));
        assertThat(web().spec().reservedOn(LON).display("cpu")).isEqualTo("4");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'env': [{'name': 'ZONE', 'valueExpression': 'cluster.labels.zone'}]",
                "'jsonPatch': [{'op': 'replace', 'path': '/spec/template/spec/missing', 'value':"
                        + " 1}]",
                "'jsonPatch': [{'op': 'replace', 'path':"
                        + " '/spec/template/spec/containers/0/resources/requests/cpu', 'value':"
                        + " 'much'}]"
            })
    void aMemberWhoseOverrideFailsKeepsItsReplicasAndGetsNoMore(String change) {
        String broken = "{'name': 'broken', 'clusters': {'clusterNames': ['lon']}, " + change + "}";
        harness.with(evenly()).apply(deployment("web", 4, "1"));

        harness.with(evenly().withOverride(broken))
                .apply(deployment("web", 8, "1"), deployment("new", 2, "1"));

        assertThat(harness.replicasByCluster(WEB)).hasToString("{fra=6, lon=2}");
        assertThat(explain().verdicts().getLast().reason())
                .startsWith(
                        "keeps 2 replicas and takes no new ones, because override"
                                + " \"OverridePolicy/p/broken\" fails for member lon: ");
        assertThat(harness.replicasByCluster("new-deployment")).hasToString("{fra=2}");
        assertThat(harness.findPlacement("new-deployment").orElseThrow().status().reason())
                .contains("override \"OverridePolicy/p/broken\" fails for member lon: ");
        assertThat(harness.events).anyMatch(event -> event.reason().equals("OverrideFailed"));
    }

    @Test
    void aFailingOverrideLeavesTheReservationOfTheRunningCopy() {
        harness.with(aPolicy("p").withOverride(cpuOverride("lon", "2")))
                .apply(deployment("web", 3, "1"));

        harness.with(aPolicy("p").withOverride(cpuOverride("lon", "much")));

        assertThat(web().spec().reservedOn(LON).display("cpu")).isEqualTo("6");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void podsThatOutgrowTheirMemberKeepTheirReservationUntilThereIsRoom(boolean byOverride) {
        harness.with(evenly().onClusters("lon")).apply(deployment("web", 4, "1"));

        enlargeOnLon(byOverride);

        assertThat(harness.replicasByCluster(WEB)).hasToString("{lon=4}");
        assertThat(web().spec().reservedOn(LON).display("cpu")).isEqualTo("4");
        assertThat(web().status().reason()).contains("the larger requests do not fit in lon");
        assertThat(harness.events).anyMatch(event -> event.reason().equals("RequestsDoNotFit"));
        assertThat(explain().reason()).startsWith("4 replicas");

        harness.with(aCluster("lon").withCores(16));
        assertThat(web().spec().reservedOn(LON).display("cpu")).isEqualTo("12");
    }

    @Test
    void anOutgrownMemberDoesNotBlockTheFailoverOfAnother() {
        harness.with(evenly()).apply(deployment("web", 16, "1"));
        harness.with(evenly().withOverride(cpuOverride("lon", "3")));

        harness.apply(
                aCluster("ams").withCores(8).document(),
                aCluster("fra")
                        .withCores(8)
                        .withTaint("gone", "", Taint.Effect.NoExecute)
                        .document());

        assertThat(harness.replicasByCluster(WEB)).hasToString("{ams=8, lon=8}");
    }

    @Test
    void aClaimThatOnlyAnOverrideMountsKeepsNewReplicasAway() {
        harness.with(
                        evenly().withOverride(
                                        patchOverride(
                                                        "lon",
                                                        "/spec/template/spec/volumes",
                                                        "[{'name': 'd', 'persistentVolumeClaim':"
                                                                + " {'claimName': 'd'}}]")
                                                .replace("'replace'", "'add'")))
                .apply(deployment("web", 4, "1"));

        assertThat(harness.replicasByCluster(WEB)).hasToString("{fra=4}");
        assertThat(web().status().reason()).contains("leave the data behind");
    }

    @Test
    void aGangStartsOnlyIfItFitsAfterOverrides() {
        harness.with(evenly().onClusters("lon").withOverride(cpuOverride("lon", "3")))
                .apply(inGang("web"), inGang("db"));
        assertThat(harness.replicasByCluster(WEB)).isEmpty();
        assertThat(harness.replicasByCluster("db-deployment")).isEmpty();

        harness.with(evenly().onClusters("lon").withOverride(cpuOverride("lon", "2")));
        assertThat(web().spec().reservedOn(LON).display("cpu")).isEqualTo("4");
        assertThat(harness.replicasByCluster("db-deployment")).hasToString("{lon=2}");
    }

    @Test
    void aQuotaCountsEachReplicaAtItsOwnSize() {
        harness.apply(quota("9"))
                .with(evenly().withOverride(cpuOverride("lon", "2")))
                .apply(deployment("web", 8, "1"));

        assertThat(harness.replicasByCluster(WEB)).hasToString("{fra=3, lon=3}");
        assertThat(web().status().reason())
                .contains("allows 9 cpu, but 8 replicas ask for 12, so it admits only 6 replicas");
    }

    @Test
    void runningReplicasDoNotMoveWhereTheyWouldExceedAQuota() {
        harness.apply(quota("4")).with(evenly().onClusters("fra")).apply(deployment("web", 4, "1"));

        harness.with(evenly().withOverride(cpuOverride("lon", "2")));

        assertThat(harness.replicasByCluster(WEB)).hasToString("{fra=4}");
    }

    @Test
    void preemptionCountsVictimAndPreemptorAfterOverrides() {
        harness.with(evenly().onClusters("lon").withOverride(cpuOverride("lon", "2")))
                .apply(deployment("web", 4, "1"));

        harness.apply(
                deployment("urgent", 1, "100m")
                        .edit(root ->
                                root.withObject("/spec/template/spec")
                                        .put("priorityClassName", "system-cluster-critical")));

        assertThat(web().spec().reservedOn(LON).display("cpu")).isEqualTo("6");
        assertThat(harness.replicasByCluster("urgent-deployment")).hasToString("{lon=1}");
    }

    @Test
    void whatIfAndDryRunsSeeTheOverrides() {
        harness.with(evenly().withOverride(cpuOverride("lon", "2")))
                .apply(deployment("web", 6, "1"));

        assertThat(
                        new SimulatedWhatIf(Scheduler.standard(), harness::state, harness::now)
                                .simulate(
                                        List.of(new WhatIf.ClusterDrained(new ClusterName("fra"))))
                                .changes())
                .singleElement()
                .satisfies(change -> assertThat(change.reason()).contains("2 on fra and 4 on lon"));
        assertThat(harness.preview(deployment("web", 20, "1")))
                .isInstanceOfSatisfying(
                        PlacementPreview.Planned.class,
                        planned ->
                                assertThat(planned.plan().reason())
                                        .contains(
                                                "8 on fra and 4 on lon; 8 replicas are unplaced"));
    }

    @ParameterizedTest
    @CsvSource({"500m, true", "2, false"})
    void underAQuotaARebalanceMovesReplicasOnlyToPodsThatAreNoLarger(String cpu, boolean moves) {
        harness.apply(quota("8"))
                .with(
                        evenly().withoutRescheduling()
                                .withOverride(cpuOverride("ams", cpu))
                                .excludingClusters("lon"))
                .apply(deployment("web", 8, "1"))
                .with(aCluster("ams").withCores(8));

        assertThat(
                        new RebalancePlanner(Rebalancer.standard(), harness::state, harness::now)
                                .propose(new RebalanceBudget(10, 10))
                                .waves()
                                .isEmpty())
                .isEqualTo(!moves);
    }

    @Test
    void aRebalanceMovesOnlyAsManyLargerPodsAsFit() {
        PolicyFixture policy = evenly().withoutRescheduling().withOverride(cpuOverride("ams", "4"));
        harness.with(policy.excludingClusters("lon"))
                .apply(deployment("web", 8, "1"))
                .with(aCluster("ams").withCores(8));

        List<ReplicaMove> moves =
                new RebalancePlanner(Rebalancer.standard(), harness::state, harness::now)
                        .propose(new RebalanceBudget(10, 10)).waves().stream()
                                .flatMap(List::stream)
                                .toList();

        assertThat(moves.stream().mapToInt(ReplicaMove::replicas).sum()).isEqualTo(2);
        assertThat(moves)
                .allSatisfy(move ->
                        assertThat(move.request().orElseThrow().display("cpu")).isEqualTo("4"));
    }

    @Test
    void theReservationFollowsAnOverridePolicy() {
        harness.with(evenly().withOverride(cpuOverride("lon", "2")))
                .apply(deployment("web", 4, "1"));
        Document larger =
                overridePolicy(cpuOverride("lon", "3"))
                        .edit(root -> root.withObject("/spec").put("priority", 1));

        harness.apply(larger);
        assertThat(web().spec().reservedOn(LON).display("cpu")).isEqualTo("6");

        harness.delete(larger);
        assertThat(web().spec().reservedOn(LON).display("cpu")).isEqualTo("4");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void runningPodsDoNotGrowBeyondAQuotaUntilItHasRoom(boolean byRemoval) {
        PolicyFixture plain = evenly().onClusters("lon");
        PolicyFixture patching =
                evenly().onClusters("lon").withOverride(cpuOverride("lon", byRemoval ? "1" : "3"));
        harness.apply(quota("4"))
                .with(byRemoval ? patching : plain)
                .apply(deployment("web", 2, byRemoval ? "3" : "1"));

        harness.with(byRemoval ? plain : patching);

        assertThat(web().spec().reservedOn(LON).display("cpu")).isEqualTo("2");
        assertThat(web().status().reason())
                .contains("do not fit in lon", "quota team of namespace shop allows 4 cpu");

        harness.apply(quota("6"));
        assertThat(web().spec().reservedOn(LON).display("cpu")).isEqualTo("6");
    }

    /** Each edit alone fits, so admission passes both if they arrive together. */
    @Test
    void simultaneousEditsDoNotGrowBeyondAQuotaTogether() {
        harness.apply(quota("6"))
                .with(evenly().onClusters("lon"))
                .apply(deployment("api", 2, "1"), deployment("web", 2, "1"));

        harness.apply(deployment("api", 2, "2"), deployment("web", 2, "2"));

        assertThat(web().spec().reservedOn(LON).display("cpu")).isEqualTo("2");
        assertThat(web().status().reason()).contains("quota team of namespace shop allows 6 cpu");
        harness.apply(quota("8"));
        assertThat(web().spec().reservedOn(LON).display("cpu")).isEqualTo("4");
    }

    @Test
    void replicasThatTheTemplateEnlargesBeyondTheirMemberMove() {
        harness.with(aCluster("fra").withCores(32)).with(evenly()).apply(deployment("web", 8, "1"));

        harness.apply(deployment("web", 8, "4"));

        assertThat(harness.replicasByCluster(WEB)).hasToString("{fra=6, lon=2}");
    }

    @Test
    void aServiceThatSelectsOnlyOverriddenPodsFollowsThem() {
        harness.with(
                        evenly().withOverride(
                                        patchOverride(
                                                "lon",
                                                "/spec/template/metadata/labels/app",
                                                "'edge'")))
                .apply(deployment("web", 2, "1"));

        harness.apply(service("edge"));

        assertThat(web().spec().dependencies())
                .contains(new Placement.Dependency("", "services", "edge", List.of(LON)));
    }

    @Test
    void usesEachMembersOwnStorageClass() {
        harness.with(aCluster("lon").withStorageClass("local", "local"))
                .with(
                        aPolicy("p")
                                .selecting("apps/v1", "StatefulSet")
                                .withOverride(
                                        patchOverride(
                                                "lon",
                                                "/spec/volumeClaimTemplates/0/spec/storageClassName",
                                                "'local'")))
                .apply(statefulSet("db", "absent"));

        assertThat(harness.replicasByCluster("db-statefulset")).hasToString("{lon=1}");
    }

    private void enlargeOnLon(boolean byOverride) {
        if (byOverride) {
            harness.with(evenly().onClusters("lon").withOverride(cpuOverride("lon", "3")));
        } else {
            harness.apply(deployment("web", 4, "3"));
        }
    }

    private String countsWith(int fra, int lon) {
        harness.with(
                        aPolicy("p")
                                .withOverride(patchOverride("fra", "/spec/replicas", "" + fra))
                                .withOverride(patchOverride("lon", "/spec/replicas", "" + lon)))
                .advanceTime(Duration.ofSeconds(10));
        return "%s of %d, %d unplaced"
                .formatted(
                        harness.replicasByCluster(WEB),
                        web().spec().replicas(),
                        web().status().unplaced());
    }

    private Placement web() {
        return harness.findPlacement(WEB).orElseThrow();
    }

    private Plan explain() {
        return new DecisionReplayer(Scheduler.standard(), harness::state)
                .explain(web())
                .orElseThrow();
    }
}
