package dev.portolan.daemon.federation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.demo.TestFederation;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.LatencyMatrix;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.resource.Namespace;
import dev.portolan.simulator.SimulatedFleetSpec;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.xbill.DNS.Record;
import org.xbill.DNS.Type;

import java.time.Duration;
import java.util.List;

/**
 * Tests that a latency change reaches the agents' probes, the scheduler and DNS. The clients are in
 * Virginia, and the workload can run in Frankfurt or London.
 */
@Timeout(300)
@Tag("long")
class LatencyChangeIT {
    private static final Duration AWAIT_TIMEOUT = Duration.ofSeconds(90);
    private static final int NETWORK_OCTET = 32;
    private static final double NEAR_MILLIS = 20;
    private static final double FAR_MILLIS = 220;
    private static final ClusterName FRANKFURT = new ClusterName("aws-frankfurt");
    private static final ClusterName LONDON = new ClusterName("gcp-london");
    private static final ClusterName VIRGINIA = new ClusterName("azure-virginia");
    private static final Namespace DEFAULT = Namespace.of("default");

    private static TestFederation federation;

    @BeforeAll
    static void start() throws Exception {
        federation =
                TestFederation.start(
                        SimulatedFleetSpec.demo().first(3).onFreePorts(NETWORK_OCTET), 1);
    }

    @AfterAll
    static void close() {
        if (federation != null) {
            federation.close();
        }
    }

    @BeforeEach
    void makeLondonNearest() {
        setRoundTrips(NEAR_MILLIS, FAR_MILLIS);
        await().atMost(AWAIT_TIMEOUT)
                .until(() ->
                        isMeasuredAs(NEAR_MILLIS, LONDON) && isMeasuredAs(FAR_MILLIS, FRANKFURT));
    }

    @Test
    void latencyChangeMovesWorkloadToNearerCluster() {
        federation.apply(
                DEFAULT,
                """
                apiVersion: portolan.dev/v1alpha1
                kind: PlacementPolicy
                metadata: {name: near-the-customers}
                spec:
                  resourceSelectors: [{apiVersion: apps/v1, kind: Deployment, name: counter}]
                  clusterAffinity: {clusterNames: [aws-frankfurt, gcp-london]}
                  replicas: {mode: Divide, division: Pack}
                  spread: [{topologyKey: cluster, maxGroups: 1}]
                  latency: {clients: [{cluster: azure-virginia, share: 1}]}
                """);
        federation.apply(DEFAULT, deployment("counter", 2));
        awaitPlacedOn("counter", LONDON);

        setRoundTrips(FAR_MILLIS, NEAR_MILLIS);

        await().atMost(AWAIT_TIMEOUT)
                .until(() ->
                        isMeasuredAs(FAR_MILLIS, LONDON) && isMeasuredAs(NEAR_MILLIS, FRANKFURT));
        Placement moved = awaitPlacedOn("counter", FRANKFURT);
        assertThat(moved.status().history()).hasSizeGreaterThanOrEqualTo(2);
        assertThat(moved.status().history().getFirst().clusters())
                .extracting(ClusterReplicas::cluster)
                .containsExactly(FRANKFURT);
    }

    @Test
    void latencyChangeReordersDnsAnswersForClientInMember() {
        federation.apply(
                DEFAULT,
                """
                apiVersion: portolan.dev/v1alpha1
                kind: PlacementPolicy
                metadata: {name: on-both-shores}
                spec:
                  resourceSelectors: [{apiVersion: apps/v1, kind: Deployment, name: window}]
                  clusterAffinity: {clusterNames: [aws-frankfurt, gcp-london]}
                ---
                apiVersion: v1
                kind: Service
                metadata: {name: window}
                spec:
                  selector: {app: window}
                  ports: [{name: http, port: 80}]
                ---
                apiVersion: multicluster.x-k8s.io/v1alpha1
                kind: ServiceExport
                metadata:
                  name: window
                  annotations: {portolan.dev/answer: gateways}
                """);
        federation.apply(DEFAULT, deployment("window", 1));
        awaitAnswers(LONDON, FRANKFURT);

        setRoundTrips(FAR_MILLIS, NEAR_MILLIS);

        awaitAnswers(FRANKFURT, LONDON);
    }

    private static void setRoundTrips(double londonMillis, double frankfurtMillis) {
        federation.fleet().network().setRoundTrip(VIRGINIA, LONDON, londonMillis);
        federation.fleet().network().setRoundTrip(VIRGINIA, FRANKFURT, frankfurtMillis);
    }

    /**
     * Returns true if Virginia measures this simulated round-trip time and not the other one. Load
     * can only add delay.
     */
    private static boolean isMeasuredAs(double millis, ClusterName member) {
        double measured =
                LatencyMatrix.of(federation.members()).between(VIRGINIA, member).orElse(0);
        return measured >= millis && (millis >= FAR_MILLIS || measured < FAR_MILLIS);
    }

    private static Placement awaitPlacedOn(String deployment, ClusterName member) {
        await().atMost(AWAIT_TIMEOUT)
                .untilAsserted(() ->
                        assertThat(placement(deployment).spec().clusters())
                                .extracting(ClusterReplicas::cluster)
                                .containsExactly(member));
        await().atMost(AWAIT_TIMEOUT).until(() -> TestFederation.isReady(placement(deployment)));
        return placement(deployment);
    }

    private static Placement placement(String deployment) {
        return federation
                .placement(DEFAULT, deployment + "-deployment")
                .orElseThrow(() -> new AssertionError(deployment + " is not placed yet"));
    }

    private static void awaitAnswers(ClusterName... members) {
        String source = federation.fleet().member(VIRGINIA).address();
        List<String> gateways =
                List.of(members).stream()
                        .map(member -> federation.fleet().member(member).gateway().address())
                        .toList();
        await().atMost(AWAIT_TIMEOUT)
                .untilAsserted(() ->
                        assertThat(
                                        TestFederation.resolve(
                                                federation.nodes().getFirst(),
                                                source,
                                                "window.default.svc.clusterset.local",
                                                Type.A))
                                .extracting(Record::rdataToString)
                                .containsExactlyElementsOf(gateways));
    }

    private static String deployment(String name, int replicas) {
        return """
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: %1$s}
        spec:
          replicas: %2$d
          selector: {matchLabels: {app: %1$s}}
          template:
            metadata: {labels: {app: %1$s}}
            spec:
              containers:
                - name: server
                  image: registry.example.org/%1$s:1
                  resources: {requests: {cpu: 100m, memory: 64Mi}}
        """
                .formatted(name, replicas);
    }
}
