package dev.portolan.dns;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.dns.corefile.Corefile;
import dev.portolan.dns.fixture.DnsTestFederation;
import dev.portolan.dns.fixture.DnsTestStore;
import dev.portolan.dns.fixture.DnsTools;
import dev.portolan.model.fixture.ExternalPrograms;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * Tests the Multi-Cluster Services zone {@code clusterset.local} end to end with {@code dig}.
 *
 * <p>A client whose source address ({@code -b}) is in a member's network gets that member's local
 * IP for the imported service. Other clients get the members' gateways (edge proxies), ordered by
 * latency from {@code dub}, the member that is configured as nearest to this server.
 */
@Timeout(60)
class DigIT {
    private static final String COREFILE =
            """
            clusterset.local:0 in-addr.arpa:0 {
                bind 127.0.0.1
                errors
                health 127.0.0.1:0
                ready 127.0.0.1:0
                prometheus 127.0.0.1:0
                loadbalance
                portolan clusterset.local in-addr.arpa {
                    ttl 5
                }
            }
            """;

    private final DnsTestStore store = new DnsTestStore();
    private final PrometheusMeterRegistry registry =
            new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private DnsServer server;

    @BeforeAll
    static void requirePrograms() {
        ExternalPrograms.require("dig");
    }

    @BeforeEach
    void start() throws IOException {
        var federation =
                new DnsTestFederation(store)
                        .member("fra", "127.20.1.0/24", true, "dub=25 tyo=230")
                        .member("dub", "127.20.2.0/24", true, "fra=25 tyo=210")
                        .member("tyo", "127.20.3.0/24", true, "fra=230 dub=210")
                        .export("boutique", "cart")
                        .clusterIp("boutique", "cart", "fra", "10.41.0.7", "127.20.1.10", 2)
                        .clusterIp("boutique", "cart", "dub", "10.42.0.7", "127.20.2.10", 2)
                        .clusterIp("boutique", "cart", "tyo", "10.43.0.7", "127.20.3.10", 2)
                        .export("boutique", "pets")
                        .headless(
                                "boutique", "pets", "fra", "10.141.0.2 pets-0", "10.141.0.3 pets-1")
                        .headless("boutique", "pets", "tyo", "10.143.0.2 pets-0");
        federation.export("boutique", "many");
        String[] endpoints = new String[100];
        for (int i = 0; i < endpoints.length; i++) {
            endpoints[i] = "10.141.1." + i + " many-" + i;
        }
        federation.headless("boutique", "many", "fra", endpoints);
        server =
                DnsServer.start(
                        new DnsOptions(
                                0,
                                "127.0.0.1",
                                Optional.of(new dev.portolan.model.cluster.ClusterName("dub"))),
                        Corefile.parse(COREFILE),
                        store,
                        registry,
                        () -> Instant.EPOCH,
                        new SplittableRandom(1));
        await().atMost(Duration.ofSeconds(10)).until(() -> server.catalog().current().isPresent());
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void clientInMemberClusterGetsLocalImportAddress() throws Exception {
        assertThat(dig("-b", "127.20.1.1", "+short", "cart.boutique.svc.clusterset.local"))
                .containsExactly("10.41.0.7");
        assertThat(dig("-b", "127.20.3.1", "+short", "cart.boutique.svc.clusterset.local"))
                .containsExactly("10.43.0.7");
    }

    @Test
    void externalClientGetsNearestGatewayFirst() throws Exception {
        assertThat(dig("+short", "cart.boutique.svc.clusterset.local"))
                .containsExactly("127.20.2.10", "127.20.1.10", "127.20.3.10");
    }

    @Test
    void omitsUnreadyMemberFromAnswer() throws Exception {
        new DnsTestFederation(store).member("dub", "127.20.2.0/24", false, "fra=25 tyo=210");

        await().atMost(Duration.ofSeconds(5))
                .untilAsserted(() ->
                        assertThat(dig("+short", "cart.boutique.svc.clusterset.local"))
                                .containsExactly("127.20.1.10", "127.20.3.10"));
    }

    @Test
    void headlessEndpointNamesIncludeClusterName() throws Exception {
        assertThat(dig("+short", "pets-0.tyo.pets.boutique.svc.clusterset.local"))
                .containsExactly("10.143.0.2");
        assertThat(dig("+short", "pets.boutique.svc.clusterset.local"))
                .containsExactly("10.141.0.2", "10.141.0.3", "10.143.0.2");
    }

    @Test
    void srvResponseIncludesEndpointAddresses() throws Exception {
        List<String> lines = dig("SRV", "_http._tcp.pets.boutique.svc.clusterset.local");

        assertThat(lines)
                .contains(
                        "_http._tcp.pets.boutique.svc.clusterset.local. 5 IN SRV 1 33 80"
                                + " pets-0.tyo.pets.boutique.svc.clusterset.local.")
                .contains("pets-0.tyo.pets.boutique.svc.clusterset.local. 5 IN A 10.143.0.2");
    }

    @Test
    void answersReverseLookups() throws Exception {
        assertThat(dig("+short", "-x", "10.143.0.2"))
                .containsExactly("pets-0.tyo.pets.boutique.svc.clusterset.local.");
        assertThat(dig("+short", "-b", "127.20.1.1", "-x", "10.41.0.7"))
                .containsExactly("cart.boutique.svc.clusterset.local.");
        assertThat(dig("+short", "-x", "10.41.0.7")).isEmpty();
    }

    @Test
    void negativeResponseUsesRevisionAsSoaSerial() throws Exception {
        String revision = store.revision().toString();

        assertThat(dig("nobody.boutique.svc.clusterset.local"))
                .anyMatch(line -> line.contains("status: NXDOMAIN"))
                .contains(
                        "clusterset.local. 5 IN SOA ns.dns.clusterset.local."
                                + " hostmaster.clusterset.local. "
                                + revision
                                + " 7200 1800 86400 5");
    }

    @Test
    void largeResponseIsTruncatedOverUdpAndCompleteOverTcp() throws Exception {
        assertThat(dig("+ignore", "+bufsize=1232", "many.boutique.svc.clusterset.local"))
                .anyMatch(line -> line.contains("flags: qr aa tc rd"));
        assertThat(dig("+noedns", "+ignore", "many.boutique.svc.clusterset.local"))
                .anyMatch(line -> line.startsWith(";; MSG SIZE") && messageSize(line) <= 512);
        assertThat(dig("+tcp", "+short", "many.boutique.svc.clusterset.local")).hasSize(100);
    }

    @Test
    void preservesCaseOfQueryName() throws Exception {
        assertThat(dig("-b", "127.20.1.1", "CaRt.Boutique.SVC.ClusterSet.LOCAL"))
                .contains("CaRt.Boutique.SVC.ClusterSet.LOCAL. 5 IN A 10.41.0.7");
    }

    @Test
    void rejectsUnknownZoneAndEdnsVersion() throws Exception {
        assertThat(dig("www.example.org")).anyMatch(line -> line.contains("status: REFUSED"));
        assertThat(dig("+edns=1", "+noednsneg", "cart.boutique.svc.clusterset.local"))
                .anyMatch(line -> line.contains("status: BADVERS"));
    }

    @Test
    void servesHealthReadinessAndMetrics() throws Exception {
        dig("-b", "127.20.1.1", "cart.boutique.svc.clusterset.local");

        assertThat(httpGet("health", "/health")).isEqualTo("200 OK");
        assertThat(httpGet("ready", "/ready")).isEqualTo("200 OK");
        String server = "dns://127.0.0.1:0";
        assertThat(httpGet("prometheus", "/metrics"))
                .contains(
                        "coredns_dns_requests_total{family=\"1\",proto=\"udp\",server=\""
                                + server
                                + "\",type=\"A\",view=\"\",zone=\"clusterset.local.\"} 1")
                .contains(
                        "coredns_dns_responses_total{plugin=\"portolan\",rcode=\"NOERROR\",server=\""
                                + server)
                .contains("coredns_dns_request_duration_seconds_bucket{server=\"" + server)
                .contains("le=\"2.5E-4\"");
    }

    @Test
    void keepsAnsweringWhenTheStoreFails() throws Exception {
        store.failReads(true);
        store.expireWatches();

        assertThat(dig("-b", "127.20.1.1", "+short", "cart.boutique.svc.clusterset.local"))
                .containsExactly("10.41.0.7");

        store.failReads(false);
        await().atMost(Duration.ofSeconds(10)).until(() -> store.watchCount() == 1);
    }

    private String httpGet(String plugin, String path) throws Exception {
        var address = server.httpAddresses().get(plugin);
        try (HttpClient client = HttpClient.newHttpClient()) {
            var response =
                    client.send(
                            HttpRequest.newBuilder(
                                            URI.create(
                                                    "http://127.0.0.1:" + address.getPort() + path))
                                    .timeout(Duration.ofSeconds(10))
                                    .build(),
                            HttpResponse.BodyHandlers.ofString());
            return response.statusCode() + " " + response.body();
        }
    }

    private static int messageSize(String line) {
        return Integer.parseInt(line.replaceAll(".*rcvd: ", "").trim());
    }

    private List<String> dig(String... args) throws Exception {
        return DnsTools.dig(server.addresses().get("dns://127.0.0.1:0").getPort(), args);
    }
}
