package dev.portolan.chaos.e2e;

import static dev.portolan.chaos.e2e.LabFederation.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that placement agrees with the members' own schedulers about node labels and taints. */
@EndToEnd
@Tag("long")
class NodeConstraintsIT {

    private final LabFederation federation;
    private final TestNamespace namespace;
    private final LabKubectl control;

    NodeConstraintsIT(LabFederation federation) {
        this.federation = federation;
        this.namespace = TestNamespace.create(federation, "node-constraints");
        this.control = namespace.control();
    }

    @AfterAll
    void deleteNamespace() {
        namespace.delete();
    }

    @Test
    void podsGoOnlyWhereANodeAcceptsThem() {
        LabKubectl gamma = namespace.member("gamma");
        String node = gamma.field("nodes", "{.items[-1].metadata.name}");
        gamma.run("taint", "node", node, "e2e/team=ml:NoSchedule");
        try {
            gamma.run("label", "node", node, "e2e/disk=ssd");
            applyWorkloads(gamma.get("node/" + node).labels().get("kubernetes.io/arch"));

            eventually(() ->
                    assertThat(gamma.field("pods", "{.items[*].spec.nodeName}").split(" ", -1))
                            .containsExactly(node, node, node));
            assertThat(clusters("tolerant")).isEqualTo("gamma");
            assertRefused("intolerant", "does not tolerate: e2e/team=ml:NoSchedule");
            assertRefused("mainframe", "no node of alpha matches kubernetes.io/arch=s390x");

            gamma.run("taint", "node", node, "e2e/team-");
            eventually(() -> assertThat(clusters("intolerant")).isEqualTo("gamma"));
        } finally {
            gamma.attempt("taint", "node", node, "e2e/team-");
            gamma.run("label", "node", node, "e2e/disk-");
        }
    }

    private void applyWorkloads(String architecture) {

        namespace.applyPolicy("even", TestNamespace.EVENLY, "apps/v1 Deployment");
        control.apply(
                deployment("intolerant", "nodeSelector: {e2e/disk: ssd}")
                        + deployment("mainframe", "nodeSelector: {kubernetes.io/arch: s390x}")
                        + deployment(
                                "tolerant",
"""
nodeSelector: {kubernetes.io/arch: %s}
tolerations: [{key: e2e/team, value: ml}]
affinity:
  nodeAffinity:
    requiredDuringSchedulingIgnoredDuringExecution:
      nodeSelectorTerms:
        - matchExpressions: [{key: e2e/disk, operator: Exists}]
"""
                                        .formatted(architecture)));
    }

    private void assertRefused(String name, String reason) {
        assertThat(clusters(name)).isEmpty();
        assertThat(
                        federation
                                .portolan("explain", "deployment/" + name, "-n", namespace.name())
                                .success())
                .containsIgnoringWhitespaces(reason);
    }

    private String clusters(String name) {
        return control.field("placement/" + name + "-deployment", "{.spec.clusters[*].cluster}");
    }

    private static String deployment(String name, String constraints) {
        return
"""
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: %1$s}
spec:
  replicas: 3
  selector: {matchLabels: {app: %1$s}}
  template:
    metadata: {labels: {app: %1$s}}
    spec:
      terminationGracePeriodSeconds: 1
      containers: [{name: main, image: "busybox:1", command: [sleep, "3600"]}]
"""
                        .formatted(name)
                + constraints.indent(6);
    }
}
