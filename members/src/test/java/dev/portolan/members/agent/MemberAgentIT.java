package dev.portolan.members.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.net.httpserver.HttpServer;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.LatencySample;
import dev.portolan.model.cluster.MemberException;

import io.vertx.core.Vertx;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;

class MemberAgentIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final ClusterName LON = new ClusterName("lon");

    /** Only Linux has more than one loopback address by default. */
    private static final String SOURCE = OS.LINUX.isCurrentOs() ? "127.0.0.9" : "127.0.0.1";

    private final Set<String> sourceAddresses = ConcurrentHashMap.newKeySet();
    private final AtomicInteger connections = new AtomicInteger();
    private final FakeApi api = new FakeApi();
    private final Semaphore running = new Semaphore(1);
    private volatile Duration delay = Duration.ofMillis(20);
    private volatile boolean closesConnections;
    private final Vertx vertx = Vertx.vertx();
    private HttpServer gateway;
    private MemberAgent agent;

    @BeforeEach
    void start() throws IOException {
        gateway = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        gateway.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
        Set<InetSocketAddress> clients = ConcurrentHashMap.newKeySet();
        gateway.createContext(
                "/healthz",
                exchange -> {
                    sourceAddresses.add(exchange.getRemoteAddress().getAddress().getHostAddress());
                    if (clients.add(exchange.getRemoteAddress())) {
                        connections.incrementAndGet();
                    }
                    sleep(delay);
                    if (closesConnections) {
                        exchange.getResponseHeaders().set("Connection", "close");
                    }
                    exchange.sendResponseHeaders(200, 0); // length 0 selects chunked encoding

                    exchange.getResponseBody()
                            .write("ok".getBytes(java.nio.charset.StandardCharsets.UTF_8));
                    exchange.close();
                });
        gateway.start();
        api.peers = List.of(new LatencyPeer(LON, "127.0.0.1", gateway.getAddress().getPort()));
        AgentPauseGate gate =
                () -> {
                    running.acquire();
                    running.release();
                };
        agent =
                MemberAgent.start(
                        new ClusterName("fra"),
                        api,
                        new PeerProbe(vertx, Optional.of(InetAddress.ofLiteral(SOURCE)), TIMEOUT),
                        gate,
                        AgentTiming.DEMO,
                        InstantSource.system());
    }

    @AfterEach
    void stop() {
        running.release(10);
        agent.close();
        vertx.close().await();
        gateway.stop(0);
    }

    @Test
    void probesOverOneConnectionFromConfiguredSourceAddress() {
        await().atMost(TIMEOUT)
                .until(() -> api.latency.size() == 1 && api.latency.getFirst().samples() >= 3);
        assertThat(api.latency.getFirst().to()).isEqualTo(LON);
        assertThat(api.latency.getFirst().p50Millis()).isGreaterThanOrEqualTo(20.0);
        assertThat(sourceAddresses).containsExactly(SOURCE);
        assertThat(connections).hasValue(1);
    }

    @Test
    void reachesAGatewayThatClosesEveryConnection() {
        closesConnections = true;
        var probe = new PeerProbe(vertx, Optional.empty(), TIMEOUT);
        for (int i = 0; i < 3; i++) {
            assertThat(probe.measure(api.peers.getFirst()).await())
                    .isInstanceOf(AgentStateMachine.ProbeSucceeded.class);
        }
        assertThat(connections).hasValueGreaterThanOrEqualTo(3);
    }

    @Test
    void refusedConnectionFailsGatewayProbeButIsInconclusiveForAgent() {
        var probe = new PeerProbe(vertx, Optional.empty(), TIMEOUT);
        assertThat(probe.measure(new LatencyPeer(LON, "127.0.0.1", 1, false)).await())
                .isEqualTo(new AgentStateMachine.ProbeFailed(LON));
        assertThat(probe.measure(new LatencyPeer(LON, "127.0.0.1", 1, true)).await())
                .isEqualTo(new AgentStateMachine.ProbeInconclusive(LON));
    }

    @Test
    void reachesAPeerOverIpv6() {
        var server =
                ProbeServer.create(vertx, () -> true).listen(0, "::1").otherwiseEmpty().await();
        assumeTrue(server != null, "needs IPv6 on loopback");

        assertThat(
                        new PeerProbe(vertx, Optional.empty(), TIMEOUT)
                                .measure(new LatencyPeer(LON, "::1", server.actualPort()))
                                .await())
                .isInstanceOf(AgentStateMachine.ProbeSucceeded.class);
    }

    @Test
    void reportsChangedLatency() {
        await().atMost(TIMEOUT).until(() -> !api.latency.isEmpty());
        delay = Duration.ofMillis(300);
        await().atMost(TIMEOUT).until(() -> api.latency.getFirst().p50Millis() >= 300);
    }

    @Test
    void pausesAtGateAndSurvivesApiFailures() {
        await().atMost(TIMEOUT).until(() -> api.heartbeats.get() > 1);
        running.acquireUninterruptibly();
        await().atMost(TIMEOUT).until(running::hasQueuedThreads);
        int heartbeatsAtPause = api.heartbeats.get();
        api.broken = true;
        running.release();
        await().atMost(TIMEOUT).until(() -> api.failures.get() > 0);
        api.broken = false;
        await().atMost(TIMEOUT).until(() -> api.heartbeats.get() > heartbeatsAtPause);
    }

    @Test
    void aFloodOfSilentConnectionsDisplacesItsOwnOldest() throws IOException {
        int port =
                ProbeServer.create(vertx, () -> true).listen(0, "127.0.0.1").await().actualPort();
        try (var oldest = new Socket(InetAddress.getLoopbackAddress(), port)) {
            var flood = vertx.createNetClient();
            for (int i = 0; i < ProbeServer.MAX_CONNECTIONS; i++) {
                flood.connect(port, "127.0.0.1").await();
            }
            oldest.setSoTimeout((int) TIMEOUT.toMillis());

            assertThat(oldest.getInputStream().read()).isEqualTo(-1);
            assertThat(
                            new PeerProbe(vertx, Optional.empty(), TIMEOUT)
                                    .measure(new LatencyPeer(LON, "127.0.0.1", port))
                                    .await())
                    .isInstanceOf(AgentStateMachine.ProbeSucceeded.class);
            flood.close().await();
        }
    }

    private static void sleep(Duration time) {
        try {
            Thread.sleep(time);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static final class FakeApi implements MemberAgentApi {
        final AtomicInteger heartbeats = new AtomicInteger();
        volatile List<LatencyPeer> peers = List.of();
        volatile List<LatencySample> latency = List.of();
        volatile boolean broken;
        final AtomicInteger failures = new AtomicInteger();

        @Override
        public void renewHeartbeat(Instant now) {
            failIfBroken();
            heartbeats.incrementAndGet();
        }

        @Override
        public List<LatencyPeer> readPeers() {
            failIfBroken();
            return peers;
        }

        @Override
        public void writeReport(AgentReport report) {
            failIfBroken();
            latency = report.latency();
        }

        private void failIfBroken() {
            if (broken) {
                failures.incrementAndGet();
                throw new MemberException(
                        new ClusterName("fra"), MemberException.Reason.UNREACHABLE, "broken");
            }
        }
    }
}
