package dev.portolan.members.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;

import dev.portolan.members.MemberTestManifests;
import dev.portolan.model.gateway.ServiceRoutes;
import dev.portolan.model.net.HostPort;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;

class ParsedRoutesTest {
    private final ParsedRoutes routes = new ParsedRoutes();

    @Test
    void aRouteThatWouldInjectACommandKeepsItsLastVersionAndStopsNoOther() {
        routes.update(Map.of(key("a"), data("a", "10.0.0.1")));

        routes.update(
                Map.of(
                        key("a"),
                        data("a", "10.0.0.1; shutdown frontend inbound"),
                        key("b"),
                        data("b", "10.0.0.2")));

        assertThat(routes.entries())
                .isEqualTo(Map.of("in/a", "10.0.0.1/80/shop", "in/b", "10.0.0.2/80/shop"));
        assertThat(routes.problem().orElseThrow()).contains("portolan-system/a is unreadable");
        routes.update(Map.of());
        assertThat(routes.entries()).isEmpty();
        assertThat(routes.problem()).isEmpty();
    }

    @Test
    void aRouteThatTwoServicesClaimLeadsToNeither() {
        routes.update(Map.of(key("a"), data("a", "10.0.0.1"), key("b"), data("a", "10.0.0.2")));

        assertThat(routes.entries()).isEmpty();
        assertThat(routes.problem().orElseThrow()).contains("claim the route in/a");

        routes.update(Map.of(key("b"), data("a", "10.0.0.2")));
        assertThat(routes.entries()).isEqualTo(Map.of("in/a", "10.0.0.2/80/shop"));
        assertThat(routes.problem()).isEmpty();
    }

    @Test
    void anAddressInTwoNamespacesCountsForNeither() {
        Document pod = Json.document(Map.of("ips", List.of("10.0.0.1")));
        var next = new ResourceKey(ResourceType.PODS, Namespace.of("shop"), "next");

        routes.updateCallers(Map.of(key("a"), pod, key("b"), pod));
        assertThat(routes.entries()).isEqualTo(Map.of("10.0.0.1", "portolan-system"));
        routes.updateCallers(Map.of(key("b"), pod, next, pod));
        assertThat(routes.entries()).isEmpty();
        assertThat(routes.problem()).isEmpty();
        routes.updateCallers(Map.of(next, pod));
        assertThat(routes.entries()).isEqualTo(Map.of("10.0.0.1", "shop"));
    }

    @Test
    void aPodThatGoesMovesOnlyItsOwnAffinitySlots() {
        var service =
                new ServiceRoutes(
                        "shop/web",
                        List.of(),
                        List.of(),
                        List.of(new ServiceRoutes.StickyPort(new HostPort("10.96.0.1", 80), "")));
        routes.update(
                Map.of(
                        key("a"),
                        Json.document(
                                Map.of(GatewayObjects.ROUTES_KEY, Json.tree(service).toString()))));
        routes.updateSlices(
                Map.of(
                        key("own"),
                        slice("shop", "IPv4", true),
                        key("names"),
                        slice("shop", "FQDN", true)));
        Map<String, String> before = routes.entries();
        assertThat(before).hasSize(ServiceRoutes.AFFINITY_SLOTS).containsKey("10.96.0.1/80/_0");
        for (String pod : List.of("10.0.0.1/8080", "10.0.0.2/8080", "10.0.0.3/8080")) {
            assertThat(before.values()).filteredOn(pod::equals).hasSizeBetween(60, 110);
        }

        routes.updateSlices(
                Map.of(
                        key("own"),
                        slice("shop", "IPv4", false),
                        key("names"),
                        slice("shop", "FQDN", true),
                        key("foreign"),
                        slice("other", "IPv4", true)));
        assertThat(routes.entries())
                .hasSameSizeAs(before)
                .doesNotContainValue("10.0.0.3/8080")
                .containsAllEntriesOf(
                        Maps.filterValues(before, pod -> !pod.equals("10.0.0.3/8080")));

        routes.update(Map.of());
        assertThat(routes.entries()).isEmpty();
        assertThat(routes.needsSlices()).isFalse();
    }

    private static Document slice(String namespace, String type, boolean thirdIsReady) {
        return AffinitySlots.reduce(
                        MemberTestManifests.json(
"""
{'metadata': {'namespace': '%s', 'labels': {'kubernetes.io/service-name': 'web'}}, 'addressType': '%s',
 'ports': [{'name': '', 'protocol': 'TCP', 'port': 8080}, {'name': 'other', 'protocol': 'TCP', 'port': 9}],
 'endpoints': [{'addresses': ['10.0.0.1']}, {'addresses': ['10.0.0.2']}, {'addresses': ['10.0.0.3'], 'conditions': {'ready': %s}}]}
"""
                                        .formatted(namespace, type, thirdIsReady)))
                .orElseThrow();
    }

    private static ResourceKey key(String name) {
        return new ResourceKey(ResourceType.CONFIG_MAPS, Namespace.SYSTEM, name);
    }

    private static Document data(String id, String host) {
        var service =
                new ServiceRoutes(
                        "shop/" + id,
                        List.of(),
                        List.of(new ServiceRoutes.Inbound(id, new HostPort(host, 80), List.of())),
                        List.of());
        return Json.document(Map.of(GatewayObjects.ROUTES_KEY, Json.tree(service).toString()));
    }
}
