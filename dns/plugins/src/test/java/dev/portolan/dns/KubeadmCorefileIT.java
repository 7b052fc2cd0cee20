package dev.portolan.dns;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.portolan.dns.catalog.CatalogListWatcher;
import dev.portolan.dns.corefile.Corefile;
import dev.portolan.dns.fixture.DnsTestStore;
import dev.portolan.dns.fixture.DnsTools;
import dev.portolan.dns.kubernetes.ClusterDnsFixture;
import dev.portolan.model.fixture.ExternalPrograms;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.net.ServerSocket;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/** Runs kubeadm's default Corefile unmodified and queries the server with dig. */
@Timeout(60)
class KubeadmCorefileIT {
    private static final String COREFILE =
            """
            .:53 {
                errors
                health {
                   lameduck 5s
                }
                ready
                kubernetes cluster.local in-addr.arpa ip6.arpa {
                   pods insecure
                   fallthrough in-addr.arpa ip6.arpa
                   ttl 30
                }
                prometheus :9153
                forward . /etc/resolv.conf {
                   max_concurrent 1000
                }
                cache 30 {
                   disable success cluster.local
                   disable denial cluster.local
                }
                loop
                reload
                loadbalance
            }
            """;

    /** An unusual loopback address, to avoid a conflict with a local resolver. */
    private static final String ADDRESS = "127.53.0.10";

    private static DnsServer server;

    @BeforeAll
    static void start() throws IOException {
        ExternalPrograms.require("dig");

        for (int port : new int[] {53, 8080, 8181, 9153}) {
            assumeTrue(isFree(port), "port " + port + " is in use or requires root");
        }
        var cluster =
                new ClusterDnsFixture()
                        .namespace("default")
                        .object(
                                "Service",
                                "default/kubernetes",
                                "{spec:{clusterIPs:['10.96.0.1'],ports:[{name:'https',port:443}]}}");
        server =
                DnsServer.start(
                        new DnsOptions(53, ADDRESS, Optional.empty()),
                        Corefile.parse(COREFILE),
                        CatalogListWatcher.forStore(new DnsTestStore()),
                        cluster.source(),
                        new PrometheusMeterRegistry(PrometheusConfig.DEFAULT),
                        () -> Instant.EPOCH,
                        new SplittableRandom(1));
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port)) {
            return socket.isBound();
        } catch (IOException e) {
            return false;
        }
    }

    @AfterAll
    static void stop() {
        if (server != null) {
            server.close();
        }
    }

    @Test
    void resolvesServices() throws Exception {
        assertThat(dig("kubernetes.default.svc.cluster.local"))
                .contains("kubernetes.default.svc.cluster.local. 30 IN A 10.96.0.1")
                .anyMatch(line -> line.contains("flags: qr aa rd"));
        assertThat(dig("SRV", "_https._tcp.kubernetes.default.svc.cluster.local"))
                .contains(
                        "_https._tcp.kubernetes.default.svc.cluster.local. 30 IN SRV 0 100 443"
                                + " kubernetes.default.svc.cluster.local.");
        assertThat(dig("+short", "-x", "10.96.0.1"))
                .containsExactly("kubernetes.default.svc.cluster.local.");
    }

    @Test
    void resolvesPodsAndReturnsNxdomainForUnknownService() throws Exception {
        assertThat(dig("+short", "10-1-0-7.default.pod.cluster.local")).containsExactly("10.1.0.7");
        assertThat(dig("nobody.default.svc.cluster.local"))
                .anyMatch(line -> line.contains("status: NXDOMAIN"))
                .anyMatch(
                        line -> line.startsWith("cluster.local. 30 IN SOA ns.dns.cluster.local."));
    }

    /** Returns dig's output lines with whitespace collapsed. */
    private static List<String> dig(String... args) throws Exception {
        List<String> command =
                new ArrayList<>(List.of("@" + ADDRESS, "+time=5", "+tries=1", "+nocookie"));
        command.addAll(List.of(args));
        String output = DnsTools.run("dig", command.toArray(String[]::new));
        return output.lines()
                .map(line -> line.replaceAll("\\s+", " ").trim())
                .filter(line -> !line.isEmpty())
                .toList();
    }
}
