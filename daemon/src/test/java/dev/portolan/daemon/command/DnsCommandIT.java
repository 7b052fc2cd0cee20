package dev.portolan.daemon.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.cli.client.GrpcCaller;
import dev.portolan.cli.client.UserKubeconfig;
import dev.portolan.control.store.InMemoryStore;
import dev.portolan.daemon.Portolan;
import dev.portolan.daemon.resolver.RemoteCatalogSource;
import dev.portolan.dns.DnsOptions;
import dev.portolan.dns.DnsServer;
import dev.portolan.dns.catalog.CatalogCacheFile;
import dev.portolan.dns.corefile.Corefile;
import dev.portolan.model.fixture.FakeControlCluster;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Write;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Tests the standalone resolver, with and without a reachable control cluster. */
@Timeout(90)
@Tag("slow")
final class DnsCommandIT {
    private static final Namespace SHOP = new Namespace("shop");
    private static final Duration AWAIT_TIMEOUT = Duration.ofSeconds(15);

    @TempDir private Path directory;
    private final InMemoryStore store = new InMemoryStore();

    private void put(ResourceType type, Namespace namespace, String name, String json) {
        store.write(
                Write.create(
                        new ResourceKey(type, namespace, name),
                        Document.parse(
                                "{\"metadata\": {\"name\": \"%s\", \"namespace\": \"%s\"}, %s}"
                                        .formatted(name, namespace, json))));
    }

    private void createShopObjects() {
        put(
                ResourceType.MEMBER_CLUSTERS,
                Namespace.NONE,
                "fra",
                """
                "spec": {"endpoint": "https://x:1"}, "status": {"conditions": [{"type": "Ready",
                  "status": "True", "reason": "", "message": "", "lastTransitionTime": "2026-01-01T00:00:00Z"}]}\
                """);
        put(
                ResourceType.MEMBER_SERVICES,
                SHOP,
                "web.fra",
                """
                "spec": {"service": "web", "cluster": "fra", "gatewayAddresses": ["192.0.2.1"],
                  "endpoints": [{"address": "10.0.0.1", "ready": true}]}\
                """);
        put(ResourceType.SERVICE_EXPORTS, SHOP, "web", "\"spec\": {}");
        put(
                ResourceType.ZONE_DELEGATIONS,
                Namespace.NONE,
                "shop",
                "\"spec\": {\"zone\": \"example.org\", \"namespaces\": [\"shop\"]}");
        createGlobalName("shop", "shop.example.org");
    }

    private void createGlobalName(String name, String hostname) {
        put(
                ResourceType.GLOBAL_NAMES,
                SHOP,
                name,
                "\"spec\": {\"hostname\": \"%s\", \"service\": \"web\"}".formatted(hostname));
    }

    private RemoteCatalogSource remoteCatalog(Path kubeconfig, int port) {
        return new RemoteCatalogSource(
                CompletableFuture.completedFuture(
                        new GrpcCaller(UserKubeconfig.find(kubeconfig.toString(), Map.of()), port)),
                CatalogCacheFile.open(directory.resolve("state")));
    }

    private static DnsServer startResolver(RemoteCatalogSource objects) throws IOException {
        return DnsServer.start(
                DnsOptions.DEFAULT,
                Corefile.parse("example.org:0 {\n bind 127.0.0.1\n globalname\n}"),
                objects,
                new PrometheusMeterRegistry(PrometheusConfig.DEFAULT),
                InstantSource.system(),
                new Random(1));
    }

    private static List<String> answers(DnsServer server, String name, int type) {
        InetSocketAddress address = server.addresses().values().iterator().next();
        try {
            SimpleResolver resolver = new SimpleResolver(address);
            Message response =
                    resolver.send(
                            Message.newQuery(
                                    Record.newRecord(Name.fromString(name), type, DClass.IN)));
            return response.getSection(Section.ANSWER).stream().map(Record::rdataToString).toList();
        } catch (IOException e) {
            return List.of(e.toString());
        }
    }

    @Test
    void syncsFromControlClusterAndKeepsAnsweringAfterOutageAndRestart() throws Exception {
        createShopObjects();
        CliFixture control =
                new CliFixture(
                        directory, store, new FakeControlCluster(), target -> target.write(0));
        Path kubeconfig = control.kubeconfig();
        int port = control.grpcPort();
        try (RemoteCatalogSource objects = remoteCatalog(kubeconfig, port);
                DnsServer resolver = startResolver(objects)) {
            await().atMost(AWAIT_TIMEOUT)
                    .untilAsserted(() ->
                            assertThat(answers(resolver, "shop.example.org.", Type.A))
                                    .containsExactly("192.0.2.1"));
            createGlobalName("later", "later.example.org");
            await().atMost(AWAIT_TIMEOUT)
                    .untilAsserted(() ->
                            assertThat(answers(resolver, "later.example.org.", Type.A))
                                    .containsExactly("192.0.2.1"));
            assertThat(answers(resolver, "example.org.", Type.SOA))
                    .as("the serial is the revision")
                    .singleElement()
                    .asString()
                    .contains(" " + store.revision() + " ");

            assertThat(resolver.catalog().isStale()).isFalse();

            control.close();
            await().atMost(AWAIT_TIMEOUT).until(() -> resolver.catalog().isStale());
            assertThat(answers(resolver, "later.example.org.", Type.A))
                    .containsExactly("192.0.2.1");
        }
        try (RemoteCatalogSource objects = remoteCatalog(kubeconfig, port);
                DnsServer standalone = startResolver(objects)) {
            await().atMost(AWAIT_TIMEOUT)
                    .untilAsserted(() ->
                            assertThat(answers(standalone, "later.example.org.", Type.A))
                                    .containsExactly("192.0.2.1"));
        }
    }

    @Test
    void checkListsPluginsOrErrorsOfCorefile() throws Exception {
        Path good = Files.writeString(directory.resolve("good"), ".:53 {\n errors\n cache 30\n}\n");
        assertThat(CliFixture.run("dns", "check", good.toString()).out())
                .isEqualTo(".:53: errors cache\n");

        Path bad =
                Files.writeString(
                        directory.resolve("bad"), ".:53 {\n loadbalance what\n route53\n}\n");
        CliFixture.CommandResult result = CliFixture.run("dns", "check", bad.toString());
        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.err()).contains("bad:2 - ", "bad:3 - ");
    }

    /** The resolver must work as a drop-in replacement for CoreDNS, without any federation. */
    @Test
    void requiresKubeconfigOnlyForFederatedZones() throws Exception {
        Process standalone = startProcess(0, "whoami");
        try (var out = standalone.inputReader()) {
            assertThat(out.readLine()).matches("example[.]org[.]:\\d+ on 127[.]0[.]0[.]1");
            assertThat(standalone.isAlive()).isTrue();
        } finally {
            standalone.destroyForcibly().waitFor();
        }

        Process federated = startProcess(0, "portolan");
        assertThat(federated.onExit().get(60, TimeUnit.SECONDS).exitValue()).isEqualTo(1);
        assertThat(new String(federated.getErrorStream().readAllBytes(), StandardCharsets.UTF_8))
                .contains("name one by --kubeconfig or KUBECONFIG");
    }

    @Test
    void reportsMissingKubeconfigAfterReloadAndKeepsRunning() throws Exception {
        Process process = startProcess(0, "reload 2s 1s\n whoami");
        try (var out = process.inputReader();
                var errors = process.errorReader()) {
            assertThat(out.readLine()).startsWith("example.org.");
            Path corefile = directory.resolve("Corefile");
            Files.writeString(corefile, Files.readString(corefile).replace("whoami", "portolan"));
            assertThat(errors.lines().filter(line -> line.startsWith("error: ")).findFirst())
                    .hasValueSatisfying(
                            line -> assertThat(line).contains("name one by --kubeconfig"));
            assertThat(process.isAlive()).isTrue();
        } finally {
            process.destroyForcibly().waitFor();
        }
    }

    @Test
    void reportsAddressInUseInOneLine() throws Exception {
        try (var occupied = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Process process = startProcess(occupied.getLocalPort(), "whoami");

            assertThat(process.onExit().get(60, TimeUnit.SECONDS).exitValue()).isEqualTo(1);
            assertThat(new String(process.getErrorStream().readAllBytes(), StandardCharsets.UTF_8))
                    .isEqualTo(
                            "error: cannot listen on dns://127.0.0.1:%d: TCP: Address already in use\n"
                                    .formatted(occupied.getLocalPort()));
        }
    }

    /** Starts {@code portolan dns} in a child process that has no kubeconfig. */
    private Process startProcess(int port, String plugin) throws IOException {
        Path corefile =
                Files.writeString(
                        directory.resolve("Corefile"),
                        "example.org:%d {\n bind 127.0.0.1\n %s\n}\n".formatted(port, plugin));
        var process =
                new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "--enable-native-access=ALL-UNNAMED",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Portolan.class.getName(),
                        "dns",
                        "--corefile=" + corefile,
                        "--state=" + directory.resolve("alone.state"));
        process.environment().remove("KUBECONFIG");
        process.environment().put("HOME", directory.toString());
        return process.start();
    }
}
