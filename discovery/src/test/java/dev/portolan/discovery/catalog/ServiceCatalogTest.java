package dev.portolan.discovery.catalog;

import static dev.portolan.discovery.service.ServiceFixture.aHeadlessService;
import static dev.portolan.discovery.service.ServiceFixture.aService;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.discovery.client.ClientLocation;
import dev.portolan.discovery.client.ClientNetworks;
import dev.portolan.discovery.member.NetworkPaths;
import dev.portolan.discovery.member.SlowStart;
import dev.portolan.discovery.service.ClusterEndpoint;
import dev.portolan.discovery.service.ImportedService;
import dev.portolan.discovery.service.ServiceAnswer;
import dev.portolan.discovery.service.ServiceFixture;
import dev.portolan.discovery.service.ServiceName;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.LatencyMatrix;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.service.ServiceEndpoint;

import org.junit.jupiter.api.Test;

import java.net.InetAddress;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Tests the addresses that a multi-cluster service resolves to. A client inside a member gets the
 * virtual IP of the local ServiceImport. Other clients get the gateways, the proxies at the edge of
 * the exporting members.
 */
class ServiceCatalogTest {
    private static final ServiceName CART = ServiceName.of("boutique", "cart");
    private static final ClientLocation IN_FRA =
            new ClientLocation.InMember(new ClusterName("fra"));
    private static final ClientLocation IN_TYO =
            new ClientLocation.InMember(new ClusterName("tyo"));

    @Test
    void clientInsideAMemberGetsOnlyTheImportIp() {
        var catalog = catalog(cart().build());

        assertThat(addresses(catalog, IN_FRA)).containsExactly("10.41.0.7");
    }

    @Test
    void anImportKeepsItsAddressWithoutAnyReadyEndpoint() {
        var catalog =
                catalog(
                        aService("cart")
                                .exportedBy("fra", true, 0, 2, "127.20.1.10")
                                .importedBy("fra", "10.41.0.7")
                                .build());

        assertThat(addresses(catalog, IN_FRA)).containsExactly("10.41.0.7");
    }

    @Test
    void clientWithoutALocalImportGetsGateways() {
        var catalog = catalog(cart().build());

        assertThat(addresses(catalog, ClientLocation.anywhere()))
                .containsExactly("127.20.2.10", "127.20.1.10");
        assertThat(addresses(catalog, IN_TYO)).containsExactly("127.20.2.10", "127.20.1.10");
    }

    @Test
    void annotatedServiceReturnsGatewaysInsideMembers() {
        var catalog = catalog(cart().answeringGateways().build());

        assertThat(addresses(catalog, IN_FRA)).containsExactly("127.20.1.10", "127.20.2.10");
    }

    @Test
    void headlessServiceReturnsReadyEndpointsNearestFirst() {
        var catalog =
                catalog(
                        aHeadlessService("cart")
                                .exportedBy("dublin", true, 1, 2, "")
                                .exportedBy("fra", true, 2, 2, "")
                                .exportedBy("tyo", false, 2, 2, "")
                                .build());

        var answer = (ServiceAnswer.Endpoints) catalog.resolve(CART, IN_FRA).orElseThrow();

        assertThat(answer.endpoints())
                .extracting(endpoint -> endpoint.cluster() + "/" + endpoint.label())
                .containsExactly("fra/10-140-3-0", "fra/10-140-3-1", "dublin/10-140-6-0");
    }

    @Test
    void podsOfAnotherNetworkAreReachedThroughTheirGateway() {
        var service =
                aHeadlessService("cart")
                        .exportedBy("fra", true, 1, 1, "127.20.1.10")
                        .exportedBy("dublin", true, 2, 2, "127.20.2.10")
                        .exportedBy("tokyo", true, 3, 3, "127.20.3.10")
                        .build();
        var paths =
                new NetworkPaths(
                        LatencyMatrix.EMPTY,
                        Map.of(),
                        Map.of(
                                new ClusterName("fra"),
                                "emea",
                                new ClusterName("dublin"),
                                "emea",
                                new ClusterName("tokyo"),
                                "apac"));
        var catalog =
                MergedServices.catalog(
                        new Revision(7),
                        List.of(service),
                        ClientNetworks.NONE,
                        paths,
                        SlowStart.NONE,
                        Instant.MAX);

        var answer = (ServiceAnswer.Endpoints) catalog.resolve(CART, IN_FRA).orElseThrow();

        assertThat(answer.endpoints())
                .extracting(ClusterEndpoint::address)
                .containsExactlyInAnyOrder("10.140.3.0", "10.140.6.0", "10.140.6.1", "127.20.3.10");
        assertThat(answer.service().exporters().getLast().endpoints())
                .as("endpoint names also refer to the gateway")
                .extracting(ServiceEndpoint::address)
                .containsExactly("127.20.3.10");
    }

    @Test
    void reverseLookupOfAnImportIpWorksOnlyInsideItsMember() throws Exception {
        var catalog = catalog(cart().build());
        byte[] address = InetAddress.ofLiteral("10.41.0.7").getAddress();

        assertThat(catalog.reverseLookup(address, IN_FRA))
                .extracting(ServiceCatalog.PtrTarget::service)
                .containsExactly(CART);
        assertThat(catalog.reverseLookup(address, IN_TYO)).isEmpty();
        assertThat(catalog.reverseLookup(address, ClientLocation.anywhere())).isEmpty();
    }

    @Test
    void locatesClientsByLongestPrefix() {
        var networks =
                ClientNetworks.of(
                        Map.of(
                                new ClusterName("fra"), List.of("10.0.0.0/8", "2001:db8::/32"),
                                new ClusterName("tyo"), List.of("10.143.0.0/16", "not a network")));

        assertThat(networks.locate(InetAddress.ofLiteral("10.143.7.7").getAddress()))
                .contains(new ClientNetworks.Match(IN_TYO, 16));
        assertThat(networks.locate(InetAddress.ofLiteral("10.1.1.1").getAddress()))
                .contains(new ClientNetworks.Match(IN_FRA, 8));
        assertThat(networks.locate(InetAddress.ofLiteral("2001:db8::1").getAddress()))
                .contains(new ClientNetworks.Match(IN_FRA, 32));
        assertThat(networks.locate(InetAddress.ofLiteral("127.0.0.1").getAddress())).isEmpty();
    }

    @Test
    void tracksNamespacesWithExportedServices() {
        var catalog = catalog(cart().build());

        assertThat(catalog.hasNamespace(Namespace.of("boutique"))).isTrue();
        assertThat(catalog.hasNamespace(Namespace.of("default"))).isFalse();
        assertThat(catalog.resolve(ServiceName.of("default", "cart"), IN_FRA)).isEmpty();
    }

    private static ServiceFixture cart() {
        return aService("cart")
                .exportedBy("fra", true, 1, 1, "127.20.1.10")
                .exportedBy("dub", true, 2, 2, "127.20.2.10")
                .importedBy("fra", "10.41.0.7");
    }

    private static ServiceCatalog catalog(ImportedService service) {
        var latency =
                new LatencyMatrix(
                        Map.of(
                                new ClusterName("fra"),
                                Map.of(
                                        new ClusterName("dub"),
                                        25.0,
                                        new ClusterName("dublin"),
                                        25.0)));
        return MergedServices.catalog(
                new Revision(7), List.of(service), ClientNetworks.NONE, latency);
    }

    private static List<String> addresses(ServiceCatalog catalog, ClientLocation client) {
        Optional<ServiceAnswer> answer = catalog.resolve(CART, client);
        return ((ServiceAnswer.Addresses) answer.orElseThrow()).addresses();
    }
}
