package dev.portolan.daemon.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.control.store.InMemoryStore;
import dev.portolan.dns.DnsOptions;
import dev.portolan.dns.DnsServer;
import dev.portolan.dns.catalog.CatalogListWatcher;
import dev.portolan.dns.corefile.Corefile;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Write;
import dev.portolan.simulator.SimulatedCluster;
import dev.portolan.simulator.SimulatedFleet;
import dev.portolan.simulator.SimulatedFleetSpec;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.vertx.core.Vertx;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Tests the {@code kubernetes} DNS plugin against the API server of a simulated cluster. */
@Timeout(120)
class InformerKubernetesSourceIT {
    private static final Duration AWAIT_TIMEOUT = Duration.ofSeconds(20);
    private static final Namespace SHOP = Namespace.of("shop");

    @TempDir Path directory;

    private final Vertx vertx = Vertx.vertx();
    private final InMemoryStore federation = new InMemoryStore();
    private SimulatedFleet fleet;
    private final PrometheusMeterRegistry registry =
            new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private SimulatedCluster cluster;

    @BeforeEach
    void start() throws InterruptedException {
        fleet =
                SimulatedFleet.start(
                        SimulatedFleetSpec.demo().first(1).onFreePorts(140),
                        directory.resolve("volumes"),
                        vertx,
                        InstantSource.system(),
                        new SecureRandom());
        cluster = fleet.members().getFirst();
        create(ResourceType.NAMESPACES, Namespace.NONE, "shop", "'kind':'Namespace'");
        create(
                ResourceType.SERVICES,
                SHOP,
                "web",
                "'kind':'Service','spec':{'clusterIP':'10.96.0.7','ports':[{'port':80}]}");
    }

    @AfterEach
    void stop() {
        fleet.close();
        federation.close();
        vertx.close().toCompletionStage().toCompletableFuture().join();
    }

    @Test
    void connectsWithKubeconfigAndTracksServiceChanges() throws Exception {
        Path kubeconfig =
                Files.writeString(directory.resolve("kubeconfig"), cluster.kubeconfig().toYaml());

        try (DnsServer server =
                startDnsServer(
                        "kubeconfig " + kubeconfig,
                        new InformerKubernetesSource(() -> vertx, registry))) {
            assertThat(addresses(server, "web.shop.svc.cluster.local."))
                    .containsExactly("10.96.0.7");
            assertThat(server.unreadyPlugins()).isEmpty();
            assertThat(registry.scrape())
                    .containsPattern(
                            "coredns_kubernetes_rest_client_requests_total\\{code=\"200\","
                                    + "host=\"127.*\",method=\"GET\"}")
                    .containsPattern(
                            "coredns_kubernetes_rest_client_request_duration_seconds_count"
                                    + "\\{host=\"127.*\",verb=\"GET\"}");

            create(
                    ResourceType.SERVICES,
                    SHOP,
                    "new",
                    "'kind':'Service','spec':{'clusterIP':'10.96.0.8'}");
            await().atMost(AWAIT_TIMEOUT)
                    .untilAsserted(() ->
                            assertThat(addresses(server, "new.shop.svc.cluster.local."))
                                    .containsExactly("10.96.0.8"));

            cluster.store()
                    .write(
                            new Write.Delete(
                                    new ResourceKey(ResourceType.SERVICES, SHOP, "new"),
                                    Optional.empty()));
            await().atMost(AWAIT_TIMEOUT)
                    .untilAsserted(() ->
                            assertThat(query(server, "new.shop.svc.cluster.local.").getRcode())
                                    .isEqualTo(Rcode.NXDOMAIN));
        }
    }

    @Test
    void connectsWithInClusterServiceAccount() throws Exception {
        Files.writeString(directory.resolve("token"), cluster.adminToken());
        Files.writeString(directory.resolve("ca.crt"), cluster.caCertificate());
        URI api = URI.create(cluster.apiUrl());
        var inCluster =
                new InformerClientFactory(
                        () -> vertx,
                        Map.of(
                                "KUBERNETES_SERVICE_HOST", api.getHost(),
                                "KUBERNETES_SERVICE_PORT", Integer.toString(api.getPort())),
                        directory,
                        registry);

        try (DnsServer server =
                startDnsServer(
                        "multicluster cluster.local", new InformerKubernetesSource(inCluster))) {
            assertThat(server.unreadyPlugins()).isEmpty();
            assertThat(query(server, "web.shop.svc.cluster.local.").getRcode())
                    .isEqualTo(Rcode.NXDOMAIN);
        }
    }

    @Test
    void isNotReadyWithoutACluster() throws Exception {
        var outsideCluster = new InformerClientFactory(() -> vertx, Map.of(), directory, registry);

        try (DnsServer server =
                startDnsServer(
                        "startup_timeout 0s", new InformerKubernetesSource(outsideCluster))) {
            assertThat(server.unreadyPlugins()).containsExactly("kubernetes");
            assertThat(query(server, "web.shop.svc.cluster.local.").getRcode())
                    .isEqualTo(Rcode.SERVFAIL);
        }
    }

    private DnsServer startDnsServer(String pluginOption, InformerKubernetesSource source)
            throws IOException {
        String corefile =
                """
                .:0 {
                    bind 127.0.0.1
                    ready 127.0.0.1:0
                    kubernetes cluster.local {
                        startup_timeout 30s
                        %s
                    }
                }
                """
                        .formatted(pluginOption);
        return DnsServer.start(
                DnsOptions.DEFAULT,
                Corefile.parse(corefile),
                CatalogListWatcher.forStore(federation),
                source,
                registry,
                InstantSource.system(),
                new SecureRandom());
    }

    private static List<String> addresses(DnsServer server, String name) throws IOException {
        return query(server, name).getSection(Section.ANSWER).stream()
                .map(Record::rdataToString)
                .toList();
    }

    private static Message query(DnsServer server, String name) throws IOException {
        var resolver = new SimpleResolver(server.addresses().values().iterator().next());
        resolver.setTimeout(Duration.ofSeconds(5));
        return resolver.send(Message.newQuery(Record.newRecord(new Name(name), Type.A, DClass.IN)));
    }

    private void create(ResourceType type, Namespace namespace, String name, String content) {
        String json =
                "{'apiVersion':'v1','metadata':{'name':'%1$s','namespace':'%2$s','uid':'u-%1$s'},%3$s}"
                        .formatted(name, namespace, content)
                        .replace('\'', '"');
        cluster.store()
                .write(Write.create(new ResourceKey(type, namespace, name), Document.parse(json)));
    }
}
