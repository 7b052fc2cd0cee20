package dev.portolan.daemon.federation;

import static dev.portolan.daemon.federation.NamespaceClient.deployment;
import static dev.portolan.daemon.federation.NamespaceClient.eventually;
import static dev.portolan.model.resource.ResourceType.DEPLOYMENTS;
import static dev.portolan.model.resource.ResourceType.MEMBER_CLUSTERS;
import static dev.portolan.model.resource.ResourceType.PLACEMENTS;
import static dev.portolan.model.resource.ResourceType.PLACEMENT_POLICIES;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.cli.client.ControlClient;
import dev.portolan.demo.TestFederation;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.simulator.SimulatedFleetSpec;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Tests warnings, deselection and {@code portolan approve} against two simulated members. */
@Timeout(200)
@Tag("slow")
class RiskyEditsIT {
    private static final int NETWORK_OCTET = 171;
    private static final Namespace SHOP = Namespace.of("shop");
    private static final String POLICY =
            """
            ---
            {apiVersion: portolan.dev/v1alpha1, kind: PlacementPolicy, metadata: {name: all}, spec: {
              resourceSelectors: [{apiVersion: apps/v1, kind: Deployment}],
              clusterAffinity: {labelSelector: {matchExpressions: [{key: retired, operator: DoesNotExist}]}}}}
            ---
            {apiVersion: portolan.dev/v1alpha1, kind: OverridePolicy, metadata: {name: all}, spec: {
              resourceSelectors: [{apiVersion: apps/v1, kind: Deployment}],
              overrides: [{name: more, jsonPatch: [{op: add, path: /spec/template/metadata/labels/more, value: x}]}]}}
            ---
            """;

    @Test
    void nothingStopsUntilAUserAsksForIt(@TempDir Path directory) throws Exception {
        try (var federation =
                        TestFederation.start(
                                SimulatedFleetSpec.demo().first(2).onFreePorts(NETWORK_OCTET), 1);
                ControlClient member =
                        NamespaceClient.open(
                                federation.fleet().members().getLast(),
                                directory.resolve("london"))) {
            NamespaceClient control = new NamespaceClient(federation.client(), SHOP).create();
            var london = new NamespaceClient(member, SHOP);
            control.apply(POLICY + deployment("web", 10, "1m"));
            control.apply(deployment("cart", 1, "1m"));
            awaitReady(control);
            eventually(() -> assertThat(london.pods()).hasSize(11));
            List<String> pods = london.pods();

            String policy = ControlClient.path(PLACEMENT_POLICIES, SHOP, "all");
            String deselects = "no policy would select 2 workloads (22 replicas)";
            assertThat(
                            warnings(
                                    control,
                                    "PATCH",
                                    policy + "?dryRun=All",
                                    "{'spec': {'resourceSelectors': [{'apiVersion': 'apps/v1',"
                                            + " 'kind': 'Deploymnet'}]}}"))
                    .contains(deselects);
            assertThat(
                            warnings(
                                    control,
                                    "PATCH",
                                    policy + "?dryRun=All",
                                    "{'spec': {'replicas': {'mode': 'Divide'}}}"))
                    .contains("reduces the copies of 2 workloads");
            assertThat(
                            warnings(
                                    control,
                                    "PATCH",
                                    policy + "?dryRun=All",
                                    "{'spec': {'priority': 1}}"))
                    .isEmpty();
            assertThat(warnings(control, "DELETE", policy, "{}")).contains(deselects);
            eventually(() ->
                    assertThat(portolan(federation, "status"))
                            .contains(
                                    "shop/web-deployment: Scheduled=False: no policy selects it"));
            awaitReady(control);
            control.apply(POLICY);
            awaitScheduled(control, "True");

            String cluster = ControlClient.path(MEMBER_CLUSTERS, Namespace.NONE, "gcp-london");
            assertThat(warnings(control, "DELETE", cluster, "{'dryRun': ['All']}"))
                    .contains("2 workloads (11 replicas) would no longer be managed");
            assertThat(
                            warnings(
                                    control,
                                    "PATCH",
                                    cluster,
                                    "{'metadata': {'labels': {'retired': 'yes'}}}"))
                    .contains("this takes 2 workloads (11 replicas) out of");
            awaitScheduled(control, "False RemovalNeedsApproval");
            assertThat(portolan(federation, "approve", "--dry-run"))
                    .contains("stops 10 replicas in gcp-london", "Would approve 2 removals");
            assertThat(london.pods()).isEqualTo(pods);
            assertThat(portolan(federation, "approve")).contains("Approved 2 removals");
            eventually(() -> assertThat(london.list(DEPLOYMENTS)).isEmpty());
        }
    }

    private static void awaitReady(NamespaceClient control) {
        eventually(() -> {
            assertThat(control.condition(PLACEMENTS, "web-deployment", "Applied"))
                    .startsWith("True");
            assertThat(control.condition(PLACEMENTS, "web-deployment", "Healthy"))
                    .startsWith("True");
        });
    }

    private static void awaitScheduled(NamespaceClient control, String state) {
        for (String name : List.of("web-deployment", "cart-deployment")) {
            eventually(() ->
                    assertThat(control.condition(PLACEMENTS, name, "Scheduled")).startsWith(state));
        }
    }

    private static String warnings(
            NamespaceClient control, String method, String path, String body) {
        var answer = control.client().send(method, path, Document.parse(body.replace('\'', '"')));
        return String.join("\n", ControlClient.require(answer, method).warnings());
    }

    private static String portolan(TestFederation federation, String... arguments) {
        var result =
                ConfiguredNode.run(
                        Stream.concat(
                                        Stream.of(arguments),
                                        Stream.of("--kubeconfig=" + federation.kubeconfig()))
                                .toArray());
        assertThat(result.exitCode()).as(result.output()).isZero();
        return result.output();
    }
}
