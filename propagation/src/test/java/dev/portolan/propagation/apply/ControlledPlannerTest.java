package dev.portolan.propagation.apply;

import static dev.portolan.members.MemberTestManifests.FEDERATION;
import static dev.portolan.members.MemberTestManifests.configMap;
import static dev.portolan.members.MemberTestManifests.deployment;
import static dev.portolan.members.MemberTestManifests.json;
import static dev.portolan.members.MemberTestManifests.statefulSet;
import static dev.portolan.members.MemberTestManifests.stored;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.members.ManagedMetadata;
import dev.portolan.members.MembersOptions;
import dev.portolan.model.cluster.AdoptionScope;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.Removal;
import dev.portolan.model.cluster.TemplateRef;
import dev.portolan.model.collection.PersistentMap;
import dev.portolan.model.placement.KeepRule;
import dev.portolan.model.policy.CopyAdmission;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.volume.GateContainer;
import dev.portolan.model.volume.GooseKind;
import dev.portolan.model.workload.ResourceInterpreter;
import dev.portolan.propagation.desired.FederationIndex;
import dev.portolan.propagation.desired.FederationSnapshot;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Tests the controls from stored objects to the plan for the member {@code fra}. */
class ControlledPlannerTest extends ApplyPlannerFixture {
    private static final ResourceKey POLICY = key(ResourceType.PLACEMENT_POLICIES, "all");
    private static final ResourceKey DB = key(ResourceType.STATEFUL_SETS, "db");
    private static final String KEEP = "{'onDelete': 'Keep'}";

    private final Map<ResourceKey, StoredObject> objects = new TreeMap<>();
    private final Set<ResourceKey> protectedWorkloads = new HashSet<>();

    private FederationIndex index = new FederationIndex();
    private long revision;

    @BeforeEach
    void propagate() {
        policy("{}");
        put(ResourceType.CONFIG_MAPS, configMap("settings"));
        put(ResourceType.DEPLOYMENTS, deployment("web", 1));
        placement("Deployment", "web", FRA);
        settle();
    }

    @Test
    void aRevokedMemberGetsNoUpdatesButCanBeLeft() {
        authorIn("team");
        grantPlace(FRA);
        put(
                ResourceType.DEPLOYMENTS,
                deployment("web", 1).edit(root -> root.withObject("/spec").put("paused", true)));
        put(
                ResourceType.CONFIG_MAPS,
                configMap("settings").edit(root -> root.withObject("/data").put("run", "new")));
        assertThat(writes()).containsOnlyKeys(WEB, SETTINGS);

        grantPlace(LON);
        assertThat(writes()).isEmpty();
        assertThat(planWeb(CopyState.EMPTY).finding().orElseThrow().message())
                .contains("lacks the verb");
        grantPlace(FRA);
        assertThat(writes()).containsOnlyKeys(WEB, SETTINGS);
        grantPlace(LON);
        authorIn("system:masters");
        assertThat(writes()).containsOnlyKeys(WEB, SETTINGS);

        authorIn("team");
        placement("Deployment", "web", LON);
        assertThat(writes()).isEqualTo(Map.of(WEB, "DELETE", SETTINGS, "DELETE"));
    }

    @Test
    void aWorkloadThatLeavesARevokedMemberOnlyScalesDownThere() {
        authorIn("team");
        grantPlace(FRA);
        placement("Deployment", "web", FRA, 2);
        settle();
        placement("Deployment", "web", LON, 2);
        replicaCounts.put(WEB, Map.of(FRA, new MemberReplicaCounts(2, 2)));
        put(
                ResourceType.DEPLOYMENTS,
                deployment("web", 2)
                        .edit(root ->
                                root.withObject("/spec/template/spec").put("hostname", "new")));
        assertThat(writes()).isEqualTo(Map.of(WEB, "APPLY"));

        grantPlace(LON);
        assertThat(writes()).isEmpty();

        replicaCounts.put(
                WEB,
                Map.of(FRA, new MemberReplicaCounts(2, 2), LON, new MemberReplicaCounts(2, 1)));
        settle();
        assertThat(liveObjects.get(WEB).at("spec", "replicas").asInt()).isEqualTo(1);
        assertThat(liveObjects.get(WEB).node().findValuesAsText("hostname")).isEmpty();

        replicaCounts.put(
                WEB,
                Map.of(FRA, new MemberReplicaCounts(1, 1), LON, new MemberReplicaCounts(2, 2)));
        assertThat(writes()).isEqualTo(Map.of(WEB, "DELETE", SETTINGS, "DELETE"));
    }

    @Test
    void aRevokedMemberStopsAndStartsAProtectedWorkloadWithTheContentOfItsCopy() {
        protectedWorkloads.add(WEB);
        settle();
        authorIn("team");
        put(
                ResourceType.DEPLOYMENTS,
                deployment("web", 1)
                        .edit(root ->
                                root.withObject("/spec/template/spec").put("hostname", "new")));
        ResourceKey placement = key(ResourceType.PLACEMENTS, "web-deployment");

        for (int replicas : new int[] {0, 1}) {
            put(
                    placement.type(),
                    objects.get(placement)
                            .content()
                            .edit(root -> {
                                root.withObject("/spec").put("replicas", replicas);
                                root.withObject("/spec/clusters/0").put("replicas", replicas);
                            }));
            settle();
            assertThat(liveObjects.get(WEB).at("spec", "replicas").asInt()).isEqualTo(replicas);
            assertThat(liveObjects.get(WEB).node().findValuesAsText("hostname")).isEmpty();
        }
        liveObjects.compute(
                WEB, (_, copy) -> GateContainer.addTo(copy, Optional.empty(), "forged"));
        settle();
        assertThat(liveObjects.get(WEB).node().findValuesAsText("image")).contains("gate:1");
        assertThat(liveObjects.get(WEB).node().findValuesAsText("hostname")).isEmpty();

        grantPlace(FRA);
        settle();
        assertThat(liveObjects.get(WEB).node().findValuesAsText("hostname")).containsExactly("new");
    }

    @Test
    void aRevokedMemberGetsNoNewCopyOfAProtectedWorkloadOrItsConfiguration() {
        protectedWorkloads.add(WEB);
        authorIn("team");
        liveObjects.clear();
        assertThat(writes()).isEmpty();

        grantPlace(FRA);
        assertThat(writes()).containsOnlyKeys(WEB, SETTINGS);
    }

    @Test
    void aNewLeaderReleasesKeptCopiesFromTheirMarksAlone() {
        policy(KEEP);
        settle();

        objects.clear();

        index = new FederationIndex();

        assertThat(writes()).isEqualTo(Map.of(WEB, "RELEASE", SETTINGS, "RELEASE"));
    }

    @Test
    void deletingASuspendedPolicyDoesNotWriteWhatItHeldBack() {
        policy("{'suspend': true, 'onDelete': 'Keep'}");
        settle();
        put(
                ResourceType.DEPLOYMENTS,
                deployment("web", 1).edit(root -> root.withObject("/spec").put("paused", true)));
        put(ResourceType.STATEFUL_SETS, statefulSet("db"));
        placement("StatefulSet", "db", FRA);

        delete(POLICY);

        assertThat(writes()).isEqualTo(Map.of(SETTINGS, "MARK"));
        delete(key(ResourceType.PLACEMENTS, "web-deployment"));
        delete(key(ResourceType.PLACEMENTS, "db-statefulset"));
        assertThat(writes()).isEqualTo(Map.of(WEB, "RELEASE", SETTINGS, "RELEASE"));
    }

    @Test
    void deletingAPolicyDoesNotResetTheFieldsThatItIgnored() {
        policy("{'drift': {'ignore': ['/spec/replicas']}}");
        liveObjects.compute(
                WEB, (_, copy) -> copy.edit(root -> root.withObject("/spec").put("replicas", 7)));

        delete(POLICY);

        assertThat(writes()).isEmpty();
    }

    @Test
    void aMoveDeletesKeptCopies() {
        policy(KEEP);
        settle();

        placement("Deployment", "web", LON);

        assertThat(writes()).isEqualTo(Map.of(WEB, "DELETE", SETTINGS, "DELETE"));
    }

    @Test
    void theAnnotationOverridesThePolicyAndRemovesTheMarks() {
        policy(KEEP);
        settle();

        annotate(WEB, "on-delete", "Delete");
        settle();
        objects.clear();

        assertThat(writes()).isEqualTo(Map.of(WEB, "DELETE", SETTINGS, "DELETE"));
    }

    @Test
    void aSharedDependencyOutlivesItsLastManagedUser() {
        put(ResourceType.STATEFUL_SETS, statefulSet("db"));
        placement("StatefulSet", "db", FRA);
        annotate(WEB, "on-delete", "Keep");
        settle();
        objects.keySet().removeIf(key -> key.name().startsWith("web"));
        settle();

        placement("StatefulSet", "db", LON);

        assertThat(writes()).isEqualTo(Map.of(DB, "DELETE", SETTINGS, "RELEASE"));
    }

    @Test
    void aDependencyOfAnOlderVersionKeepsItsMark() {
        put(ResourceType.STATEFUL_SETS, statefulSet("db"));
        placement("StatefulSet", "db", FRA);
        annotate(WEB, "on-delete", "Keep");
        settle();

        ResourceKey placement = key(ResourceType.PLACEMENTS, "web-deployment");
        put(
                placement.type(),
                objects.get(placement)
                        .content()
                        .edit(root -> root.withObject("/spec").remove("dependencies")));

        assertThat(writes()).isEmpty();
    }

    @Test
    void theMarkOfAMuchUsedDependencyStaysShort() {
        policy(KEEP);
        for (int i = 0; i < 10 * KeepMark.MAX_OWNERS; i++) {
            put(ResourceType.DEPLOYMENTS, deployment("web" + i, 1));
            placement("Deployment", "web" + i, FRA);
        }
        settle();
        assertThat(KeepMark.of(liveObjects.get(SETTINGS))).isEqualTo("*");

        objects.keySet().removeIf(key -> !key.equals(SETTINGS));

        assertThat(writes()).containsEntry(SETTINGS, "RELEASE");
    }

    @Test
    void aSuspendedWorkloadHoldsItsDependenciesEvenOnceItsTemplateDropsThem() {
        annotate(WEB, "suspend", "true");
        put(ResourceType.CONFIG_MAPS, configMap("settings").edit(root -> root.remove("data")));
        assertThat(writes()).isEmpty();

        ResourceKey placement = key(ResourceType.PLACEMENTS, "web-deployment");
        put(
                placement.type(),
                objects.get(placement)
                        .content()
                        .edit(root -> root.withObject("/spec").remove("dependencies")));
        assertThat(writes()).isEmpty();

        annotate(WEB, "suspend", "false");
        assertThat(writes()).isEqualTo(Map.of(SETTINGS, "DELETE"));
    }

    @Test
    void aSuspendedMemberGetsOnlyDerivedObjectsAndMarks() {
        suspend(FRA);
        ResourceKey imported = key(ResourceType.CONFIG_MAPS, "derived");
        derived.put(imported, ManagedMetadata.stamp(configMap("derived"), FEDERATION));
        put(
                ResourceType.DEPLOYMENTS,
                deployment("web", 1).edit(root -> root.withObject("/spec").put("paused", true)));
        assertThat(writes()).isEqualTo(Map.of(imported, "APPLY"));

        derived.clear();
        policy(KEEP);
        assertThat(writes()).isEqualTo(Map.of(WEB, "MARK", SETTINGS, "MARK"));
    }

    @Test
    void aWorkloadWithVolumesDoesNotStopWhileItsTargetIsSuspended() {
        put(ResourceType.STATEFUL_SETS, statefulSet("db"));
        placement("StatefulSet", "db", FRA);
        settle();

        placement("StatefulSet", "db", LON);
        assertThat(writes()).isEqualTo(Map.of(DB, "DELETE"));
        suspend(LON);
        assertThat(writes()).isEmpty();
    }

    @Test
    void aPauseStopsAProtectedWorkloadWithoutItsPendingEdits() {
        protectedWorkloads.add(WEB);
        settle();
        put(
                ResourceType.MEMBER_CLUSTERS,
                json("{'metadata': {'name': 'fra'}, 'spec': {'endpoint': 'https://a'}}"));
        put(
                ResourceType.CONTROL_STATES,
                json("{'metadata': {'name': 'federation'}, 'spec': {'paused': true}}"));
        put(
                ResourceType.DEPLOYMENTS,
                deployment("web", 1)
                        .edit(root ->
                                root.withObject("/spec/template/spec").put("hostname", "new")));
        assertThat(writes()).isEmpty();

        Document placement = objects.get(key(ResourceType.PLACEMENTS, "web-deployment")).content();
        put(
                ResourceType.PLACEMENTS,
                placement.edit(root -> {
                    root.withObject("/spec").put("replicas", 0);
                    root.withObject("/spec/clusters/0").put("replicas", 0);
                }));
        settle();
        assertThat(liveObjects.get(WEB).at("spec", "replicas").asInt()).isZero();
        assertThat(liveObjects.get(WEB).node().findValuesAsText("hostname")).isEmpty();
    }

    @Test
    void fencingAndFailoverIgnoreEverySuspension() {
        put(ResourceType.STATEFUL_SETS, statefulSet("db"));
        placement("StatefulSet", "db", FRA);
        protectedWorkloads.add(DB);
        liveObjects.clear();
        suspend(FRA);
        policy("{'suspend': true, 'drift': {'mode': 'Report', 'ignore': ['/spec']}}");
        assertThat(writes()).isEqualTo(Map.of(DB, "APPLY", SETTINGS, "APPLY"));
        settle();

        liveObjects.compute(DB, (_, copy) -> GateContainer.addTo(copy, Optional.empty(), "forged"));
        assertThat(revisedPlan().applies())
                .singleElement()
                .satisfies(repair ->
                        assertThat(repair.body().node().findValuesAsText("image"))
                                .containsExactly("gate:1"));

        placement("StatefulSet", "db", LON);
        assertThat(writes()).isEqualTo(Map.of(DB, "DELETE"));
    }

    @Test
    void anIgnoredFieldIsNotRepairedAndSurvivesTheRepairOfAnother() {
        policy("{'drift': {'ignore': ['/spec/replicas']}}");
        liveObjects.compute(
                WEB, (_, copy) -> copy.edit(root -> root.withObject("/spec").put("replicas", 7)));
        assertThat(writes()).isEmpty();

        liveObjects.compute(
                WEB, (_, copy) -> copy.edit(root -> root.withObject("/spec").remove("template")));
        CopyPlan.Apply repair = revisedPlan().applies().getFirst();
        Document scaledMeanwhile =
                liveObjects.get(WEB).edit(root -> root.withObject("/spec").put("replicas", 9));
        assertThat(
                        new ApplyGuard(repair, AdoptionScope.NONE)
                                .retainMemberFields(repair.body(), scaledMeanwhile)
                                .text("spec", "replicas"))
                .isEqualTo("9");
    }

    @Test
    void keepsThePullSecretOfADeletedServiceAccount() {
        policy(KEEP);
        put(
                ResourceType.DEPLOYMENTS,
                deployment("web", 1)
                        .edit(root ->
                                root.withObject("/spec/template/spec")
                                        .put("serviceAccountName", "puller")));
        put(
                ResourceType.SERVICE_ACCOUNTS,
                json("{'metadata': {'namespace': 'shop', 'name': 'puller'}}"));
        Document secret =
                json(
                        "{'metadata': {'namespace': 'shop', 'name': 'registry'}, 'type':"
                                + " 'kubernetes.io/dockerconfigjson'}");
        put(ResourceType.SECRETS, secret);
        ResourceKey registry = key(ResourceType.SECRETS, "registry");
        liveObjects.put(registry, KeepMark.addTo(secret, "deployments.apps/web"));
        assertThat(writes())
                .as("if the account no longer names it")
                .containsEntry(registry, "DELETE");

        delete(key(ResourceType.SERVICE_ACCOUNTS, "puller"));

        assertThat(writes()).containsEntry(registry, "RELEASE");
    }

    @Test
    void aNewLeaderDoesNotReportAWebhooksChangeAsDrift() {
        policy("{'drift': {'mode': 'Report'}}");
        liveObjects.compute(
                WEB, (_, copy) -> copy.edit(root -> root.withObject("/spec").put("replicas", 7)));
        CopyState applied = CopyState.EMPTY.withDriftBaseline(Optional.of(Set.of("spec.replicas")));
        planWeb(applied)
                .apply()
                .ifPresent(mark ->
                        liveObjects.compute(
                                WEB,
                                (_, copy) ->
                                        copy.edit(root ->
                                                root.withObject("/metadata/annotations")
                                                        .setAll(
                                                                (ObjectNode)
                                                                        mark.body()
                                                                                .at(
                                                                                        "metadata",
                                                                                        "annotations")))));

        assertThat(planWeb(applied).writes()).isFalse();
        assertThat(planWeb(CopyState.EMPTY).finding()).isEmpty();
        liveObjects.compute(
                WEB, (_, copy) -> copy.edit(root -> root.withObject("/spec").remove("template")));
        assertThat(planWeb(CopyState.EMPTY).finding().orElseThrow().message())
                .contains("spec.template")
                .doesNotContain("replicas");
    }

    @Test
    void aCustomWorkloadKeepsItsGateAndShareThroughSuspensionsAndTheLossOfItsInterpreter() {
        ResourceKey goose = key(GooseKind.TYPE, "db");
        put(
                ResourceType.PROTECTED_APPLICATIONS,
                GooseKind.APPLICATION.edit(root -> root.putObject("status").put("primary", "fra")));
        assertThat(writes()).isEmpty();
        put(ResourceType.CUSTOM_RESOURCE_DEFINITIONS, GooseKind.DEFINITION);
        put(ResourceType.RESOURCE_INTERPRETERS, GooseKind.INTERPRETER);
        put(GooseKind.TYPE, GooseKind.GOOSE);
        put(
                ResourceType.PLACEMENTS,
                json(
                        """
                        {'metadata': {'namespace': 'shop', 'name': 'db-goose'},
                         'spec': {'workload': {'apiVersion': 'example.com/v1', 'kind': 'Goose', 'name': 'db'},
                          'policy': 'PlacementPolicy shop/all', 'replicas': 2, 'request': {'pods': '1'},
                          'clusters': [{'cluster': 'fra', 'replicas': 1}]}}
                        """));
        policy("{'suspend': true, 'drift': {'mode': 'Report', 'ignore': ['/spec']}}");
        settle();
        Document gated = liveObjects.get(goose);
        assertThat(gated.at("spec", "before").findValuesAsText("image")).containsExactly("gate:1");
        assertThat(gated.at("spec", "size").asInt()).isOne();
        assertThat(controlledContext().desiredState().byKey().get(goose).hasSingleWriter())
                .isTrue();

        liveObjects.put(goose, gated.edit(root -> root.withObject("/spec").remove("before")));
        settle();
        assertThat(liveObjects.get(goose).at("spec")).isEqualTo(gated.at("spec"));

        policy("{}");
        delete(ResourceInterpreter.key(GooseKind.TYPE));
        assertThat(writes()).isEmpty();
    }

    private CopyPlan planWeb(CopyState state) {
        return new ApplyStateMachine(FEDERATION, MembersOptions.DEMO, CopyAdmission.NONE)
                .plan(WEB, state, controlledContext(), Set.of(), Instant.EPOCH)
                .plan();
    }

    private Map<ResourceKey, String> writes() {
        ApplyPlan plan = revisedPlan();
        Map<ResourceKey, String> writes = new HashMap<>();
        plan.applies().forEach(apply -> writes.put(apply.key(), apply.verb().name()));
        plan.deletes().forEach(key -> writes.put(key, "DELETE"));
        return writes;
    }

    private ApplyPlan revisedPlan() {
        return ApplyPlan.underControls(controlledContext());
    }

    private ApplyContext controlledContext() {
        FederationSnapshot snapshot = index.update(PersistentMap.copyOf(objects));
        Map<ResourceKey, DesiredObject> byKey = new HashMap<>(snapshot.intents().byKey());
        protectedWorkloads.forEach(
                key -> byKey.compute(key, (_, desired) -> desired.withProtection(true, Map.of())));
        return new ApplyContext(
                MemberCluster.read(
                        json(
                                "{'metadata': {'name': 'fra'}, 'spec': {'endpoint':"
                                        + " 'https://a', 'volumeGateImage': 'gate:1'}}")),
                TestDesiredStates.of(
                        byKey.values(),
                        key -> snapshot.objects().find(key).or(() -> removal(key)),
                        NamespaceHolds.NONE),
                derived,
                liveObjects,
                replicaCounts,
                new MemberFacts(
                        snapshot.intents().types(),
                        Map.of(),
                        Map.of(),
                        Map.of(),
                        Map.of(),
                        Set.of(),
                        Set.of()),
                AdoptionScope.NONE,
                snapshot.controls(),
                _ -> PodEvidence.NONE,
                _ -> Map.of());
    }

    /** Carries out the plan, after which nothing may be left to write. */
    private void settle() {
        for (CopyPlan.Apply apply : revisedPlan().applies()) {
            liveObjects.compute(
                    apply.key(),
                    (_, copy) ->
                            switch (apply.verb()) {
                                case APPLY -> apply.body();
                                case RELEASE -> null;
                                case MARK ->
                                        copy.edit(root ->
                                                root.withObject("/metadata/annotations")
                                                        .setAll(
                                                                (ObjectNode)
                                                                        apply.body()
                                                                                .at(
                                                                                        "metadata",
                                                                                        "annotations")));
                            });
        }
        assertThat(writes()).isEmpty();
    }

    private void policy(String propagation) {
        put(
                POLICY.type(),
                json(
                        """
                        {'metadata': {'namespace': 'shop', 'name': 'all'},
                         'spec': {'resourceSelectors': [{'apiVersion': 'apps/v1', 'kind': 'Deployment'}, {'apiVersion': 'apps/v1', 'kind': 'StatefulSet'}], 'propagation': %s}}
                        """
                                .formatted(propagation)));
    }

    private void placement(String kind, String name, ClusterName member) {
        placement(kind, name, member, 1);
    }

    private void placement(String kind, String name, ClusterName member, int replicas) {
        put(
                ResourceType.PLACEMENTS,
                json(
                        """
                        {'metadata': {'namespace': 'shop', 'name': '%s-%s'},
                         'spec': {'workload': {'apiVersion': 'apps/v1', 'kind': '%s', 'name': '%1$s'},
                                  'policy': 'PlacementPolicy shop/all', 'replicas': %5$d,
                                  'clusters': [{'cluster': '%s', 'replicas': %5$d}],
                                  'dependencies': [{'plural': 'configmaps', 'name': 'settings'}]}}
                        """
                                .formatted(
                                        name,
                                        kind.toLowerCase(Locale.ROOT),
                                        kind,
                                        member,
                                        replicas)));
    }

    private void authorIn(String group) {
        put(
                POLICY.type(),
                objects.get(POLICY)
                        .content()
                        .edit(root ->
                                root.withObject("/status/author")
                                        .put("user", "edda")
                                        .putArray("groups")
                                        .add(group)));
    }

    private void grantPlace(ClusterName member) {
        put(
                ResourceType.CLUSTER_ROLES,
                json(
"""
{'metadata': {'name': 'place'}, 'rules': [{'verbs': ['place'], 'apiGroups': ['portolan.dev'],
 'resources': ['memberclusters'], 'resourceNames': ['%s']}]}
"""
                                .formatted(member)));
        put(
                ResourceType.ROLE_BINDINGS,
                json(
"""
{'metadata': {'namespace': 'shop', 'name': 'place'},
 'subjects': [{'kind': 'Group', 'name': 'team'}], 'roleRef': {'kind': 'ClusterRole', 'name': 'place'}}
"""));
    }

    private void suspend(ClusterName member) {
        put(
                ResourceType.MEMBER_CLUSTERS,
                json(
                        "{'metadata': {'name': '%s'}, 'spec': {'endpoint': 'https://a', 'suspend': true}}"
                                .formatted(member)));
    }

    private void annotate(ResourceKey key, String name, String value) {
        put(
                key.type(),
                objects.get(key)
                        .content()
                        .edit(root ->
                                root.withObject("/metadata/annotations")
                                        .put("portolan.dev/" + name, value)));
    }

    private void put(ResourceType type, Document content) {
        StoredObject object = stored(type, content, ++revision);
        objects.put(object.key(), object);
    }

    private void delete(ResourceKey key) {
        KeepRule.settingOf(objects.remove(key))
                .map(setting ->
                        Removal.of(TemplateRef.named(key)).withOnDelete(Optional.of(setting)))
                .ifPresent(removal -> put(ResourceType.REMOVALS, removal.toDocument()));
    }
}
