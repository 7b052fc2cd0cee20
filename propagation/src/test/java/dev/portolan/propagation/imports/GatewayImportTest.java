package dev.portolan.propagation.imports;

import static dev.portolan.members.MemberTestManifests.FEDERATION;
import static dev.portolan.propagation.imports.ExportFixture.HTTP;
import static dev.portolan.propagation.imports.ExportFixture.WEB;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;

import dev.portolan.members.MemberTestManifests;
import dev.portolan.members.gateway.GatewayObjects;
import dev.portolan.members.informer.FleetCacheUsage;
import dev.portolan.members.informer.InformerCacheBudget;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.collection.PersistentMap;
import dev.portolan.model.gateway.ServiceRoutes;
import dev.portolan.model.gateway.ServiceRoutes.Target;
import dev.portolan.model.net.HostPort;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.service.AllowedCallers;
import dev.portolan.model.service.ServicePort;
import dev.portolan.model.workload.ServiceRef;

import org.junit.jupiter.api.Test;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/**
 * Tests the import of {@code shop/web} into lon. All members have managed gateways, but that of
 * home has no address.
 */
class GatewayImportTest {
    private static final ClusterName LON = new ClusterName("lon");
    private static final ClusterName DUBLIN = new ClusterName("dublin");
    private static final Namespace OTHER = Namespace.of("other");
    private static final String STATUS =
            "'unreachable': ['dublin'], 'agent': {'probe': {'address': '192.0.2.1', 'port': 1},"
                    + " 'gateway': {'addresses': [%s]}}";

    private final ExportFixture fleet =
            new ExportFixture()
                    .withoutGateways()
                    .member("lon", "'managedGateway': {}", STATUS.formatted("'192.0.2.1:15443'"))
                    .member(
                            "dublin",
                            "'managedGateway': {}",
                            STATUS.formatted("'lb.example.org:15443'"))
                    .member("home", "'managedGateway': {}", STATUS.formatted(""));
    private Map<ResourceKey, Document> live = Map.of();

    @Test
    void weighsTheMembersThatTakeCallsByTheirReadyEndpoints() {
        fleet.addExporter("lon", 1).addExporter("dublin", 3).addExporter("home", 2);

        settle(LON, fleet.mergedExports());

        ServiceRoutes.Outbound route = routes().outbound().getFirst();
        assertThat(route.targets())
                .containsExactly(
                        new Target(DUBLIN, 0, 3, List.of(), List.of()),
                        new Target(LON, 0, 1, List.of(new HostPort("10.40.0.1", 80)), List.of()));
        assertThat(all(ResourceType.SERVICES))
                .singleElement()
                .satisfies(service -> {
                    assertThat(service.at("spec", "ports").at("/0/targetPort").asInt())
                            .isEqualTo(route.port());
                    assertThat(ImportNames.addressedBy(service)).contains(WEB);
                });
        assertThat(ready()).contains("True", "no route to the endpoints in home");
        settle(DUBLIN, fleet.mergedExports());
        assertThat(routes().inbound().getFirst().id()).isEqualTo(route.id());
    }

    @Test
    void aPortWithoutReadyPodsHasNoEndpointsSoThatKubeProxyRefusesItsCalls() {
        settle(LON, fleet.addExporter("dublin", 0).mergedExports());

        assertThat(
                        all(ResourceType.SERVICES)
                                .getFirst()
                                .at("spec", "ports")
                                .at("/0/targetPort")
                                .asText())
                .isEqualTo("none");
        assertThat(routes().outbound()).isEmpty();
    }

    @Test
    void anExporterBehindGatewaysHasASliceWithTheVirtualIp() {
        settle(LON, fleet.addExporter("dublin", 3).addExporter("home", 2).mergedExports());

        assertThat(all(ResourceType.ENDPOINT_SLICES))
                .singleElement()
                .satisfies(slice -> {
                    assertThat(slice.labels()).containsEntry(ImportNames.SOURCE_CLUSTER, "dublin");
                    assertThat(slice.at("endpoints").at("/0/addresses/0").asText())
                            .isEqualTo("10.96.0.1");
                    assertThat(slice.at("ports").at("/0/port").asInt()).isEqualTo(80);
                });
    }

    @Test
    void theGatewayChoosesTheOwnPodsOfAServiceWithAffinity() {
        settle(LON, fleet.addExporter("lon", 2, false, Optional.of(60), HTTP).mergedExports());

        assertThat(routes().stickyPorts())
                .containsExactly(
                        new ServiceRoutes.StickyPort(new HostPort("10.40.0.1", 80), HTTP.name()));
    }

    @Test
    void aNewLeaderKeepsThePortsAndSharesNone() {
        fleet.addExporter("dublin", 1);
        settle(LON, fleet.mergedExports());
        ServiceRoutes before = routes();

        settle(
                LON,
                List.of(fleet.mergedExportsIn(OTHER).getFirst(), fleet.mergedExports().getFirst()));

        assertThat(routes()).isEqualTo(before);
        assertThat(all(ResourceType.SERVICES))
                .map(service -> service.at("spec", "ports").at("/0/targetPort"))
                .hasSize(2)
                .doesNotHaveDuplicates();
    }

    @Test
    void eachRemotePodOfAHeadlessServiceGetsALocalAddress() {
        fleet.addExporter("lon", 1, true, Optional.empty(), HTTP)
                .addExporter("dublin", 2, true, Optional.empty(), HTTP);

        settle(LON, fleet.mergedExports());

        assertThat(all(ResourceType.SERVICES))
                .hasSize(2)
                .allMatch(service -> ImportNames.addressedBy(service).isEmpty());
        assertThat(all(ResourceType.ENDPOINT_SLICES))
                .flatMap(slice -> slice.items("endpoints"))
                .map(pod -> pod.at("/addresses/0").asText())
                .containsExactlyInAnyOrder("10.3.0.0", "10.96.0.1", "10.96.0.2");
        assertThat(routes().inbound())
                .map(ServiceRoutes.Inbound::address)
                .containsExactly(new HostPort("10.3.0.0", 8080));
    }

    @Test
    void aRemotePodWithoutAHostNameIsNamedAfterItsOwnAddress() {
        settle(
                LON,
                fleet.withoutHostnames()
                        .addExporter("dublin", 2, true, Optional.empty(), HTTP)
                        .mergedExports());

        assertThat(all(ResourceType.ENDPOINT_SLICES))
                .flatMap(slice -> slice.items("endpoints"))
                .map(pod -> pod.path("hostname").asText())
                .containsExactly("10-6-0-0", "10-6-0-1");
    }

    @Test
    void aMemberThatIsNotAllowedGetsNoTargetAndTheReason() {
        fleet.withCallers(new AllowedCallers(List.of("home"), List.of())).addExporter("dublin", 1);

        settle(LON, fleet.mergedExports());

        assertThat(routes().outbound()).isEmpty();
        assertThat(ready()).contains("NotAllowed", "does not name lon");
    }

    @Test
    void aServiceWithTooManyPodsGetsNoRoutesAndTheReason() {
        fleet.addExporter("dublin", 2049, true, Optional.empty(), HTTP);

        settle(LON, fleet.mergedExports());

        assertThat(all(ResourceType.SERVICES)).isEmpty();
        assertThat(ready()).contains("GatewayFull");
    }

    @Test
    void aFullNamespaceLeavesPortsForOthers() {
        var other = new ServiceRef(OTHER, "web");
        var ports = new RoutePorts(PersistentMap.<ResourceKey, Document>empty());
        ResourceKey service = ImportNames.routeKey(ResourceType.SERVICES, "other/web");
        assertThat(
                        IntStream.range(0, 3000)
                                .flatMap(route ->
                                        ports.allocate(other, "r" + route, service).stream()))
                .hasSize(RoutePorts.MAX_PER_NAMESPACE);
        assertThat(ports.allocate(WEB, "web", service)).isPresent();
        OptionalInt first = ports.allocate(other, "r0", service);

        assertThat(
                        ports.release(
                                other,
                                Map.of(),
                                Map.of(
                                        service,
                                        MemberTestManifests.json(
                                                "{'spec': {'ports': [{'name': 'r0'}]}}"))))
                .containsExactly(OTHER);

        assertThat(ports.allocate(other, "more", service)).isPresent();
        assertThat(ports.allocate(other, "r0", service))
                .as("its Service is still live")
                .isEqualTo(first);
    }

    @Test
    void anImpossiblePortIsLeftOut() {
        fleet.addExporter(
                "lon", 1, false, Optional.empty(), HTTP, new ServicePort("bad", "TCP", 70_000));

        settle(LON, fleet.mergedExports());

        assertThat(routes().outbound()).hasSize(1);
    }

    @Test
    void longListsOfCallersCannotFillTheGateway() {
        List<String> names = IntStream.range(0, 100).mapToObj(Integer::toString).toList();
        fleet.withCallers(new AllowedCallers(names, names))
                .addExporter(
                        "lon",
                        1,
                        false,
                        Optional.empty(),
                        IntStream.rangeClosed(1, 256)
                                .mapToObj(port -> new ServicePort("p" + port, "TCP", port))
                                .toArray(ServicePort[]::new));

        settle(LON, fleet.mergedExports());

        assertThat(all(ResourceType.CONFIG_MAPS)).isEmpty();
        assertThat(all(ResourceType.SERVICES))
                .as("no way around the gateway")
                .allMatch(service -> service.namespace().isSystem());
        assertThat(ready()).contains("GatewayFull");
    }

    @Test
    void theRoutesOfANamespaceCountAgainstItsOwnCacheBudget() {
        settle(LON, fleet.addExporter("dublin", 50, true, Optional.empty(), HTTP).mergedExports());
        var budget = new InformerCacheBudget(50_000, new FleetCacheUsage());

        Maps.filterKeys(live, key -> key.namespace().isSystem())
                .forEach((key, object) -> budget.tryReplace(key, null, object));

        assertThat(budget.truncatedNamespaces()).containsExactly(WEB.namespace());
    }

    /** Plans twice with a new planner, and gives each Service a cluster IP in between. */
    private void settle(ClusterName member, List<MergedExport> services) {
        var planner = new ImportPlanner(FEDERATION, Long.MAX_VALUE, _ -> {});
        for (int round = 0; round < 2; round++) {
            var importer =
                    new ImportPlanner.Importer(
                            fleet.member(member),
                            Set.of(WEB.namespace(), OTHER),
                            Set.of("multicluster.x-k8s.io/v1beta1/ServiceImport"),
                            live);
            var count = new AtomicInteger();
            live = new TreeMap<>(fleet.plan(planner, importer, services, Instant.EPOCH));
            live.replaceAll((key, object) ->
                    key.type().equals(ResourceType.SERVICES)
                            ? object.edit(root ->
                                    root.withObject("/spec")
                                            .put("clusterIP", "10.96.0." + count.incrementAndGet()))
                            : object);
        }
    }

    private List<Document> all(ResourceType type) {
        return List.copyOf(Maps.filterKeys(live, key -> key.type().equals(type)).values());
    }

    private ServiceRoutes routes() {
        Document configMap =
                Objects.requireNonNull(
                        live.get(ImportNames.routeKey(ResourceType.CONFIG_MAPS, WEB.toString())));
        return Document.parse(configMap.text("data", GatewayObjects.ROUTES_KEY))
                .read(ServiceRoutes.class);
    }

    private String ready() {
        return all(ResourceType.SERVICE_IMPORTS).getFirst().at("status", "conditions").toString();
    }
}
