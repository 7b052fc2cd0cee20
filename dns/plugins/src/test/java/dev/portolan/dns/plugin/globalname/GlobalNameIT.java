package dev.portolan.dns.plugin.globalname;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.dns.DnsOptions;
import dev.portolan.dns.DnsServer;
import dev.portolan.dns.corefile.Corefile;
import dev.portolan.dns.fixture.DnsTestFederation;
import dev.portolan.dns.fixture.DnsTestStore;
import dev.portolan.dns.fixture.DnsTools;
import dev.portolan.dns.plugin.geoip.MaxMindDbWriter;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceType;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * Tests a GlobalName, a custom DNS name for an exported service, with the Geo strategy. A client
 * gets a ready member cluster listed for its country, else one for its continent, else one without
 * a location. Runs end to end, with a GeoIP database and {@code dig +subnet}.
 */
@Timeout(60)
class GlobalNameIT {
    @TempDir Path directory;

    @Test
    void geoFallsBackFromCountryToContinentToDefaultCluster() throws Exception {
        Path database = directory.resolve("country.mmdb");
        MaxMindDbWriter.write(
                database,
                81,
                Map.of(
                        "country", Map.of("iso_code", "GB"),
                        "continent", Map.of("code", "EU")));
        var store = new DnsTestStore();
        store.put(
                ResourceType.ZONE_DELEGATIONS,
                Document.parse(
                        """
                        {"metadata": {"name": "shop"}, "spec": {"zone": "example.org", "namespaces": ["shop"]}}
                        """));
        var dnsTestFederation = new DnsTestFederation(store);
        for (String member : List.of("fra", "lon", "tyo")) {
            dnsTestFederation.member(member, "10.0.0.0/8", true, "");
        }
        dnsTestFederation
                .export("shop", "web")
                .clusterIp("shop", "web", "fra", "", "192.0.2.1", 1)
                .clusterIp("shop", "web", "lon", "", "192.0.2.2", 1)
                .clusterIp("shop", "web", "tyo", "", "192.0.2.3", 1);
        store.put(
                ResourceType.GLOBAL_NAMES,
                Document.parse(
                        """
                        {"apiVersion": "portolan.dev/v1alpha1", "kind": "GlobalName",
                         "metadata": {"name": "web", "namespace": "shop"},
                         "spec": {"hostname": "shop.example.org", "service": "web", "strategy": "Geo",
                           "members": [{"cluster": "fra", "continents": ["EU"]},
                                       {"cluster": "lon", "countries": ["gb"]},
                                       {"cluster": "tyo"}]}}
                        """));
        try (DnsServer server =
                DnsServer.start(
                        new DnsOptions(0, "127.0.0.1", Optional.empty()),
                        Corefile.parse(
                                """
                                example.org:0 {
                                    metadata
                                    geoip %s {
                                        edns-subnet
                                    }
                                    globalname
                                }
                                """
                                        .formatted(database)),
                        store,
                        new PrometheusMeterRegistry(PrometheusConfig.DEFAULT),
                        () -> Instant.EPOCH,
                        new SplittableRandom(1))) {
            int port = server.addresses().values().iterator().next().getPort();
            await().until(() -> server.unreadyPlugins().isEmpty());

            assertThat(digFromSubnet(port, "81.2.3.0/24"))
                    .contains("shop.example.org. 30 IN A 192.0.2.2")
                    .contains("; CLIENT-SUBNET: 81.2.3.0/24/24")
                    .noneMatch(line -> line.contains("IN A 192.0.2.1"));
            assertThat(digFromSubnet(port, "82.2.3.0/24"))
                    .contains("shop.example.org. 30 IN A 192.0.2.3");

            dnsTestFederation.member("lon", "10.0.0.0/8", false, "");
            await().untilAsserted(() ->
                    assertThat(digFromSubnet(port, "81.2.3.0/24"))
                            .as("falls back to the cluster for Europe when London is not ready")
                            .contains("shop.example.org. 30 IN A 192.0.2.1"));
            dnsTestFederation.member("fra", "10.0.0.0/8", false, "");
            await().untilAsserted(() ->
                    assertThat(digFromSubnet(port, "81.2.3.0/24"))
                            .contains("shop.example.org. 30 IN A 192.0.2.3"));
        }
    }

    private static List<String> digFromSubnet(int port, String subnet) throws Exception {
        return DnsTools.dig(port, "+subnet=" + subnet, "shop.example.org");
    }
}
