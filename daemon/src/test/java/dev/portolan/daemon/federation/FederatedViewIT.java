package dev.portolan.daemon.federation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Write;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Tests the federated view with the real kubectl against simulated members. */
@Timeout(200)
@Tag("slow")
class FederatedViewIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int NETWORK_OCTET = 83;

    private static final String PROTECT_PODS =
            """
            apiVersion: admissionregistration.k8s.io/v1
            kind: ValidatingAdmissionPolicy
            metadata: {name: pods}
            spec:
              matchConstraints:
                resourceRules:
                  - {apiGroups: [""], apiVersions: [v1], operations: [CONNECT, DELETE], resources: [pods/*]}
              validations:
                - expression: "false"
                  messageExpression: >-
                    request.operation + ' ' + (object == null ? oldObject.metadata.labels.app : object.command[0])
            ---
            apiVersion: admissionregistration.k8s.io/v1
            kind: ValidatingAdmissionPolicyBinding
            metadata: {name: pods}
            spec: {policyName: pods, validationActions: [Deny]}
            """;

    @Test
    void kubectlShowsTheMembersPodsAndWarnsOfALostMember(@TempDir Path home) throws Exception {
        try (KubectlFederation federation = KubectlFederation.start(2, NETWORK_OCTET, home)) {
            federation.apply(
                    """
                    apiVersion: portolan.dev/v1alpha1
                    kind: PlacementPolicy
                    metadata: {name: web}
                    spec:
                      resourceSelectors: [{apiVersion: apps/v1, kind: Deployment}]
                      replicas: {mode: Duplicate}
                    """);
            federation.run("create", "deployment", "web", "--image=web:1", "--replicas=2");
            federation.run("create", "rolebinding", "ann", "--clusterrole=view", "--user=ann");
            await().atMost(TIMEOUT)
                    .untilAsserted(() ->
                            assertThat(
                                            federation
                                                    .run(
                                                            "get",
                                                            "pods",
                                                            "--as=ann",
                                                            "--chunk-size=1",
                                                            "--no-headers")
                                                    .lines())
                                    .hasSize(4));
            federation.run("wait", "--for=condition=Ready", "pods", "-l", "app=web");

            assertThat(federation.run("get", "pods", "-l", "portolan.dev/cluster=gcp-london"))
                    .containsPattern("web-\\S+\\.gcp-london .* gcp-london")
                    .doesNotContain("frankfurt");
            assertThat(federation.run("get", "nodes")).contains(".aws-frankfurt", ".gcp-london");
            assertThat(federation.run("top", "pods"))
                    .containsPattern("web-\\S+\\.gcp-london +25m +32Mi");
            assertThat(federation.run("top", "nodes")).contains(".aws-frankfurt", ".gcp-london");
            String revision =
                    federation.run("get", "replicasets", "-o=jsonpath={.items[*].metadata.uid}");
            assertThat(
                            federation
                                    .run(
                                            "get",
                                            "pods",
                                            "-o=jsonpath={.items[*].metadata.ownerReferences[0].uid}")
                                    .split(" ", -1))
                    .containsOnly(revision);
            assertThat(
                            federation
                                    .run("rollout", "history", "deployment/web")
                                    .lines()
                                    .filter(line -> line.matches("\\d.*")))
                    .hasSize(1);

            String pod =
                    federation.run("get", "pods", "-o", "name").lines().findFirst().orElseThrow();
            federation.run("label", pod, "a=b");
            assertThat(federation.run("get", "pods", "-l=a=b", "-o=name"))
                    .isEqualToIgnoringWhitespace(pod);
            Path policy = Files.writeString(home.resolve("policy.yaml"), PROTECT_PODS);
            federation.run("apply", "-f", policy.toString());
            assertThat(federation.kubectl().run("exec", pod, "--", "sh").err())
                    .contains("denied request: CONNECT sh");
            assertThat(federation.kubectl().run("delete", pod).err())
                    .contains("denied request: DELETE web");
            assertThat(federation.run("get", "--raw", "/metrics"))
                    .contains(
                            "portolan_api_admission_policy_evaluations_total{outcome=\"denied\",policy=\"pods\"}");
            federation.run("delete", "-f", policy.toString());
            federation.run("delete", pod);
            assertThat(federation.run("get", "pods", "-o", "name")).doesNotContain(pod);

            assertDryRunAsksOnlyAboutWhatWouldBeSent(federation);

            federation.federation().fleet().member(new ClusterName("gcp-london")).kill();
            await().atMost(TIMEOUT)
                    .untilAsserted(() ->
                            assertThat(federation.kubectl().run("get", "nodes").err())
                                    .contains("Warning: member gcp-london is not Ready"));
            assertThat(federation.run("get", "nodes")).contains(".aws-frankfurt", ".gcp-london");
            assertThat(federation.kubectl().run("get", "endpointslices").err())
                    .contains("Warning: member gcp-london");
        }
    }

    private static void assertDryRunAsksOnlyAboutWhatWouldBeSent(KubectlFederation federation)
            throws Exception {
        federation.apply(
"""
apiVersion: portolan.dev/v1alpha1
kind: ClusterPlacementPolicy
metadata: {name: settings}
spec: {resourceSelectors: [{apiVersion: v1, kind: ConfigMap}]}
""");
        ResourceStore london =
                federation.federation().fleet().member(new ClusterName("gcp-london")).store();
        for (String namespace : List.of("default", "portolan-system")) {
            Document own =
                    Document.parse(
                            "{\"metadata\": {\"namespace\": \"%s\", \"name\": \"taken\"}}"
                                    .formatted(namespace));
            london.write(
                    Write.create(
                            new ResourceKey(ResourceType.CONFIG_MAPS, own.namespace(), "taken"),
                            own));
        }
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(
                                        federation
                                                .kubectl()
                                                .run(
                                                        "create",
                                                        "configmap",
                                                        "taken",
                                                        "--dry-run=server")
                                                .err())
                                .contains("member gcp-london would refuse it")
                                .doesNotContain("frankfurt"));
        assertThat(
                        federation
                                .kubectl()
                                .run(
                                        "create",
                                        "configmap",
                                        "taken",
                                        "--dry-run=server",
                                        "-n",
                                        "portolan-system")
                                .err())
                .isEmpty();
    }
}
