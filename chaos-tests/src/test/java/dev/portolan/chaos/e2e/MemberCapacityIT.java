package dev.portolan.chaos.e2e;

import static dev.portolan.chaos.e2e.LabFederation.eventually;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests node groups, and the counting of overridden requests and replicas, in real members. */
@EndToEnd
@Tag("long")
class MemberCapacityIT {
    private final TestNamespace namespace;
    private final LabKubectl control;

    MemberCapacityIT(LabFederation federation) {
        namespace = TestNamespace.create(federation, "capacity");
        control = namespace.control();
    }

    @AfterAll
    void deleteNamespace() {
        namespace.delete();
    }

    /** The lab has no node autoscaler, so the pods stay pending. */
    @Test
    void aFullMemberGetsReplicasForTheNodesThatItMayAdd() {
        namespace.applyPolicy("large", "replicas: {mode: Divide}", "apps/v1 Deployment/large");
        control.apply(deployment("large", 3, "{cpu: \"7\", memory: 28Gi}"));
        eventually(
                () -> assertThat(placement("large", "{.status.reason}")).contains("fits nowhere"));
        try {
            control.run(
                    "patch",
                    "membercluster/beta",
                    "--type=merge",
                    "--patch-file="
                            + LabFederation.ROOT.resolve("deploy/examples/node-groups.yaml"));

            eventually(() ->
                    assertThat(
                                    placement(
                                            "large",
                                            "{.status.clusters[*].cluster}"
                                                    + " {.status.clusters[*].pending}"))
                            .isEqualTo("beta 3"));
            assertThat(placement("large", "{.status.reason}"))
                    .contains("beta has to add nodes for 3 replicas");
            assertThat(
                            namespace
                                    .member("beta")
                                    .run(
                                            "get",
                                            "pods",
                                            "-l=app=large",
                                            "-o=jsonpath={.items[*].status.phase}"))
                    .containsIgnoringWhitespaces("Pending Pending Pending");
        } finally {
            control.run(
                    "patch",
                    "membercluster/beta",
                    "--type=merge",
                    "-p={\"spec\": {\"nodeGroups\": null}}");
        }
    }

    @Test
    void overriddenRequestsAndCountsAreReservedAndLimitedByAQuota() {
        control.apply(
                """
                apiVersion: portolan.dev/v1alpha1
                kind: PlacementQuota
                metadata: {name: compute}
                spec: {perCluster: [{clusters: {clusterNames: [alpha]}, hard: {requests.cpu: 100m}}]}
                """
                        + policy("30m")
                        + deployment("web", 1, "{cpu: 10m}"));

        control.run("rollout", "status", "deployment/web", "--timeout=2m");
        assertThat(control.field("deployment/web", "{.status.readyReplicas}")).isEqualTo("3");
        assertThat(placement("web", "{.spec.clusters[*].replicas} {.spec.clusters[*].request.cpu}"))
                .isEqualTo("2 1 30m");
        eventually(() ->
                assertThat(placement("web", "{.status.clusters[*].observed.cpu}"))
                        .isEqualTo("60m 10m"));
        assertThatThrownBy(() -> control.apply(policy("60m"))).hasMessageContaining(" for 120m");
    }

    private static String policy(String cpu) {
        return TestNamespace.overrideManifest(
                        "web",
                        """
                        {name: alpha, clusters: {clusterNames: [alpha]}, jsonPatch: [{op: replace, path: /spec/replicas, value: 2}, \
                        {op: replace, path: /spec/template/spec/containers/0/resources/requests/cpu, value: %s}]}\
                        """
                                .formatted(cpu),
                        "apps/v1 Deployment/web")
                + TestNamespace.policyManifest(
                        "web",
                        "clusterAffinity: {clusterNames: [alpha, gamma]}",
                        "apps/v1 Deployment/web");
    }

    private String placement(String name, String template) {
        return control.run(
                        "get",
                        "placement/" + name + "-deployment",
                        "--ignore-not-found",
                        "-o=jsonpath=" + template)
                .strip();
    }

    private static String deployment(String name, int replicas, String requests) {
        return TestNamespace.withPods(
                        """
                        apiVersion: apps/v1
                        kind: Deployment
                        metadata: {name: %1$s}
                        spec: {replicas: %2$d, PODS(%1$s)}
                        """
                                .formatted(name, replicas))
                .replace("name: main,", "name: main, resources: {requests: " + requests + "},");
    }
}
