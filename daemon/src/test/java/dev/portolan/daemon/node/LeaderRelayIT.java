package dev.portolan.daemon.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.api.security.CertificateAuthority;
import dev.portolan.control.store.InMemoryStore;
import dev.portolan.members.connect.TunnelProxy;
import dev.portolan.members.pull.AgentTunnels;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.control.Leadership;
import dev.portolan.model.control.NodeName;
import dev.portolan.model.control.Term;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Write;

import io.vertx.core.Vertx;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.Base64;
import java.util.Optional;

/** Tests at which address a follower asks the leader for a tunnel. */
class LeaderRelayIT {
    private static final Leadership FOLLOWER =
            new Leadership() {
                @Override
                public Optional<Term> leaderTerm() {
                    return Optional.empty();
                }

                @Override
                public void onChange(Runnable listener) {}
            };

    @ParameterizedTest
    @CsvSource({"127.0.0.1, 127.0.0.2", "127.0.0.2, 127.0.0.1"})
    void oneReachableAddressIsEnough(String peerHost, String agentsHost) throws IOException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        Vertx vertx = Vertx.vertx();
        try (var store = new InMemoryStore();
                var leader = new ServerSocket(0, 1, loopback)) {
            store.write(
                    Write.create(
                            new ResourceKey(
                                    ResourceType.LEASES, Namespace.SYSTEM, "portolan-tunnels"),
                            Document.parse(
                                    """
                                    {"metadata": {"annotations": {"portolan.dev/peer-host": "%s"}}, "spec": {"holderIdentity": "%s:%d"}}
                                    """
                                            .formatted(
                                                    peerHost, agentsHost, leader.getLocalPort()))));
            var tunnels = new AgentTunnels(vertx);
            tunnels.enableRelay(
                    store,
                    FOLLOWER,
                    new RelayIdentity(
                            CertificateAuthority.inMemory("test", InstantSource.system()),
                            new NodeName("a"),
                            Optional.empty()));
            TunnelProxy proxy = tunnels.proxyFor(new ClusterName("edge"));
            String login =
                    Base64.getEncoder()
                            .encodeToString(
                                    (proxy.user() + ":" + proxy.password())
                                            .getBytes(StandardCharsets.UTF_8));

            vertx.createNetClient()
                    .connect(proxy.port(), "127.0.0.1")
                    .await()
                    .write(
                            "CONNECT edge:443 HTTP/1.1\r\nHost: edge\r\nProxy-Authorization: Basic "
                                    + login
                                    + "\r\n\r\n")
                    .await();

            leader.setSoTimeout(30_000);
            try (Socket follower = leader.accept()) {
                assertThat(follower.getInputStream().read())
                        .as("a TLS handshake record")
                        .isEqualTo(22);
            }
        } finally {
            vertx.close().await();
        }
    }
}
