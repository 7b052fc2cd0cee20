package dev.portolan.dns;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.portolan.dns.corefile.Corefile;
import dev.portolan.dns.fixture.DnsTestFederation;
import dev.portolan.dns.fixture.DnsTestStore;
import dev.portolan.dns.fixture.DnsTools;
import dev.portolan.model.fixture.ExternalPrograms;
import dev.portolan.model.fixture.PrometheusScraper;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.SplittableRandom;

/** Tests the server with unmodified clients: libc, nslookup, dnsperf and Prometheus. */
@Timeout(120)
@Tag("slow")
class StandardClientsIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    @TempDir private Path directory;

    private final DnsTestStore store = new DnsTestStore();
    private DnsServer server;

    @BeforeEach
    void start() throws IOException {
        new DnsTestFederation(store)
                .member("fra", "127.20.1.0/24", true, "")
                .export("boutique", "cart")
                .clusterIp("boutique", "cart", "fra", "10.41.0.7", "127.20.1.10", 2);
        server = startServer(0, "127.0.0.1");
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void nslookupResolvesServices() throws Exception {
        String port = "-port=" + port();
        assertThat(
                        DnsTools.run(
                                "nslookup",
                                port,
                                "cart.boutique.svc.clusterset.local",
                                "127.0.0.1"))
                .containsPattern(
                        "Name:\\s+cart.boutique.svc.clusterset.local\nAddress: 127.20.1.10");
        assertThat(
                        DnsTools.run(
                                "nslookup",
                                port,
                                "none.boutique.svc.clusterset.local",
                                "127.0.0.1"))
                .contains("** server can't find none.boutique.svc.clusterset.local: NXDOMAIN");
        assertThat(DnsTools.run("nslookup", port, "-type=NS", "clusterset.local", "127.0.0.1"))
                .contains("nameserver = ns.dns.clusterset.local.");
        assertThat(DnsTools.run("nslookup", port, "ns.dns.clusterset.local", "127.0.0.1"))
                .containsPattern("Name:\\s+ns.dns.clusterset.local\nAddress: 127.0.0.1");
    }

    /**
     * Uses a pod's search list. The server must listen on port 53 because libc supports no other.
     */
    @Test
    void libcResolvesServicesThroughSearchList() throws Exception {
        ExternalPrograms.require("bash");
        ExternalPrograms.require("mount");
        ExternalPrograms.require("getent");

        assumeTrue(
                System.getProperty("user.name").equals("root"),
                "needs root, for port 53 and another resolv.conf");
        Path file =
                Files.writeString(
                        directory.resolve("resolv.conf"),
                        """
                        nameserver 127.20.53.53
                        search boutique.svc.clusterset.local svc.clusterset.local
                        options ndots:5 timeout:5
                        """);
        try (DnsServer onPort53 = startServer(53, "127.20.53.53")) {
            assertThat(onPort53.addresses()).hasSize(1);
            assertThat(getent(file, "cart")).isEqualTo("127.20.1.10");
            assertThat(getent(file, "cart.boutique")).isEqualTo("127.20.1.10");
            assertThat(getent(file, "cart.boutique.svc.clusterset.local."))
                    .isEqualTo("127.20.1.10");
            assertThat(getent(file, "none.boutique")).isEmpty();
        }
    }

    private static String getent(Path file, String name) throws Exception {
        String script = "mount --bind \"$0\" /etc/resolv.conf && getent ahostsv4 \"$1\"";
        String output =
                DnsTools.run("unshare", "--mount", "bash", "-c", script, file.toString(), name);
        return output.lines().findFirst().map(line -> line.split("\\s+")[0]).orElse("");
    }

    @Test
    void dnsperfCompletesAllQueries() throws Exception {
        Path queryFile =
                Files.writeString(
                        directory.resolve("questions"),
                        """
                        cart.boutique.svc.clusterset.local A
                        cart.boutique.svc.clusterset.local SRV
                        none.boutique.svc.clusterset.local AAAA
                        """);
        for (String mode : new String[] {"udp", "tcp"}) {
            String[] arguments = {
                "-s",
                "127.0.0.1",
                "-p",
                port(),
                "-m",
                mode,
                "-d",
                queryFile.toString(),
                "-n",
                "1000"
            };
            assertThat(DnsTools.run("dnsperf", arguments))
                    .as(mode)
                    .containsPattern("Queries completed:\\s+3000 \\(100.00%\\)")
                    .containsPattern("NOERROR 2000 \\(66.67%\\), NXDOMAIN 1000");
        }
    }

    @Test
    void prometheusScrapesMetrics() throws Exception {
        var _ =
                DnsTools.dig(
                        server.addresses().values().iterator().next().getPort(),
                        "cart.boutique.svc.clusterset.local");
        try (var prometheus =
                PrometheusScraper.start(server.httpAddresses().get("prometheus"), directory)) {
            await().atMost(TIMEOUT)
                    .untilAsserted(() ->
                            assertThat(
                                            prometheus.query(
                                                    "coredns_dns_requests_total{zone=\"clusterset.local.\",type=\"A\"}"))
                                    .containsExactly("1"));
            assertThat(prometheus.query("up")).containsExactly("1");
        }
    }

    private String port() {
        return Integer.toString(server.addresses().values().iterator().next().getPort());
    }

    private DnsServer startServer(int port, String address) throws IOException {
        DnsServer started =
                DnsServer.start(
                        new DnsOptions(0, "127.0.0.1", Optional.empty()),
                        Corefile.parse(
                                """
                                clusterset.local:%d {
                                    bind %s
                                    errors
                                    prometheus 127.0.0.1:0
                                    portolan
                                }
                                """
                                        .formatted(port, address)),
                        store,
                        new PrometheusMeterRegistry(PrometheusConfig.DEFAULT),
                        () -> Instant.EPOCH,
                        new SplittableRandom(1));
        await().atMost(TIMEOUT).until(() -> started.catalog().current().isPresent());
        return started;
    }
}
