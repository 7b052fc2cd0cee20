package dev.portolan.daemon.federation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.portolan.cli.client.KubectlApply;
import dev.portolan.demo.TestFederation;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.simulator.SimulatedCluster;
import dev.portolan.simulator.SimulatedFleetSpec;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Tests the example of a custom workload against simulated members, which have no operator. */
@Timeout(200)
@Tag("slow")
class CustomWorkloadFailoverIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int NETWORK_OCTET = 72;
    private static final Namespace DEFAULT = Namespace.of("default");
    private static final ResourceKey EDGE =
            new ResourceKey(new ResourceType("example.com", "proxies"), DEFAULT, "edge");

    @Test
    void aCustomWorkloadCountsAgainstQuotaSurvivesABadExpressionAndFailsOver() throws Exception {
        SimulatedFleetSpec plan = SimulatedFleetSpec.demo().first(3).onFreePorts(NETWORK_OCTET);
        List<Document> example =
                KubectlApply.read(
                        "the example",
                        Files.readString(Path.of("../deploy/examples/custom-workload.yaml")));
        Document interpreter = example.get(1);
        Document proxy = example.getLast();
        try (TestFederation federation = TestFederation.start(plan, 1)) {
            federation.apply(Namespace.NONE, example.subList(0, 2));
            await().atMost(TIMEOUT)
                    .ignoreExceptions()
                    .untilAsserted(
                            () -> federation.apply(DEFAULT, example.subList(2, example.size())));
            List<SimulatedCluster> members = federation.fleet().members();
            awaitSizes(members, "2", "2", "2");

            federation.apply(
                    DEFAULT,
                    """
                    apiVersion: portolan.dev/v1alpha1
                    kind: PlacementQuota
                    metadata: {name: small}
                    spec: {hard: {requests.cpu: 100m}}
                    """);
            assertThatThrownBy(() ->
                            federation.apply(
                                    DEFAULT,
                                    List.of(
                                            proxy.edit(root ->
                                                    root.withObject("/spec").put("cpu", "20m")))))
                    .hasMessageContaining("but 6 replicas ask for");

            federation.apply(
                    Namespace.NONE,
                    List.of(
                            interpreter.edit(root ->
                                    root.withObject("/spec")
                                            .put("requests", "object.spec.missing"))));
            await().atMost(TIMEOUT)
                    .untilAsserted(() ->
                            assertThat(federation.warnings(DEFAULT, "edge", "SetAside"))
                                    .anyMatch(message ->
                                            message.contains(
                                                    "spec.requests of ResourceInterpreter"
                                                            + " proxies.example.com failed")));
            awaitSizes(members, "2", "2", "2");

            federation.apply(Namespace.NONE, List.of(interpreter));
            federation.apply(
                    DEFAULT,
                    List.of(
                            example.get(2)
                                    .edit(root ->
                                            root.withObject("/spec/failover")
                                                    .put("unreachableAfter", "0s"))));
            members.getFirst().kill();
            awaitSizes(members.subList(1, 3), "3", "3");
        }
    }

    private static void awaitSizes(List<SimulatedCluster> members, String... sizes) {
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(members)
                                .map(member ->
                                        member.store()
                                                .get(EDGE, ReadConsistency.LOCAL)
                                                .map(copy -> copy.content().text("spec", "size"))
                                                .orElse(""))
                                .containsExactly(sizes));
    }
}
