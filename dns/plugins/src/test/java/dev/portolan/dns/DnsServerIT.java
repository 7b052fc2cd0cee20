package dev.portolan.dns;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.dns.corefile.Corefile;
import dev.portolan.dns.fixture.DnsTestFederation;
import dev.portolan.dns.fixture.DnsTestStore;
import dev.portolan.dns.fixture.DnsTools;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * Tests startup, Corefile reloads and forwarding over real sockets. Also checks that without a Raft
 * quorum the server keeps answering from its copy of the exported services (the catalog), with a
 * capped TTL and an Extended DNS Error that marks the answer as stale.
 */
@Timeout(60)
class DnsServerIT {
    @TempDir Path directory;

    private final DnsTestStore store = new DnsTestStore();
    private final PrometheusMeterRegistry registry =
            new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private Path file;
    private DnsServer server;

    @BeforeEach
    void start() throws IOException {
        new DnsTestFederation(store)
                .member("fra", "127.20.1.0/24", true, "")
                .export("boutique", "cart")
                .clusterIp("boutique", "cart", "fra", "10.41.0.7", "127.20.1.10", 2);
        file = directory.resolve("Corefile");
        writeCorefile("ttl 5");
        server = startServer(Corefile.read(file));
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void reloadsValidCorefileOnSameSocketAndIgnoresInvalidOne() throws IOException {
        assertThat(ttl()).isEqualTo(5);

        writeCorefile("ttl wrong");
        await().atMost(Duration.ofSeconds(20))
                .until(() -> registry.counter("coredns_reload_failed").count() == 1);
        assertThat(ttl()).isEqualTo(5);

        writeCorefile("ttl 60");
        await().atMost(Duration.ofSeconds(20)).until(() -> ttl() == 60);
    }

    @Test
    void marksAnswersStaleWithoutQuorum() throws Exception {
        writeCorefile("ttl 60");
        await().atMost(Duration.ofSeconds(20)).until(() -> ttl() == 60);

        store.setQuorum(false);
        await().atMost(Duration.ofSeconds(30))
                .untilAsserted(() ->
                        assertThat(dig("cart.boutique.svc.clusterset.local"))
                                .contains(
                                        "; EDE: 3 (Stale Answer): (no quorum has confirmed revision"
                                                + " 3)")
                                .contains(
                                        "cart.boutique.svc.clusterset.local. 30 IN A 127.20.1.10"));
        assertThat(dig("nobody.boutique.svc.clusterset.local"))
                .anyMatch(line -> line.startsWith("; EDE: 19 (Stale NXDOMAIN Answer)"));
        Gauge staleness = registry.get("portolan_dns_catalog_stale_seconds").gauge();
        assertThat(staleness.value()).isPositive();

        store.setQuorum(true);
        await().atMost(Duration.ofSeconds(30))
                .untilAsserted(() ->
                        assertThat(dig("cart.boutique.svc.clusterset.local"))
                                .contains("cart.boutique.svc.clusterset.local. 60 IN A 127.20.1.10")
                                .noneMatch(line -> line.contains("EDE")));
        assertThat(staleness.value()).isZero();
    }

    @Test
    void reportsNoStalenessIfCorefileDoesNotUseCatalog() throws Exception {
        Gauge staleness = registry.get("portolan_dns_catalog_stale_seconds").gauge();
        store.setQuorum(false);
        await().atMost(Duration.ofSeconds(30)).until(() -> staleness.value() > 0);

        Files.writeString(
                file, "clusterset.local:0 {\n bind 127.0.0.1\n reload 2s 1s\n whoami\n}\n");

        await().atMost(Duration.ofSeconds(20)).until(() -> staleness.value() == 0);
    }

    private List<String> dig(String name) throws Exception {
        return DnsTools.dig(port(server), name);
    }

    @Test
    void forwardsAndCachesQueries() throws IOException {
        int port = port(server);
        try (DnsServer forwarder =
                startServer(
                        Corefile.parse(
                                """
                                .:0 {
                                    bind 127.0.0.1
                                    errors
                                    prometheus 127.0.0.1:0
                                    cache 30
                                    forward . 127.0.0.1:%d {
                                        max_concurrent 100
                                    }
                                }
                                """
                                        .formatted(port)))) {
            Message answer = query(port(forwarder), "cart.boutique.svc.clusterset.local.", false);
            assertThat(answer.getSection(Section.ANSWER).getFirst().rdataToString())
                    .isEqualTo("127.20.1.10");

            Message cached = query(port(forwarder), "CART.boutique.svc.clusterset.local.", true);
            assertThat(cached.getSection(Section.ANSWER).getFirst().getName().toString())
                    .isEqualTo("CART.boutique.svc.clusterset.local.");

            Message missing =
                    query(port(forwarder), "nobody.boutique.svc.clusterset.local.", false);
            assertThat(missing.getRcode()).isEqualTo(Rcode.NXDOMAIN);
            assertThat(registry.scrape())
                    .contains("coredns_cache_hits_total{")
                    .contains("coredns_proxy_request_duration_seconds_bucket{");
        }
    }

    @Test
    void returnsServfailWhenUpstreamIsDown() throws IOException {
        int port = port(server);
        server.close();
        try (DnsServer forwarder =
                startServer(
                        Corefile.parse(
                                """
                                .:0 {
                                    bind 127.0.0.1
                                    forward . 127.0.0.1:%d {
                                        read_timeout 300ms
                                    }
                                }
                                """
                                        .formatted(port)))) {
            assertThat(query(port(forwarder), "www.example.org.", false).getRcode())
                    .isEqualTo(Rcode.SERVFAIL);
        }
    }

    @Test
    void returnsServfailAndIsUnreadyUntilStoreIsRead() throws IOException {
        var unreadable = new DnsTestStore();
        unreadable.failReads(true);
        try (DnsServer waiting =
                DnsServer.start(
                        new DnsOptions(0, "127.0.0.1", Optional.empty()),
                        Corefile.parse("clusterset.local:0 {\n portolan\n}\n"),
                        unreadable,
                        registry,
                        () -> Instant.EPOCH,
                        new SplittableRandom(1))) {
            assertThat(waiting.unreadyPlugins()).containsExactly("portolan");
            assertThat(
                            query(port(waiting), "cart.boutique.svc.clusterset.local.", false)
                                    .getRcode())
                    .isEqualTo(Rcode.SERVFAIL);
        }
    }

    private DnsServer startServer(Corefile corefile) throws IOException {
        DnsServer started =
                DnsServer.start(
                        new DnsOptions(0, "127.0.0.1", Optional.empty()),
                        corefile,
                        store,
                        registry,
                        () -> Instant.EPOCH,
                        new SplittableRandom(1));
        await().atMost(Duration.ofSeconds(10)).until(() -> started.catalog().current().isPresent());
        return started;
    }

    private void writeCorefile(String line) throws IOException {
        Files.writeString(
                file,
                """
                clusterset.local:0 {
                    bind 127.0.0.1
                    reload 2s 1s
                    portolan {
                        %s
                    }
                }
                """
                        .formatted(line));
    }

    private long ttl() throws IOException {
        Message answer = query(port(server), "cart.boutique.svc.clusterset.local.", false);
        return answer.getSection(Section.ANSWER).getFirst().getTTL();
    }

    private static int port(DnsServer target) {
        return target.addresses().get("dns://127.0.0.1:0").getPort();
    }

    private static Message query(int port, String name, boolean tcp) throws IOException {
        var resolver = new SimpleResolver("127.0.0.1");
        resolver.setPort(port);
        resolver.setTCP(tcp);
        resolver.setTimeout(Duration.ofSeconds(10));
        return resolver.send(
                Message.newQuery(
                        Record.newRecord(Name.fromString(name), Type.A, org.xbill.DNS.DClass.IN)));
    }
}
