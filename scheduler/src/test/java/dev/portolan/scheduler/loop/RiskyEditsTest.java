package dev.portolan.scheduler.loop;

import static dev.portolan.model.fixture.MemberClusterFixture.aCluster;
import static dev.portolan.model.fixture.PolicyFixture.aPolicy;
import static dev.portolan.scheduler.loop.SchedulingManifests.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.access.PolicyAuthor;
import dev.portolan.model.cluster.Taint;
import dev.portolan.model.control.Term;
import dev.portolan.model.fixture.MemberClusterFixture;
import dev.portolan.model.fixture.PolicyFixture;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.PlacementHold;
import dev.portolan.model.placement.PlacementHold.Reason;
import dev.portolan.model.policy.FormerPolicy;
import dev.portolan.model.policy.ReplicaRule;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.scheduler.Scheduler;
import dev.portolan.scheduler.SchedulerProfile;
import dev.portolan.scheduler.loop.step.SchedulingEffect;
import dev.portolan.scheduler.loop.step.SchedulingInput;
import dev.portolan.scheduler.loop.step.SchedulingStep;
import dev.portolan.scheduler.loop.whatif.DecisionReplayer;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Tests what edits of policies and members, and missing input, do to running workloads. */
class RiskyEditsTest {
    private static final String WEB = "web-deployment";
    private static final List<String> MEMBERS = List.of("ams", "fra", "lon");

    private final Scheduler scheduler = new Scheduler(SchedulerProfile.standard());
    private SchedulingLoopHarness harness =
            new SchedulingLoopHarness(scheduler)
                    .with(gold("ams"), gold("fra"), gold("lon"))
                    .apply(
                            onGold(all()),
                            deployment("web", 2, "10m"),
                            deployment("cart", 2, "10m"),
                            SchedulingManifests.configMap("rules"));

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aDeletedOrMistypedPolicyLeavesTheDecisionUntilTheTemplateGoes(boolean isDeleted) {
        Placement.Spec before = web().spec();
        if (isDeleted) {
            harness.delete(all().document());
        } else {
            harness.with(aPolicy("all").selecting("apps/v1", "Deploymnet"));
        }
        settle();
        assertThat(harness.events)
                .filteredOn(event -> event.involvedObject().key().name().equals("web"))
                .extracting(event -> event.reason())
                .containsExactly("Placed", "NotSelected");
        electAnotherLeader();

        assertThat(web().spec())
                .usingRecursiveComparison()
                .ignoringFields("policy")
                .isEqualTo(before);
        assertThat(web().lostItsPolicy()).isTrue();
        assertThat(web().isTrue(Placement.SCHEDULED)).isFalse();
        assertThat(harness.delete(deployment("cart", 2, "10m")).findPlacement("cart-deployment"))
                .isEmpty();

        harness.apply(onGold(all()));
        assertThat(web().status().hold()).isEmpty();
        assertThat(web().isTrue(Placement.SCHEDULED)).isTrue();
        assertThat(harness.state().list(FormerPolicy.TYPE, Namespace.NONE)).isEmpty();
    }

    @Test
    void aDeselectedWorkloadMovesOnlyForACauseAndWithinItsLastPolicy() {
        harness.apply(
                onGold(all().dividing(ReplicaRule.Division.Even)), deployment("web", 6, "10m"));
        settle();
        editWithoutALeader(aPolicy("all").selecting("apps/v1", "Deploymnet").document());
        harness.with(gold("par"), aCluster("rom"), aCluster("ams"));
        settle();
        assertThat(harness.replicasByCluster(WEB)).isEqualTo(Map.of("ams", 2, "fra", 2, "lon", 2));

        harness.with(gold("ams"), gold("fra").withTaint("drain", "", Taint.Effect.NoExecute));
        assertThat(harness.replicasByCluster(WEB)).isEqualTo(Map.of("ams", 2, "lon", 2, "par", 2));
        assertThat(harness.replicasByCluster("rules-configmap"))
                .containsOnlyKeys("ams", "lon", "par");

        harness.delete(gold("lon").document());
        assertThat(harness.replicasByCluster(WEB)).isEqualTo(Map.of("ams", 3, "par", 3));
        harness.apply(deployment("web", 0, "10m")).apply(deployment("web", 2, "10m"));
        assertThat(harness.replicasByCluster(WEB)).isEqualTo(Map.of("ams", 1, "par", 1));
        assertThat(web().lostItsPolicy()).isTrue();
        assertThat(web().isTrue(Placement.SCHEDULED)).isFalse();
    }

    @Test
    void aRelabelledTemplateFollowsLaterEditsOfItsLastPolicy() {
        Document byLabel =
                all().document()
                        .edit(root ->
                                root.withObject(
                                                "/spec/resourceSelectors/0/labelSelector/matchLabels")
                                        .put("managed", "yes"));
        harness.delete(deployment("cart", 2, "10m"))
                .apply(
                        deployment("web", 2, "10m")
                                .edit(root ->
                                        root.withObject("/metadata/labels").put("managed", "yes")))
                .apply(byLabel);
        assertThat(harness.state().list(FormerPolicy.TYPE, Namespace.NONE)).isEmpty();

        harness.apply(deployment("web", 2, "10m"))
                .apply(
                        byLabel.edit(root ->
                                root.withObject("/spec/clusterAffinity")
                                        .putArray("exclude")
                                        .add("ams")))
                .apply(deployment("web", 3, "10m"));
        assertThat(harness.replicasByCluster(WEB)).isEqualTo(Map.of("ams", 2, "fra", 3, "lon", 3));

        harness.apply(byAnAuthorWithoutPermission(byLabel)).apply(deployment("web", 4, "10m"));
        assertThat(harness.replicasByCluster(WEB)).doesNotContainValue(4);
        assertThat(harness.state().list(FormerPolicy.TYPE, Namespace.NONE)).hasSize(1);
        harness.delete(deployment("web", 3, "10m"));
        assertThat(harness.state().list(FormerPolicy.TYPE, Namespace.NONE)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aDeletedOrMistypedClusterPolicyStopsNothing(boolean isDeleted) {
        Document policy =
                all().document()
                        .edit(root ->
                                root.put("kind", "ClusterPlacementPolicy")
                                        .withObject("/metadata")
                                        .remove("namespace"));
        harness.apply(policy).delete(all().document());

        if (isDeleted) {
            harness.delete(policy);
        } else {
            harness.apply(
                    policy.edit(root ->
                            root.withObject("/spec/resourceSelectors/0")
                                    .put("kind", "Deploymnet")));
        }
        electAnotherLeader();

        assertThat(web().spec().policy()).matches("ClusterPlacementPolicy all#[0-9a-f]{32}");
        assertThat(harness.replicasByCluster(WEB)).isEqualTo(Map.of("ams", 2, "fra", 2, "lon", 2));
        harness.apply(policy);
        assertThat(harness.state().list(FormerPolicy.TYPE, Namespace.NONE)).isEmpty();
    }

    @Test
    void aTakeoverByAnAuthorWithoutPermissionNeedsApproval() {
        harness.apply(deployment("web", 20, "10m"))
                .apply(
                        byAnAuthorWithoutPermission(
                                aPolicy("grab")
                                        .withPriority(1)
                                        .onClusters("fra")
                                        .document()
                                        .edit(root ->
                                                root.withObject("/spec")
                                                        .put("evictUnmatched", true))));
        settle();
        assertThat(web().isHeld(Reason.RemovalNeedsApproval)).isTrue();

        harness.apply(deployment("web", 19, "10m"));
        electAnotherLeader();
        assertThat(harness.replicasByCluster(WEB)).containsOnlyKeys(MEMBERS);
    }

    @Test
    void anEditByAnAuthorWithoutPermissionNeedsApproval() {
        harness.apply(deployment("web", 20, "10m"))
                .apply(
                        byAnAuthorWithoutPermission(
                                all().onClusters("fra")
                                        .document()
                                        .edit(root ->
                                                root.withObject("/spec")
                                                        .put("evictUnmatched", true))));
        settle();

        assertThat(harness.replicasByCluster(WEB)).containsOnlyKeys(MEMBERS);
        approve();
        assertThat(harness.replicasByCluster(WEB)).containsOnlyKeys("fra");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'/spec/replicas', 'value': 0",
                "'/spec/template/spec/nodeSelector', 'value': {'disk': 'sdd'}"
            })
    void anEditOfAnOverrideStopsNoReplicasWithoutApproval(String patch) {
        String overrides =
                """
                {"kind": "OverridePolicy", "metadata": {"namespace": "shop", "name": "tuning"},
                 "spec": {"resourceSelectors": [{"apiVersion": "apps/v1", "kind": "Deployment"}],
                          "overrides": [{"name": "ams", "clusters": {"clusterNames": ["ams"]},
                                         "jsonPatch": [{"op": "add", "path": PATCH}]}]}}
                """;
        harness.apply(
                deployment("web", 20, "10m"),
                Document.parse(overrides.replace("PATCH", "\"/spec/paused\", \"value\": false")));

        harness.apply(Document.parse(overrides.replace("PATCH", patch.replace('\'', '"'))));
        settle();

        assertThat(harness.replicasByCluster(WEB)).containsEntry("ams", 20);
    }

    @Test
    void deselectedObjectsWithoutPodsReachTheMembersThatAWorkloadCanGrowTo() {
        harness.delete(all().document())
                .with(gold("par"), aCluster("rom"))
                .apply(deployment("web", 3, "10m"));

        assertThat(harness.replicasByCluster(WEB)).containsKey("par");
        assertThat(harness.replicasByCluster("rules-configmap"))
                .containsOnlyKeys("ams", "fra", "lon", "par");
        assertThat(new DecisionReplayer(scheduler, harness::state).explain(web())).isPresent();
    }

    @Test
    void anUnusedCopyOfAPolicyIsDeletedAfterAListAndAgainAfterAFailure() {
        StoredObject copy =
                harness.delete(all().document())
                        .state()
                        .list(FormerPolicy.TYPE, Namespace.NONE)
                        .getFirst();
        var deletion = new SchedulingEffect.Delete(copy.key(), copy.revision());
        var loop = new SchedulingLoop(scheduler);
        List<SchedulingInput> start =
                List.of(
                        new SchedulingInput.LeadershipChanged(Optional.of(new Term(1))),
                        new SchedulingInput.Listed(harness.state().revision(), List.of(copy)));
        assertThat(loop.step(start, harness.now()).effects()).contains(deletion);

        SchedulingStep failed =
                loop.step(
                        List.of(new SchedulingInput.WriteFailed(copy.key(), "timeout")),
                        harness.now());
        assertThat(failed.effects()).isEmpty();
        assertThat(loop.step(List.of(), harness.now().plusSeconds(10)).effects())
                .contains(deletion);
    }

    @Test
    void aNewLeaderHoldsADivisionThatItDidNotSeeBeingMade() {
        harness.apply(deployment("web", 60, "10m"));
        editWithoutALeader(onGold(all().dividing(ReplicaRule.Division.Even)));
        assertThat(web().isHeld(Reason.RemovalNeedsApproval)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"deleted", "mistyped", "unlabelled"})
    void losingAnOverrideOfManyReplicasNeedsApproval(String mistake) {
        String more =
                """
                {"kind": "OverridePolicy", "metadata": {"namespace": "shop", "name": "more"},
                 "spec": {"resourceSelectors": [{"apiVersion": "apps/v1", "kind": "Deployment"}],
                  "overrides": [{"name": "big", "clusters": {"labelSelector": {"matchLabels": {"size": "big"}}},
                   "jsonPatch": [{"op": "replace", "path": "/spec/replicas", "value": 9}]}]}}
                """;
        harness.with(gold("ams").withLabel("size", "big")).apply(Document.parse(more));
        switch (mistake) {
            case "deleted" -> harness.delete(Document.parse(more));
            case "mistyped" ->
                    harness.apply(Document.parse(more.replace("Deployment", "Deploymnet")));
            default -> harness.with(gold("ams"));
        }
        settle();
        assertThat(harness.replicasByCluster(WEB)).containsEntry("ams", 9);
        approve();
        assertThat(harness.replicasByCluster(WEB)).containsEntry("ams", 2);
    }

    @Test
    void aDeletedPolicyAppliesWhileItsSuccessorWaitsForApproval() {
        harness.apply(deployment("web", 20, "10m"))
                .with(aPolicy("rest").onClusters("fra"))
                .delete(all().document());
        settle();
        assertThat(web().isHeld(Reason.RemovalNeedsApproval)).isTrue();
        assertThat(web().policyKey().flatMap(harness.state()::get)).isPresent();
        harness.delete(aPolicy("rest").document());
        assertThat(web().lostItsPolicy()).isTrue();
        assertThat(harness.replicasByCluster(WEB)).containsOnlyKeys(MEMBERS);
    }

    @Test
    void aDeselectedWorkloadCanBePreempted() {
        harness.delete(deployment("cart", 2, "10m"))
                .delete(deployment("web", 2, "10m"))
                .with(all().dividing(ReplicaRule.Division.Even))
                .apply(deployment("web", 1_000, "1"));
        int before = ClusterReplicas.total(web().spec().clusters());
        harness.delete(all().document())
                .with(aPolicy("bank").selecting("apps/v1", "Deployment", "bank"))
                .apply(
                        Document.parse(
                                "{\"kind\": \"PriorityClass\", \"metadata\": {\"name\": \"high\"},"
                                        + " \"value\": 9}"),
                        deployment("bank", 1, "1")
                                .edit(root ->
                                        root.withObject("/spec/template/spec")
                                                .put("priorityClassName", "high")));
        assertThat(ClusterReplicas.total(web().spec().clusters())).isLessThan(before);
    }

    @Test
    void aMistypedQuotaStopsNothing() {
        Document quota =
                Document.parse(
                        """
                        {"kind": "PlacementQuota", "metadata": {"namespace": "shop", "name": "tiny"},
                         "spec": {"hard": {"pods": "1"}}}
                        """);
        harness.apply(quota).with(gold("par"));
        electAnotherLeader();
        assertThat(harness.replicasByCluster(WEB)).isEqualTo(Map.of("ams", 2, "fra", 2, "lon", 2));
    }

    @Test
    void aNewTemplateOfTheSameNameInheritsNoMembers() {
        harness.delete(all().document())
                .apply(
                        deployment("web", 3, "10m")
                                .edit(root -> root.withObject("/metadata").put("uid", "other")));
        assertThat(harness.findPlacement(WEB)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void unlabellingAllMembersOneByOneRemovesNothing(boolean divides) {
        harness.apply(
                onGold(divides ? all().dividing(ReplicaRule.Division.Even) : all()),
                deployment("web", 6, "10m"));
        settle();
        approve();
        Map<String, Integer> before = harness.replicasByCluster(WEB);
        for (boolean restores : List.of(false, true)) {
            for (String member : MEMBERS) {
                harness.with(restores ? gold(member) : aCluster(member))
                        .advanceTime(Duration.ofSeconds(7));
                assertThat(harness.replicasByCluster(WEB)).isEqualTo(before);
            }
            settle();
            assertThat(harness.replicasByCluster(WEB)).isEqualTo(before);
            assertThat(harness.replicasByCluster("rules-configmap")).containsOnlyKeys(MEMBERS);
            assertThat(web().status().hold()).isEmpty();
        }
    }

    @Test
    void aSmallRemovalProceedsAfterTheDelay() {
        harness.with(aCluster("ams")).advanceTime(PlacementHold.EDIT_DELAY.minusSeconds(1));
        assertThat(web().isHeld(Reason.RemovalDelayed)).isTrue();
        harness.advanceTime(Duration.ofSeconds(1));
        assertThat(harness.replicasByCluster(WEB)).containsOnlyKeys("fra", "lon");
        assertThat(web().status().hold()).isEmpty();
    }

    @Test
    void aLargeRemovalWaitsForAnApprovalThatCoversNoLaterOne() {
        holdElevenReplicas();
        electAnotherLeader();
        assertThat(harness.replicasByCluster("rules-configmap")).containsOnlyKeys(MEMBERS);
        assertThat(web().status().reason()).contains("stops 9 replicas in ams", "portolan approve");

        approve();
        assertThat(harness.replicasByCluster(WEB)).containsOnlyKeys("fra", "lon");
        assertThat(harness.replicasByCluster("rules-configmap")).containsOnlyKeys("fra", "lon");

        harness.with(aCluster("fra"));
        settle();
        assertThat(web().isHeld(Reason.RemovalNeedsApproval)).isTrue();
        harness.with(gold("fra"));
        assertThat(web().status().hold()).isEmpty();
    }

    @Test
    void scalingAndDrainsNeitherWaitForAnApprovalNorReplaceIt() {
        holdElevenReplicas();
        harness.apply(deployment("web", 12, "10m"));
        assertThat(harness.replicasByCluster(WEB))
                .isEqualTo(Map.of("ams", 9, "fra", 12, "lon", 12));
        harness.apply(deployment("web", 10, "10m"));
        assertThat(harness.replicasByCluster(WEB))
                .isEqualTo(Map.of("ams", 9, "fra", 10, "lon", 10));
        harness.apply(deployment("web", 4, "10m"))
                .with(gold("fra").withTaint("drain", "", Taint.Effect.NoExecute));
        assertThat(harness.replicasByCluster(WEB)).isEqualTo(Map.of("ams", 4, "lon", 4));
        assertThat(web().isHeld(Reason.RemovalNeedsApproval)).isTrue();
    }

    @Test
    void dividingManyDuplicatedReplicasNeedsApprovalButMovingThemDoesNot() {
        harness.apply(deployment("web", 60, "10m"))
                .apply(onGold(all().dividing(ReplicaRule.Division.Even)));
        settle();
        assertThat(web().isHeld(Reason.RemovalNeedsApproval)).isTrue();
        approve();
        harness.with(aCluster("ams"));
        settle();
        assertThat(harness.replicasByCluster(WEB)).isEqualTo(Map.of("fra", 30, "lon", 30));
    }

    @Test
    void aPolicyForOneWorkloadRemovesAtOnce() {
        harness.delete(deployment("cart", 2, "10m"))
                .apply(deployment("web", 20, "10m"))
                .with(all().onClusters("fra"));
        assertThat(harness.replicasByCluster(WEB)).containsOnlyKeys("fra");
    }

    @Test
    void aKubeFedPlacementFollowsTheLabelsAtOnce() {
        harness.apply(
                        onGold(
                                        aPolicy("own")
                                                .selecting("apps/v1", "Deployment", "web")
                                                .withPriority(1))
                                .edit(root -> root.withObject("/spec").put("evictUnmatched", true)))
                .with(aCluster("ams"));
        assertThat(harness.replicasByCluster(WEB)).containsOnlyKeys("fra", "lon");
    }

    @Test
    void anIncompleteOrUnreadableMemberLosesNothing() {
        for (Document member :
                List.of(
                        gold("ams")
                                .withoutApi("apps/v1/Deployment")
                                .withoutApi("v1/ConfigMap")
                                .document(),
                        gold("ams").withoutNodes().document(),
                        gold("ams").document().edit(root -> root.remove("status")),
                        gold("ams")
                                .document()
                                .edit(root ->
                                        root.withObject("/status").put("nodeShapes", "many")))) {
            harness.apply(member);
            settle();
            assertThat(harness.replicasByCluster(WEB)).containsEntry("ams", 2);
            assertThat(harness.replicasByCluster("rules-configmap")).containsKey("ams");
        }
    }

    @Test
    void aWorkloadWithoutItsInterpreterKeepsItsDecision() {
        Document interpreter =
                Document.parse(
                        """
                        {"kind": "ResourceInterpreter", "metadata": {"name": "proxies.example.org"},
                         "spec": {"replicasPath": ".spec.replicas", "podTemplate": "object.spec.template"}}
                        """);
        Document definition =
                Document.parse(
                        """
                        {"apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition", "metadata": {"name": "proxies.example.org"},
                         "spec": {"group": "example.org", "names": {"kind": "Proxy", "plural": "proxies"}}}
                        """);
        harness.with(aPolicy("proxies").selecting("example.org/v1", "Proxy"))
                .apply(
                        interpreter,
                        definition,
                        deployment("edge", 2, "10m")
                                .edit(root ->
                                        root.put("apiVersion", "example.org/v1")
                                                .put("kind", "Proxy")));
        Placement.Spec before = harness.findPlacement("edge-proxy").orElseThrow().spec();
        assertThat(before.dependencies()).isNotEmpty();

        harness.apply(
                definition.edit(root ->
                        root.withObject("/spec")
                                .putArray("versions")
                                .addObject()
                                .put("name", "v2")
                                .put("storage", true)
                                .put("served", false)));
        assertThat(harness.findPlacement("edge-proxy").orElseThrow().spec())
                .as("after an update of the CRD that drops its version")
                .isEqualTo(before);

        harness.apply(
                interpreter.edit(
                        root -> root.withObject("/spec").put("replicasPath", ".spec.replcas")));
        assertThat(harness.findPlacement("edge-proxy").orElseThrow().spec())
                .as("after a typo in the interpreter")
                .isEqualTo(before);

        assertThat(harness.delete(interpreter).findPlacement("edge-proxy").orElseThrow().spec())
                .isEqualTo(before);
    }

    private static Document byAnAuthorWithoutPermission(Document policy) {
        return policy.edit(root ->
                root.putObject("status")
                        .set(PolicyAuthor.FIELD, Json.tree(new PolicyAuthor("edda", List.of()))));
    }

    private void holdElevenReplicas() {
        harness.apply(deployment("web", 9, "10m")).with(aCluster("ams"));
        settle();
    }

    private void approve() {
        harness.apply(
                harness.stored("PlacementPolicy", "all")
                        .orElseThrow()
                        .content()
                        .edit(root ->
                                root.withObject("/metadata/annotations")
                                        .put(
                                                PlacementHold.APPROVAL_ANNOTATION,
                                                harness.state().revision().toString())));
    }

    private void editWithoutALeader(Document edited) {
        harness.deliver(new SchedulingInput.LeadershipChanged(Optional.empty())).apply(edited);
        electAnotherLeader();
    }

    private void electAnotherLeader() {
        harness = new SchedulingLoopHarness(scheduler, harness.state());
        settle();
    }

    private void settle() {
        harness.advanceTime(Duration.ofMinutes(10));
    }

    private Placement web() {
        return harness.findPlacement(WEB).orElseThrow();
    }

    private static MemberClusterFixture gold(String name) {
        return aCluster(name).withLabel("tier", "gold");
    }

    private static PolicyFixture all() {
        return aPolicy("all").selecting("apps/v1", "Deployment").selecting("v1", "ConfigMap");
    }

    private static Document onGold(PolicyFixture policy) {
        return policy.document()
                .edit(root ->
                        root.withObject("/spec/clusterAffinity/labelSelector/matchLabels")
                                .put("tier", "gold"));
    }
}
