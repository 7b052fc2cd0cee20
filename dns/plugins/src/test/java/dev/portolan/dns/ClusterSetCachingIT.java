package dev.portolan.dns;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.dns.corefile.Corefile;
import dev.portolan.dns.fixture.DnsTestFederation;
import dev.portolan.dns.fixture.DnsTestStore;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * Repeats queries from several member clusters, and checks that caching never returns a stale
 * answer or one meant for another cluster.
 *
 * <p>The source address identifies the client's cluster. If that cluster has a local IP for the
 * imported service, the client gets it. Otherwise it gets the gateways (edge proxies) of the
 * exporting clusters, nearest first.
 */
@Timeout(60)
class ClusterSetCachingIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final String FRANKFURT = "127.20.1.1";
    private static final String TOKYO = "127.20.3.1";
    private static final String LONDON = "127.20.2.1";
    private static final String CART = "cart.boutique.svc.clusterset.local.";
    private static final String NEW_SERVICE = "new.boutique.svc.clusterset.local.";

    private final DnsTestStore store = new DnsTestStore();
    private final DnsTestFederation federation = new DnsTestFederation(store);
    private final PrometheusMeterRegistry registry =
            new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private DnsServer server;

    @BeforeEach
    void start() throws IOException {
        federation
                .member("fra", "127.20.1.0/24", true, "lon=12 tyo=230")
                .member("tyo", "127.20.3.0/24", true, "fra=230 lon=220")
                .member("lon", "127.20.2.0/24", true, "fra=12 tyo=220")
                .export("boutique", "cart")
                .clusterIp("boutique", "cart", "fra", "", "127.20.1.10", 1)
                .clusterIp("boutique", "cart", "tyo", "10.41.0.7", "127.20.3.10", 1);
        server =
                DnsServer.start(
                        new DnsOptions(0, "127.0.0.1", Optional.empty()),
                        Corefile.parse(
                                """
                                clusterset.local:0 {
                                    errors
                                    cache
                                    prometheus 127.0.0.1:0
                                    loadbalance
                                    portolan
                                }
                                """),
                        store,
                        registry,
                        () -> Instant.EPOCH,
                        new SplittableRandom(1));
        await().atMost(TIMEOUT).until(() -> server.catalog().current().isPresent());
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void eachMemberClusterGetsItsOwnAnswer() throws IOException {
        for (int round = 0; round < 5; round++) {
            for (int i = 0; i < 5; i++) {
                assertThat(resolve(FRANKFURT, CART)).containsExactly("127.20.1.10", "127.20.3.10");
            }
            assertThat(resolve(TOKYO, CART))
                    .as("the import address in Tokyo")
                    .containsExactly("10.41.0.7");
            assertThat(resolve(LONDON, CART)).containsExactly("127.20.1.10", "127.20.3.10");
        }
        assertThat(count("coredns_dns_requests")).isEqualTo(35);
        assertThat(count("coredns_cache_requests")).isEqualTo(35);
        assertThat(count("coredns_cache_misses")).isEqualTo(35);
    }

    @Test
    void catalogChangeInvalidatesCachedAnswer() throws IOException {
        warmCache(FRANKFURT, CART);
        federation.clusterIp("boutique", "cart", "fra", "", "127.20.1.11", 1);
        await().atMost(TIMEOUT)
                .until(() ->
                        resolve(FRANKFURT, CART).equals(List.of("127.20.1.11", "127.20.3.10")));

        warmCache(FRANKFURT, CART);
        federation.member("fra", "127.20.1.0/24", false, "");
        await().atMost(TIMEOUT)
                .until(() -> resolve(FRANKFURT, CART).equals(List.of("127.20.3.10")));
    }

    @Test
    void newServiceInvalidatesCachedNxdomain() throws IOException {
        warmCache(FRANKFURT, NEW_SERVICE);
        assertThat(resolve(FRANKFURT, NEW_SERVICE)).isEmpty();
        federation
                .export("boutique", "new")
                .clusterIp("boutique", "new", "fra", "10.41.0.9", "127.20.1.10", 1);
        await().atMost(TIMEOUT)
                .until(() -> resolve(FRANKFURT, NEW_SERVICE).equals(List.of("10.41.0.9")));
    }

    private void warmCache(String client, String name) throws IOException {
        for (int i = 0; i < 5; i++) {
            var _ = resolve(client, name);
        }
    }

    private double count(String counter) {
        return registry.get(counter).counters().stream().mapToDouble(c -> c.count()).sum();
    }

    private List<String> resolve(String client, String name) throws IOException {
        var resolver = new SimpleResolver(server.addresses().values().iterator().next());
        resolver.setLocalAddress(InetAddress.getByName(client));
        resolver.setTimeout(TIMEOUT);
        Message query =
                Message.newQuery(
                        Record.newRecord(Name.fromString(name), Type.A, org.xbill.DNS.DClass.IN));
        return resolver.send(query).getSection(Section.ANSWER).stream()
                .map(Record::rdataToString)
                .toList();
    }
}
