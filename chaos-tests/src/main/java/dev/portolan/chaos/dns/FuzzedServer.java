package dev.portolan.chaos.dns;

import com.google.common.io.Resources;

import dev.portolan.control.store.InMemoryStore;
import dev.portolan.dns.DnsOptions;
import dev.portolan.dns.DnsServer;
import dev.portolan.dns.corefile.Corefile;
import dev.portolan.dns.server.InProcessResponder;
import dev.portolan.dns.server.UdpSettings;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Write;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The DNS server under test, on loopback and with commonly used plugins. It serves {@code
 * clusterset.local}, a signed and an unsigned zone file, and forwards other names to a {@link
 * GarbageUpstream}.
 */
final class FuzzedServer implements AutoCloseable {
    /** A name that must always resolve to {@link #PROBE_ADDRESS}. */
    static final String PROBE_NAME = "www.plain.test.";

    static final String PROBE_ADDRESS = "192.0.2.10";

    private static final long CATALOG_TIMEOUT_NANOS = 20_000_000_000L;
    private static final Namespace SHOP = new Namespace("shop");

    private final InMemoryStore store = new InMemoryStore();
    private final GarbageUpstream upstream;
    private final PrometheusMeterRegistry registry =
            new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final DnsServer server;

    /**
     * Starts the server and waits until it has loaded the service catalog.
     *
     * @param directory the directory for zone files and keys
     */
    FuzzedServer(Path directory) throws IOException, InterruptedException {
        for (String zone : List.of("plain.test", "signed.test")) {
            Files.writeString(directory.resolve(zone), readResource(zone));
        }
        Files.writeString(
                directory.resolve("plain.test"), oversizedRrset(), StandardOpenOption.APPEND);
        ZoneKeyGenerator.generate(directory.resolve("Ksigned.test"), "signed.test.");
        upstream = GarbageUpstream.open();
        populate(store);
        String corefile =
                readResource("Corefile")
                        .replace("FOLDER", directory.toAbsolutePath().toString())
                        .replace("UPSTREAM", "127.0.0.1:" + upstream.port());
        var udp = new UdpSettings(true, Optional.empty(), 0);
        server =
                DnsServer.start(
                        new DnsOptions(0, "127.0.0.1", Optional.empty(), udp),
                        Corefile.parse(corefile),
                        store,
                        registry,
                        Clock.systemUTC(),
                        new SplittableRandom(1));
        awaitCatalog();
    }

    /** Returns a generator of names in this server's zones. */
    static QueryNameGenerator queryNames() {
        return new QueryNameGenerator(
                List.of(
                        "web.shop.svc.clusterset.local",
                        "_http._tcp.web.shop.svc.clusterset.local",
                        "db.shop.svc.clusterset.local",
                        "db-0.m1.db.shop.svc.clusterset.local",
                        "_why.web.shop.svc.clusterset.local",
                        "www.plain.test",
                        "alias.plain.test",
                        "circle.plain.test",
                        "big.plain.test",
                        "huge.plain.test",
                        "host.sub.plain.test",
                        "any.wild.plain.test",
                        "deep.moved.plain.test",
                        "www.signed.test",
                        "alias.signed.test",
                        "10-1-2-3.ip.test",
                        "www.old.test",
                        "version.bind",
                        "10.2.0.192.in-addr.arpa"),
                List.of(
                        "svc.clusterset.local",
                        "clusterset.local",
                        "plain.test",
                        "plain.test",
                        "signed.test",
                        "sub.plain.test",
                        "ip.test",
                        "old.test",
                        "upstream.test",
                        "."));
    }

    /** Returns a TXT RRset that is too large for any DNS message. */
    private static String oversizedRrset() {
        return IntStream.range(0, 300)
                .mapToObj(i -> "huge IN TXT " + i + "x".repeat(240) + "\n")
                .collect(Collectors.joining());
    }

    private static String readResource(String name) throws IOException {
        return Resources.toString(
                Resources.getResource(FuzzedServer.class, name), StandardCharsets.UTF_8);
    }

    int port() {
        return server.addresses().values().iterator().next().getPort();
    }

    /** Returns the server's packet handler, which bypasses the sockets. */
    InProcessResponder packetHandler() {
        return server.inProcessResponder(server.addresses().keySet().iterator().next());
    }

    /** Returns the number of queries on which a plugin has thrown so far. */
    long pluginFailures() {
        return (long) registry.get("coredns_panics").counter().count();
    }

    @Override
    public void close() {
        server.close();
        upstream.close();
        store.close();
    }

    private void awaitCatalog() throws InterruptedException {
        long deadlineNanos = System.nanoTime() + CATALOG_TIMEOUT_NANOS;
        while (server.catalog().current().isEmpty()) {
            if (System.nanoTime() > deadlineNanos) {
                throw new IllegalStateException(
                        "the DNS server did not load the service catalog in time");
            }
            Thread.sleep(10);
        }
    }

    /** Stores two member clusters that each export a ClusterIP service and a headless service. */
    private static void populate(InMemoryStore store) {
        for (int member = 1; member <= 2; member++) {
            put(
                    store,
                    ResourceKey.of(ResourceType.MEMBER_CLUSTERS, "m" + member),
                    """
                    {"apiVersion": "portolan.dev/v1alpha1", "kind": "MemberCluster", "metadata": {"name": "m%1$d"},
                     "spec": {"endpoint": "https://127.0.0.1:6443", "networks": ["10.%1$d.0.0/16"]},
                     "status": {"conditions": [{"type": "Ready", "status": "True", "reason": "Answers", "message": "",
                      "lastTransitionTime": "2026-01-01T00:00:00Z"}]}}
                    """
                            .formatted(member));
        }
        for (Map.Entry<String, Boolean> service : Map.of("web", false, "db", true).entrySet()) {
            String name = service.getKey();
            put(
                    store,
                    new ResourceKey(ResourceType.SERVICE_EXPORTS, SHOP, name),
                    """
                    {"apiVersion": "multicluster.x-k8s.io/v1beta1", "kind": "ServiceExport",
                     "metadata": {"namespace": "shop", "name": "%s"}}
                    """
                            .formatted(name));
            for (int member = 1; member <= 2; member++) {
                put(
                        store,
                        new ResourceKey(ResourceType.MEMBER_SERVICES, SHOP, name + ".m" + member),
                        """
                        {"apiVersion": "internal.portolan.dev/v1alpha1", "kind": "MemberService",
                         "metadata": {"namespace": "shop", "name": "%1$s.m%2$d"},
                         "spec": {"service": "%1$s", "cluster": "m%2$d", "headless": %3$s,
                          "ports": [{"name": "http", "protocol": "TCP", "port": 80}],
                          "clusterIps": ["10.4%2$d.0.9"], "gatewayAddresses": ["198.51.100.%2$d"],
                          "endpoints": [{"address": "10.%2$d.0.1", "hostname": "%1$s-0", "ready": true}]}}
                        """
                                .formatted(name, member, service.getValue()));
            }
        }
    }

    private static void put(InMemoryStore store, ResourceKey key, String content) {
        store.write(Write.create(key, Document.parse(content)));
    }
}
