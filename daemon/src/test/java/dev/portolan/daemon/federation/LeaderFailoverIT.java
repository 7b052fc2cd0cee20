package dev.portolan.daemon.federation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.cli.client.KubectlApply;
import dev.portolan.daemon.node.PortolanNode;
import dev.portolan.demo.TestFederation;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.simulator.SimulatedFleetSpec;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.xbill.DNS.Record;
import org.xbill.DNS.Type;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Tests the loss of the leader in a federation with three control nodes and two member clusters.
 */
@Timeout(200)
@Tag("slow")
class LeaderFailoverIT {
    private static final Duration AWAIT_TIMEOUT = Duration.ofSeconds(60);
    private static final int NETWORK_OCTET = 34;
    private static final Namespace DEFAULT = Namespace.of("default");

    private TestFederation federation;

    @BeforeEach
    void start() throws Exception {
        federation =
                TestFederation.start(
                        SimulatedFleetSpec.demo().first(2).onFreePorts(NETWORK_OCTET), 3);
    }

    @AfterEach
    void close() {
        if (federation != null) {
            federation.close();
        }
    }

    @Test
    void schedulingAndDnsContinueAfterLeaderStops() {
        int leader = awaitLeader();
        int follower = (leader + 1) % 3;
        int otherFollower = (leader + 2) % 3;
        apply(follower, POLICY + "---" + application("before"));
        awaitReady(follower, "before");
        for (PortolanNode node : federation.nodes()) {
            awaitAnswers(node, "before");
        }

        federation.nodes().get(leader).close();

        for (int survivor : List.of(follower, otherFollower)) {
            assertThat(answers(federation.nodes().get(survivor), "before"))
                    .as("answers of a node that has just lost its leader")
                    .hasSize(2);
        }
        await().atMost(AWAIT_TIMEOUT).until(() -> isLeader(follower) || isLeader(otherFollower));
        apply(otherFollower, application("after"));
        awaitReady(follower, "after");
        awaitReady(otherFollower, "before");
        for (int survivor : List.of(follower, otherFollower)) {
            awaitAnswers(federation.nodes().get(survivor), "after");
        }
    }

    private int awaitLeader() {
        await().atMost(AWAIT_TIMEOUT).until(() -> isLeader(0) || isLeader(1) || isLeader(2));
        return isLeader(0) ? 0 : isLeader(1) ? 1 : 2;
    }

    private boolean isLeader(int node) {
        return federation.nodes().get(node).control().leadership().leaderTerm().isPresent();
    }

    private void apply(int node, String yaml) {
        TestFederation.apply(federation.client(node), DEFAULT, KubectlApply.read("the test", yaml));
    }

    private void awaitReady(int node, String deployment) {
        String path =
                TestFederation.portolanPath(
                        ResourceType.PLACEMENTS, DEFAULT, deployment + "-deployment");
        await(deployment + " is ready according to node " + node)
                .atMost(AWAIT_TIMEOUT)
                .until(() -> {
                    Optional<Placement> placement =
                            federation.client(node).find(path).map(Placement::read);
                    return placement.filter(TestFederation::isReady).isPresent();
                });
    }

    private static void awaitAnswers(PortolanNode node, String service) {
        await().atMost(AWAIT_TIMEOUT)
                .untilAsserted(() ->
                        assertThat(answers(node, service))
                                .containsExactlyInAnyOrder(
                                        "127." + NETWORK_OCTET + ".1.1",
                                        "127." + NETWORK_OCTET + ".2.1"));
    }

    private static List<String> answers(PortolanNode node, String service) {
        return TestFederation.resolve(
                        node, "127.0.0.1", service + ".default.svc.clusterset.local", Type.A)
                .stream()
                .map(Record::rdataToString)
                .toList();
    }

    private static final String POLICY =
            """
            apiVersion: portolan.dev/v1alpha1
            kind: PlacementPolicy
            metadata: {name: everywhere}
            spec:
              resourceSelectors: [{apiVersion: apps/v1, kind: Deployment}]
            """;

    private static String application(String name) {
        return """

        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: %1$s}
        spec:
          replicas: 1
          selector: {matchLabels: {app: %1$s}}
          template:
            metadata: {labels: {app: %1$s}}
            spec: {containers: [{name: server, image: "registry.example.org/%1$s:1"}]}
        ---
        apiVersion: v1
        kind: Service
        metadata: {name: %1$s}
        spec: {selector: {app: %1$s}, ports: [{port: 80}]}
        ---
        apiVersion: multicluster.x-k8s.io/v1alpha1
        kind: ServiceExport
        metadata: {name: %1$s}
        """
                .formatted(name);
    }
}
