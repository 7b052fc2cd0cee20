package dev.portolan.daemon.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.portolan.api.protocol.ApiRequest;
import dev.portolan.api.protocol.ApiResponse;
import dev.portolan.api.protocol.NonResourceRoute;
import dev.portolan.api.security.UserIdentity;
import dev.portolan.control.store.InMemoryStore;
import dev.portolan.dns.DnsOptions;
import dev.portolan.dns.DnsServer;
import dev.portolan.dns.corefile.Corefile;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Write;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * Tests that the console's lookups reach only server blocks that serve the name from the catalog.
 */
class DnsLookupRouteIT {
    private static final String COREFILE =
            """
            .:0 {
                portolan clusterset.local
                globalname served.example.org
                whoami
            }
            """;

    @Test
    void sendsNoQueryThatWouldPassOnToOtherPlugins() throws IOException {
        try (var store = new InMemoryStore()) {
            create(
                    store,
                    ResourceType.ZONE_DELEGATIONS,
                    "",
                    "zone",
                    "{'zone':'example.org','namespaces':['shop']}");
            for (String name : List.of("served", "other")) {
                create(
                        store,
                        ResourceType.GLOBAL_NAMES,
                        "shop",
                        name,
                        "{'service':'web','hostname':'www." + name + ".example.org'}");
            }
            try (var dns =
                    DnsServer.start(
                            new DnsOptions(0, "127.0.0.1", Optional.empty()),
                            Corefile.parse(COREFILE),
                            store,
                            new PrometheusMeterRegistry(PrometheusConfig.DEFAULT),
                            InstantSource.system(),
                            new SplittableRandom(1))) {
                await().until(() -> dns.catalog().current().isPresent());
                NonResourceRoute route = DnsLookupRoute.of(dns, store, Optional.empty());

                assertThat(lookUp(route, "www.served.example.org").text("rcode"))
                        .isEqualTo("NOERROR");
                assertThatThrownBy(() -> lookUp(route, "www.other.example.org"))
                        .hasMessageContaining("no portolan or globalname plugin");
            }
        }
    }

    private static Document lookUp(NonResourceRoute route, String name) {
        var request =
                new ApiRequest(
                        "GET",
                        route.prefix(),
                        Map.of("name", List.of(name)),
                        "",
                        "",
                        "",
                        new byte[0],
                        UserIdentity.administrator("root"));
        return Document.parse(((ApiResponse.Buffered) route.handler().handle(request)).body());
    }

    private static void create(
            InMemoryStore store, ResourceType type, String namespace, String name, String spec) {
        String json =
                "{'metadata':{'namespace':'%s','name':'%s'},'spec':%s}"
                        .formatted(namespace, name, spec);
        store.write(
                Write.create(
                        new ResourceKey(type, Namespace.of(namespace), name),
                        Document.parse(json.replace('\'', '"'))));
    }
}
