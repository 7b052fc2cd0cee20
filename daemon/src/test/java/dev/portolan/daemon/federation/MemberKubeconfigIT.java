package dev.portolan.daemon.federation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.api.security.Kubeconfig;
import dev.portolan.demo.TestFederation;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.fixture.ExternalPrograms;
import dev.portolan.model.resource.Namespace;
import dev.portolan.simulator.SimulatedCluster;
import dev.portolan.simulator.SimulatedFleetSpec;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;

/**
 * Tests registering a member cluster with only a Secret that holds a kubeconfig, as other
 * federation systems do.
 */
@Timeout(200)
@Tag("slow")
class MemberKubeconfigIT {
    private static final int NETWORK_OCTET = 35;
    private static final Duration AWAIT_TIMEOUT = Duration.ofSeconds(30);

    private static final String WEB_MANIFESTS =
            """
            apiVersion: apps/v1
            kind: Deployment
            metadata: {name: web}
            spec:
              replicas: 2
              selector: {matchLabels: {app: web}}
              template:
                metadata: {labels: {app: web}}
                spec:
                  containers:
                    - name: server
                      image: registry.example.org/web:1
                      resources: {requests: {cpu: 100m}}
            ---
            apiVersion: portolan.dev/v1alpha1
            kind: PlacementPolicy
            metadata: {name: web}
            spec:
              resourceSelectors: [{apiVersion: apps/v1, kind: Deployment, name: web}]
            """;

    @TempDir private Path home;

    @Test
    void runsWorkloadOnMemberRegisteredByKubeconfig() throws Exception {
        Path binary = ExternalPrograms.kubectl();
        SimulatedFleetSpec plan = SimulatedFleetSpec.demo().first(1).onFreePorts(NETWORK_OCTET);
        try (TestFederation federation = TestFederation.start(plan, 1)) {
            IsolatedKubectl kubectl = new IsolatedKubectl(binary, federation.kubeconfig(), home);
            SimulatedCluster frankfurt = federation.fleet().members().getFirst();
            assertThat(kubectl.run("delete", "memberclusters", "--all").exitCode()).isZero();
            assertThat(
                            kubectl.run(
                                            "delete",
                                            "secret",
                                            "-n",
                                            "portolan-system",
                                            "member-" + frankfurt.name())
                                    .exitCode())
                    .isZero();
            assertThat(kubectl.apply("member.yaml", memberManifests(frankfurt)).err()).isEmpty();
            await().atMost(AWAIT_TIMEOUT)
                    .until(() -> federation.members().stream().anyMatch(MemberCluster::isReady));

            assertThat(kubectl.apply("web.yaml", WEB_MANIFESTS).err()).isEmpty();
            await().atMost(AWAIT_TIMEOUT)
                    .until(() ->
                            federation
                                    .placement(Namespace.of("default"), "web-deployment")
                                    .filter(TestFederation::isReady)
                                    .isPresent());
        }
    }

    private static String memberManifests(SimulatedCluster member) {
        String kubeconfig =
                new Kubeconfig(
                                "frankfurt",
                                member.apiUrl(),
                                member.caCertificate(),
                                new Kubeconfig.Token(member.adminToken()))
                        .toYaml();
        return """
        apiVersion: v1
        kind: Secret
        metadata: {name: frankfurt, namespace: default}
        stringData:
          kubeconfig: |
        %s
        ---
        apiVersion: portolan.dev/v1alpha1
        kind: MemberCluster
        metadata: {name: %s}
        spec:
          region: eu-central-1
          credentialsRef: {namespace: default, name: frankfurt}
        """
                .formatted(kubeconfig.indent(4), member.name());
    }
}
