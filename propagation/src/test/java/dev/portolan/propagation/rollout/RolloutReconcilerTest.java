package dev.portolan.propagation.rollout;

import static dev.portolan.propagation.rollout.StagedFederation.SETTINGS;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.controller.Controller;
import dev.portolan.controller.VirtualTimeDriver;
import dev.portolan.members.FederationUid;
import dev.portolan.members.MembersOptions;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.control.SkippedObjectReporter;
import dev.portolan.model.control.Term;
import dev.portolan.model.metrics.MetricSource;
import dev.portolan.model.policy.PropagationAnnotations;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.rollout.MemberProgress;
import dev.portolan.model.rollout.StagedRollout;
import dev.portolan.model.rollout.WaveStatus;
import dev.portolan.model.service.MemberService;
import dev.portolan.model.service.ServiceEndpoint;
import dev.portolan.propagation.desired.FederationFeed;
import dev.portolan.propagation.observe.LeaderContext;
import dev.portolan.propagation.observe.MemberStatusCache;
import dev.portolan.propagation.observe.TestMemberViews;
import dev.portolan.propagation.report.ServiceReporter;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;

/** Tests staged rollouts from the stored objects to the members' copies. */
class RolloutReconcilerTest {
    private final StagedFederation federation = new StagedFederation();

    @BeforeEach
    void deployWeb() {
        deploy("web");
    }

    @AfterEach
    void close() {
        federation.close();
    }

    private void deploy(String name) {
        federation.deployment(name, "app:1");
        federation.place(name, 2, SETTINGS);
        federation.settle();
    }

    @Test
    void templateAndConfigurationEditedAMomentApartStayInTheCanary() {
        federation.deployment("web", "app:2");
        federation.applyCopies();
        assertThat(federation.images("web")).containsOnly("app:1");
        federation.settle();

        federation.settings("green");
        federation.changeLeader();
        federation.applyCopies();
        assertThat(federation.colours()).containsOnly("blue");
        federation.settle();

        assertThat(federation.status("web").targetVersion()).isEqualTo(3);
        assertThat(federation.images("web")).containsExactly("app:2", "app:1");
        assertThat(federation.colours()).containsExactly("green", "blue");
    }

    @Test
    void replicasThatMustFailOverToTheCanaryNeverGetItsVersion() {
        federation.deployment("web", "app:2");
        federation.settle();

        federation.move("web", 4, 0);
        federation.applyCopies();
        assertThat(federation.images("web")).containsExactly("app:1", "none");

        federation.settle();
        assertThat(federation.images("web")).containsExactly("app:1", "none");
        assertThat(federation.status("web").phase()).isEqualTo(StagedRollout.Phase.RolledBack);
    }

    @Test
    void anOverrideThatFailsForEveryVersionHoldsTheWaveAndDrainsNobody() {
        String member =
                "{'metadata': {'name': '%s', 'labels': {%s}}, 'spec': {'endpoint': 'https://a'}}";
        federation.put(ResourceType.MEMBER_CLUSTERS, member.formatted("a", "'zone': 'z'"));
        federation.policy(
                "0s",
                "{'name': 'zone', 'clusters': {'clusterNames': ['a']}, 'env': [{'name': 'Z',"
                        + " 'valueExpression': 'cluster.labels.zone'}]}");
        federation.settle();
        federation.approve("web");

        federation.put(ResourceType.MEMBER_CLUSTERS, member.formatted("a", ""));
        federation.deployment("web", "app:2");
        List.of(1, 1, 1, 600).forEach(federation::passAfter);

        assertThat(federation.status("web").message())
                .contains("waits for a: override \"OverridePolicy/all/zone\" fails");
        assertThat(federation.status("web").drained()).isEmpty();
    }

    @Test
    void aFailedWaveDrainsTheRoutesToItsService() {
        var canary = new ClusterName("a");
        var route =
                new MemberService(
                        Namespace.of("shop"),
                        MemberService.Spec.empty("ingresses:www", canary)
                                .withEndpoints(
                                        List.of(
                                                new ServiceEndpoint(
                                                        "192.0.2.1", Optional.of("web"), true))));
        federation.put(
                ResourceType.GLOBAL_NAMES,
                "{'metadata': {'namespace': 'shop', 'name': 'www'}, 'spec': {'hostname':"
                        + " 'shop.example.org', 'route': {'kind': 'Ingress', 'name': 'www'}}}");
        federation.place("web", 2, SETTINGS + ", {'plural': 'services', 'name': 'web'}");
        var leader = newContext();
        leader.views()
                .put(
                        TestMemberViews.withService(canary, route)
                                .withFacts(
                                        TestMemberViews.withSyncedType(
                                                        canary,
                                                        ResourceKey.of(
                                                                ResourceType.INGRESSES, "www"))
                                                .facts()));
        var driver =
                new VirtualTimeDriver(
                        federation.store,
                        new Term(1),
                        leader.events(),
                        List.of(
                                FederationFeed.controller(_ -> leader.feed()),
                                Controller.of(
                                        "services",
                                        Controller.Concurrency.PER_NAMESPACE,
                                        _ -> new ServiceReporter(leader))));

        for (List<String> drained : List.of(List.of("b"), List.of("a"), List.<String>of())) {
            federation.edit(
                    ResourceType.STAGED_ROLLOUTS,
                    "web-deployment",
                    root -> root.withObject("/status").set("drained", Json.array(drained)));
            driver.advance(Duration.ofSeconds(5));

            assertThat(
                            MemberService.read(
                                            federation.get(
                                                    ResourceType.MEMBER_SERVICES,
                                                    "ingresses:www.a"))
                                    .spec()
                                    .drained())
                    .isEqualTo(drained.contains("a"));
        }
    }

    @Test
    void anAlertKeepsAWaveFromStartingAndRestartsItsSoak() {
        String member =
                "{'metadata': {'name': 'b'}, 'spec': {'endpoint': 'https://a'}, 'status':"
                        + " {'alerts': [%s]}}";
        String alert =
                "{'policy': 'errors', 'name': 'HighErrorRate', 'state': 'Enforced', 'actions':"
                        + " {'holdRollouts': true}}";
        federation.policy("1m", "");
        federation.deployment("web", "app:2");

        for (String canaryImage : List.of("app:1", "app:2")) {
            federation.put(ResourceType.MEMBER_CLUSTERS, member.formatted(alert));
            federation.settle();
            federation.passAfter(3_600);
            assertThat(federation.status("web").message())
                    .isEqualTo(
                            "wave canary of version 2 waits, because alert HighErrorRate"
                                    + " (AlertPolicy errors) fires for b");
            assertThat(federation.images("web")).containsExactly(canaryImage, "app:1");

            federation.put(ResourceType.MEMBER_CLUSTERS, member.formatted(""));
            federation.settle();
            assertThat(federation.status("web").message()).endsWith("soaks for 1m");
        }
    }

    @Test
    void sharedConfigurationReachesAMemberWithTheLastOfItsWorkloads() {
        deploy("api");
        federation.settings("green");
        federation.settle();
        assertThat(federation.colours()).containsExactly("green", "blue");

        federation.approve("web");
        assertThat(federation.colours()).containsExactly("green", "blue");
        assertThat(federation.status("web").message()).contains("shares", "api");

        federation.approve("api");
        assertThat(federation.colours()).containsOnly("green");
        assertThat(List.of(federation.status("web"), federation.status("api")))
                .allMatch(status -> status.phase() == StagedRollout.Phase.Complete);
    }

    @Test
    void failureOfOneWorkloadWithdrawsSharedConfigurationWithoutFailingTheOther() {
        deploy("api");
        federation.policy("1h", "");
        federation.unavailable.add("api");
        federation.settings("green");
        federation.settle();

        federation.passAfter(600);
        federation.settle();
        federation.passAfter(7200);

        assertThat(federation.colours()).containsOnly("blue");
        assertThat(federation.status("api").phase()).isEqualTo(StagedRollout.Phase.RollingBack);
        assertThat(federation.status("web").message()).contains("canary", "shares");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'env': [{'name': 'A', 'value': ''}, {'name': 'B', 'remove': true}]",
                "'env': [{'name': 'A', 'valueFrom': {}}]",
                "'images': [{'registry': '', 'tag': ''}]",
                "'args': [{'add': ['']}], 'labels': {'set': {'a': ''}}",
                "'jsonPatch': [{'op': 'add', 'path': '/spec/a', 'value': ''}]",
                "'jsonPatch': [{'op': 'add', 'path': '/spec/a', 'value': []}]",
                "'jsonPatch': [{'op': 'add', 'path': '/spec/a', 'value': {'b': null, 'c': {}}}]",
                "'jsonPatch': [{'op': 'add', 'path': '/spec/a', 'value': [1.0, 1e3, 3000000000]}]",
                "'jsonPatch': [{'op': 'remove', 'path': '/spec/replicas', 'value': null}]",
                "'jsonPatch': [{'op': 'add', 'path': '/spec/a', 'valueExpression':"
                        + " 'cluster.name'}]",
                "'clusters': {'labelSelector': {}, 'celExpressions': ['1 < 2']}",
                "'clusters': {'exclude': ['a', 'b']},"
                        + " 'jsonPatch': [{'op': 'test', 'path': '', 'value': {}}]",
                "'resourceSelectors': [{'apiVersion': 'apps/v1', 'kind': 'Deployment'},"
                        + " {'apiVersion': 'v1', 'kind': 'Pod', 'name': '', 'namespace': ''}]"
            })
    void overrideWithEmptyValuesMakesOneVersion(String fields) {
        federation.policy("0s", "{'name': 'odd', " + fields + "}");

        federation.settle();

        assertThat(federation.status("web").targetVersion()).isEqualTo(2);
        assertThat(federation.status("web").message()).endsWith("waits for an approval");
    }

    @Test
    void versionThatIsTooLargeToReadBackIsSetAside() {
        var dependencies = new StringJoiner(",");
        for (int i = 0; i < 80; i++) {
            String name = "part-" + i;
            federation.put(
                    ResourceType.CONFIG_MAPS,
                    "{'apiVersion': 'v1', 'kind': 'ConfigMap', 'metadata': {'namespace': 'shop', 'name': '%s'}}"
                            .formatted(name));
            federation.edit(
                    ResourceType.DEPLOYMENTS,
                    "web",
                    root ->
                            root.withArray("/spec/template/spec/volumes")
                                    .addObject()
                                    .putObject("configMap")
                                    .put("name", name));
            dependencies.add(SETTINGS.replace("settings", name));
        }
        federation.place("web", 2, dependencies.toString());
        federation.policy(
                "0s",
                """
                {'name': 'large', 'resourceSelectors': [{'apiVersion': 'v1', 'kind': 'ConfigMap'}],
                 'clusters': {'exclude': ['a', 'b']}, 'annotations': {'set': {'a': '%s'}}}
                """
                        .formatted("x".repeat(120_000)));

        federation.passAfter(1);

        assertThat(federation.passAfter(1)).isFalse();
        assertThat(federation.eventReasons).containsExactly(SkippedObjectReporter.REASON);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void scalingNeitherMakesAVersionNorRestartsTheSoakTime(int share) {
        federation.policy("1h", "");
        federation.deployment("web", "app:2");
        federation.settle();
        WaveStatus soaking = federation.status("web").waves().getFirst();

        federation.edit(
                ResourceType.DEPLOYMENTS,
                "web",
                root -> root.withObject("/spec").put("replicas", 2 * share));
        federation.place("web", share, SETTINGS);
        federation.passAfter(1);
        federation.unavailable.add("web");
        federation.settle();
        federation.unavailable.clear();
        federation.settle();

        assertThat(federation.status("web").targetVersion()).isEqualTo(2);
        assertThat(federation.status("web").waves().getFirst().healthyAt())
                .isPresent()
                .isEqualTo(soaking.healthyAt());
    }

    @Test
    void gateDoesNotFailACopyThatIsScaledToZero() {
        federation.policy("1h", "");
        federation.deployment("web", "app:2");
        federation.settle();

        federation.place("web", 0, SETTINGS);
        federation.settle();
        federation.passAfter(900);

        assertThat(federation.status("web").phase()).isEqualTo(StagedRollout.Phase.Progressing);
    }

    @Test
    void suspendedCanaryNeitherFailsNorPasses() {
        federation.put(
                ResourceType.MEMBER_CLUSTERS,
                "{'metadata': {'name': 'a'}, 'spec': {'endpoint': 'https://a', 'suspend': true}}");
        federation.deployment("web", "app:2");
        federation.settle();

        federation.passAfter(9999);

        assertThat(federation.status("web").message()).endsWith("a: propagation is suspended");
    }

    @Test
    void workloadThatBringsNoDependenciesGetsNoConfiguration() {
        federation.edit(
                ResourceType.DEPLOYMENTS,
                "web",
                root ->
                        root.withObject("/metadata/annotations")
                                .put(PropagationAnnotations.DEPENDENCIES, "false"));
        federation.place("web", 2, "");
        federation.settle();
        federation.approve("web");

        assertThat(federation.colours()).containsOnly("none");
    }

    @Test
    void secretThatOnlyAnOverrideNamesStaysInItsMembersWhileAVersionNeedsIt() {
        federation.put(
                ResourceType.SECRETS,
                "{'kind': 'Secret', 'metadata': {'namespace': 'shop', 'name': 'local'}}");
        federation.place(
                "web", 2, SETTINGS + ", {'plural': 'secrets', 'name': 'local', 'clusters': ['b']}");
        federation.settle();

        federation.deployment("web", "app:2");
        federation.place("web", 2, SETTINGS);
        federation.settle();

        assertThat(federation.inMembers(ResourceType.SECRETS, "local", "/kind"))
                .containsExactly("none", "Secret");
    }

    @Test
    void snapshotThatAPodNamesReachesNoMember() {
        String snapshot =
                "portolan.rollout." + federation.status("web").versions().getFirst().template();
        federation.place(
                "web", 2, SETTINGS + ", {'plural': 'secrets', 'name': '" + snapshot + "'}");
        federation.settle();

        federation.deployment("web", "app:2");
        federation.place("web", 2, SETTINGS);
        federation.settle();

        assertThat(federation.inMembers(ResourceType.SECRETS, snapshot, "/type"))
                .containsOnly("none");
    }

    @Test
    void membersOfAFirstOrUndoneVersionBecomeHealthy() {
        assertThat(federation.status("web").members().map(MemberProgress::state))
                .containsOnly(MemberProgress.State.Healthy);
        for (String image : List.of("app:2", "app:1")) {
            federation.deployment("web", image);
            federation.settle();
        }
        assertThat(federation.status("web").members().map(MemberProgress::state))
                .containsOnly(MemberProgress.State.Healthy);
    }

    /** A copy that came before its template has a report until its member is observed again. */
    @ParameterizedTest
    @CsvSource({"true, true", "false, false"})
    void aForgedCopySendsNoFirstVersionThroughTheWaves(boolean isExcluded, boolean hasReport) {
        var liar = new ClusterName("c");
        federation.put(
                ResourceType.MEMBER_CLUSTERS,
                "{'metadata': {'name': 'c'}, 'spec': {'endpoint': 'https://a'}}");
        if (isExcluded) {
            federation.edit(
                    ResourceType.PLACEMENT_POLICIES,
                    "all",
                    root -> root.withArray("/spec/clusterAffinity/exclude").add("c"));
        }
        var api = new ResourceKey(ResourceType.DEPLOYMENTS, Namespace.of("shop"), "api");
        var view = TestMemberViews.withObject(liar, api, federation.get(api.type(), "web"));
        federation.views.put(liar, hasReport ? view : view.withWorkloads(Map.of()));

        deploy("api");

        assertThat(federation.images("api")).containsOnly("app:1");
        assertThat(federation.status("api").stableVersion()).isOne();
    }

    @Test
    void configurationThatIsCreatedForRunningPodsGoesThroughTheWaves() {
        deployApiBeforeItsConfiguration(/* optional= */ true);
        assertThat(lateData()).containsExactly("1", "none");
        federation.approve("api");
        assertThat(lateData()).containsOnly("1");
    }

    @Test
    void aRollbackEmptiesConfigurationThatTheStableVersionLacks() {
        federation.policy("1h", "");
        deployApiBeforeItsConfiguration(/* optional= */ true);
        federation.unavailable.add("api");
        federation.settle();
        federation.passAfter(600);
        federation.settle();
        assertThat(lateData()).containsExactly("", "none");
    }

    @Test
    void configurationThatPodsWaitForNeedsNoWaves() {
        federation.unavailable.add("api");
        deployApiBeforeItsConfiguration(/* optional= */ true);
        assertThat(lateData()).containsOnly("1");
        assertThat(federation.status("api").targetVersion()).isEqualTo(1);
    }

    /** Healthy pods read the member's own object, which the new template adopts. */
    @Test
    void requiredConfigurationIsNeitherWithheldNorEmptied() {
        federation.policy("1h", "");
        deployApiBeforeItsConfiguration(/* optional= */ false);
        federation.unavailable.add("api");
        federation.settle();
        federation.passAfter(600);
        federation.settle();
        assertThat(lateData()).containsOnly("1");
        assertThat(federation.status("api").targetVersion()).isEqualTo(1);
    }

    private void deployApiBeforeItsConfiguration(boolean optional) {
        federation.deployment("api", "app:1");
        federation.edit(
                ResourceType.DEPLOYMENTS,
                "api",
                root ->
                        root.withObject("/spec/template/spec/containers/0/envFrom/0/configMapRef")
                                .put("name", "late")
                                .put("optional", optional));
        federation.place("api", 2, SETTINGS.replace("settings", "late"));
        federation.settle();
        federation.put(
                ResourceType.CONFIG_MAPS,
                "{'kind': 'ConfigMap', 'metadata': {'namespace': 'shop', 'name': 'late'}, 'data':"
                        + " {'a': '1'}}");
        federation.settle();
    }

    private List<String> lateData() {
        return federation.inMembers(ResourceType.CONFIG_MAPS, "late", "/data/a");
    }

    @Test
    void rolloutsThatWaitForEachOtherFailAndSayWhy() {
        federation.put(
                ResourceType.PLACEMENT_POLICIES,
                """
                {'metadata': {'namespace': 'shop', 'name': 'reverse'},
                 'spec': {'priority': 9, 'resourceSelectors': [{'apiVersion': 'apps/v1', 'kind': 'Deployment', 'name': 'api'}],
                  'rollout': {'waves': [{'name': 'canary', 'clusters': {'clusterNames': ['b']}}]}}}
                """);
        federation.deployment("api", "app:1");
        federation.place("api", 2, SETTINGS);
        federation.edit(
                ResourceType.PLACEMENTS,
                "api-deployment",
                root -> root.withObject("/spec").put("policy", "PlacementPolicy shop/reverse"));
        federation.settle();

        federation.settings("green");
        federation.settle();

        assertThat(federation.colours()).containsOnly("blue");
        assertThat(federation.status("api").phase()).isEqualTo(StagedRollout.Phase.RolledBack);
        assertThat(federation.status("api").message()).contains("web", "same order");
    }

    @Test
    void aQuarantineDoesNotBypassAHeldCanary() {
        String member =
                "{'metadata': {'name': 'a'}, 'spec': {'endpoint': 'https://a'}, 'status':"
                        + " {'alerts': [%s]}}";
        federation.put(
                ResourceType.MEMBER_CLUSTERS,
                member.formatted(
                        "{'policy': 'p', 'name': 'Errors', 'state': 'Enforced', 'actions':"
                                + " {'holdRollouts': true}}"));
        federation.deployment("web", "app:2");
        federation.settle();
        federation.move("web", 0, 4);
        federation.settle();
        assertThat(federation.status("web").message())
                .contains("wave canary", "has lost its members");

        federation.put(ResourceType.MEMBER_CLUSTERS, member.formatted(""));
        federation.move("web", 2, 2);
        federation.settle();
        assertThat(federation.images("web")).containsExactly("app:2", "app:1");
    }

    @Test
    void theStartAndEndOfAnAlertWakeTheWorkloadsInItsMember() {
        LeaderContext leader = newContext();
        var driver =
                new VirtualTimeDriver(
                        federation.store,
                        new Term(1),
                        leader.events(),
                        List.of(FederationFeed.controller(_ -> leader.feed())));
        driver.advance(Duration.ofSeconds(1));
        List<ResourceKey> woken = new ArrayList<>();
        new RolloutController(leader, federation.store, MetricSource.NONE).subscribe(woken::add);

        for (String alerts :
                List.of(
                        "{'policy': 'p', 'name': 'Errors', 'state': 'Enforced', 'actions':"
                                + " {'holdRollouts': true}}",
                        "")) {
            woken.clear();
            federation.put(
                    ResourceType.MEMBER_CLUSTERS,
                    "{'metadata': {'name': 'a'}, 'spec': {'endpoint': 'https://a'}, 'status':"
                            + " {'alerts': ["
                            + alerts
                            + "]}}");
            driver.advance(Duration.ofSeconds(1));
            assertThat(woken).map(ResourceKey::name).contains("web");
        }
    }

    private LeaderContext newContext() {
        return new LeaderContext(
                federation.store,
                (_, _, _, _) -> {},
                new FederationFeed(),
                new MemberStatusCache(),
                new MemberStatusCache(),
                new FederationUid("ours"),
                MembersOptions.DEFAULTS,
                () -> Instant.EPOCH);
    }
}
