package dev.portolan.daemon.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.portolan.api.ComponentLifecycle;
import dev.portolan.api.security.AuthorityFiles;
import dev.portolan.cli.client.KubectlApply;
import dev.portolan.cli.join.CertificateRevoker;
import dev.portolan.cli.join.MemberRegistry;
import dev.portolan.daemon.node.PortolanNode;
import dev.portolan.demo.TestFederation;
import dev.portolan.members.FederationUid;
import dev.portolan.members.agent.AgentObjects;
import dev.portolan.members.connect.MemberApi;
import dev.portolan.members.connect.MemberClientFactory;
import dev.portolan.members.connect.MemberConnection;
import dev.portolan.members.connect.MemberCredentials;
import dev.portolan.members.connect.MemberToken;
import dev.portolan.members.pull.AgentIdentity;
import dev.portolan.members.pull.JoinToken;
import dev.portolan.members.pull.PullAgent;
import dev.portolan.members.pull.PullOptions;
import dev.portolan.members.pull.TokenRecovery;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.MemberCredential;
import dev.portolan.model.net.Authority;
import dev.portolan.model.net.Pem;
import dev.portolan.model.object.SecretData;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.simulator.SimulatedFleetSpec;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.FutureTask;

/**
 * Tests pull mode with a real control node and agent. The member's endpoint is unreachable except
 * through the agent's tunnel.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PullAgentIT {
    private static final Duration AWAIT_TIMEOUT = Duration.ofSeconds(60);
    private static final ClusterName NAME = new ClusterName("edge");
    private static final Namespace DEFAULT = Namespace.of("default");

    private final ComponentLifecycle lifecycle = new ComponentLifecycle();
    private final MemberClientFactory clients =
            lifecycle.add("clients", new MemberClientFactory(AWAIT_TIMEOUT));
    private final ApiOnlyMember member = lifecycle.add("member", new ApiOnlyMember("edge"));
    private volatile Duration agentClockOffset = Duration.ZERO;
    private TestFederation federation;
    private PortolanNode node;

    @BeforeAll
    void join() throws Exception {
        federation =
                lifecycle.add(
                        "federation",
                        TestFederation.start(
                                SimulatedFleetSpec.demo().first(1).onFreePorts(97), 1));
        node = federation.nodes().getFirst();
        member.put(
                ResourceType.NAMESPACES,
                KubectlApply.read(
                                "namespace",
                                "{apiVersion: v1, kind: Namespace, metadata: {name:"
                                        + " portolan-system}}")
                        .getFirst());
        MemberConnection memberConnection = connect(member.url(), member.credentials());
        for (Document secret :
                List.of(
                        register("edge").memberSecret(),
                        SecretData.create(systemSecret("portolan-agent"), Map.of()))) {
            memberConnection
                    .api()
                    .requireSuccess(
                            "create",
                            memberConnection
                                    .api()
                                    .send(
                                            "POST",
                                            "api/v1/namespaces/portolan-system/secrets",
                                            "application/json",
                                            secret));
        }
        var options =
                new PullOptions(
                        List.of(URI.create("https://127.0.0.1:1"), URI.create(node.api().url())),
                        node.authority().certificatePem(),
                        URI.create(member.url()),
                        member.credentials().caCertificate().orElseThrow());
        var agent =
                new FutureTask<>(() -> {
                    new PullAgent(
                                    memberConnection,
                                    options,
                                    clients.vertx(),
                                    () -> Instant.now().plus(agentClockOffset))
                            .run();
                    return true;
                });
        lifecycle.add("agent", Thread.startVirtualThread(agent)::interrupt);
        await().atMost(AWAIT_TIMEOUT)
                .until(() -> new MemberRegistry(federation.client()).require(NAME).isReady());
    }

    @AfterAll
    void stop() {
        lifecycle.close();
    }

    @Test
    void propagatesLargeObjectThroughTunnelAndCollectsStatus() {
        byte[] randomBytes = new byte[100_000];
        new Random(1).nextBytes(randomBytes);
        String value = HexFormat.of().formatHex(randomBytes);
        federation.apply(
                DEFAULT,
                """
                apiVersion: portolan.dev/v1alpha1
                kind: PlacementPolicy
                metadata: {name: all}
                spec: {resourceSelectors: [{apiVersion: v1, kind: ConfigMap}]}
                ---
                {apiVersion: v1, kind: ConfigMap, metadata: {name: large}, data: {value: "%s"}}
                """
                        .formatted(value));

        await().atMost(AWAIT_TIMEOUT)
                .until(() ->
                        federation.placement(DEFAULT, "large-configmap").stream()
                                .flatMap(placement -> placement.status().clusters().stream())
                                .anyMatch(status ->
                                        status.cluster().equals(NAME)
                                                && status.applied().isPresent()));
        assertThat(
                        member.find(ResourceType.CONFIG_MAPS, "default", "large")
                                .orElseThrow()
                                .text("data", "value"))
                .isEqualTo(value);
    }

    @Test
    void agentCertificateGrantsNoAccessToApiOrOtherTunnels() {
        register("other");
        var certificate =
                new MemberCredentials.ClientCertificate(
                        agentSecretValue("certificate"),
                        "-----BEGIN PRIVATE KEY-----\n"
                                + agentSecretValue("private-key")
                                + "\n-----END PRIVATE KEY-----\n");

        assertThat(
                        controlApi(Optional.of(certificate))
                                .get("apis/portolan.dev/v1alpha1/memberclusters")
                                .code())
                .isEqualTo(401);
        assertThat(controlApi(Optional.of(certificate)).get("portolan/v1/agents/edge/relay").code())
                .isEqualTo(403);
        assertThat(
                        controlApi(Optional.of(certificate))
                                .get("portolan/v1/agents/other/tunnel")
                                .code())
                .isEqualTo(403);
        assertThat(
                        controlApi(Optional.of(certificate))
                                .get("portolan/v1/agents/edge/tunnel")
                                .code())
                .as("authorised, but no WebSocket")
                .isEqualTo(400);
    }

    @Test
    void anonymousClientGetsNoTunnelAndHasRequestSizeLimit() throws IOException {
        String path = "portolan/v1/agents/edge/";

        assertThat(controlApi(Optional.empty()).get(path + "tunnel").code()).isEqualTo(403);
        assertThat(
                        controlApi(Optional.empty())
                                .send(
                                        "POST",
                                        path + "registration",
                                        "application/json",
                                        Document.empty())
                                .code())
                .isEqualTo(400);
        try (Socket socket =
                Pem.sslContextTrusting("the authority", node.authority().certificatePem())
                        .getSocketFactory()
                        .createSocket(InetAddress.getLoopbackAddress(), node.api().port())) {
            socket.getOutputStream()
                    .write(
                            ("POST /"
                                            + path
                                            + "registration HTTP/1.1\r\n"
                                            + "Host: x\r\n"
                                            + "Content-Length: 999999999\r\n\r\n")
                                    .getBytes(UTF_8));
            assertThat(new String(socket.getInputStream().readAllBytes(), UTF_8))
                    .startsWith("HTTP/1.1 413");
        }
    }

    @Test
    void theAgentRenewsItsCertificate() {
        String before = agentSecretValue("certificate");

        agentClockOffset = Duration.ofHours(9);

        await().atMost(AWAIT_TIMEOUT).until(() -> !agentSecretValue("certificate").equals(before));
    }

    @Test
    @Tag("slow")
    void aRevokedAgentLosesItsTunnelsAndReturnsWithANewToken() {
        var registry = new MemberRegistry(federation.client());
        var revoker = new CertificateRevoker(registry);
        String oldKey = agentSecretValue("private-key");

        revoker.revoke(revoker.agentOf(NAME));
        await().atMost(AWAIT_TIMEOUT).until(() -> !registry.require(NAME).isReady());

        JoinToken token = registry.issueJoinToken(systemSecret("edge"), Duration.ofMinutes(5));
        MemberApi api = connect(member.url(), member.credentials()).api();
        api.requireSuccess(
                "patch",
                api.send(
                        "PATCH",
                        "api/v1/namespaces/portolan-system/secrets/" + JoinToken.SECRET.name(),
                        "application/merge-patch+json",
                        token.memberSecret()));
        await().atMost(AWAIT_TIMEOUT).until(() -> registry.require(NAME).isReady());
        assertThat(agentSecretValue("private-key")).isNotEqualTo(oldKey);
    }

    @Test
    @Tag("slow")
    void theAgentFollowsARotationAndReturnsAfterOneThatItHasMissed() {
        var files = new AuthorityFiles(federation.pkiDirectory());
        Authority second = files.read().rotate(Instant.now());
        files.write(second);
        awaitGeneration(2);

        // Its certificate is refused before it hears of the third generation.
        files.write(second.rotate(Instant.now()).endOverlap());
        awaitGeneration(3);
        await().atMost(AWAIT_TIMEOUT)
                .untilAsserted(() ->
                        assertThat(
                                        member.find(
                                                        ResourceType.CONFIG_MAPS,
                                                        "portolan-system",
                                                        AgentObjects.PEERS.name())
                                                .orElseThrow()
                                                .text("data", AgentObjects.AUTHORITIES_KEY))
                                .isEqualTo(files.read().trustedPem(Instant.now())));
    }

    private void awaitGeneration(int generation) {
        await().atMost(AWAIT_TIMEOUT)
                .untilAsserted(() -> {
                    MemberCluster edge = new MemberRegistry(federation.client()).require(NAME);
                    assertThat(
                                    edge.credential(MemberCredential.AGENT)
                                            .flatMap(MemberCredential::generation))
                            .contains(generation);
                    assertThat(edge.isReady()).isTrue();
                });
    }

    @Test
    void anAgentInPushModeReplacesAnExpiredTokenUnlessItIsRevoked() {
        ApiOnlyMember pushed = lifecycle.add("pushed", new ApiOnlyMember("pushed"));
        var name = new ClusterName("pushed");
        var identity = AgentIdentity.generate();
        pushed.put(
                ResourceType.NAMESPACES,
                member.find(ResourceType.NAMESPACES, "", "portolan-system").orElseThrow());
        pushed.put(
                ResourceType.SECRETS,
                SecretData.create(AgentIdentity.SECRET, identity.secretValues())
                        .edit(root -> root.withObject("/metadata").put("uid", "key")));
        Map<String, String> expired =
                new HashMap<>(
                        new MemberToken("expired", Instant.EPOCH, Instant.EPOCH).secretValues());
        expired.put("ca.crt", pushed.credentials().caCertificate().orElseThrow());
        expired.put(JoinToken.AGENT_KEY, identity.publicKey());
        var kubectl = new KubectlApply(federation.client());
        kubectl.apply(SecretData.create(systemSecret("pushed"), expired));
        federation.apply(
                Namespace.NONE,
                "{apiVersion: portolan.dev/v1alpha1, kind: MemberCluster, metadata: {name: pushed}, spec: {endpoint: '%s', credentialsRef: {namespace: portolan-system, name: pushed}}}"
                        .formatted(pushed.url()));
        var registry = new MemberRegistry(federation.client());
        var revoker = new CertificateRevoker(registry);
        revoker.revoke(revoker.agentOf(name));
        var options =
                new PullOptions(
                        List.of(URI.create(node.api().url())),
                        node.authority().certificatePem(),
                        URI.create(pushed.url()),
                        "unused");
        var agent =
                new FutureTask<>(() -> {
                    new TokenRecovery(
                                    lifecycle.add(
                                            "own",
                                            new MemberConnection(
                                                    name,
                                                    clients.open(
                                                            pushed.url(), pushed.credentials()),
                                                    AWAIT_TIMEOUT)),
                                    new FederationUid("test"),
                                    options,
                                    clients.vertx())
                            .run(Duration.ofMillis(200));
                    return true;
                });
        lifecycle.add("recovery", Thread.startVirtualThread(agent)::interrupt);
        await().atMost(AWAIT_TIMEOUT)
                .during(Duration.ofSeconds(3))
                .until(() ->
                        registry.require(name)
                                .readiness()
                                .filter(ready -> ready.reason().equals("CredentialsInvalid"))
                                .isPresent());

        revoker.undo(revoker.agentOf(name));

        await().atMost(AWAIT_TIMEOUT).until(() -> registry.require(name).isReady());
    }

    private JoinToken register(String name) {
        new KubectlApply(federation.client())
                .apply(
                        KubectlApply.read(
                                        name,
                                        """
                                        apiVersion: portolan.dev/v1alpha1
                                        kind: MemberCluster
                                        metadata: {name: %s}
                                        spec: {mode: Pull, endpoint: "https://localhost:1", credentialsRef: {namespace: portolan-system, name: %s}}
                                        """
                                                .formatted(name, name))
                                .getFirst());
        return new MemberRegistry(federation.client())
                .issueJoinToken(systemSecret(name), Duration.ofMinutes(5));
    }

    private String agentSecretValue(String key) {
        return new SecretData(
                        member.find(ResourceType.SECRETS, "portolan-system", "portolan-agent")
                                .orElseThrow())
                .value(key)
                .orElseThrow();
    }

    private MemberApi controlApi(Optional<MemberCredentials.ClientCertificate> certificate) {
        return connect(
                        node.api().url(),
                        new MemberCredentials(
                                Optional.of(node.authority().certificatePem()),
                                Optional.empty(),
                                certificate))
                .api();
    }

    private MemberConnection connect(String url, MemberCredentials credentials) {
        return lifecycle.add(
                url, new MemberConnection(NAME, clients.open(url, credentials), AWAIT_TIMEOUT));
    }

    private static ResourceKey systemSecret(String name) {
        return new ResourceKey(ResourceType.SECRETS, Namespace.SYSTEM, name);
    }
}
