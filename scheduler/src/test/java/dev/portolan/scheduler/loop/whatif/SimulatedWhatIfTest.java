package dev.portolan.scheduler.loop.whatif;

import static dev.portolan.model.fixture.MemberClusterFixture.aCluster;
import static dev.portolan.model.fixture.PolicyFixture.aPolicy;
import static dev.portolan.scheduler.loop.SchedulingManifests.deployment;
import static dev.portolan.scheduler.loop.SchedulingManifests.protectedApplication;
import static dev.portolan.scheduler.loop.SchedulingManifests.statefulSet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.placement.WhatIf;
import dev.portolan.model.placement.WhatIf.ClusterDrained;
import dev.portolan.model.placement.WhatIf.ClusterJoined;
import dev.portolan.model.placement.WhatIf.ClusterLost;
import dev.portolan.model.placement.WhatIf.Hypothesis;
import dev.portolan.model.placement.WhatIf.ObjectApplied;
import dev.portolan.model.placement.WhatIf.WorkloadScaled;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.workload.WorkloadRef;
import dev.portolan.scheduler.loop.FirstFitDecider;
import dev.portolan.scheduler.loop.SchedulingLoopHarness;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.Arrays;
import java.util.List;
import java.util.Set;

/** Tests that what-if queries predict placement changes without modifying the real state. */
final class SimulatedWhatIfTest {
    private static final ClusterName FRA = new ClusterName("fra");
    private static final WorkloadRef WEB =
            new WorkloadRef("apps/v1", "Deployment", new Namespace("shop"), "web");

    private final SchedulingLoopHarness harness = new SchedulingLoopHarness(new FirstFitDecider());
    private final WhatIf whatIf =
            new SimulatedWhatIf(new FirstFitDecider(), harness::state, harness::now);

    @BeforeEach
    void placeWebOnFra() {
        harness.with(aCluster("fra").withCores(8), aCluster("lon").withCores(4))
                .with(aPolicy("all"))
                .apply(deployment("web", 3, "1"));
        assertThat(harness.replicasByCluster("web-deployment")).containsEntry("fra", 3);
    }

    private List<String> changesFor(Hypothesis... hypotheses) {
        return whatIf.simulate(Arrays.asList(hypotheses)).changes().stream()
                .map(change ->
                        change.workload()
                                + " "
                                + change.before().stream().map(share -> share.cluster()).toList()
                                + " "
                                + change.after().stream().map(share -> share.cluster()).toList()
                                + " "
                                + change.unplaced())
                .toList();
    }

    @Test
    void predictsFailoverWithoutChangingState() {
        var revision = harness.state().revision();
        assertThat(changesFor(new ClusterLost(FRA)))
                .containsExactly("deployment/web [fra] [lon] 0");
        assertThat(harness.state().revision()).isEqualTo(revision);
        assertThat(harness.replicasByCluster("web-deployment")).containsEntry("fra", 3);
    }

    @Test
    void otherNamespacesHoldTheirCapacityButAreNotDecided() {
        var decider = new FirstFitDecider();
        var team = Namespace.of("team");
        Document large =
                deployment("large", 6, "1")
                        .edit(root -> root.withObject("/metadata").put("namespace", "team"));
        harness.with(aPolicy("all").inNamespace("team"));

        var outcome =
                new SimulatedWhatIf(decider, harness::state, harness::now)
                        .simulate(
                                List.of(
                                        new WhatIf.OnlyNamespaces(Set.of(team)),
                                        new WhatIf.ObjectApplied(
                                                new ResourceKey(
                                                        ResourceType.DEPLOYMENTS, team, "large"),
                                                large)));

        assertThat(outcome.changes()).extracting(WhatIf.Change::unplaced).containsExactly(6);
        assertThat(decider.requests)
                .extracting(request -> request.workload().ref().name())
                .containsOnly("large");
    }

    @Test
    void ignoresAMalformedProtectedApplication() {
        harness.apply(
                protectedApplication("orders", "fra", "fra").edit(root -> root.put("spec", 1)));

        assertThat(changesFor(new ClusterLost(FRA)))
                .containsExactly("deployment/web [fra] [lon] 0");
    }

    @Test
    void predictsUnplacedReplicas() {
        assertThat(changesFor(new ClusterLost(FRA), new WorkloadScaled(WEB, 6)))
                .containsExactly("deployment/web [fra] [] 6");
    }

    @Test
    void predictsMoveToNewCluster() {
        assertThat(
                        changesFor(
                                new ClusterJoined(aCluster("big").withCores(64).document()),
                                new WorkloadScaled(WEB, 40),
                                new ClusterLost(FRA)))
                .containsExactly("deployment/web [fra] [big] 0");
    }

    @Test
    void failsOverToFreshestSurvivingVolumeCopy() {
        harness.with(aCluster("ams"))
                .with(aPolicy("state").selecting("apps/v1", "StatefulSet"))
                .apply(
                        protectedApplication("orders", "fra", "fra")
                                .edit(root ->
                                        root.withObject("/status")
                                                .withArray("replicas")
                                                .add(volumeReplica("lon", 1))
                                                .add(volumeReplica("ams", 60))))
                .apply(statefulSet("orders", "std"));

        assertThat(changesFor(new ClusterLost(FRA))).contains("statefulset/orders [fra] [lon] 0");
        assertThat(changesFor(new ClusterLost(FRA), new ClusterLost(new ClusterName("lon"))))
                .contains("statefulset/orders [fra] [ams] 0");
    }

    private static JsonNode volumeReplica(String member, int lagSeconds) {
        return Json.mapper()
                .createObjectNode()
                .put("member", member)
                .put("lagSeconds", lagSeconds)
                .put("verified", true);
    }

    @Test
    void reportsNoChangesWhenPlacementsAreUnaffected() {
        assertThat(changesFor()).isEmpty();
        assertThat(changesFor(new ClusterLost(new ClusterName("lon")))).isEmpty();
    }

    @Test
    void reportsWorkloadThatNoPolicyWouldSelect() {
        Document batch = statefulSet("batch", "std");
        assertThat(
                        whatIf.simulate(
                                        List.of(
                                                new ObjectApplied(
                                                        new ResourceKey(
                                                                ResourceType.STATEFUL_SETS,
                                                                batch.namespace(),
                                                                batch.name()),
                                                        batch)))
                                .changes())
                .singleElement()
                .satisfies(change -> {
                    assertThat(change.workload()).hasToString("statefulset/batch");
                    assertThat(change.unplaced()).isEqualTo(1);
                    assertThat(change.reason()).startsWith("no policy selects this StatefulSet");
                });
    }

    @Test
    void rejectsUnknownObjectsAndDuplicateMembers() {
        assertThatThrownBy(() -> changesFor(new ClusterDrained(new ClusterName("ams"))))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("there is no member ams; the federation has fra and lon");
        assertThatThrownBy(() ->
                        changesFor(
                                new WorkloadScaled(
                                        new WorkloadRef(
                                                "apps/v1",
                                                "Deployment",
                                                new Namespace("shop"),
                                                "nobody"),
                                        1)))
                .hasMessage("deployment/nobody not found in namespace shop");
        assertThatThrownBy(() -> changesFor(new ClusterJoined(aCluster("fra").document())))
                .hasMessage("member cluster fra already exists");
    }
}
