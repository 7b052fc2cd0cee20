package dev.portolan.daemon.federation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.daemon.Portolan;
import dev.portolan.demo.TestFederation;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.resource.Namespace;
import dev.portolan.simulator.SimulatedFleetSpec;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Tests {@code portolan drain} and {@code drain --undo} against a running federation. */
@Timeout(200)
@Tag("slow")
class DrainIT {
    private static final Duration AWAIT_TIMEOUT = Duration.ofSeconds(60);
    private static final int NETWORK_OCTET = 36;
    private static final Namespace DEFAULT = Namespace.of("default");

    @Test
    void drainMovesWorkloadsAwayAndUndoBringsThemBack() throws Exception {
        SimulatedFleetSpec plan = SimulatedFleetSpec.demo().first(2).onFreePorts(NETWORK_OCTET);
        try (TestFederation federation = TestFederation.start(plan, 1)) {
            List<String> members = deployEverywhere(federation);
            String drained = members.getFirst();

            String output = run(federation, 0, "drain", drained);

            assertThat(output)
                    .contains("placements remaining on " + drained + ": 1", drained + " is empty");
            assertThat(readyClusters(federation)).containsExactly(members.getLast());
            assertThat(run(federation, 0, "drain", "--undo", drained))
                    .contains("is schedulable again");
            await().atMost(AWAIT_TIMEOUT)
                    .until(() -> readyClusters(federation).containsAll(members));
            federation.apply(
                    DEFAULT,
                    """
                    apiVersion: portolan.dev/v1alpha1
                    kind: PlacementPolicy
                    metadata: {name: bound}
                    spec:
                      priority: 1
                      resourceSelectors: [{apiVersion: apps/v1, kind: Deployment, name: web}]
                      clusterAffinity: {clusterNames: [%s]}
                    """
                            .formatted(drained));
            await().atMost(AWAIT_TIMEOUT)
                    .until(() -> readyClusters(federation).equals(List.of(drained)));
            assertThat(run(federation, 1, "drain", drained))
                    .contains(
                            "these workloads cannot leave " + drained,
                            "deployment/web",
                            "names only " + drained);
            assertThat(run(federation, 1, "drain", "nowhere"))
                    .contains(
                            "there is no member nowhere; the federation has "
                                    + MessageText.list(members));
        }
    }

    @Test
    void drainOfALostMemberSaysThatItsPodsMayStillRun() throws Exception {
        SimulatedFleetSpec plan = SimulatedFleetSpec.demo().first(2).onFreePorts(NETWORK_OCTET);
        try (TestFederation federation = TestFederation.start(plan, 1)) {
            String lost = deployEverywhere(federation).getFirst();
            federation.fleet().member(new ClusterName(lost)).kill();

            await().atMost(AWAIT_TIMEOUT)
                    .untilAsserted(() ->
                            assertThat(run(federation, 5, "drain", lost, "--timeout=1"))
                                    .contains(
                                            "assigned elsewhere, but "
                                                    + lost
                                                    + " has not reported"));
        }
    }

    /** Returns the names of the members, once each runs its share of a Deployment. */
    private static List<String> deployEverywhere(TestFederation federation) {
        List<String> members =
                federation.members().stream().map(member -> member.name().value()).toList();
        federation.apply(
                DEFAULT,
                """
                apiVersion: portolan.dev/v1alpha1
                kind: PlacementPolicy
                metadata: {name: everywhere}
                spec:
                  resourceSelectors: [{apiVersion: apps/v1, kind: Deployment}]
                  replicas: {mode: Divide, division: Even}
                ---
                apiVersion: apps/v1
                kind: Deployment
                metadata: {name: web}
                spec:
                  replicas: 4
                  selector: {matchLabels: {app: web}}
                  template:
                    metadata: {labels: {app: web}}
                    spec:
                      containers:
                        - {name: main, image: "registry.example.org/web:1"}
                """);
        await().atMost(AWAIT_TIMEOUT).until(() -> readyClusters(federation).containsAll(members));
        return members;
    }

    private static List<String> readyClusters(TestFederation federation) {
        return federation.placement(DEFAULT, "web-deployment").stream()
                .filter(TestFederation::isReady)
                .map(Placement::spec)
                .flatMap(spec -> spec.clusters().stream())
                .map(share -> share.cluster().value())
                .toList();
    }

    private static String run(TestFederation federation, int expectedExitCode, String... command) {
        StringWriter output = new StringWriter();
        List<String> arguments = new ArrayList<>(List.of(command));
        arguments.add("--kubeconfig=" + federation.kubeconfig());
        arguments.add("--grpc-port=" + federation.nodes().getFirst().grpc().port());
        PrintWriter writer = new PrintWriter(output, true);
        assertThat(
                        Portolan.commandLine()
                                .setOut(writer)
                                .setErr(writer)
                                .execute(arguments.toArray(String[]::new)))
                .as(() -> output.toString())
                .isEqualTo(expectedExitCode);
        return output.toString();
    }
}
