package dev.portolan.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.portolan.api.security.IssuedCertificate;
import dev.portolan.api.security.Kubeconfig;
import dev.portolan.api.security.UserIdentity;
import dev.portolan.cli.client.ClientException;
import dev.portolan.cli.client.ConsoleRelay;
import dev.portolan.cli.client.ControlClient;
import dev.portolan.cli.client.KubectlApply;
import dev.portolan.cli.client.UserKubeconfig;
import dev.portolan.config.PortolanConfig.Engine;
import dev.portolan.daemon.CpuLock;
import dev.portolan.daemon.node.InProcessNodes;
import dev.portolan.daemon.node.PortolanNode;
import dev.portolan.model.fixture.ExternalPrograms;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.simulator.SimulatedFleetSpec;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.xbill.DNS.Record;
import org.xbill.DNS.Type;

import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;

/** Tests the web console on the demo: its access rules over HTTP, and its pages in Chromium. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("slow")
@ExtendWith(CpuLock.class)
class ConsoleIT {
    private static final int NETWORK_OCTET = 77;
    private static final String FRONTEND = "frontend.boutique.svc.clusterset.local";
    private static final String MEMBERS = "/apis/portolan.dev/v1alpha1/memberclusters";

    private static DemoFederation demo;
    private static PortolanNode node;
    private static Path tenantKubeconfig;
    private static ControlClient tenant;
    private static ConsoleRelay relay;
    private static int relayPort;
    private static String session;

    @BeforeAll
    static void startDemo() throws Exception {
        InstantSource clock = InstantSource.system();
        var nodes = new InProcessNodes(PortolanNode.LoopTiming.DEMO);
        demo =
                DemoFederation.start(
                        new DemoOptions(1, Engine.EMBEDDED, false, Path.of("..", "deploy", "demo")),
                        nodes,
                        SimulatedFleetSpec.demo().onFreePorts(NETWORK_OCTET),
                        DemoFiles.create(),
                        new DemoNarrator(new PrintWriter(System.out, true, UTF_8), clock),
                        clock,
                        new SecureRandom());
        node = nodes.all().getFirst();
        tenantKubeconfig = addTenant();
        tenant = new ControlClient(UserKubeconfig.find(tenantKubeconfig.toString(), Map.of()));
        relay = demo.openConsole();
        URI link = URI.create(relay.newLink());
        relayPort = link.getPort();
        String response =
                viaRelay(
                        "POST /session",
                        "127.0.0.1",
                        link.getFragment().substring("code=".length()));
        session =
                Document.parse(response.substring(response.indexOf('{')).getBytes(UTF_8))
                        .text("token");
    }

    @AfterAll
    static void stopDemo() {
        try (var _ = demo) {
            if (tenant != null) {
                tenant.close();
            }
        }
    }

    @Test
    void everyViewWorksInChromium() throws Exception {
        runInBrowser("views.test.js");
    }

    @Test
    @Tag("long")
    @Order(Integer.MAX_VALUE)
    void showsALostMemberAndItsFailover() throws Exception {
        runInBrowser("outage.test.js");
    }

    @Test
    void relayRefusesStrangersAndForeignHostNames() throws IOException {
        assertThat(viaRelay("GET " + MEMBERS, "127.0.0.1", session))
                .startsWith("HTTP/1.1 200")
                .contains("gcp-tokyo");
        assertThat(viaRelay("GET " + MEMBERS, "127.0.0.1", "guess")).startsWith("HTTP/1.1 401");
        assertThat(viaRelay("GET /console.js/.." + MEMBERS, "127.0.0.1", ""))
                .startsWith("HTTP/1.1 401");
        assertThat(viaRelay("POST /session", "127.0.0.1", session)).startsWith("HTTP/1.1 401");
        assertThat(viaRelay("GET " + MEMBERS, "rebound.example.org", session))
                .startsWith("HTTP/1.1 403");
        assertThat(viaRelay("OPTIONS " + MEMBERS, "localhost", ""))
                .startsWith("HTTP/1.1 401")
                .doesNotContainIgnoringCase("Access-Control");
    }

    @ParameterizedTest
    @CsvSource({
        "DELETE /apis/portolan.dev/v1alpha1/namespaces/boutique/placements",
        "POST /api/v1/namespaces",
        "GET /api/v1/secrets",
        "GET /api/v1/namespaces/boutique/events/../secrets",
        "GET /metrics"
    })
    void evenAnAdministratorGetsOnlyTheReadsOfTheConsole(String request) throws IOException {
        assertThat(viaRelay(request, "127.0.0.1", session))
                .startsWith("HTTP/1.1 403")
                .contains("only the reads of the console");
    }

    @Test
    void consolePortNeedsCredentialsAndAHeaderThatOtherSitesCannotSend() throws Exception {
        String url = "https://127.0.0.1:" + node.console().orElseThrow().port();
        String withCertificate =
                Files.readString(demo.files().root().resolve("certificate.kubeconfig"))
                        .replace(node.api().url(), url);
        try (var crossSite =
                new ControlClient(UserKubeconfig.parse("kubeconfig", withCertificate))) {
            assertThat(crossSite.send("GET", "/api/v1/namespaces/boutique/events", "", "").status())
                    .isEqualTo(404);
        }
        Process stranger =
                new ProcessBuilder(
                                ExternalPrograms.require("curl").toString(),
                                "-ski",
                                "--noproxy",
                                "*",
                                "-m",
                                "60",
                                "-H",
                                "Portolan-Console: 1",
                                url + MEMBERS)
                        .start();
        assertThat(new String(stranger.getInputStream().readAllBytes(), UTF_8))
                .containsPattern("^HTTP/\\S+ 401");
    }

    @Test
    void relayRefusesToForwardToTheApisPort() {
        var kubeconfig = UserKubeconfig.find(demo.files().kubeconfig().toString(), Map.of());
        assertThatThrownBy(() ->
                        ConsoleRelay.start(
                                kubeconfig, node.api().port(), 0, InstantSource.system()))
                .hasMessageContaining("is not Portolan's console");
    }

    @ParameterizedTest
    @CsvSource({
        "explain?kind=Deployment&name=cart&namespace=boutique, 200",
        "explain?kind=Deployment&name=cart&namespace=default, 403",
        "explain?kind=Deployment&name=none&namespace=boutique, 404",
        "explain?namespace=boutique, 400",
        "what-if?lose=gcp-tokyo, 403",
        "trends?member=gcp-tokyo, 403",
        "trends?namespace=boutique&application=absent, 200",
        "trends?namespace=default&application=db, 403",
        "dns?name=cart.boutique.svc.clusterset.local&from=gcp-tokyo&type=SRV, 200",
        "dns?name=cart.boutique.svc.clusterset.local&from=2001:db8::1, 403",
        "dns?name=missing.boutique.svc.clusterset.local, 404",
        "dns?name=cart.default.svc.clusterset.local, 403",
        "dns?name=example.org, 404",
        "dns?name=a..b, 400",
        "dns?name=cart.boutique.svc.clusterset.local&type=AXFR, 400",
        "dns?name=cart.boutique.svc.clusterset.local&from=example.org, 400"
    })
    void queriesAreLimitedToTheCallersNamespaces(String query, int status) {
        ControlClient.Answer answer = tenant.send("GET", "/portolan/v1/" + query, "", "");
        assertThat(answer.status()).as(answer.message()).isEqualTo(status);
    }

    @Test
    void onlyAViewerOfMembersLearnsTheirNetworks() {
        String query = "/portolan/v1/dns?name=" + FRONTEND + "&from=";
        String address = demo.client().find(query + "gcp-tokyo").orElseThrow().text("client");

        assertThat(demo.client().find(query + address).orElseThrow().text("origin"))
                .isEqualTo("gcp-tokyo");
        assertThat(demo.client().find(query + "2001:db8::1")).isPresent();
        assertThat(tenant.find(query + "gcp-tokyo").orElseThrow().has("client")).isFalse();
        assertThat(tenant.send("GET", query + address, "", "").status()).isEqualTo(403);
    }

    @Test
    void lookupEqualsWhatAClientInThatMemberReceives() {
        String pod = demo.fleet().members().getLast().address();
        await().atMost(Duration.ofSeconds(90))
                .untilAsserted(() -> {
                    for (String name : List.of(FRONTEND, "cart.boutique.svc.clusterset.local")) {
                        Document lookup =
                                tenant.find("/portolan/v1/dns?from=gcp-tokyo&name=" + name)
                                        .orElseThrow();
                        assertThat(
                                        lookup.items("records").stream()
                                                .map(record -> record.path("data").asText()))
                                .isNotEmpty()
                                .isEqualTo(
                                        TestFederation.resolve(node, pod, name, Type.A).stream()
                                                .map(Record::rdataToString)
                                                .toList());
                    }
                });
    }

    @Test
    void looksUpAGlobalNameOnlyForAViewerOfItsNamespace() throws IOException {
        Files.writeString(
                demo.files().corefile(0),
                "example.org:0 {\nbind 127.0.0.1\nglobalname\n}\n",
                StandardOpenOption.APPEND);
        String manifests =
                """
                apiVersion: portolan.dev/v1alpha1
                kind: ZoneDelegation
                metadata: {name: shop}
                spec: {zone: example.org, namespaces: [boutique, default]}
                ---
                apiVersion: portolan.dev/v1alpha1
                kind: GlobalName
                metadata: {name: shop, namespace: boutique}
                spec: {hostname: shop.example.org, service: frontend, strategy: Sticky}
                ---
                apiVersion: portolan.dev/v1alpha1
                kind: GlobalName
                metadata: {name: hidden, namespace: default}
                spec: {hostname: hidden.example.org, service: other}
                """;
        await().atMost(Duration.ofSeconds(90))
                .pollInterval(Duration.ofMillis(500))
                .ignoreException(ClientException.class)
                .untilAsserted(() -> {
                    KubectlApply.read("names", manifests)
                            .forEach(new KubectlApply(demo.client())::apply);
                    Document lookup =
                            tenant.send("GET", "/portolan/v1/dns?name=Shop.Example.org.", "", "")
                                    .body();
                    assertThat(lookup.items("exporters"))
                            .as(lookup.toJson())
                            .hasSizeGreaterThan(1)
                            .filteredOn(exporter -> exporter.path("inAnswer").asBoolean())
                            .hasSize(1);
                    assertThat(demo.client().find("/portolan/v1/dns?name=hidden.example.org"))
                            .isPresent();
                });

        ControlClient.Answer hidden =
                tenant.send("GET", "/portolan/v1/dns?name=hidden.example.org", "", "");
        ControlClient.Answer absent =
                tenant.send("GET", "/portolan/v1/dns?name=absent.example.org", "", "");
        assertThat(hidden.body().toJson())
                .isEqualTo(absent.body().toJson().replace("absent", "hidden"));

        String alias =
                """
                apiVersion: externaldns.k8s.io/v1alpha1
                kind: DNSEndpoint
                metadata: {name: alias, namespace: boutique}
                spec: {endpoints: [{dnsName: x.example.org, recordType: DNAME, targets: [clusterset.local]}]}
                ---
                apiVersion: portolan.dev/v1alpha1
                kind: GlobalName
                metadata: {name: below, namespace: boutique}
                spec: {hostname: frontend.boutique.svc.x.example.org, service: frontend}
                """;
        KubectlApply.read("alias", alias).forEach(new KubectlApply(demo.client())::apply);
        await().atMost(Duration.ofSeconds(30))
                .untilAsserted(() ->
                        assertThat(
                                        tenant.send(
                                                        "GET",
                                                        "/portolan/v1/dns?name=frontend.boutique.svc.x.example.org",
                                                        "",
                                                        "")
                                                .body()
                                                .items("records"))
                                .map(record -> record.path("type").asText())
                                .containsExactly("DNAME", "CNAME"));
    }

    private static void runInBrowser(String file) throws Exception {
        new BrowserTests(node, demo.client(), demo.fleet())
                .run(file, Map.of("admin", demo.files().kubeconfig(), "tenant", tenantKubeconfig));
    }

    /** Sends a request over a plain socket, because HTTP clients refuse to forge {@code Host}. */
    private static String viaRelay(String request, String host, String token) throws IOException {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), relayPort)) {
            socket.setSoTimeout(60_000);
            String headers =
                    (" HTTP/1.1\r\n"
                                    + "Host: %s\r\n"
                                    + "Authorization: Bearer %s\r\n"
                                    + "Connection: close\r\n\r\n")
                            .formatted(host, token);
            socket.getOutputStream().write((request + headers).getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }

    /** Adds a viewer of one namespace, whose kubeconfig gets a client certificate from a plugin. */
    private static Path addTenant() throws IOException {
        String binding =
                """
                apiVersion: rbac.authorization.k8s.io/v1
                kind: RoleBinding
                metadata: {name: viewers, namespace: boutique}
                roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: view}
                subjects: [{apiGroup: rbac.authorization.k8s.io, kind: Group, name: shop}]
                """;
        new KubectlApply(demo.client()).apply(KubectlApply.read("binding", binding).getFirst());
        IssuedCertificate certificate =
                node.authority().issueClient(new UserIdentity("<b>tina</b>", List.of("shop")));
        var kubeconfig =
                new Kubeconfig(
                        "portolan",
                        node.api().url(),
                        node.authority().certificatePem(),
                        new Kubeconfig.ClientCertificate(certificate));
        Path directory = demo.files().root();
        kubeconfig.write(directory.resolve("certificate.kubeconfig"));

        var credential =
                Json.mapper()
                        .createObjectNode()
                        .put("apiVersion", "client.authentication.k8s.io/v1")
                        .put("kind", "ExecCredential");
        credential
                .putObject("status")
                .put("clientCertificateData", certificate.certificatePem())
                .put("clientKeyData", certificate.privateKeyPem());
        Path output =
                Files.writeString(directory.resolve("credential.json"), credential.toString());
        String plugin =
                "    exec: {apiVersion: client.authentication.k8s.io/v1, interactiveMode: Never,"
                        + " command: cat, args: ['"
                        + output
                        + "']}\n";
        String yaml = kubeconfig.toYaml();
        return Files.writeString(
                directory.resolve("tenant.kubeconfig"),
                yaml.substring(0, yaml.indexOf("    client-certificate-data"))
                                .replace("context:\n", "context:\n    namespace: boutique\n")
                        + plugin);
    }
}
