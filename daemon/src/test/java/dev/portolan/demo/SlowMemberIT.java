package dev.portolan.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.config.PortolanConfig;
import dev.portolan.daemon.node.PortolanNode;
import dev.portolan.discovery.gateway.HaproxyConfig;
import dev.portolan.members.MembersOptions;
import dev.portolan.members.connect.MemberClientFactory;
import dev.portolan.members.connect.MemberConnection;
import dev.portolan.members.gateway.GatewayAgent;
import dev.portolan.members.gateway.HaproxyApplier;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.volume.ProtectedApplication;
import dev.portolan.replication.ReplicationOptions;
import dev.portolan.simulator.SimulatedCluster;
import dev.portolan.simulator.SimulatedFleetSpec;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.xbill.DNS.Type;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;

/**
 * Runs the main stories with a member whose API server needs the whole request timeout for each
 * answer. The timeouts are a fifth of the defaults, so its 2 seconds stand for 10.
 */
@Tag("long")
@Timeout(400)
final class SlowMemberIT {
    private static final int NETWORK_OCTET = 29;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Namespace SHOP = Namespace.of("shop");

    private static String shop(ClusterName home) {
        return """
        apiVersion: portolan.dev/v1alpha1
        kind: ProtectedApplication
        metadata: {name: db}
        spec:
          policy: two-replicas
          preferredMember: %s
          workload: {apiVersion: apps/v1, kind: StatefulSet, name: db}
        ---
        apiVersion: portolan.dev/v1alpha1
        kind: PlacementPolicy
        metadata: {name: db}
        spec:
          resourceSelectors: [{apiVersion: apps/v1, kind: StatefulSet}]
          replicas: {mode: Divide, division: Pack}
        ---
        apiVersion: v1
        kind: Service
        metadata: {name: db}
        spec: {selector: {app: db}, ports: [{port: 5432}]}
        ---
        apiVersion: multicluster.x-k8s.io/v1alpha1
        kind: ServiceExport
        metadata: {name: db}
        ---
        apiVersion: apps/v1
        kind: StatefulSet
        metadata: {name: db}
        spec:
          serviceName: db
          selector: {matchLabels: {app: db}}
          template:
            metadata:
              labels: {app: db}
              annotations: {simulator.portolan.dev/journal: data}
            spec:
              containers: [{name: main, image: db, volumeMounts: [{name: data, mountPath: /data}]}]
          volumeClaimTemplates:
            - metadata: {name: data}
              spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
        """
                .formatted(home);
    }

    @Test
    void aSlowMemberStaysReadyHoldsAReplicaAndTakesOver(@TempDir Path directory) throws Exception {
        try (TestFederation federation = start(3)) {
            SimulatedCluster home = federation.fleet().members().getFirst();
            SimulatedCluster slow = federation.fleet().members().getLast();
            slow.setAnswerDelay(MembersOptions.DEMO.requestTimeout());
            slow.kill(); // Its agents and all watches start under the delay.
            restartBesideGatewayAgent(slow, directory);
            federation.apply(
                    Namespace.NONE,
                    """
                    {apiVersion: v1, kind: Namespace, metadata: {name: shop}}
                    ---
                    apiVersion: portolan.dev/v1alpha1
                    kind: ReplicationPolicy
                    metadata: {name: two-replicas}
                    spec: {rpo: 30s, replicas: 2, topologyKey: cluster, fencing: {leaseTtl: 6s}}
                    """);
            federation.apply(SHOP, shop(home.name()));
            await().atMost(TIMEOUT)
                    .untilAsserted(() ->
                            assertThat(status(federation).phase())
                                    .as(status(federation).reason())
                                    .isEqualTo("Protected"));
            assertThat(federation.members()).allMatch(MemberCluster::isReady);

            home.kill();
            federation.apply(
                    SHOP,
                    """
                    apiVersion: portolan.dev/v1alpha1
                    kind: RecoveryOperation
                    metadata: {name: failover}
                    spec: {application: db, type: Failover, target: %s, acceptDataLoss: true}
                    """
                            .formatted(slow.name()));

            await().atMost(TIMEOUT)
                    .untilAsserted(() -> {
                        ProtectedApplication.Status status = status(federation);
                        assertThat(status.primary()).as(status.reason()).contains(slow.name());
                        assertThat(status.isTrue(ProtectedApplication.Status.AVAILABLE))
                                .as(status.reason())
                                .isTrue();
                        assertThat(federation.resolve("db.shop.svc.clusterset.local", Type.A))
                                .extracting(answer -> answer.rdataToString())
                                .containsExactly(slow.address());
                    });
            assertThat(federation.members())
                    .filteredOn(member -> member.name().equals(slow.name()))
                    .allMatch(member -> member.isReady() && member.isAgentReady());
        }
    }

    /** Its discovery is fast, as that of a real API server with a slow etcd. */
    @Test
    void aSlowMemberThatWasLostBecomesReadyAgain() throws Exception {
        try (TestFederation federation = start(1)) {
            SimulatedCluster slow = federation.fleet().members().getFirst();
            slow.setAnswerDelay(MembersOptions.DEMO.requestTimeout().plusMillis(200));
            slow.kill();
            await().atMost(TIMEOUT)
                    .until(() -> federation.members().stream().noneMatch(MemberCluster::isReady));

            slow.restart();

            await().atMost(TIMEOUT)
                    .until(() -> federation.members().stream().allMatch(MemberCluster::isReady));
        }
    }

    private static TestFederation start(int members) throws Exception {
        return TestFederation.start(
                SimulatedFleetSpec.demo().first(members).onFreePorts(NETWORK_OCTET),
                1,
                PortolanConfig.Telemetry.DEFAULTS,
                new PortolanNode.LoopTiming(
                        MembersOptions.DEMO.withFailureDetection(
                                Duration.ofSeconds(6), Duration.ofSeconds(1)),
                        ReplicationOptions.DEMO));
    }

    /** The gateway's agent starts while the API server is down. */
    private static void restartBesideGatewayAgent(SimulatedCluster member, Path directory)
            throws InterruptedException {
        Duration timeout = MembersOptions.DEMO.requestTimeout();
        var sockets = new HaproxyConfig.Sockets(List.of("127.0.0.1"), 1, 2, 3, 1);
        try (var clients = new MemberClientFactory(timeout);
                var connection =
                        new MemberConnection(
                                member.name(),
                                clients.open(
                                        member.apiUrl(), MemberAgentProgram.credentials(member)),
                                timeout);
                var agent = new GatewayAgent(connection, new HaproxyApplier(directory, sockets))) {
            var run =
                    new FutureTask<>(() -> {
                        agent.run();
                        return true;
                    });
            Thread thread = Thread.startVirtualThread(run);
            try {
                await().during(Duration.ofMillis(500)).until(() -> !run.isDone());
                member.restart();
                await().atMost(TIMEOUT)
                        .until(() -> connection.knownResource(ResourceType.SECRETS).isPresent());
            } finally {
                thread.interrupt();
                thread.join();
            }
        }
    }

    private static ProtectedApplication.Status status(TestFederation federation) {
        return ProtectedApplication.read(
                        federation
                                .client()
                                .find(
                                        TestFederation.portolanPath(
                                                ResourceType.PROTECTED_APPLICATIONS, SHOP, "db"))
                                .orElseThrow())
                .status();
    }
}
