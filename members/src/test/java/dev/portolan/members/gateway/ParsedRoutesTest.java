package dev.portolan.members.gateway;

import static org.assertj.core.api.Assertions.assertThat;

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

    private static ResourceKey key(String name) {
        return new ResourceKey(ResourceType.CONFIG_MAPS, Namespace.SYSTEM, name);
    }

    private static Document data(String id, String host) {
        var service =
                new ServiceRoutes(
                        "shop/" + id,
                        List.of(),
                        List.of(new ServiceRoutes.Inbound(id, new HostPort(host, 80), List.of())));
        return Json.document(Map.of(GatewayObjects.ROUTES_KEY, Json.tree(service).toString()));
    }
}
