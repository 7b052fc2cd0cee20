package dev.portolan.propagation.apply;

import static dev.portolan.members.MemberTestManifests.configMap;
import static dev.portolan.members.MemberTestManifests.deployment;
import static dev.portolan.members.MemberTestManifests.json;
import static dev.portolan.members.MemberTestManifests.stored;
import static dev.portolan.model.fixture.PolicyFixture.aPolicy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.members.FederationUid;
import dev.portolan.members.ManagedMetadata;
import dev.portolan.members.MembersOptions;
import dev.portolan.model.fixture.PolicyFixture;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceRanges;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** Tests the way from an override policy to the writes in the member fra. */
class OverriddenCopiesTest extends ApplyPlannerFixture {
    private static final String BROKEN =
            "{'name':'broken','jsonPatch':[{'op':'remove','path':'/spec/nothing'}]}";

    private final Map<ResourceKey, StoredObject> store = new HashMap<>();
    private final List<Placement> placements = new ArrayList<>();

    @BeforeEach
    void placeWeb() {
        put(ResourceType.DEPLOYMENTS, deployment("web", 5));
        put(ResourceType.CONFIG_MAPS, configMap("settings"));
        addPlacement("Deployment", "web", "p", "{'plural':'configmaps','name':'settings'}");
        templatesExist = true;
    }

    @Test
    void aChangedRuleRewritesOnlyTheCopyThatItSelects() {
        putPolicy(policy("p").withOverride(label("a", "1")));
        applyAll();
        assertThat(replan()).isEqualTo(ApplyPlan.EMPTY);

        putPolicy(policy("p").withOverride(label("a", "2")));

        assertThat(replan().applies())
                .singleElement()
                .satisfies(apply -> {
                    assertThat(apply.body().labels()).containsEntry("a", "2");
                    assertThat(apply.body().annotations())
                            .containsEntry(ManagedMetadata.OVERRIDES, "OverridePolicy/p/a");
                });
    }

    @Test
    void theShareWinsOverAPatchedReplicaCount() {
        putPolicy(
                policy("p")
                        .withOverride(
                                "{'name':'n','jsonPatch':[{'op':'add','path':'/spec/replicas','value':9}]}"));

        applyAll();

        assertThat(liveObjects.get(WEB).at("spec", "replicas").asInt()).isEqualTo(2);
    }

    @Test
    void aFailingRuleLeavesTheCopyAndItsConfigurationAlone() {
        putPolicy(policy("p"));
        applyAll();
        placements.clear();
        addPlacement("Deployment", "web", "p", "");

        putPolicy(policy("p").withOverride(BROKEN));
        ApplyPlan plan = replan();

        assertThat(plan.applies()).isEmpty();
        assertThat(plan.deletes()).isEmpty();
        assertThat(plan.waiting().get(WEB))
                .startsWith("override \"OverridePolicy/p/broken\" fails for member fra");
    }

    @Test
    void aFailingRuleDoesNotKeepTheCopyFromScalingDown() {
        putPolicy(policy("p").withOverride(label("a", "1")));
        applyAll();
        putPolicy(policy("p").withOverride(BROKEN));
        var _ = replan();
        desiredObjects.compute(
                WEB,
                (_, web) ->
                        new DesiredObject(web.template(), 1, Map.of(FRA, 1))
                                .withOverrides(web.overrides()));

        ApplyPlan plan = plan();
        Document body = plan.applies().getFirst().body();
        assertThat(body.at("spec", "replicas").asInt()).isOne();
        assertThat(body.labels()).containsEntry("a", "1");
        assertThat(plan.waiting().get(WEB)).contains("broken");

        liveObjects.put(WEB, body);
        assertThat(plan().applies()).isEmpty();
    }

    @Test
    void aFailingRuleDoesNotKeepAProtectedWorkloadFromStarting() {
        putPolicy(policy("p"));
        applyAll();
        liveObjects.compute(
                WEB, (_, copy) -> copy.edit(root -> root.withObject("/spec").put("replicas", 0)));
        putPolicy(policy("p").withOverride(BROKEN));
        assertThat(replan().applies()).isEmpty();

        desiredObjects.compute(WEB, (_, web) -> web.withProtection(true, Map.of()));
        assertThat(plan().applies())
                .extracting(apply -> apply.body().at("spec", "replicas").asInt())
                .containsExactly(2);
    }

    @Test
    void aDeletedPolicyDoesNotStripTheOverridesFromARunningCopy() {
        putPolicy(policy("p").withOverride(label("a", "1")));
        applyAll();

        store.remove(key(ResourceType.PLACEMENT_POLICIES, "p"));

        assertThat(replan()).isEqualTo(ApplyPlan.EMPTY);
    }

    @Test
    void aDeselectedWorkloadIsNotWrittenBeforeItsNextDecision() {
        putPolicy(policy("p").withOverride(label("a", "1")));
        applyAll();

        putPolicy(policy("p").selecting("v1", "Secret"));

        assertThat(replan().applies()).isEmpty();
    }

    @Test
    void aDependencyOfOtherMembersDoesNotComeHere() {
        placements.clear();
        addPlacement(
                "Deployment",
                "web",
                "p",
                "{'plural':'configmaps','name':'settings','clusters':['lon']}");
        putPolicy(policy("p"));

        assertThat(replan().applies()).extracting(CopyPlan.Apply::key).containsExactly(WEB);
    }

    @Test
    void overridesCannotInflateANamespaceWithoutLimit() {
        for (int i = 0; i < 20; i++) {
            put(ResourceType.DEPLOYMENTS, deployment("w" + i, 1));
            addPlacement("Deployment", "w" + i, "p", "");
        }
        putPolicy(
                policy("p")
                        .withOverride(
                                "{'name':'fill','jsonPatch':[{'op':'add','path':'/spec/x','valueExpression':'lists.range(5000)'}]}"));

        ApplyPlan plan = replan();

        assertThat(plan.applies()).hasSizeBetween(2, 15);
        assertThat(plan.waiting().values())
                .isNotEmpty()
                .allMatch(reason -> reason.contains("add too much"));
    }

    @Test
    void aRunningCopyDoesNotGainAClaimThatWouldNotPinIt() {
        putPolicy(policy("p"));
        applyAll();
        PolicyFixture mounting =
                policy("p")
                        .withOverride(
                                "{'name':'d','jsonPatch':[{'op':'add','path':'/spec/template/spec/volumes','value':[{'persistentVolumeClaim':{'claimName':'d'}}]}]}");

        putPolicy(mounting);
        assertThat(replan().applies()).isEmpty();
        assertThat(replan().waiting().get(WEB)).contains("leave the data behind");

        put(
                ResourceType.PLACEMENT_POLICIES,
                mounting.document()
                        .edit(root ->
                                root.withObject("/spec")
                                        .put("volumeAffinity", "StartWithoutData")));
        assertThat(replan().applies()).hasSize(1);
    }

    @Test
    void underAQuotaPodsGrowOnlyAsFarAsTheyAreReserved() {
        String cpu =
                "{'name':'c','jsonPatch':[{'op':'add','path':'/spec/template/spec/containers/0/resources','value':{'requests':{'cpu':'%d'}}}]}";
        putPolicy(policy("p"));
        applyAll();
        putPolicy(policy("p").withOverride(cpu.formatted(2)));
        assertThat(replan().applies()).hasSize(1);

        put(
                ResourceType.PLACEMENT_QUOTAS,
                json("{'metadata': {'namespace': 'shop', 'name': 'q'}}"));
        assertThat(replan().applies()).isEmpty();
        assertThat(replan().waiting().get(WEB)).contains("PlacementQuota");

        putPolicy(policy("p").withOverride(cpu.replace("%d", "much")));
        assertThat(replan().applies()).as("requests that cannot be counted").isEmpty();

        putPolicy(policy("p").withOverride(cpu.formatted(1)));
        assertThat(replan().applies()).hasSize(1);
    }

    @Test
    void admissionDecidesOnATenantsCopyButNotOnItsScale() {
        putPolicy(policy("p"));
        put(
                ResourceType.OVERRIDE_POLICIES,
                policy("p")
                        .withOverride(label("a", "1"))
                        .overridePolicy()
                        .edit(root -> root.withObject("/status/author").put("user", "edda")));
        var denying =
                new ApplyStateMachine(
                        new FederationUid("f"),
                        MembersOptions.DEFAULTS,
                        (_, rules, _) ->
                                Optional.of(
                                        "not for "
                                                + rules.authors()
                                                        .get("OverridePolicy/p/a")
                                                        .user()));
        Supplier<CopyPlan> plan =
                () -> denying.plan(WEB, CopyState.EMPTY, context(), Set.of(), Instant.EPOCH).plan();
        var _ = replan();

        assertThat(plan.get().apply()).isEmpty();
        assertThat(plan.get().waiting())
                .map(CopyPlan.Wait::reason)
                .contains("override \"OverridePolicy/p/a\" fails for member fra: not for edda");

        liveObjects.put(
                WEB,
                new ManifestCache(new FederationUid("f"))
                        .render(desiredObjects.get(WEB), context().cluster(), 1));
        assertThat(plan.get().apply()).isPresent();
    }

    private List<Document> list(ResourceType type, Namespace namespace) {
        return ResourceRanges.ofType(store.keySet(), type, namespace).stream()
                .map(key -> store.get(key).content())
                .toList();
    }

    private ApplyPlan replan() {

        desiredObjects.clear();
        desiredObjects.putAll(
                TestDesiredStates.build(
                        new DesiredObjectFactory(
                                this::find, this::list, _ -> Optional.empty(), _ -> Set.of()),
                        placements));
        return plan();
    }

    private Optional<StoredObject> find(ResourceKey key) {
        return Optional.ofNullable(store.get(key));
    }

    private void applyAll() {
        replan().applies().forEach(apply -> liveObjects.put(apply.key(), apply.body()));
    }

    private static String label(String key, String value) {
        return "{'name':'%1$s','labels':{'set':{'%1$s':'%2$s'}}}".formatted(key, value);
    }

    private static PolicyFixture policy(String name) {
        return aPolicy(name).inNamespace("shop");
    }

    private void putPolicy(PolicyFixture policy) {
        put(ResourceType.PLACEMENT_POLICIES, policy.document());
        put(ResourceType.OVERRIDE_POLICIES, policy.overridePolicy());
    }

    private void put(ResourceType type, Document object) {
        store.put(key(type, object.name()), stored(type, object, 5));
    }

    private void addPlacement(String kind, String name, String policy, String dependency) {
        placements.add(
                Placement.read(
                        json(
                                """
                                                               {'metadata': {'namespace': 'shop', 'name': '%3$s'},
                                                                'spec': {'workload': {'apiVersion': '%1$s', 'kind': '%2$s', 'name': '%3$s'},
                                                                         'policy': 'PlacementPolicy shop/%4$s', 'replicas': 2, 'request': {'pods': '1', 'cpu': '1'},
                                'clusters': [{'cluster': 'fra', 'replicas': 2}], 'dependencies': [%5$s]}}
                                """
                                        .formatted(
                                                kind.equals("Deployment") ? "apps/v1" : "v1",
                                                kind,
                                                name,
                                                policy,
                                                dependency))));
    }
}
