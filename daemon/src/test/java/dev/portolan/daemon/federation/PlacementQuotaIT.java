package dev.portolan.daemon.federation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.demo.TestFederation;
import dev.portolan.model.fixture.ExternalPrograms;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.resource.Namespace;
import dev.portolan.simulator.SimulatedFleetSpec;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/** Tests a PlacementQuota across two member clusters, through kubectl. */
@Timeout(200)
@Tag("slow")
class PlacementQuotaIT {
    private static final int NETWORK_OCTET = 38;
    private static final Duration AWAIT_TIMEOUT = Duration.ofSeconds(30);
    private static final Namespace TEAM = Namespace.of("team");

    @TempDir private static Path home;
    private static TestFederation federation;
    private static IsolatedKubectl kubectl;

    @BeforeAll
    static void start() throws Exception {
        Path binary = ExternalPrograms.kubectl();
        federation =
                TestFederation.start(
                        SimulatedFleetSpec.demo().first(2).onFreePorts(NETWORK_OCTET), 1);
        kubectl = new IsolatedKubectl(binary, federation.kubeconfig(), home);
        apply(
                """
                apiVersion: v1
                kind: Namespace
                metadata: {name: team}
                ---
                apiVersion: portolan.dev/v1alpha1
                kind: PlacementPolicy
                metadata: {name: all, namespace: team}
                spec:
                  resourceSelectors: [{apiVersion: apps/v1, kind: Deployment}]
                  replicas: {mode: Divide, division: Even}
                """);
    }

    @AfterAll
    static void close() {
        if (federation != null) {
            federation.close();
        }
    }

    @Test
    void blocksExcessReplicasUntilRaisedAndEvictsNothingWhenLowered() throws Exception {
        apply(quota("400m"));
        apply(deployment("base", 1));
        awaitPlaced("base", 1, 0);
        apply(deployment("web", 5));
        awaitPlaced("web", 3, 2);

        String expectedReason =
                "quota compute of namespace team allows 400m cpu, of which other workloads use"
                        + " 100m, but 5 replicas ask for 500m, so it admits only 3 replicas";
        assertThat(kubectl.run("describe", "placement", "web-deployment", "-n", "team").out())
                .contains(expectedReason);
        assertThat(kubectl.run("get", "events", "-n", "team").out())
                .contains("Unplaced", expectedReason);
        awaitUsed("requests.cpu: 400m/400m");

        apply(quota("1"));
        awaitPlaced("web", 5, 0);
        awaitUsed("requests.cpu: 600m/1");

        assertThat(
                        kubectl.run(
                                        "set",
                                        "resources",
                                        "deployment/web",
                                        "-n",
                                        "team",
                                        "--requests=cpu=250m")
                                .err())
                .contains(
                        "quota compute of namespace team allows 1 cpu, of which other workloads use"
                                + " 100m, but 5 replicas ask for 1250m");

        apply(quota("200m"));
        awaitUsed("requests.cpu: 600m/200m");
        assertThat(replicas(placement("web"))).isEqualTo(5);
        assertThat(kubectl.run("describe", "placementquota", "compute", "-n", "team").out())
                .containsPattern("Hard:\\s+requests.cpu:\\s+200m")
                .containsPattern("Used:\\s+requests.cpu:\\s+600m");
    }

    @Test
    void rejectsQuotaOnUnsupportedResource() throws Exception {
        assertThat(
                        kubectl.apply(
                                "limits.yaml",
                                quota("1")
                                        .replace("requests.cpu", "limits.cpu")
                                        .replace("compute", "l")))
                .isEqualTo(
                        new IsolatedKubectl.Result(
                                1,
                                "",
                                "The PlacementQuota \"l\" is invalid: spec: Invalid value:"
                                    + " limits.cpu is not supported: use pods, requests.cpu,"
                                    + " requests.memory, requests.ephemeral-storage, or an extended"
                                    + " resource such as requests.nvidia.com/gpu\n"));
    }

    private static void awaitPlaced(String deployment, int placed, int unplaced) {
        await(deployment)
                .atMost(AWAIT_TIMEOUT)
                .untilAsserted(() -> {
                    Optional<Placement> found =
                            federation.placement(TEAM, deployment + "-deployment");
                    assertThat(found).isPresent();
                    assertThat(replicas(found.orElseThrow())).isEqualTo(placed);
                    assertThat(found.orElseThrow().status().unplaced()).isEqualTo(unplaced);
                });
    }

    private static Placement placement(String deployment) {
        return federation
                .placement(TEAM, deployment + "-deployment")
                .orElseThrow(() -> new AssertionError(deployment + " is not placed yet"));
    }

    private static int replicas(Placement placement) {
        return placement.spec().clusters().stream().mapToInt(ClusterReplicas::replicas).sum();
    }

    private static void awaitUsed(String used) {
        await(used)
                .atMost(AWAIT_TIMEOUT)
                .untilAsserted(() ->
                        assertThat(kubectl.run("get", "pq", "compute", "-n", "team").out())
                                .contains(used));
    }

    private static void apply(String manifest) throws IOException, InterruptedException {
        IsolatedKubectl.Result result = kubectl.apply("manifest.yaml", manifest);
        assertThat(result.exitCode()).as(result.err()).isZero();
    }

    private static String quota(String cpu) {
        return """
        apiVersion: portolan.dev/v1alpha1
        kind: PlacementQuota
        metadata: {name: compute, namespace: team}
        spec:
          hard: {requests.cpu: %s}
        """
                .formatted(cpu);
    }

    private static String deployment(String name, int replicas) {
        return """
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: %1$s, namespace: team}
        spec:
          replicas: %2$d
          selector: {matchLabels: {app: %1$s}}
          template:
            metadata: {labels: {app: %1$s}}
            spec:
              containers:
                - name: server
                  image: registry.example.org/web:1
                  resources: {requests: {cpu: 100m}}
        """
                .formatted(name, replicas);
    }
}
