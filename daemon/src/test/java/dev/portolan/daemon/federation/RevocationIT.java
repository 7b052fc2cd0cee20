package dev.portolan.daemon.federation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.portolan.api.ComponentLifecycle;
import dev.portolan.api.security.AuthorityFiles;
import dev.portolan.api.security.CertificateAuthority;
import dev.portolan.api.security.IssuedCertificate;
import dev.portolan.api.security.PrivateFiles;
import dev.portolan.api.security.UserIdentity;
import dev.portolan.cli.client.ControlClient;
import dev.portolan.cli.client.KubectlApply;
import dev.portolan.cli.client.UserKubeconfig;
import dev.portolan.control.engines.ControlOptions;
import dev.portolan.control.engines.leader.RemoteLeader;
import dev.portolan.control.raft.peer.PeerIdentity;
import dev.portolan.control.raft.peer.PeerTransport;
import dev.portolan.model.control.NodeAddress;
import dev.portolan.model.control.NodeName;
import dev.portolan.model.fixture.LoopbackPorts;
import dev.portolan.model.net.Authority;
import dev.portolan.model.net.Pem;
import dev.portolan.model.net.TlsIdentity;
import dev.portolan.model.resource.Document;

import io.vertx.core.Vertx;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import javax.net.ssl.SSLContext;

/**
 * Runs the procedures of docs/guides/revocation.md against two nodes and a third that turns
 * hostile.
 */
@Timeout(120)
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class RevocationIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final String LIST =
            "/api/v1/namespaces/portolan-system/configmaps/revoked-certificates";
    private static final String WATCH = "/api/v1/configmaps?watch=1";

    private final ComponentLifecycle lifecycle = new ComponentLifecycle();
    private final Vertx vertx = lifecycle.addVertx();
    private final List<ConfiguredNode> nodes = new ArrayList<>();
    private Path directory;
    private CertificateAuthority authority;
    private ConfiguredNode a;
    private ConfiguredNode b;

    @BeforeAll
    void startThreeNodes(@TempDir Path temporary) throws Exception {
        directory = temporary;
        authority = authorityAt(Duration.ZERO);
        List<Integer> ports = LoopbackPorts.allocate(3);
        List<String> names = List.of("a", "b", "c");
        List<String> peers =
                IntStream.range(0, 3)
                        .mapToObj(i ->
                                "{name: %s, address: '127.0.0.1:%d'}"
                                        .formatted(names.get(i), ports.get(i)))
                        .toList();
        List<Callable<ConfiguredNode>> starts = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            Path settings =
                    ConfiguredNode.writeSettings(
                            directory.resolve(names.get(i)),
                            "control: {raft: '127.0.0.1:%d', peers: %s}"
                                    .formatted(ports.get(i), peers));
            for (String file : List.of("ca.crt", "ca.key")) {
                PrivateFiles.write(
                        settings.resolveSibling("pki/" + file),
                        Files.readString(directory.resolve(file)));
            }
            starts.add(
                    () -> ConfiguredNode.start(settings, vertx, InstantSource.system(), lifecycle));
        }
        try (var threads = Executors.newCachedThreadPool()) {
            for (var started : threads.invokeAll(starts)) {
                nodes.add(started.get());
            }
        }
        a = nodes.get(0);
        b = nodes.get(1);
    }

    @AfterAll
    void close() {
        lifecycle.close();
    }

    @Test
    void aRemovedNodeIsServedNothingAndARevokedOneCannotConnect() throws Exception {
        assertThat(a.runAsAdmin("revoke", "node", "c").output())
                .contains("node c still belongs to the control cluster");
        ControlOptions c = nodes.get(2).node().control().options();
        await().atMost(TIMEOUT).untilAsserted(() -> succeed("nodes", "transfer", "a"));
        nodes.get(2).node().close();

        try (var thief =
                PeerTransport.withDynamicPeers(
                        c.peers().stream()
                                .collect(Collectors.toMap(NodeAddress::node, peer -> peer)),
                        new PeerIdentity(c.cluster(), c.nodeId()),
                        c.credentials().orElseThrow())) {
            var leader = new RemoteLeader(thief, () -> new NodeName("a"));
            assertThat(leader.readIndex(TIMEOUT).get()).isPositive();

            succeed("nodes", "remove", "c");
            assertThatThrownBy(() -> leader.readIndex(TIMEOUT).get())
                    .hasMessageContaining("node c does not belong");
            assertThatThrownBy(() -> leader.propose(new byte[1], TIMEOUT).get())
                    .hasMessageContaining("node c does not belong");

            succeed("revoke", "node", "c");
            await().atMost(TIMEOUT)
                    .untilAsserted(() ->
                            assertThatThrownBy(() -> leader.readIndex(TIMEOUT).get())
                                    .hasMessageContaining("node c was revoked at"));
        }
        String relay = "/portolan/v1/agents/edge/relay";
        assertThat(
                        status(
                                a,
                                authority.issueNode(
                                        URI.create("portolan://control/tunnels/relay/c")),
                                "GET " + relay))
                .isEqualTo(403);
        assertThat(
                        status(
                                a,
                                authority.issueNode(
                                        URI.create("portolan://control/tunnels/relay/b")),
                                "GET " + relay))
                .as("authorised, but no WebSocket")
                .isEqualTo(400);
        assertThat(a.runAsAdmin("nodes", "add", "c=127.0.0.1:1").output())
                .contains("node c is revoked");
    }

    @Test
    void revokingAUserEndsWatchesOnOtherNodesAndSparesLaterCertificates() throws Exception {
        var ann = UserIdentity.administrator("Ann, of ops");
        IssuedCertificate old = authority.issueClient(ann);
        try (Socket watch = send(b, old, "GET " + WATCH)) {
            assertThat(status(watch)).isEqualTo(200);
            succeed("revoke", "user", ann.user());
            awaitEnd(watch);
        }
        assertThat(status(b, old, "GET /api")).isEqualTo(401);
        assertThat(succeed("revoke", "list")).contains("Z  user Ann, of ops");

        // The authority backdates by ten minutes. The revocation covers its whole second.
        CertificateAuthority exact = authorityAt(Duration.ofMinutes(10));
        await().atMost(TIMEOUT).until(() -> status(b, exact.issueClient(ann), "GET /api") == 200);

        succeed("revoke", "user", "--undo", ann.user());
        assertThat(status(a, old, "GET /api")).isEqualTo(200);
    }

    @Test
    void revokingACertificateEndsItsGrpcStreamsAndSparesOtherKeys() throws Exception {
        var bob = UserIdentity.administrator("bob");
        IssuedCertificate stolen = authority.issueClient(bob);
        var client = HttpClient.newBuilder().sslContext(tls(stolen)).build();
        lifecycle.add("grpc-client", client::shutdownNow);
        var call =
                HttpRequest.newBuilder(
                                URI.create(
                                        "https://127.0.0.1:"
                                                + b.node().grpc().port()
                                                + "/grpc.health.v1.Health/Watch"))
                        .header("content-type", "application/grpc")
                        .POST(HttpRequest.BodyPublishers.ofByteArray(new byte[5]))
                        .build();
        try (InputStream stream =
                client.send(call, HttpResponse.BodyHandlers.ofInputStream()).body()) {
            assertThat(stream.read()).isZero();
            succeed(
                    "revoke",
                    "certificate",
                    Files.writeString(directory.resolve("bob.crt"), stolen.certificatePem()));
            assertThatThrownBy(stream::readAllBytes).isInstanceOf(IOException.class);
        }
        assertThat(status(b, stolen, "GET /api")).isEqualTo(401);
        assertThat(status(b, authority.issueClient(bob), "GET /api")).isEqualTo(200);
        assertThat(a.runAsAdmin("revoke", "certificate", directory.resolve("ca.crt")).output())
                .contains("certificate of an authority");
    }

    @Test
    void aKeyThatANodeStillUsesCannotBeRevoked() throws Exception {
        Path file = directory.resolve("node.crt");
        for (ConfiguredNode node : List.of(a, b)) {
            ControlOptions options = node.node().control().options();
            byte[] current =
                    options.credentials().orElseThrow().current().chain().getFirst().getEncoded();
            Files.writeString(
                    file,
                    "-----BEGIN CERTIFICATE-----\n%s\n-----END CERTIFICATE-----\n"
                            .formatted(Base64.getMimeEncoder().encodeToString(current)));
            assertThat(a.runAsAdmin("revoke", "certificate", file).output())
                    .contains("node " + options.nodeId() + " is still in use");

            IssuedCertificate replaced =
                    authority.issueNode(
                            new PeerIdentity(options.cluster(), options.nodeId()).uri());
            succeed("revoke", "certificate", Files.writeString(file, replaced.certificatePem()));
        }
    }

    @Test
    void aSessionEndsWhenItsCertificateExpires() throws Exception {
        IssuedCertificate expiring =
                authorityAt(Duration.ofDays(-365).plusSeconds(6))
                        .issueClient(UserIdentity.administrator("cy"));
        try (Socket watch = send(a, expiring, "GET " + WATCH)) {
            assertThat(status(watch)).isEqualTo(200);
            awaitEnd(watch);
        }
    }

    @Test
    void theListTakesOnlyWellFormedEditsOfClusterAdministrators() throws Exception {
        succeed("revoke", "user", "dan");
        try (var admin =
                new ControlClient(UserKubeconfig.find(a.kubeconfig().toString(), Map.of()))) {
            assertThat(
                            admin.send(
                                            "PATCH",
                                            LIST,
                                            Document.parse("{\"data\": {\"node.x\": \"today\"}}"))
                                    .message())
                    .contains("must begin with a time");
            KubectlApply.read(
                            "roles",
                            """
                            apiVersion: rbac.authorization.k8s.io/v1
                            kind: ClusterRole
                            metadata: {name: eve}
                            rules: [{apiGroups: ["", portolan.dev], resources: ["*"], verbs: ["*"]}]
                            ---
                            apiVersion: rbac.authorization.k8s.io/v1
                            kind: ClusterRoleBinding
                            metadata: {name: eve}
                            roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: eve}
                            subjects: [{apiGroup: rbac.authorization.k8s.io, kind: User, name: eve}]
                            """)
                    .forEach(new KubectlApply(admin)::apply);
        }
        IssuedCertificate eve = authority.issueClient(new UserIdentity("eve", List.of()));
        assertThat(status(a, eve, "GET " + LIST)).isEqualTo(200);
        assertThat(status(a, eve, "DELETE " + LIST)).isEqualTo(403);
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void theAuthorityRotatesNodeByNodeWithoutAFailedCall(@TempDir Path foreign) throws Exception {
        IssuedCertificate old = authority.issueClient(UserIdentity.administrator("fay"));
        SSLContext resumable = tls(old);
        var first = new AuthorityFiles(directory).read();
        try (var admin =
                        new ControlClient(
                                UserKubeconfig.find(b.kubeconfig().toString(), Map.of()));
                Socket watch = send(b, old, "GET " + WATCH)) {
            String accounts = "/api/v1/namespaces/default/serviceaccounts";
            ControlClient.require(
                    admin.send(
                            "POST", accounts, Document.parse("{\"metadata\": {\"name\": \"ci\"}}")),
                    "create");
            Function<ConfiguredNode, String> token =
                    node -> {
                        try (var client =
                                new ControlClient(
                                        UserKubeconfig.find(
                                                node.kubeconfig().toString(), Map.of()))) {
                            return client.send(
                                            "POST",
                                            accounts + "/ci/token",
                                            Document.parse("{\"spec\": {}}"))
                                    .body()
                                    .text("status", "token");
                        }
                    };
            String oldToken = token.apply(a);
            var done = new AtomicBoolean();
            var writer =
                    new FutureTask<>(() -> {
                        for (int i = 0; !done.get(); i++) {
                            ControlClient.require(
                                    admin.send(
                                            "PATCH",
                                            accounts + "/ci",
                                            "application/merge-patch+json",
                                            "{\"metadata\": {\"labels\": {\"n\": \"%d\"}}}"
                                                    .formatted(i)),
                                    "write");
                        }
                        return true;
                    });
            lifecycle.add("writer", Thread.startVirtualThread(writer)::interrupt);

            new AuthorityFiles(foreign).write(Authority.create("other", Instant.now()));
            await().atMost(TIMEOUT)
                    .untilAsserted(() ->
                            assertThat(a.runAsAdmin("authority", "status").output())
                                    .contains("control"));
            assertThat(
                            a.runAsAdmin(
                                            "authority",
                                            "rotate",
                                            "control",
                                            "--pki",
                                            foreign.toString())
                                    .output())
                    .contains("does not hold the key that");

            succeed("authority", "rotate", "control", "--pki", directory);
            copyAuthorityTo(a, 2);
            assertThat(status(b, token.apply(a)))
                    .as("a new token at a node with the old files")
                    .isEqualTo(200);
            assertThat(
                            a.runAsAdmin("authority", "end-overlap", "control", "--pki", directory)
                                    .output())
                    .contains("still used by node", " b");
            copyAuthorityTo(b, 2);
            // The third node is listed unless another test has removed it.
            if (a.node().control().cluster().knownNodeNames().contains("c")) {
                copyAuthorityTo(nodes.get(2), 2);
            }
            await().atMost(TIMEOUT).untilAsserted(() -> succeed("authority", "status"));
            assertThat(succeed("doctor"))
                    .contains("control: generation 2", "is still trusted", "api.pki on b expires");
            String newToken = token.apply(b);
            assertThat(status(watch)).isEqualTo(200);
            assertThat(status(a, resumable)).isEqualTo(200);
            assertThat(status(a, oldToken)).isEqualTo(200);

            succeed("authority", "end-overlap", "control", "--pki", directory);
            copyAuthorityTo(a, 1);
            copyAuthorityTo(b, 1);
            awaitEnd(watch);
            new AuthorityFiles(a.directory().resolve("pki")).write(first);
            await().atMost(TIMEOUT)
                    .untilAsserted(() ->
                            assertThat(a.runAsAdmin("authority", "status").output())
                                    .contains("node a (ca.crt would bring a retired key back"));
            copyAuthorityTo(a, 1);
            assertThat(status(a, oldToken)).isEqualTo(401);
            assertThat(status(a, newToken)).isEqualTo(200);
            assertThat(status(a, resumable)).as("a resumed TLS session").isEqualTo(401);
            assertThat(
                            status(
                                    b,
                                    authorityAt(Duration.ZERO)
                                            .issueClient(UserIdentity.administrator("fay")),
                                    "GET /api"))
                    .isEqualTo(200);
            succeed(
                    "nodes",
                    "transfer",
                    a.node().control().leadership().leaderTerm().isPresent() ? "b" : "a");
            done.set(true);
            assertThat(writer.get()).isTrue();
        }
    }

    private void copyAuthorityTo(ConfiguredNode node, int trusted) {
        var files = new AuthorityFiles(directory).read();
        new AuthorityFiles(node.directory().resolve("pki")).write(files);
        await().atMost(TIMEOUT)
                .until(() ->
                        node.node()
                                .authority()
                                .certificatePem()
                                .equals(files.trustedPem(Instant.now())));
        assertThat(files.trusted(Instant.now())).hasSize(trusted);
    }

    private int status(ConfiguredNode node, String token) throws Exception {
        return status(
                node,
                Pem.sslContextTrusting("the authority", authority.certificatePem()),
                "Authorization: Bearer " + token + "\r\n");
    }

    private static int status(ConfiguredNode node, SSLContext client) throws IOException {
        return status(node, client, "");
    }

    private static int status(ConfiguredNode node, SSLContext client, String headers)
            throws IOException {
        try (Socket socket =
                client.getSocketFactory()
                        .createSocket(InetAddress.getLoopbackAddress(), node.node().api().port())) {
            socket.getOutputStream()
                    .write(("GET /api HTTP/1.1\r\nHost: x\r\n" + headers + "\r\n").getBytes(UTF_8));
            return status(socket);
        }
    }

    private CertificateAuthority authorityAt(Duration offset) {
        return CertificateAuthority.loadOrCreate(
                directory, "portolan", InstantSource.offset(InstantSource.system(), offset));
    }

    private String succeed(Object... command) {
        ConfiguredNode.CommandResult result = a.runAsAdmin(command);
        assertThat(result.exitCode()).as(result.output()).isZero();
        return result.output();
    }

    private int status(ConfiguredNode node, IssuedCertificate client, String request)
            throws Exception {
        try (Socket socket = send(node, client, request)) {
            return status(socket);
        }
    }

    private static int status(Socket socket) throws IOException {
        socket.getInputStream().skipNBytes("HTTP/1.1 ".length());
        return Integer.parseInt(new String(socket.getInputStream().readNBytes(3), UTF_8));
    }

    /** Fails with a read timeout unless the server closes the connection. */
    private static void awaitEnd(Socket socket) throws IOException {
        socket.getInputStream().transferTo(OutputStream.nullOutputStream());
    }

    private Socket send(ConfiguredNode node, IssuedCertificate client, String request)
            throws Exception {
        Socket socket =
                tls(client)
                        .getSocketFactory()
                        .createSocket(InetAddress.getLoopbackAddress(), node.node().api().port());
        socket.setSoTimeout((int) TIMEOUT.toMillis());
        socket.getOutputStream().write((request + " HTTP/1.1\r\nHost: x\r\n\r\n").getBytes(UTF_8));
        return socket;
    }

    private SSLContext tls(IssuedCertificate client) throws GeneralSecurityException {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(
                TlsIdentity.parse("the client", client.certificatePem(), client.privateKeyPem())
                        .keyManagers()
                        .getKeyManagers(),
                Pem.trustManagers("the authority", authority.certificatePem()).getTrustManagers(),
                null);
        return context;
    }
}
