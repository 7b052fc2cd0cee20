package dev.portolan.propagation.imports;

import static dev.portolan.members.MemberTestManifests.FEDERATION;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.members.MemberTestManifests;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.collection.PersistentMap;
import dev.portolan.model.resource.Condition;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.service.ServicePort;
import dev.portolan.model.workload.ServiceRef;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;

/**
 * Tests the objects that import the service {@code shop/web} into the member {@code lon}
 * (KEP-1645): a ServiceImport, a derived Service that provides its virtual IP, and EndpointSlices
 * for each exporter. The exporter that is added first is the oldest, and wins conflicts.
 */
class ImportPlannerTest {
    private static final ClusterName LON = new ClusterName("lon");
    private static final Set<String> MCS = Set.of("multicluster.x-k8s.io/v1alpha1/ServiceImport");

    private final ImportPlanner planner = new ImportPlanner(FEDERATION, Long.MAX_VALUE, _ -> {});
    private final ExportFixture fleet = new ExportFixture();
    private final Map<ResourceKey, Document> liveObjects = new HashMap<>();

    @BeforeEach
    void allocateClusterIp() {
        setClusterIps("'10.40.0.9'");
    }

    @Test
    void plansServiceImportDerivedServiceAndSlicePerExporter() {
        fleet.member("lon").member("dublin").addExporter("lon", 1).addExporter("dublin", 2);

        Document service = find(ResourceType.SERVICES, "portolan-import-web");
        assertThat(service.has("spec", "selector")).isFalse();
        assertThat(service.labels()).containsEntry(ImportNames.SERVICE_NAME, "web");
        assertThat(service.at("spec", "ports").toString())
                .isEqualTo("[{\"name\":\"http\",\"protocol\":\"TCP\",\"port\":80}]");

        Document imported = find(ResourceType.SERVICE_IMPORTS, "web");
        assertThat(imported.at("spec"))
                .isEqualTo(
                        MemberTestManifests.json(
                                        """
                                        {'type': 'ClusterSetIP', 'ports': [{'name': 'http', 'protocol': 'TCP', 'port': 80}],
                                         'ips': ['10.40.0.9'], 'ipFamilies': ['IPv4'], 'sessionAffinity': 'None',
                                         'internalTrafficPolicy': 'Cluster'}
                                        """)
                                .node());
        assertThat(imported.at("status", "clusters").toString())
                .isEqualTo("[{\"cluster\":\"dublin\"},{\"cluster\":\"lon\"}]");

        Document remote = slice("dublin");
        assertThat(remote.labels())
                .containsEntry(ImportNames.SERVICE_NAME, "web")
                .containsEntry(ImportNames.SOURCE_CLUSTER, "dublin")
                .containsEntry("kubernetes.io/service-name", "portolan-import-web");
        assertThat(addresses(remote)).as("through its gateway").containsExactly("192.0.2.6");
        assertThat(remote.at("ports").at("/0/port").asInt()).isEqualTo(80);
        Document local = slice("lon");
        assertThat(addresses(local)).as("its own pods").containsExactly("10.3.0.0");
        assertThat(local.at("ports").at("/0/port").asInt()).isEqualTo(8080);
    }

    @Test
    void importsHaveTheLabelsAndAnnotationsOfTheOldestExport() {
        fleet.member("lon")
                .withExportedMetadata("gold", "a")
                .addExporter("lon", 1)
                .withExportedMetadata("tin", "b")
                .addExporter("dublin", 1);

        for (Document object :
                List.of(
                        find(ResourceType.SERVICES, "portolan-import-web"),
                        find(ResourceType.SERVICE_IMPORTS, "web"))) {
            assertThat(object.labels())
                    .containsEntry("example.org/tier", "gold")
                    .containsEntry(ImportNames.SERVICE_NAME, "web");
            assertThat(object.annotations()).containsEntry("example.org/note", "a");
        }
        assertThat(slice("lon").labels()).doesNotContainKey("example.org/tier");
    }

    @Test
    void podsInTheSameNetworkAreReachedDirectly() {
        fleet.member("lon", "'podNetwork': 'blue'", "")
                .member("dublin", "'podNetwork': 'blue'", "")
                .member("tokyo", "'podNetwork': 'red'", "")
                .addExporter("dublin", 2)
                .addExporter("tokyo", 1);

        assertThat(addresses(slice("dublin"))).containsExactly("10.6.0.0", "10.6.0.1");
        assertThat(addresses(slice("tokyo"))).containsExactly("192.0.2.5");
    }

    @Test
    void aHeadlessServiceIsImportedWithoutAnAddressAndWithItsHostnames() {
        fleet.member("lon", "'podNetwork': 'blue'", "")
                .member("dublin", "'podNetwork': 'blue'", "")
                .addExporter("dublin", 2, true, Optional.empty(), ExportFixture.HTTP);

        assertThat(plan()).doesNotContainKey(key(ResourceType.SERVICES, "portolan-import-web"));
        assertThat(find(ResourceType.SERVICE_IMPORTS, "web").text("spec", "type"))
                .isEqualTo("Headless");
        Document slice = slice("dublin");
        assertThat(slice.at("endpoints").at("/1/hostname").asText()).isEqualTo("web-1");
        assertThat(slice.labels()).doesNotContainKey("kubernetes.io/service-name");
    }

    @Test
    void splitsEndpointsAcrossSlicesAtLimit() {
        fleet.member("lon").addExporter("lon", 1_001);

        assertThat(addresses(slice("lon"))).hasSize(1_000);
        assertThat(addresses(slice("lon.2"))).hasSize(1);
    }

    @Test
    void theImportHasTheUnionOfPortsAndTheOldestExportersAffinity() {
        ServicePort unnamed = new ServicePort("", "TCP", 81);
        ServicePort web = new ServicePort("web", "TCP", 80);
        fleet.member("lon")
                .member("dublin")
                .addExporter("lon", 1, false, Optional.of(60), ExportFixture.HTTP)
                .addExporter("dublin", 1, false, Optional.empty(), web, unnamed);

        Document service = find(ResourceType.SERVICES, "portolan-import-web");
        assertThat(
                        service.at("spec", "sessionAffinityConfig", "clientIP", "timeoutSeconds")
                                .asInt())
                .isEqualTo(60);
        assertThat(names(service.items("spec", "ports"))).containsExactly("http", "p81");
        assertThat(names(slice("dublin").items("ports")))
                .as("its port 80 is served as http")
                .containsExactly("http", "p81");
    }

    @Test
    void serviceImportRequiresClusterIpAndCrd() {
        fleet.member("lon").addExporter("lon", 1);
        ResourceKey imported = key(ResourceType.SERVICE_IMPORTS, "web");

        assertThat(plan(MCS, Map.of()))
                .containsKey(key(ResourceType.SERVICES, "portolan-import-web"))
                .doesNotContainKey(imported);
        assertThat(plan(Set.of(), liveObjects)).doesNotContainKey(imported);
        assertThat(
                        plan(
                                        Set.of(
                                                "multicluster.x-k8s.io/v1alpha1/ServiceImport",
                                                "multicluster.x-k8s.io/v1beta1/ServiceImport"),
                                        liveObjects)
                                .get(imported)
                                .apiVersion())
                .isEqualTo("multicluster.x-k8s.io/v1beta1");
    }

    @Test
    void importsNothingIfNamespaceIsMissing() {
        fleet.member("lon").addExporter("lon", 1);
        var importer = new ImportPlanner.Importer(fleet.member(LON), Set.of(), MCS, Map.of());

        assertThat(
                        fleet.plan(
                                planner,
                                importer,
                                fleet.mergedExports(),
                                Instant.EPOCH.plusSeconds(60)))
                .isEmpty();
    }

    @Test
    void truncatesLongNamesToDistinctDnsLabels() {
        String longest = "a".repeat(63);
        assertThat(ImportNames.serviceName(longest))
                .hasSize(63)
                .isNotEqualTo(ImportNames.serviceName("a".repeat(62)));
        assertThat(ImportNames.serviceName("a".repeat(60) + "an"))
                .as("names with the same String hash")
                .isNotEqualTo(ImportNames.serviceName("a".repeat(60) + "c0"));
    }

    @Test
    void exporterGetsNoTrafficOnPortThatLostConflict() {
        var conflicting = new ServicePort("http", "TCP", 81);
        fleet.member("lon")
                .member("dublin")
                .member("tokyo")
                .addExporter("lon", 1)
                .addExporter(
                        "dublin",
                        1,
                        false,
                        Optional.empty(),
                        conflicting,
                        new ServicePort("admin", "TCP", 90))
                .addExporter("tokyo", 1, false, Optional.empty(), conflicting);

        assertThat(names(slice("dublin").items("ports"))).containsExactly("admin");
        assertThat(plan())
                .doesNotContainKey(key(ResourceType.ENDPOINT_SLICES, "portolan-import-web.tokyo"));
    }

    @Test
    void unhealthyExporterStillServesPortThatOnlyItHas() {
        fleet.member("lon")
                .member("dublin", "", "'conditions': []")
                .addExporter("lon", 1)
                .addExporter(
                        "dublin",
                        1,
                        false,
                        Optional.empty(),
                        ExportFixture.HTTP,
                        new ServicePort("admin", "TCP", 90));

        assertThat(names(slice("dublin").items("ports"))).containsExactly("admin");
        assertThat(slice("dublin").node().findValuesAsText("ready")).containsExactly("true");
    }

    @Test
    void hintsDoNotMatchSameNamedRemoteNodesAndZones() {
        fleet.member("lon", "'podNetwork': 'blue', 'region': 'uk'", "")
                .member("leeds", "'podNetwork': 'blue', 'region': 'uk'", "")
                .member("dublin", "'podNetwork': 'blue', 'region': 'ie'", "")
                .withTrafficSettings("Local", "PreferSameNode")
                .addExporter("lon", 1)
                .addExporter("leeds", 1)
                .addExporter("dublin", 1);

        assertThat(slice("lon").node().findValuesAsText("nodeName")).containsExactly("node-0");
        assertThat(slice("leeds").node().findValuesAsText("nodeName")).isEmpty();
        assertThat(hints("lon")).containsExactly("zone-a", "node-0");
        assertThat(hints("leeds")).containsExactly("zone-a", "remote.portolan.dev");
        assertThat(hints("dublin")).containsOnly("remote.portolan.dev");
    }

    @Test
    void addressesFollowTheExportedFamiliesInTheirOrder() {
        fleet.member("lon").withTrafficSettings("", "", "IPv6", "IPv4").addExporter("lon", 1);
        assertThat(importField("ipFamilies")).containsExactly("IPv4");

        setClusterIps("'10.40.0.9', 'fd00::9'");
        assertThat(importField("ips")).containsExactly("fd00::9", "10.40.0.9");
        assertThat(importField("ipFamilies")).containsExactly("IPv6", "IPv4");
    }

    @Test
    void anImportOfAFamilyThatTheMemberLacksIsNotReady() {
        fleet.member("lon").withTrafficSettings("", "", "IPv6").addExporter("dublin", 1);

        assertThat(importField("ips")).isEmpty();
        assertThat(readyCondition().reason()).isEqualTo("IPFamilyNotSupported");
    }

    @Test
    void anImportNamesTheExportersThatItCannotReach() {
        fleet.member("lon").member("dublin").withoutGateways().addExporter("dublin", 1);
        assertThat(readyCondition().reason()).isEqualTo("NoRoute");

        fleet.addExporter("lon", 1);
        assertThat(readyCondition().isTrue()).isTrue();
        assertThat(readyCondition().message()).contains("in dublin:", "podNetwork");
    }

    @Test
    void existingImportOwnsItsSlicesAndSurvivesLossOfClusterIp() {
        fleet.member("lon").addExporter("lon", 1);
        Document first = find(ResourceType.SERVICE_IMPORTS, "web");
        liveObjects.put(
                key(ResourceType.SERVICE_IMPORTS, "web"),
                first.edit(root -> root.withObject("/metadata").put("uid", "u1")));

        assertThat(find(ResourceType.SERVICE_IMPORTS, "web")).isEqualTo(first);
        assertThat(slice("lon").at("metadata", "ownerReferences").findValuesAsText("uid"))
                .containsExactly("u1");
        setClusterIps("");
        assertThat(readyCondition().reason()).isEqualTo("Pending");
    }

    /** A namespace whose imports exceed its memory budget keeps its existing objects unchanged. */
    @Test
    void freezesOversizedNamespaceAndPlansOthers() {
        fleet.member("lon").addExporter("lon", 1);
        Map<ResourceKey, Document> before = plan();
        Namespace shop = Namespace.of("shop");
        Namespace other = Namespace.of("other");
        List<MergedExport> mergedExports = new ArrayList<>(fleet.mergedExportsIn(other));
        mergedExports.addAll(0, fleet.addExporter("lon", 200).mergedExports());
        List<Namespace> frozen = new ArrayList<>();
        var importer =
                new ImportPlanner.Importer(fleet.member(LON), Set.of(shop, other), MCS, before);

        var after =
                fleet.plan(
                        new ImportPlanner(FEDERATION, 400_000, frozen::add),
                        importer,
                        mergedExports,
                        Instant.EPOCH);

        assertThat(frozen).containsExactly(shop);
        assertThat(after)
                .containsAllEntriesOf(before)
                .containsKey(new ResourceKey(ResourceType.SERVICES, other, "portolan-import-web"));
    }

    private void setClusterIps(String clusterIps) {
        liveObjects.put(
                key(ResourceType.SERVICES, "portolan-import-web"),
                MemberTestManifests.json("{'spec': {'clusterIPs': [" + clusterIps + "]}}"));
    }

    private List<String> hints(String source) {
        return slice(source).at("endpoints").findValuesAsText("name");
    }

    private List<String> importField(String name) {
        return find(ResourceType.SERVICE_IMPORTS, "web").items("spec", name).stream()
                .map(JsonNode::asText)
                .toList();
    }

    private Condition readyCondition() {
        return Json.read(
                find(ResourceType.SERVICE_IMPORTS, "web").items("status", "conditions").getFirst(),
                Condition.class);
    }

    private Map<ResourceKey, Document> plan() {
        return plan(MCS, liveObjects);
    }

    private Map<ResourceKey, Document> plan(Set<String> apis, Map<ResourceKey, Document> objects) {
        return fleet.plan(
                planner,
                new ImportPlanner.Importer(
                        fleet.member(LON), Set.of(Namespace.of("shop")), apis, objects),
                fleet.mergedExports(),
                Instant.EPOCH.plusSeconds(60));
    }

    @Test
    void nothingIsImportedIntoASystemNamespace() {
        Namespace system = Namespace.of("kube-system");
        List<MergedExport> mergedExports =
                fleet.member("lon").addExporter("lon", 1).mergedExportsIn(system);
        var importer = new ImportPlanner.Importer(fleet.member(LON), Set.of(system), MCS, Map.of());
        assertThat(mergedExports).hasSize(1);
        assertThat(fleet.plan(planner, importer, mergedExports, Instant.EPOCH)).isEmpty();
    }

    private Document find(ResourceType type, String name) {
        assertThat(plan()).containsKey(key(type, name));
        return plan().get(key(type, name));
    }

    private Document slice(String source) {
        return find(ResourceType.ENDPOINT_SLICES, "portolan-import-web." + source);
    }

    private static List<String> addresses(Document slice) {
        return slice.items("endpoints").stream()
                .map(endpoint -> endpoint.at("/addresses/0").asText())
                .toList();
    }

    private static List<String> names(List<JsonNode> ports) {
        return ports.stream().map(port -> port.path("name").asText()).toList();
    }

    private static ResourceKey key(ResourceType type, String name) {
        return new ResourceKey(type, Namespace.of("shop"), name);
    }

    @Test
    void plansOnlyTheChangedServiceAndAgreesWithAFullPlanAcrossTheBudget() {
        fleet.member("lon").addExporter("lon", 1);
        MergedExport web = fleet.mergedExports().getFirst();
        var importer =
                new ImportPlanner.Importer(
                        fleet.member(LON), Set.of(Namespace.of("shop")), MCS, Map.of());
        long budget =
                8 * 10 * plan(MCS, Map.of()).values().stream().mapToLong(Document::treeBytes).sum();
        List<Namespace> frozen = new ArrayList<>();
        var incremental = new ImportPlanner(FEDERATION, budget, frozen::add);
        var exported = PersistentMap.<ServiceRef, MergedExport>empty();
        Map<ResourceKey, Document> before = Map.of();
        var random = new Random(1);
        for (int step = 0; step < 300; step++) {
            var name = new ServiceRef(Namespace.of("shop"), "s" + random.nextInt(10, 30));
            exported =
                    exported.containsKey(name)
                            ? exported.without(name)
                            : exported.with(
                                    name,
                                    new MergedExport(
                                            name, web.since(), web.resolution(), web.exporters()));
            var input = new ImportPlanner.Input(importer, exported, fleet.members(), Instant.EPOCH);

            Map<ResourceKey, Document> after = incremental.plan(input, Set.of(name));

            assertThat(after)
                    .isEqualTo(
                            new ImportPlanner(FEDERATION, budget, _ -> {})
                                    .plan(input, exported.keySet()));
            before.forEach(
                    (key, object) -> assertThat(after.getOrDefault(key, object)).isSameAs(object));
            before = after;
        }
        assertThat(frozen).hasSizeGreaterThan(1);
    }

    @Test
    void istioGetsTheReadyEndpointsWithTheirLocalitiesOnceTheImportHasAnAddress() {
        fleet.member("lon", "'serviceMesh': 'Istio', 'region': 'uk'", "")
                .member("dublin")
                .addExporter("lon", 1)
                .addExporter("dublin", 3);
        setClusterIps("");
        assertThat(plan())
                .doesNotContainKey(key(MeshImport.SERVICE_ENTRIES, "portolan-import-web"));

        setClusterIps("'10.96.0.7'");

        assertThat(find(MeshImport.SERVICE_ENTRIES, "portolan-import-web").at("spec"))
                .isEqualTo(
                        MemberTestManifests.json(
                                        """
                                        {'hosts': ['web.shop.svc.clusterset.local'], 'addresses': ['10.96.0.7'], 'location': 'MESH_INTERNAL', 'resolution': 'STATIC',
                                         'ports': [{'name': 'p80', 'number': 80, 'protocol': 'HTTP'}],
                                         'endpoints': [{'address': '192.0.2.6', 'locality': 'dublin/unknown/dublin', 'ports': {'p80': 80}, 'weight': 3},
                                                       {'address': '10.3.0.0', 'locality': 'uk/zone-a/lon', 'ports': {'p80': 8080}, 'weight': 1}]}
                                        """)
                                .node());

        fleet.member("rome")
                .addExporter(
                        "rome",
                        1,
                        false,
                        Optional.empty(),
                        ExportFixture.HTTP,
                        new ServicePort("new", "TCP", 90));
        assertThat(plan())
                .as("the exporters' ports differ")
                .doesNotContainKey(key(MeshImport.SERVICE_ENTRIES, "portolan-import-web"));
    }

    @Test
    void linkerdGetsABackendForEachHealthyExporter() {
        fleet.member("lon", "'serviceMesh': 'Linkerd'", "'unreachable': ['rome']")
                .member("dublin")
                .member("rome")
                .addExporter("lon", 1)
                .addExporter("dublin", 3)
                .addExporter("rome", 9);

        JsonNode backends =
                find(MeshImport.LINKERD_ROUTES, "portolan-import-web.80")
                        .at("spec", "rules")
                        .at("/0/backendRefs");

        assertThat(backends.findValuesAsText("weight")).containsExactly("3", "1");
        assertThat(backends.findValuesAsText("name"))
                .map(name -> find(ResourceType.SERVICES, name))
                .allSatisfy(backend -> {
                    assertThat(ImportNames.importedBy(backend)).contains(ExportFixture.WEB);
                    assertThat(ImportNames.addressedBy(backend)).isEmpty();
                });
    }
}
