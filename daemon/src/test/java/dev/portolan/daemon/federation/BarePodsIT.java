package dev.portolan.daemon.federation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.cli.client.ControlClient;
import dev.portolan.demo.TestFederation;
import dev.portolan.model.resource.Namespace;
import dev.portolan.simulator.SimulatedFleetSpec;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.time.Duration;

/** Tests a bare Pod as a template, against simulated members. */
@Timeout(200)
@Tag("slow")
class BarePodsIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int NETWORK_OCTET = 71;
    private static final Namespace DEFAULT = Namespace.of("default");
    private static final String POD = "/api/v1/namespaces/default/pods/probe";

    @Test
    void aPodReservesItsRequestsRunsOnceAndReportsItsResult() throws Exception {
        SimulatedFleetSpec plan = SimulatedFleetSpec.demo().first(2).onFreePorts(NETWORK_OCTET);
        try (TestFederation federation = TestFederation.start(plan, 1)) {
            federation.apply(
                    DEFAULT,
                    """
                    apiVersion: portolan.dev/v1alpha1
                    kind: PlacementPolicy
                    metadata: {name: pods}
                    spec:
                      resourceSelectors: [{apiVersion: v1, kind: Pod}]
                      replicas: {mode: Divide}
                    """);
            federation.apply(DEFAULT, pod(600_000));
            awaitPhase(federation, "Running");
            await().atMost(TIMEOUT)
                    .untilAsserted(() ->
                            assertThat(
                                            federation
                                                    .placement(DEFAULT, "probe-pod")
                                                    .orElseThrow()
                                                    .status()
                                                    .clusters())
                                    .singleElement()
                                    .satisfies(cluster -> {
                                        assertThat(cluster.ready()).isEqualTo(1);
                                        assertThat(cluster.observed().cpu().value()).isEqualTo(300);
                                    }));

            ControlClient.require(
                    federation.client().send("DELETE", POD, "application/json", "{}"), "delete");
            federation.apply(DEFAULT, pod(100));
            awaitPhase(federation, "Succeeded");
            assertThat(
                            federation
                                    .client()
                                    .find(POD)
                                    .orElseThrow()
                                    .at("status", "containerStatuses")
                                    .findValuesAsText("exitCode"))
                    .containsExactly("0", "0");
            await().atMost(TIMEOUT)
                    .until(() -> federation.placement(DEFAULT, "probe-pod").isEmpty());
        }
    }

    private static void awaitPhase(TestFederation federation, String phase) {
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(
                                        federation
                                                .client()
                                                .find(POD)
                                                .orElseThrow()
                                                .text("status", "phase"))
                                .isEqualTo(phase));
    }

    private static String pod(int runMillis) {
        return """
        apiVersion: v1
        kind: Pod
        metadata:
          name: probe
          annotations: {simulator.portolan.dev/run-ms: "%d"}
        spec:
          restartPolicy: Never
          containers:
          - {name: a, image: "probe:1", resources: {requests: {cpu: 100m}}}
          - {name: b, image: "probe:1", resources: {requests: {cpu: 200m}}}
        """
                .formatted(runMillis);
    }
}
