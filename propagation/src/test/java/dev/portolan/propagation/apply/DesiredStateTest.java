package dev.portolan.propagation.apply;

import static dev.portolan.members.MemberTestManifests.configMap;
import static dev.portolan.members.MemberTestManifests.deployment;
import static dev.portolan.members.MemberTestManifests.json;
import static dev.portolan.members.MemberTestManifests.stored;
import static dev.portolan.model.fixture.MemberClusterFixture.aCluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.MissingNode;

import dev.portolan.members.FederationUid;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.volume.ProtectedApplication;
import dev.portolan.model.workload.ResourceInterpreter;
import dev.portolan.model.workload.WorkloadInterpreter;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Tests how Placements, the scheduler's decisions, determine the members that get each template (an
 * object stored in the control cluster). A dependency such as a ConfigMap follows its workloads,
 * with a share of zero replicas.
 */
class DesiredStateTest {
    private final Map<ResourceKey, StoredObject> templates = new HashMap<>();
    private Optional<VolumeProtection> protection = Optional.empty();
    private Set<ClusterName> drillMembers = Set.of();

    @Test
    void dependencyGoesToMembersOfAllItsWorkloads() {
        putTemplate(
                ResourceType.DEPLOYMENTS,
                stored(ResourceType.DEPLOYMENTS, deployment("web", 3), 1));
        putTemplate(
                ResourceType.DEPLOYMENTS,
                stored(ResourceType.DEPLOYMENTS, deployment("api", 3), 1));
        putTemplate(
                ResourceType.CONFIG_MAPS,
                stored(ResourceType.CONFIG_MAPS, configMap("settings"), 1));
        DesiredState desiredState =
                desiredStateOf(placement("web", "fra", 3), placement("api", "lon", 2));
        DesiredObject settings =
                desiredState.byKey().get(key(ResourceType.CONFIG_MAPS, "settings"));
        assertThat(settings.shares())
                .containsOnly(Map.entry(name("fra"), 0), Map.entry(name("lon"), 0));
        assertThat(desiredState.byKey().get(key(ResourceType.DEPLOYMENTS, "web")).shares())
                .containsOnly(Map.entry(name("fra"), 3));
    }

    @Test
    void aWorkloadGetsTheGateOnceItsApplicationHasAPrimary() {
        putTemplate(
                ResourceType.DEPLOYMENTS,
                stored(ResourceType.DEPLOYMENTS, deployment("web", 1), 1));

        assertThat(initContainers(withProtectedWeb("{}"), "gate:1")).isEmpty();
        DesiredState protectedState = withProtectedWeb("{\"primary\": \"fra\"}");
        assertThat(initContainers(protectedState, "gate:1")).containsExactly("gate:1");
        assertThat(initContainers(protectedState, ""))
                .as("in a member without a volume agent")
                .isEmpty();
    }

    @Test
    void protectionDoesNotLiftTheShareOfACustomWorkload() {
        DesiredObject custom = customWorkload(1000);

        assertThat(
                        new VolumeProtection(Optional.empty(), Map.of())
                                .applyToWorkload(custom)
                                .interpreter())
                .isEqualTo(custom.interpreter());
    }

    @ParameterizedTest
    @CsvSource({"1, false", "2, false", "3, true"})
    void aCustomWorkloadThatGrewWaitsForTheScheduler(int size, boolean waits) {
        var decidedOnTwo =
                new PodLimits(
                        false, Optional.empty(), Optional.of(2), false, 0, Set.of(), Set.of());

        assertThat(PodLimits.awaitsScaleUp(customWorkload(size).withLimits(decidedOnTwo)))
                .isEqualTo(waits);
    }

    private static DesiredObject customWorkload(int size) {
        var source =
                ResourceInterpreter.read(
                        json(
                                "{'metadata': {'name': 'x'}, 'spec': {'replicasPath':"
                                        + " '.spec.size'}}"));
        Document object =
                deployment("web", 1).edit(root -> root.withObject("/spec").put("size", size));
        return new DesiredObject(
                        stored(ResourceType.DEPLOYMENTS, object, 1), size, Map.of(name("fra"), 1))
                .withCustom(
                        new DesiredObject.CustomWorkload(
                                WorkloadInterpreter.of(source, MissingNode.getInstance()), true));
    }

    @Test
    void aDrillBringsTheConfigurationAndTheNamespaceButNotTheWorkload() {
        putTemplate(
                ResourceType.DEPLOYMENTS,
                stored(ResourceType.DEPLOYMENTS, deployment("web", 1), 1));
        putTemplate(
                ResourceType.CONFIG_MAPS,
                stored(ResourceType.CONFIG_MAPS, configMap("settings"), 1));
        StoredObject namespace =
                stored(ResourceType.NAMESPACES, json("{'metadata': {'name': 'shop'}}"), 1);
        templates.put(namespace.key(), namespace);
        drillMembers = Set.of(name("lon"));

        assertThat(desiredStateOf(placement("web", "fra", 1)).byMember().get(name("lon")))
                .containsExactly(key(ResourceType.CONFIG_MAPS, "settings"));
        assertThat(builder().build(namespace.key(), List.of()).orElseThrow().shares())
                .containsOnlyKeys(name("lon"));
    }

    @Test
    void aWorkloadOnMirroredStorageHasPodsOnlyOnItsPrimaryAndNoneWhileSuspended() {
        putTemplate(
                ResourceType.DEPLOYMENTS,
                stored(ResourceType.DEPLOYMENTS, deployment("web", 1), 1));

        assertThat(mirroredShares("fra", "False")).containsOnly(Map.entry(name("fra"), 1));
        assertThat(mirroredShares("fra", "True")).containsOnly(Map.entry(name("fra"), 0));
        assertThat(mirroredShares("lon", "False")).containsOnly(Map.entry(name("fra"), 0));
    }

    private Map<ClusterName, Integer> mirroredShares(String primary, String suspended) {
        String status =
                """
                {"primary": "%s", "conditions": [{"type": "Suspended", "status": "%s"}]}
                """
                        .formatted(primary, suspended);
        return withProtectedWeb(status).byKey().values().iterator().next().shares();
    }

    private DesiredState withProtectedWeb(String status) {
        protection =
                VolumeProtection.of(
                        Document.parse(status).read(ProtectedApplication.Status.class), Map.of());
        return desiredStateOf(placement("web", "fra", 1));
    }

    private static List<String> initContainers(DesiredState state, String gateImage) {
        return new ManifestCache(new FederationUid("federation"))
                        .render(
                                state.byKey().get(key(ResourceType.DEPLOYMENTS, "web")),
                                MemberCluster.read(
                                        aCluster("fra")
                                                .document()
                                                .edit(root ->
                                                        root.withObject("/spec")
                                                                .put(
                                                                        "volumeGateImage",
                                                                        gateImage))),
                                1)
                        .items("spec", "template", "spec", "initContainers")
                        .stream()
                        .map(container -> container.path("image").asText())
                        .toList();
    }

    @Test
    void aDependencyIsNeverLookedUpOutsideItsNamespace() {
        templates.put(
                ResourceKey.of(ResourceType.CONFIG_MAPS, "settings"),
                stored(ResourceType.CONFIG_MAPS, configMap("settings"), 1));
        assertThat(desiredStateOf(placement("web", "fra", 3)).byKey()).isEmpty();
    }

    @Test
    void ignoresPlacementWhoseTemplateIsDeleted() {
        assertThat(desiredStateOf(placement("web", "fra", 3)).byKey()).isEmpty();
    }

    @ParameterizedTest(name = "{0} {1} is stored as {2}")
    @CsvSource({
        "apps/v1, Deployment, deployments.apps",
        "networking.k8s.io/v1, Ingress, ingresses.networking.k8s.io",
        "networking.k8s.io/v1, NetworkPolicy, networkpolicies.networking.k8s.io",
        "v1, Endpoints, endpoints",
        "example.org/v1, Gateway, gateways.example.org",
        "example.org/v1, Mouse, mice.example.org"
    })
    void resolvesKindToResourceType(String apiVersion, String kind, String type) {
        var mice =
                json("{'spec':{'group':'example.org','names':{'kind':'Mouse','plural':'mice'}}}");
        assertThat(ResourceTypeResolver.resolve(apiVersion, kind, List.of(mice))).hasToString(type);
    }

    private DesiredState desiredStateOf(Placement... placements) {
        return TestDesiredStates.of(
                TestDesiredStates.build(builder(), List.of(placements)).values());
    }

    private DesiredObjectFactory builder() {
        return new DesiredObjectFactory(
                key -> Optional.ofNullable(templates.get(key)),
                (_, _) -> List.of(),
                _ -> protection,
                _ -> drillMembers);
    }

    private void putTemplate(ResourceType type, StoredObject object) {
        templates.put(key(type, object.key().name()), object);
    }

    private static Placement placement(String workload, String cluster, int replicas) {
        return Placement.read(
                json(
                        """
                        {'metadata': {'namespace': 'shop', 'name': '%s-deployment'},
                         'spec': {'workload': {'apiVersion': 'apps/v1', 'kind': 'Deployment', 'name': '%s'},
                                  'replicas': %d, 'clusters': [{'cluster': '%s', 'replicas': %d}],
                                  'dependencies': [{'group': '', 'plural': 'configmaps', 'name': 'settings'}]}}
                        """
                                .formatted(workload, workload, replicas, cluster, replicas)));
    }

    private static ClusterName name(String name) {
        return new ClusterName(name);
    }

    private static ResourceKey key(ResourceType type, String name) {
        return new ResourceKey(type, Namespace.of("shop"), name);
    }
}
