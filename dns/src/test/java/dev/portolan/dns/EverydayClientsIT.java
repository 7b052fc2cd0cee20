package dev.portolan.dns;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.dns.corefile.Corefile;
import dev.portolan.dns.fixture.Fleet;
import dev.portolan.dns.fixture.MemoryStore;
import dev.portolan.dns.fixture.Prometheus;
import dev.portolan.dns.fixture.Tool;
import dev.portolan.model.fixture.ExternalPrograms;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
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

/**
 * Tests the server with unmodified clients: libc, nslookup, dnsperf and Prometheus.
 */
@Timeout(120)
class EverydayClientsIT {
    private static final Duration SOON = Duration.ofSeconds(60);
    @TempDir private Path folder;

    private final MemoryStore store = new MemoryStore();
    private DnsServer server;

    @BeforeEach
    void start() throws IOException {
        new Fleet(store)
                .member("fra", "127.20.1.0/24", true, "")
                .export("boutique", "cart")
                .clusterIp("boutique", "cart", "fra", "10.41.0.7", "127.20.1.10", 2);
        server = serve(0, "127.0.0.1");
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void nslookup() throws Exception {
        String port = "-port=" + port();
        assertThat(Tool.run("nslookup", port, "cart.boutique.svc.clusterset.local", "127.0.0.1"))
                .containsPattern(
                        "Name:\\s+cart.boutique.svc.clusterset.local\nAddress: 127.20.1.10");
        assertThat(Tool.run("nslookup", port, "none.boutique.svc.clusterset.local", "127.0.0.1"))
                .contains("** server can't find none.boutique.svc.clusterset.local: NXDOMAIN");
        assertThat(Tool.run("nslookup", port, "-type=NS", "clusterset.local", "127.0.0.1"))
                .contains("nameserver = ns.dns.clusterset.local.");
        assertThat(Tool.run("nslookup", port, "ns.dns.clusterset.local", "127.0.0.1"))
                .containsPattern("Name:\\s+ns.dns.clusterset.local\nAddress: 127.0.0.1");
    }

    /**
 * Uses a pod's search list. The server must listen on port 53 because libc supports no other.
 */
    @Test
    void getentThroughLibc() throws Exception {
        ExternalPrograms.require("bash");
        ExternalPrograms.require("mount");
        ExternalPrograms.require("getent");

        assumeThat(System.getProperty("user.name"))
                .as("port 53 and another resolv.conf need root")
                .isEqualTo("root");
        Path file =
                Files.writeString(
                        folder.resolve("resolv.conf"),
                        """
                        nameserver 127.20.53.53
                        search boutique.svc.clusterset.local svc.clusterset.local
                        options ndots:5 timeout:5
                        """);
        try (DnsServer atItsPort = serve(53, "127.20.53.53")) {
            assertThat(atItsPort.addresses()).hasSize(1);
            assertThat(getent(file, "cart")).isEqualTo("127.20.1.10");
            assertThat(getent(file, "cart.boutique")).isEqualTo("127.20.1.10");
            assertThat(getent(file, "cart.boutique.svc.clusterset.local."))
                    .isEqualTo("127.20.1.10");
            assertThat(getent(file, "none.boutique")).isEmpty();
        }
    }

    private static String getent(Path file, String name) throws Exception {
        String inside = "mount --bind \"$0\" /etc/resolv.conf && getent ahostsv4 \"$1\"";
        String found = Tool.run("unshare", "--mount", "bash", "-c", inside, file.toString(), name);
        return found.lines().findFirst().map(line -> line.split("\\s+")[0]).orElse("");
    }

    @Test
    void dnsperf() throws Exception {
        Path questions =
                Files.writeString(
                        folder.resolve("questions"),
                        """
                        cart.boutique.svc.clusterset.local A
                        cart.boutique.svc.clusterset.local SRV
                        none.boutique.svc.clusterset.local AAAA
                        """);
        for (String mode : new String[] {"udp", "tcp"}) {
            String[] load = {
                "-s",
                "127.0.0.1",
                "-p",
                port(),
                "-m",
                mode,
                "-d",
                questions.toString(),
                "-n",
                "1000"
            };
            assertThat(Tool.run("dnsperf", load))
                    .as(mode)
                    .containsPattern("Queries completed:\\s+3000 \\(100.00%\\)")
                    .containsPattern("NOERROR 2000 \\(66.67%\\), NXDOMAIN 1000");
        }
    }

    @Test
    void prometheus() throws Exception {
        var _ =
                Tool.dig(
                        server.addresses().values().iterator().next().getPort(),
                        "cart.boutique.svc.clusterset.local");
        try (var prometheus = Prometheus.watching(server.pages().get("prometheus"), folder)) {
            await().atMost(SOON)
                    .untilAsserted(() ->
                            assertThat(
                                            prometheus.ask(
                                                    "coredns_dns_requests_total{zone=\"clusterset.local.\",type=\"A\"}"))
                                    .containsExactly("1"));
            assertThat(prometheus.ask("up")).containsExactly("1");
        }
    }

    private String port() {
        return Integer.toString(server.addresses().values().iterator().next().getPort());
    }

    private DnsServer serve(int port, String address) throws IOException {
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
        await().atMost(SOON).until(() -> started.catalog().current().isPresent());
        return started;
    }
}
