package dev.portolan.daemon.federation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.control.store.InMemoryStore;
import dev.portolan.daemon.cluster.InformerKubernetesSource;
import dev.portolan.demo.TestFederation;
import dev.portolan.dns.DnsOptions;
import dev.portolan.dns.DnsServer;
import dev.portolan.dns.catalog.CatalogListWatcher;
import dev.portolan.dns.corefile.Corefile;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.fixture.ExternalPrograms;
import dev.portolan.model.fixture.LocalKubeApiserver;
import dev.portolan.simulator.SimulatedFleetSpec;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.vertx.core.Vertx;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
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
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * Tests a real kube-apiserver as a member cluster, and as the source of the {@code kubernetes} DNS
 * plugin.
 */
@Timeout(300)
@Tag("slow")
class RealKubernetesIT {
    private static final int NETWORK_OCTET = 37;
    private static final Duration AWAIT_TIMEOUT = Duration.ofSeconds(60);

    private static final String NODE =
            """
            {"apiVersion": "v1", "kind": "Node", "metadata": {"name": "one"}}
            """;
    private static final String NODE_STATUS =
            """
            {"status": {
              "capacity": {"cpu": "8", "memory": "32Gi", "pods": "110"},
              "allocatable": {"cpu": "8", "memory": "32Gi", "pods": "110"},
              "conditions": [{"type": "Ready", "status": "True", "reason": "Test", "message": ""}]}}
            """;

    private static final String SHOP =
            """
            apiVersion: apps/v1
            kind: Deployment
            metadata: {name: cart}
            spec:
              replicas: 2
              selector: {matchLabels: {app: cart}}
              template:
                metadata: {labels: {app: cart}}
                spec:
                  containers:
                    - name: server
                      image: registry.example.org/cart:1
                      envFrom: [{configMapRef: {name: cart}}]
            ---
            apiVersion: v1
            kind: ConfigMap
            metadata: {name: cart}
            data: {currency: EUR}
            ---
            apiVersion: v1
            kind: Service
            metadata: {name: cart}
            spec:
              selector: {app: cart}
              ports: [{name: http, port: 80, targetPort: 8080}]
            ---
            apiVersion: portolan.dev/v1alpha1
            kind: PlacementPolicy
            metadata: {name: cart}
            spec:
              resourceSelectors: [{apiVersion: apps/v1, kind: Deployment, name: cart}]
              clusterAffinity: {clusterNames: [real]}
            ---
            apiVersion: multicluster.x-k8s.io/v1beta1
            kind: ServiceExport
            metadata: {name: cart}
            """;

    /**
     * The endpoints of the propagated Service. The test applies them, because no EndpointSlice
     * controller runs.
     */
    private static final String ENDPOINTS =
            """
            apiVersion: discovery.k8s.io/v1
            kind: EndpointSlice
            metadata: {name: cart-1, labels: {kubernetes.io/service-name: cart}}
            addressType: IPv4
            ports: [{name: http, port: 8080}]
            endpoints: [{addresses: [10.1.0.7], conditions: {ready: true}}]
            """;

    @TempDir private static Path home;
    private static Optional<LocalKubeApiserver> kubernetes = Optional.empty();
    private static IsolatedKubectl memberKubectl;

    @BeforeAll
    static void start() throws Exception {
        Path binary = ExternalPrograms.kubectl();
        kubernetes =
                Optional.of(
                        LocalKubeApiserver.start(Files.createDirectories(home.resolve("real"))));
        memberKubectl = new IsolatedKubectl(binary, kubernetes.get().kubeconfig(), home);
        await().atMost(AWAIT_TIMEOUT)
                .until(() -> memberKubectl.run("get", "--raw", "/readyz").exitCode() == 0);
        await().atMost(AWAIT_TIMEOUT)
                .until(() -> memberKubectl.apply("node", NODE).exitCode() == 0);
        runInMember(
                "patch", "node", "one", "--subresource=status", "--type=merge", "-p", NODE_STATUS);
        runInMember("taint", "node", "one", "node.kubernetes.io/not-ready-");
    }

    @AfterAll
    static void stop() throws Exception {
        if (kubernetes.isPresent()) {
            kubernetes.get().close();
        }
    }

    @Test
    void propagatesWorkloadToRealApiServerAndExportsItsService() throws Exception {
        SimulatedFleetSpec plan = SimulatedFleetSpec.demo().first(1).onFreePorts(NETWORK_OCTET);
        try (TestFederation federation = TestFederation.start(plan, 1)) {
            IsolatedKubectl controlKubectl =
                    new IsolatedKubectl(memberKubectl.binary(), federation.kubeconfig(), home);
            String kubeconfig = Files.readString(kubernetes.orElseThrow().kubeconfig());
            assertThat(controlKubectl.apply("member", memberManifests(kubeconfig)).exitCode())
                    .isZero();
            await().atMost(AWAIT_TIMEOUT)
                    .until(() ->
                            federation.members().stream()
                                    .filter(member -> member.name().value().equals("real"))
                                    .anyMatch(MemberCluster::isReady));

            assertThat(controlKubectl.apply("shop", SHOP).err()).isEmpty();
            await().atMost(AWAIT_TIMEOUT)
                    .until(() ->
                            memberKubectl
                                            .run("get", "deployment,service,configmap", "cart")
                                            .exitCode()
                                    == 0);
            assertThat(runInMember("get", "deployment", "cart", "-o", "jsonpath={.spec.replicas}"))
                    .isEqualTo("2");
            assertThat(memberKubectl.apply("endpoints", ENDPOINTS).err()).isEmpty();
            await().atMost(AWAIT_TIMEOUT)
                    .untilAsserted(() ->
                            assertThat(
                                            federation.resolve(
                                                    "cart.default.svc.clusterset.local.", Type.A))
                                    .extracting(Record::rdataToString)
                                    .containsExactly("192.0.2.1"));
            await().atMost(AWAIT_TIMEOUT)
                    .until(() ->
                            memberKubectl.run("get", "service", "portolan-import-cart").exitCode()
                                    == 0);

            assertThat(
                            controlKubectl
                                    .run("set", "image", "deployment/cart", "server=cart:2")
                                    .exitCode())
                    .isZero();
            await().atMost(AWAIT_TIMEOUT)
                    .until(() ->
                            runInMember("get", "deployment", "cart", "-o", "jsonpath={..image}")
                                    .equals("cart:2"));
            assertThat(controlKubectl.run("delete", "deployment", "cart").exitCode()).isZero();
            await().atMost(AWAIT_TIMEOUT)
                    .until(() -> memberKubectl.run("get", "deployment", "cart").exitCode() != 0);
        }
    }

    /** The DNS server takes the place of the cluster's CoreDNS. */
    @Test
    void servesClusterDnsFromRealApiServer() throws Exception {
        assertThat(
                        memberKubectl
                                .apply(
                                        "web",
                                        """
                                        apiVersion: v1
                                        kind: Service
                                        metadata: {name: web}
                                        spec: {ports: [{name: http, port: 80}]}
                                        """)
                                .exitCode())
                .isZero();
        String address = runInMember("get", "service", "web", "-o", "jsonpath={.spec.clusterIP}");
        String corefile =
                """
                .:0 {
                    bind 127.0.0.1
                    kubernetes cluster.local {
                        kubeconfig %s
                        startup_timeout 30s
                    }
                }
                """
                        .formatted(kubernetes.orElseThrow().kubeconfig());
        var registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        Vertx vertx = Vertx.vertx();
        try (DnsServer server =
                DnsServer.start(
                        DnsOptions.DEFAULT,
                        Corefile.parse(corefile),
                        CatalogListWatcher.forStore(new InMemoryStore()),
                        new InformerKubernetesSource(() -> vertx, registry),
                        registry,
                        InstantSource.system(),
                        new SplittableRandom(1))) {
            assertThat(resolve(server, "web.default.svc.cluster.local.")).containsExactly(address);
            assertThat(resolve(server, "kubernetes.default.svc.cluster.local."))
                    .containsExactly("10.96.0.1");
            runInMember("delete", "service", "web");
            await().atMost(AWAIT_TIMEOUT)
                    .untilAsserted(() ->
                            assertThat(resolve(server, "web.default.svc.cluster.local."))
                                    .isEmpty());
        } finally {
            vertx.close().toCompletionStage().toCompletableFuture().join();
        }
    }

    private static List<String> resolve(DnsServer server, String name) throws IOException {
        var resolver = new SimpleResolver(server.addresses().values().iterator().next());
        Message query = Message.newQuery(Record.newRecord(new Name(name), Type.A, DClass.IN));
        return resolver.send(query).getSection(Section.ANSWER).stream()
                .map(Record::rdataToString)
                .toList();
    }

    private static String memberManifests(String kubeconfig) {
        return """
        apiVersion: v1
        kind: Secret
        metadata: {name: real, namespace: portolan-system}
        stringData:
          kubeconfig: |
        %s
        ---
        apiVersion: portolan.dev/v1alpha1
        kind: MemberCluster
        metadata: {name: real}
        spec:
          region: cellar
          credentialsRef: {namespace: portolan-system, name: real}
          gateway: {address: 192.0.2.1, port: 8080}
        """
                .formatted(kubeconfig.indent(4));
    }

    /**
     * Runs kubectl against the real API server, asserts that it succeeds, and returns its output.
     */
    private static String runInMember(String... arguments) throws Exception {
        IsolatedKubectl.Result result = memberKubectl.run(arguments);
        assertThat(result.exitCode()).as(result.err()).isZero();
        return result.out();
    }
}
